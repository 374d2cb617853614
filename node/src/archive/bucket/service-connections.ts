/**
 * Sends the requests of a provider's library over the node's own outgoing connections, so that the address filter, the
 * time limits and the CAs of the bucket's Secret apply to them.
 */
import { PeerError } from "../../platform/outgoing/errors.ts";
import { WebClient, type WebRequest, type WebResponse } from "../../platform/outgoing/web-client.ts";
import type { BucketSettings } from "./bucket-service.ts";
import { optionalSetting } from "./secret-files.ts";

/** Timeout for requests without a signal, such as those for credentials. */
const UNSIGNALLED_MS = 60_000;
const WRITES: ReadonlySet<WebRequest["method"]> = new Set(["PUT", "POST", "DELETE"]);

export type ConnectionSettings = Pick<BucketSettings, "credentials" | "isNamed" | "lookup" | "fence">;

export class ServiceConnections {
  readonly #folder: string | undefined;
  readonly #client: WebClient;
  readonly #fence: ConnectionSettings["fence"];
  /** The CAs as read for the last request. */
  #authorities: string | undefined;

  /** By default every site counts as configured: all URLs derive from the settings, and redirects are not followed. */
  constructor({ credentials, isNamed = () => true, lookup, fence }: ConnectionSettings) {
    this.#fence = fence;
    this.#folder = credentials;
    this.#client = new WebClient({
      isNamed,
      ca: () => this.#authorities,
      lookup,
    });
  }

  /** @throws {PeerError} `ADDRESS_FORBIDDEN`, `UNREACHABLE`; the signal's reason */
  async send(request: WebRequest, signal: unknown): Promise<WebResponse> {
    this.#authorities = await optionalSetting(this.#folder, "ca.crt");
    // A retry can come minutes after the first attempt, and would overwrite what the successor has written since.
    if (signal instanceof AbortSignal && WRITES.has(request.method)) await this.#fence?.whenWritable(signal);
    // Without TLS, a socket goes on reading the body after an early refusal, when its memory may hold another file.
    const body = request.body && request.url.startsWith("http:") ? Buffer.from(request.body) : request.body;
    return this.#client.send(
      { ...request, body },
      signal instanceof AbortSignal ? signal : AbortSignal.timeout(UNSIGNALLED_MS),
    );
  }

  /** Aborts running requests. */
  close(): Promise<void> {
    return this.#client.close();
  }
}

/** Whether the service was unreachable for a reason other than its certificate. */
export function isTransient(error: unknown): error is PeerError {
  if (!(error instanceof PeerError) || error.code !== "UNREACHABLE") return false;
  const { code } = (error.cause ?? {}) as NodeJS.ErrnoException;
  return !/CERT|LEAF_SIGNATURE/.test(String(code));
}

/** The libraries pass XML and form bodies as strings. */
export function bytesOf(body: unknown): Buffer | undefined {
  if (body === undefined || Buffer.isBuffer(body)) return body;
  if (typeof body === "string") return Buffer.from(body);
  if (body instanceof Uint8Array) return Buffer.from(body.buffer, body.byteOffset, body.byteLength);
  throw new TypeError("the body of a bucket request must be in memory");
}
