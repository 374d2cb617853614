/** An HTTPS client for a node under test, with its CA. It does not throw for error statuses. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { Agent, type Dispatcher, request } from "undici";

const CONNECT_MS = 60_000;
/** Several seconds below the node's idle timeout, because timers fire late on a busy machine. */
const KEEP_ALIVE_MS = 500;

export interface NodeResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  /** Parsed, when it is JSON; `undefined` otherwise. */
  readonly json: unknown;
}

export interface CallOptions {
  readonly method?: Dispatcher.HttpMethod | "TRACE";
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Dispatcher.DispatchOptions["body"];
}

export interface NodeClient extends AsyncDisposable {
  call(path: string, options?: CallOptions): Promise<NodeResponse>;
}

/**
 * @param tls - `ca`: PEM to trust; `cert` and `key`: to present; `servername`: when the address is not the name
 */
export function nodeClient(
  baseUrl: string,
  tls: { readonly ca?: string; readonly cert?: string; readonly key?: string; readonly servername?: string } = {},
): NodeClient {
  const agent = new Agent({
    // A hundred handshakes at once take seconds on a busy machine.
    connect: { ...tls, maxCachedSessions: 0, timeout: CONNECT_MS },
    headersTimeout: 60_000,
    // Otherwise a connection is kept as long as the server allows, and may be closed during a request after a pause.
    keepAliveMaxTimeout: KEEP_ALIVE_MS,
  });
  const call = async (path: string, options: CallOptions = {}): Promise<NodeResponse> => {
    // After a long computation of the test, timers have to close expired connections before one is used.
    await nextTurn();
    await nextTurn();
    const answer = await request(new URL(path, baseUrl), {
      dispatcher: agent,
      method: (options.method ?? "GET") as Dispatcher.HttpMethod,
      headers: { ...options.headers },
      ...(options.body === undefined ? {} : { body: options.body }),
    });
    const text = await answer.body.text();
    return { status: answer.statusCode, headers: answer.headers, text, json: parse(text) };
  };
  return { call, [Symbol.asyncDispose]: () => agent.destroy() };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
