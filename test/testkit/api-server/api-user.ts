/** A plain HTTP client for one user of an API server: tests of the API itself check status codes and bodies. */
import { Agent, request } from "undici";
import { readKubeconfig } from "./kubeconfig.ts";

/** Far above the latency of an idle API server; a hung one fails the test with a clear error. */
const ANSWER_DEADLINE_MS = 30_000;

export interface ApiRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** Path and query. */
  readonly path: string;
  readonly body?: unknown;
  /** Default: `application/json`; a `PATCH` without it is a merge patch. */
  readonly contentType?: string;
  readonly accept?: string;
}

/** Any object or `metav1.Status`. */
export interface ApiBody {
  readonly kind?: string;
  readonly message?: string;
  readonly reason?: string;
  readonly metadata?: { readonly resourceVersion?: string; readonly generation?: number };
  readonly details?: { readonly causes?: readonly { readonly field?: string; readonly message?: string }[] };
  readonly [field: string]: unknown;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: ApiBody;
  /** Texts of the `Warning` headers (RFC 7234, 5.5), such as unknown fields. */
  readonly warnings: readonly string[];
}

export interface ApiUser extends AsyncDisposable {
  /** Resolves for any status. @throws {Error} no response within 30 s, or the connection failed */
  ask(asked: ApiRequest): Promise<ApiResponse>;
}

/** The user of the kubeconfig at `path`. */
export async function apiUser(path: string): Promise<ApiUser> {
  const { url, caPem, user } = await readKubeconfig(path);
  const agent = new Agent({ connect: { ca: caPem, cert: user.cert, key: user.key } });
  const ask = async (asked: ApiRequest): Promise<ApiResponse> => {
    const { statusCode, headers, body } = await request(`${url}${asked.path}`, {
      dispatcher: agent,
      method: asked.method,
      headers: {
        accept: asked.accept ?? "application/json",
        "content-type": asked.contentType ?? defaultContentType(asked.method),
      },
      ...(asked.body === undefined ? {} : { body: textOf(asked.body) }),
      signal: AbortSignal.timeout(ANSWER_DEADLINE_MS),
    });
    return { status: statusCode, body: (await body.json()) as ApiBody, warnings: warningsOf(headers["warning"]) };
  };
  return { ask, [Symbol.asyncDispose]: () => agent.close() };
}

function defaultContentType(method: ApiRequest["method"]): string {
  return method === "PATCH" ? "application/merge-patch+json" : "application/json";
}

/** A string, such as a YAML manifest, is sent unchanged. */
function textOf(body: unknown): string {
  return typeof body === "string" ? body : JSON.stringify(body);
}

function warningsOf(header: string | string[] | undefined): readonly string[] {
  return [header ?? []].flat().flatMap((one) => /^299 \S+ "(.*)"$/.exec(one)?.[1] ?? []);
}
