/**
 * Turns the states of collections into notices for the owner. What was reported is stored, so that a restart neither repeats a
 * problem nor loses its end.
 */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { Notice } from "../../operate/notifications/notices.ts";
import { alertText, COPY_EVENTS, isDue, type Trend, trendAfter } from "./copy-alert.ts";

const Stored = Type.Array(
  Type.Object({
    collection: Type.String(),
    event: Type.Enum([...COPY_EVENTS]),
    key: Type.String(),
    text: Type.String(),
  }),
);
type Reported = Static<typeof Stored>[number];

const CHECK_MS = 20_000;

interface CopyAlertParts {
  readonly summaries: () => readonly CopySummary[];
  readonly file: string;
  readonly nowMs: () => number;
  readonly logger: Logger;
}

export class CopyAlerts {
  readonly #parts: CopyAlertParts;
  readonly #checking = new Semaphore();
  #trends: ReadonlyMap<string, Trend> = new Map();
  #reported: readonly Reported[] | undefined;

  constructor(parts: CopyAlertParts) {
    this.#parts = parts;
  }

  /** Observes the copies. Call it periodically. @returns the last notice of each collection */
  async check(): Promise<readonly Notice[]> {
    const signal = AbortSignal.timeout(CHECK_MS);
    using _permit = await this.#checking.acquire("", signal);
    const before = this.#reported ?? (await this.#load());
    const last = new Map(before.map((notice) => [notice.collection, notice]));
    const trends = new Map<string, Trend>();
    const reported: Reported[] = [];
    for (const summary of this.#parts.summaries().filter(({ isMirror }) => !isMirror)) {
      const { collection } = summary;
      const trend = trendAfter(this.#trends.get(collection), summary, this.#parts.nowMs());
      const earlier = last.get(collection);
      if (trend !== undefined) trends.set(collection, trend);
      if (trend !== undefined && isDue(trend, earlier?.event)) {
        reported.push({
          collection,
          event: trend.event,
          key: `copies ${collection} ${trend.atMs}`,
          text: alertText(summary),
        });
      } else if (earlier !== undefined) reported.push(earlier);
    }
    this.#trends = trends;
    this.#reported = reported;
    if (reported.length !== before.length || reported.some((notice) => notice !== last.get(notice.collection))) {
      await writeDurably(this.#parts.file, JSON.stringify(reported)).catch((err: unknown) => this.#warn(err));
    }
    return reported;
  }

  async #load(): Promise<readonly Reported[]> {
    try {
      const stored: unknown = JSON.parse((await readIfExists(this.#parts.file)) ?? "[]");
      return Value.Check(Stored, stored) ? stored : [];
    } catch (err) {
      this.#warn(err);
      return [];
    }
  }

  #warn(err: unknown): void {
    this.#parts.logger.warn(
      { err, file: this.#parts.file },
      "notifications about copies may be repeated after a restart",
    );
  }
}
