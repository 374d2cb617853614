/** Logs the requests that peers refuse as malformed. Most callers only retry or skip the peer, which hides the fault. */
import { messageOf } from "../../contract/coded-error.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { OutgoingResponse } from "../../platform/outgoing/channel.ts";
import { PeerError, peerText } from "../../platform/outgoing/errors.ts";
import { readUpTo } from "../../platform/outgoing/read-body.ts";
import { isMalformed, MALFORMED_LOG, MALFORMED_STATUSES } from "../../protocol/malformed-requests.ts";
import type { PeerCall } from "./peer-calls.ts";

const PROBLEM_BYTES = 8 * 1024;
/** A peer can refuse every request, so each kind of call is logged at most once in this time. */
const REPEAT_MS = 60_000;

export class RefusedRequests {
  readonly #logger: Pick<Logger, "warn">;
  readonly #monotonicMs: () => number;
  /** When each kind of call was last logged, by its method and the first segment of its path. */
  readonly #loggedMs = new Map<string, number>();

  constructor(logger: Pick<Logger, "warn">, monotonicMs: () => number) {
    this.#logger = logger;
    this.#monotonicMs = monotonicMs;
  }

  /** @returns the response, with a body that can still be read @throws {PeerError} @throws the signal's reason */
  async inspect(
    peer: string,
    { method, path, isFromRoot }: Pick<PeerCall, "method" | "path" | "isFromRoot">,
    response: OutgoingResponse,
    signal: AbortSignal,
  ): Promise<OutgoingResponse> {
    const { status, headers } = response;
    if (!MALFORMED_STATUSES.has(status) || isFromRoot === true || !isOwnProblem(headers)) return response;
    // Only the first segment is logged, because the rest of a path can name a page that a user has asked for.
    const call = `${method} ${/^\/[^/?]*/.exec(path)?.[0]}`;
    const bytes = await readUpTo(response.body, PROBLEM_BYTES).catch((cause: unknown) => {
      signal.throwIfAborted();
      throw new PeerError("UNREACHABLE", { endpoint: call, reason: messageOf(cause) }, { cause });
    });
    const { code, detail } = problemIn(bytes);
    const nowMs = this.#monotonicMs();
    const isDue = nowMs - (this.#loggedMs.get(call) ?? Number.NEGATIVE_INFINITY) >= REPEAT_MS;
    if (isDue && isMalformed({ code, detail })) {
      this.#loggedMs.set(call, nowMs);
      this.#logger.warn({ peer, call, status, code, detail: peerText(detail) }, MALFORMED_LOG.sent);
    }
    return { ...response, body: bodyFrom(bytes) };
  }
}

/**
 * Whether the peer's program itself has refused the request. The status does not tell, because it can also come from an
 * archived response or from a proxy.
 */
function isOwnProblem(headers: OutgoingResponse["headers"]): boolean {
  const isProblem = headers["content-type"]?.startsWith("application/problem+json") === true;
  return isProblem && headers["memento-datetime"] === undefined && Number(headers["content-length"]) <= PROBLEM_BYTES;
}

function problemIn(bytes: Buffer): { readonly code: string; readonly detail: string } {
  try {
    const { code, detail } = JSON.parse(bytes.toString()) as Record<string, unknown>;
    return { code: String(code), detail: String(detail) };
  } catch {
    return { code: "", detail: "" };
  }
}

function bodyFrom(bytes: Buffer): OutgoingResponse["body"] {
  return {
    dump: async () => undefined,
    async *[Symbol.asyncIterator]() {
      yield bytes;
    },
  };
}
