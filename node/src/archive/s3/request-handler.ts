/**
 * Sends the requests of the AWS SDK over the node's own outgoing connections, so that its address guard, its time limits and the
 * configured certificate authorities apply to them.
 */
import { buildQueryString, type HttpHandler, type HttpRequest, HttpResponse } from "@smithy/core/protocols";
import { PeerError } from "../../platform/outgoing/errors.ts";
import { headersOf, WebClient, type WebClientOptions } from "../../platform/outgoing/web-client.ts";

/** Timeout for requests without a signal, such as those for credentials. */
const UNSIGNALLED_MS = 60_000;

export interface RequestHandlerOptions {
  /** Reads the CA certificates for the service, PEM; `undefined`: the system's CAs. */
  readonly ca?: (() => Promise<string | undefined>) | undefined;
  /** Replaces the system's DNS lookup. */
  readonly lookup?: WebClientOptions["lookup"];
}

export class RequestHandler implements HttpHandler<object> {
  readonly #ca: RequestHandlerOptions["ca"];
  readonly #client: WebClient;
  /** The CAs as read for the last request. */
  #authorities: string | undefined;

  constructor({ ca, lookup }: RequestHandlerOptions) {
    this.#ca = ca;
    this.#client = new WebClient({
      // The SDK derives all URLs from the configuration, and redirects are not followed.
      isNamed: () => true,
      checksCertificates: true,
      ca: () => this.#authorities,
      ...(lookup === undefined ? {} : { lookup }),
    });
  }

  async handle(
    { method, protocol, hostname, port, path, query, headers, body }: HttpRequest,
    { abortSignal }: { readonly abortSignal?: unknown } = {},
  ): Promise<{ response: HttpResponse }> {
    this.#authorities = await this.#ca?.();
    const search = buildQueryString(query);
    const url = `${protocol}//${hostname}${port === undefined ? "" : `:${port}`}${path}${search === "" ? "" : `?${search}`}`;
    const signal = abortSignal instanceof AbortSignal ? abortSignal : AbortSignal.timeout(UNSIGNALLED_MS);
    try {
      const request = { method: method as "GET" | "POST" | "PUT" | "DELETE", url, headers, body: bytesOf(body) };
      const response = await this.#client.send(request, signal);
      return {
        response: new HttpResponse({
          statusCode: response.status,
          reason: response.statusText,
          headers: Object.fromEntries(headersOf(response).map(([name, value]) => [name.toLowerCase(), value])),
          body: response.body,
        }),
      };
    } catch (error) {
      // Tells the SDK that the request may succeed when it is repeated.
      throw isTransient(error) ? Object.assign(error, { $retryable: {} }) : error;
    }
  }

  /** Aborts running requests. */
  async close(): Promise<void> {
    await this.#client.close();
  }

  /** There is nothing that the SDK could set. */
  updateHttpClientConfig(): void {}

  httpHandlerConfigs(): object {
    return {};
  }
}

/** Whether the service was unreachable for a reason other than its certificate. */
function isTransient(error: unknown): error is PeerError {
  if (!(error instanceof PeerError) || error.code !== "UNREACHABLE") return false;
  const { code } = (error.cause ?? {}) as NodeJS.ErrnoException;
  return !/CERT|LEAF_SIGNATURE/.test(String(code));
}

/** The SDK passes XML and form bodies as strings. */
function bytesOf(body: unknown): Buffer | undefined {
  if (body === undefined || Buffer.isBuffer(body)) return body;
  if (typeof body === "string") return Buffer.from(body);
  if (body instanceof Uint8Array) return Buffer.from(body.buffer, body.byteOffset, body.byteLength);
  throw new TypeError("the body of an S3 request must be in memory");
}
