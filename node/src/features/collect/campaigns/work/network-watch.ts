/** Tells sites that do not respond from an outage of this archive's own network. Times are epoch milliseconds. */

import type { SiteProgress } from "../../../../collect/crawl/sites/site-source.ts";
import type { SiteCause } from "../../../../platform/outgoing/errors.ts";

/** Failures in which nothing came back, not even a refusal or the answer that a name does not exist. */
const SILENCE: readonly SiteCause[] = [
  "dns-failed",
  "no-route",
  "connect-timeout",
  "tls-timeout",
  "response-timeout",
  "proxy",
];
/** So many sites without a response, and no response from any other since they began, suggest an outage. */
const OUTAGE_SITES = 3;
/** The pause after each attempt. After the last, silent sites are reported, so that a list of dead sites ends too. */
const PAUSES_MS = [10_000, 30_000, 90_000, 270_000, 810_000] as const;

export const isSilent = ({
  result,
  bytes,
  connection,
}: Pick<SiteProgress, "result" | "bytes" | "connection">): boolean =>
  result === "unreachable" && bytes === 0 && SILENCE.some((cause) => cause === connection);

export class NetworkWatch {
  #respondedMs = 0;
  /** These two count since the last response. */
  #silentSites = 0;
  #pauses = 0;
  #pause = { fromMs: 0, untilMs: 0 };
  readonly #postponements = new Map<string, number>();

  /** When this archive tries again, if it is waiting for its network. */
  pausedUntilMs(nowMs: number): number | undefined {
    const { fromMs, untilMs } = this.#pause;
    // A clock that is set back ends the pause.
    return fromMs <= nowMs && nowMs < untilMs ? untilMs : undefined;
  }

  postponementsOf(site: string): number {
    return this.#postponements.get(site) ?? 0;
  }

  /** A site has sent something. */
  responded(nowMs: number): void {
    this.#respondedMs = nowMs;
    this.#silentSites = 0;
    this.#pauses = 0;
  }

  /**
   * @param silent - sites that have just ended without a response
   * @returns those whose failure is not reported, and which are tried again
   */
  postpone(
    silent: readonly { readonly site: string; readonly claimedMs: number }[],
    nowMs: number,
  ): ReadonlySet<string> {
    const doubtful = silent.filter(({ claimedMs }) => claimedMs >= this.#respondedMs);
    this.#silentSites += doubtful.length;
    const open = doubtful.map(({ site }) => site).filter((site) => this.postponementsOf(site) < PAUSES_MS.length);
    if (this.#silentSites < OUTAGE_SITES || open.length === 0) return new Set();
    if (this.pausedUntilMs(nowMs) === undefined) {
      const pauseMs = PAUSES_MS[this.#pauses];
      if (pauseMs === undefined) return new Set();
      this.#pause = { fromMs: nowMs, untilMs: nowMs + pauseMs };
      this.#pauses += 1;
    }
    for (const site of open) this.#postponements.set(site, this.postponementsOf(site) + 1);
    return new Set(open);
  }
}
