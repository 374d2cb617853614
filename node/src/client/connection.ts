/** Sends requests with a token to one archive, and turns its refusals into errors. */
import { messageOf } from "../contract/coded-error.ts";
import { isLoopbackUrl } from "../contract/identity/federation-url.ts";
import { ArchiveError } from "./errors.ts";

export interface ApiRequest {
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body?: Uint8Array<ArrayBuffer>;
  readonly signal: AbortSignal | null;
}

/** The part of the standard `fetch` that the client uses. */
export type Fetch = (
  url: string,
  request: ApiRequest & { readonly redirect: "manual" },
) => Promise<{ readonly status: number; readonly headers: Pick<Headers, "get">; text(): Promise<string> }>;

export interface ClientOptions {
  /** The address of the archive's pages, with its path prefix if it has one. */
  readonly server: string;
  readonly token: string;
  /** Sends the token without encryption to another machine. */
  readonly allowHttp?: boolean | undefined;
  readonly fetch?: Fetch | undefined;
}

interface ApiResponse {
  readonly headers: Pick<Headers, "get">;
  /** Empty unless the body is a JSON object. */
  readonly body: Readonly<Record<string, unknown>>;
}

/** @throws {ArchiveError} unless the status is 2xx; the reason of the signal */
export type Send = (path: string, request: ApiRequest) => Promise<ApiResponse>;

/** @throws {ArchiveError} `bad-options` */
export function connect({ server, token, allowHttp = false, fetch = globalThis.fetch }: ClientOptions): Send {
  const base = baseUrlOf(server, allowHttp);
  // Otherwise the error about the invalid header would quote it.
  if (!/^[!-~]+(?: +[!-~]+)*$/.test(token)) throw badOptions("the token must be one line of printable ASCII");
  const exchange = async (path: string, request: ApiRequest) => {
    const headers = { accept: "application/json", authorization: `Bearer ${token}`, ...request.headers };
    const response = await fetch(`${base}${path}`, { ...request, headers, redirect: "manual" });
    return { status: response.status, headers: response.headers, body: objectIn(await response.text()) };
  };
  return async (path, request) => {
    const response = await exchange(path, request).catch((cause: unknown) => {
      request.signal?.throwIfAborted();
      throw new ArchiveError(`no response from ${base}: ${reasonOf(cause)}`, { code: "unreachable" }, { cause });
    });
    const { status, body } = response;
    if (status >= 200 && status < 300) return response;
    // Browsers report a redirect as status 0.
    if (status < 400) {
      const message = `${base} redirects, and the token is not sent on; use the archive's own address`;
      throw new ArchiveError(message, { code: "redirected", status });
    }
    // A proxy's error may repeat the request.
    const text = (member: unknown) => (typeof member === "string" ? member.replaceAll(token, "[token]") : undefined);
    const message = text(body["detail"]) ?? `${base} responds with HTTP ${status}; check that it is an archive`;
    throw new ArchiveError(message, { code: text(body["code"]) ?? "bad-response", status, field: text(body["field"]) });
  };
}

export function badResponse(): ArchiveError {
  return new ArchiveError("the response is not that of an archive; check the address", { code: "bad-response" });
}

export const badOptions = (message: string): ArchiveError => new ArchiveError(message, { code: "bad-options" });

/** An invalid address is not quoted, because it may have a password. */
function baseUrlOf(server: string, allowHttp: boolean): string {
  const url = URL.parse(server);
  if (url === null || !/^https?:$/.test(url.protocol) || url.username + url.password + url.search + url.hash !== "")
    throw badOptions("the server must be an address such as https://archive.example.org, without a user or a query");
  if (url.protocol === "http:" && !allowHttp && !isLoopbackUrl(server))
    throw badOptions(`${url.origin} would receive the token unencrypted; use https, or allow http explicitly`);
  return `${url.origin}${url.pathname.replace(/\/+$/, "")}`;
}

function objectIn(text: string): ApiResponse["body"] {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch {
    return {};
  }
}

/** `fetch` and connections to several addresses wrap the error that says what happened. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join(", ");
  return error instanceof TypeError && error.cause !== undefined ? reasonOf(error.cause) : messageOf(error);
}
