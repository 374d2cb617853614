/**
 * Remembers the members that have refused a collection, or have not responded to being named. They report a refusal only
 * while they are asked, so they would be asked again at once. After a restart, each is asked once more.
 */
import type { KeptState } from "../../../contract/reports/group-view.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";

export interface Response {
  readonly nodeId: string;
  /** Absent if the placement does not name it. */
  readonly role: "holder" | "substitute" | undefined;
  readonly state: KeptState | undefined;
  /** Changes when it may decide otherwise. */
  readonly terms: string;
}

interface Refusal {
  readonly count: number;
  readonly terms: string;
  /** Absent while it is still named. */
  readonly untilMs?: number;
}

const RESPONSE_MS = 2 * 60_000;
const RETRY = { firstMs: 60_000, maxMs: DAY_MS } as const;

/** For one collection. Times are monotonic. */
export class Refusals {
  readonly #askedMs = new Map<string, number>();
  readonly #refusals = new Map<string, Refusal>();

  /** @returns the members that are not to be counted on, and when that changes by itself */
  update(responses: readonly Response[], nowMs: number): { unwilling: ReadonlySet<string>; dueMs: number } {
    const unwilling = new Set<string>();
    let dueMs = Number.POSITIVE_INFINITY;
    for (const response of responses) {
      const { nodeId, role } = response;
      const changesMs =
        role === undefined ? this.#avoidedUntilMs(response, nowMs) : this.#awaitedUntilMs(response, nowMs);
      if (changesMs === undefined) continue;
      if (changesMs > nowMs) dueMs = Math.min(dueMs, changesMs);
      if (role === undefined ? changesMs > nowMs : changesMs <= nowMs) unwilling.add(nodeId);
    }
    return { unwilling, dueMs };
  }

  #awaitedUntilMs({ nodeId, role, state, terms }: Response, nowMs: number): number | undefined {
    const isSilent = state === undefined || (role === "holder" && (state === "standby" || state === "released"));
    if (!isSilent) this.#askedMs.delete(nodeId);
    else if (!this.#askedMs.has(nodeId)) this.#askedMs.set(nodeId, nowMs);
    const askedMs = this.#askedMs.get(nodeId);
    const untilMs = askedMs === undefined ? undefined : askedMs + RESPONSE_MS;
    const before = this.#refusals.get(nodeId);
    if (state === "full" || state === "declined" || (untilMs !== undefined && untilMs <= nowMs)) {
      const isNew = before === undefined || before.untilMs !== undefined;
      this.#refusals.set(nodeId, { count: (before?.count ?? 0) + Number(isNew), terms });
    } else if (state === "complete") this.#refusals.delete(nodeId);
    return untilMs;
  }

  #avoidedUntilMs({ nodeId, terms }: Response, nowMs: number): number | undefined {
    this.#askedMs.delete(nodeId);
    const refusal = this.#refusals.get(nodeId);
    if (refusal?.terms !== terms) return void this.#refusals.delete(nodeId);
    const { untilMs = nowMs + backoffMs(RETRY, refusal.count) } = refusal;
    this.#refusals.set(nodeId, { ...refusal, untilMs });
    return untilMs;
  }
}
