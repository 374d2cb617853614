/** Decides how long the requests of a browser wait for hosts that asked it to slow down or had a temporary error. Pure. */
import type { HeaderField } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { requestedWaitMs } from "../../model/crawls/retry-after.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { isTemporaryError } from "../crawl/fetch/temporary-errors.ts";

/** A page waits this long for one request. What has to wait longer is fetched later, without the browser. */
export const LONGEST_HOLD_MS = 10_000;
export const MAX_TRIES = 3;
/** Without `Retry-After`. */
const BACKOFF = { firstMs: 1_000, maxMs: LONGEST_HOLD_MS };
const MAX_HOSTS = 1_000;

interface Refusal {
  readonly status: number;
  readonly fields: readonly HeaderField[];
}

export class HostWaits {
  readonly #untilMs = new Map<string, number>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  leftMs(host: string): number {
    return Math.max(0, (this.#untilMs.get(host) ?? 0) - this.#nowMs());
  }

  /**
   * Notes the wait that a response asks for.
   *
   * @param tries - of this request so far
   * @returns `named` if the site has named a time, `guessed` if it has not, `undefined` for any other response
   */
  note(host: string, { status, fields }: Refusal, tries: number): "named" | "guessed" | undefined {
    if (!isTemporaryError(status)) return undefined;
    const namedMs = requestedWaitMs(fieldOf(fields, "retry-after"), this.#nowMs());
    if (namedMs === undefined && tries >= MAX_TRIES) return "guessed";
    const waitMs = Math.max(this.leftMs(host), namedMs ?? backoffMs(BACKOFF, tries));
    this.#untilMs.delete(host);
    this.#untilMs.set(host, this.#nowMs() + waitMs);
    const [oldest = ""] = this.#untilMs.keys();
    if (this.#untilMs.size > MAX_HOSTS) this.#untilMs.delete(oldest);
    return namedMs === undefined ? "guessed" : "named";
  }
}
