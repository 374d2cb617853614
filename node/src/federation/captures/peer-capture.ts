/** Streams a capture from a peer, with limits on concurrency, size and duration. */
import type { ListedCapture, RawCapture } from "../../archive/archive.ts";
import type { CaptureUse } from "../../archive/captures/capture-choice.ts";
import { replayPath } from "../../contract/collections/replay-path.ts";
import { substitutionIn } from "../../model/replay/substitution.ts";
import { CAPTURE_REPLAY_HEADER, CAPTURE_USE_HEADER } from "../../model/replicas/member-api.ts";
import { CAPTURES_PATH } from "../../protocol/search-messages.ts";
import type { PeerCall, PeerCalls, PeerResponse } from "../peers/peer-calls.ts";
import { MementoError } from "./errors.ts";
import { contentIdOf, recordedResponse } from "./recorded-response.ts";

interface Limits {
  readonly atOnce: number;
  /** Of one capture. */
  readonly bytes: number;
  /** From the call to the last byte. */
  readonly ms: number;
}

/** Enough for a large video over a slow connection. */
const LIMITS: Limits = { atOnce: 64, bytes: 1024 ** 3, ms: 1_800_000 };

interface BrowserRequest {
  /** Absent: no browser has asked. */
  readonly accept?: string | undefined;
  readonly use?: CaptureUse;
}

function headersFor({ accept, use = "page" }: BrowserRequest): Pick<PeerCall, "headers"> {
  return accept === undefined ? {} : { headers: { accept, [CAPTURE_REPLAY_HEADER]: "1", [CAPTURE_USE_HEADER]: use } };
}

/** The error has no code, so readers are not shown it. */
function captureIn(response: Pick<PeerResponse, "status" | "headers">): ReturnType<typeof recordedResponse> {
  const recorded = recordedResponse(response);
  const { status } = response;
  if (recorded === undefined && (status >= 500 || status === 429)) throw new Error(`the peer responded with ${status}`);
  return recorded;
}

export class PeerCaptures {
  readonly #calls: Pick<PeerCalls, "stream">;
  readonly #limits: Limits;
  #running = 0;

  constructor(calls: Pick<PeerCalls, "stream">, limits = LIMITS) {
    this.#calls = calls;
    this.#limits = limits;
  }

  /**
   * @param signal - aborts the request until the response starts; it does not affect reading the body
   * @param browser - lets the peer send another variant, or a substitute for a capture that it cannot read
   * @returns `undefined` when the peer does not show the capture
   * @throws {MementoError} `OVERLOADED`, `TOO_LARGE`; @throws whatever the call throws
   */
  async open(
    nodeId: string,
    wanted: ListedCapture,
    signal: AbortSignal,
    browser: BrowserRequest = {},
  ): Promise<RawCapture | undefined> {
    const { atOnce, bytes, ms } = this.#limits;
    if (this.#running >= atOnce) throw new MementoError("OVERLOADED", { running: this.#running });
    this.#running += 1;
    const ended = new AbortController();
    const end = (reason?: unknown): void => {
      if (ended.signal.aborted) return;
      clearTimeout(timer);
      this.#running -= 1;
      ended.abort(reason);
    };
    const timer = setTimeout(() => end(new DOMException("the capture took too long", "TimeoutError")), ms);
    const giveUp = (): void => end(signal.reason);
    signal.addEventListener("abort", giveUp, { once: true });
    try {
      signal.throwIfAborted();
      const path = `${CAPTURES_PATH}${replayPath(wanted.collection, wanted.timestamp, wanted.url)}`;
      const response = await this.#calls.stream(nodeId, { method: "GET", path, ...headersFor(browser) }, ended.signal);
      const recorded = captureIn(response);
      if ((recorded?.length ?? 0) > bytes) throw new MementoError("TOO_LARGE", { maxBytes: bytes });
      if (recorded === undefined) end();
      const substitution = substitutionIn(response.headers);
      const isListed = substitution.variant === undefined && substitution.insteadOf === undefined;
      return (
        recorded && {
          ...recorded,
          ...substitution,
          url: wanted.url,
          heldBy: nodeId,
          contentId: isListed ? contentIdOf(wanted) : undefined,
          body: limited(response.body, bytes, end),
          [Symbol.asyncDispose]: async () => end(),
        }
      );
    } catch (error) {
      end(error);
      throw error;
    } finally {
      signal.removeEventListener("abort", giveUp);
    }
  }
}

async function* limited(
  body: AsyncIterable<Uint8Array>,
  maxBytes: number,
  end: () => void,
): AsyncGenerator<Uint8Array, void> {
  let length = 0;
  try {
    for await (const chunk of body) {
      length += chunk.length;
      if (length > maxBytes) throw new MementoError("TOO_LARGE", { maxBytes });
      yield chunk;
    }
  } finally {
    end();
  }
}
