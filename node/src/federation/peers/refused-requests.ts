/**
 * Logs a warning when a peer refuses a request of this node as malformed, which points to a bug in this program. Without the
 * warning the bug would go unnoticed, because most callers just retry or skip the peer.
 */
import { messageOf } from "../../contract/coded-error.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { OutgoingResponse } from "../../platform/outgoing/channel.ts";
import { PeerError, peerText } from "../../platform/outgoing/errors.ts";
import { readUpTo } from "../../platform/outgoing/read-body.ts";
import { isMalformed, MALFORMED_LOG, MALFORMED_STATUSES } from "../../protocol/malformed-requests.ts";
import type { PeerCall } from "./peer-calls.ts";

const PROBLEM_BYTES = 8 * 1024;
/**
 * The shortest time between two warnings about the same kind of request, so that a peer that refuses everything cannot flood
 * the log.
 */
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

  /**
   * Logs a warning if a peer's response says that this node's request was malformed.
   *
   * @returns the response to use from now on. If its body was read for the check, the returned one can be read again
   * @throws {PeerError} if the body cannot be read
   * @throws the signal's reason
   */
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
 * Whether an error response comes from the peer's own program, and is small enough to read. A status such as 400 does not tell:
 * it can also come from a proxy, or belong to an archived response that the peer replays, which has `Memento-Datetime`.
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
