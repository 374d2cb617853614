/**
 * Remembers how the runs of each policy went at each peer, and those of each mirror at its owner. It reads the targets when
 * it is asked, so an archive that nobody monitors writes its file only when it stops.
 */
import Type from "typebox";
import Value from "typebox/value";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import { type PeerRuns, type PolicyRuns, RUNS_LIMITS } from "../../../contract/reports/federation-reports.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { PlannedTarget } from "../policies/plan.ts";
import { scheduleOf } from "../target/run-clock.ts";
import {
  deferralsLast,
  peerRunsOf,
  type RecordedTarget,
  type RunRecord,
  RunRecordSchema,
  staleFromMs,
  withAnswer,
  withFailure,
  withSchedule,
  withSuccess,
} from "./run-record.ts";

export interface RunHistoryParts {
  readonly file: string;
  readonly policies: () => readonly PolicyEntry[];
  readonly targets: () => readonly (RecordedTarget & { readonly planned: PlannedTarget })[];
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly logger: Pick<Logger, "warn">;
}

/** One policy or mirror at one peer. */
interface Pair {
  readonly policy: PolicyEntry;
  readonly isMirror: boolean;
  readonly runs: PeerRuns;
  readonly answer: RunRecord["answer"];
  /** False if the peer offers none of the collections, and the policy names none. */
  readonly isShown: boolean;
}

/** The report and the file lag by up to this, as long as only the times of successes change. */
const REFRESH_MS = 10 * 60_000;
/** How long the last success of a suspended or removed policy is kept. */
const REMEMBER_MS = 90 * DAY_MS;
/** So long after the start, a policy or mirror without targets may just not be planned yet. */
const STARTING_MS = 60_000;
const FileSchema = Type.Record(Type.String(), RunRecordSchema);

const idOf = ({ uid, name }: PolicyEntry): string => uid ?? name;
const keyOf = ({ policy, peer }: { readonly policy: PolicyEntry; readonly peer: string }) => `${idOf(policy)} ${peer}`;

export class RunHistory {
  readonly #parts: RunHistoryParts;
  /** By `keyOf`. */
  #records = new Map<string, RunRecord>();
  /** Results of `staleFromMs`, which is slow for cron expressions. */
  readonly #staleFrom = new WeakMap<object, { readonly sinceMs: number; readonly atMs: number }>();
  #shown: { readonly runs: readonly PolicyRuns[]; readonly outline: string; readonly atMs: number } | undefined;
  #loadedMs = 0;
  #text = "{}";
  #saved: Promise<void> = Promise.resolve();

  constructor(parts: RunHistoryParts) {
    this.#parts = parts;
  }

  /** Reads the file. An unreadable one is ignored. */
  async load(): Promise<void> {
    this.#loadedMs = this.#parts.nowMs();
    const stored: unknown = await readIfExists(this.#parts.file)
      .then((text) => JSON.parse(text?.toString() ?? "{}") as unknown)
      .catch(() => undefined);
    if (!Value.Check(FileSchema, stored)) return;
    this.#records = new Map(Object.entries(stored));
    this.#text = JSON.stringify(stored);
  }

  /** Resolves when the file has the current state. */
  save(): Promise<void> {
    this.#update();
    return this.#write();
  }

  /** Whether the policy has a request whose run has not ended at this peer. */
  isRequested(planned: PlannedTarget): boolean {
    const { request } = planned.policy;
    return request !== undefined && request !== this.#records.get(keyOf(planned))?.answer?.request;
  }

  report(): readonly PolicyRuns[] {
    return this.#publish(this.#update());
  }

  /** The exact times for the metric. Mirrors are left out, because their names may be private. */
  successes(): readonly { readonly policy: string; readonly peer: string; readonly seconds: number }[] {
    const pairs = this.#update();
    this.#publish(pairs);
    return pairs.flatMap(({ policy, isMirror, runs: { peer, lastSuccess } }) =>
      isMirror || lastSuccess === undefined
        ? []
        : { policy: policy.name, peer, seconds: Date.parse(lastSuccess) / 1_000 },
    );
  }

  #update(): readonly Pair[] {
    const nowMs = this.#parts.nowMs();
    // The holders of a mirror need not trust each other, so only its owner has to respond.
    const targets = this.#parts.targets().filter(({ planned }) => planned.mirror?.isOwner !== false);
    const groups = Map.groupBy(targets, ({ planned }) => keyOf(planned));
    for (const [key, record] of this.#records) {
      if (groups.has(key) || nowMs - this.#loadedMs < STARTING_MS) continue;
      if (nowMs - record.sinceMs > REMEMBER_MS) this.#records.delete(key);
      else this.#records.set(key, withSchedule(record, undefined, nowMs));
    }
    return [...groups].flatMap(([key, group]) => {
      const planned = group[0]?.planned;
      if (planned === undefined) return [];
      const schedule = JSON.stringify(scheduleOf(planned.policy));
      const known = this.#records.get(key) ?? { sinceMs: nowMs, hasSucceeded: false, schedule };
      const latest = withSuccess(withSchedule(known, schedule, nowMs), group);
      const staleMs = this.#staleFromMs(planned, Math.max(latest.sinceMs, latest.scheduledMs ?? 0));
      const time = { nowMs, isOverdue: nowMs > staleMs };
      const record = withAnswer(withFailure(latest, group, time), group, planned.policy.request);
      this.#records.set(key, record);
      const runs = peerRunsOf(planned.peer, record, time);
      return {
        policy: planned.policy,
        isMirror: planned.mirror !== undefined,
        runs,
        answer: record.answer,
        isShown: group.some((target) => target.report() !== undefined),
      };
    });
  }

  #staleFromMs(planned: PlannedTarget, sinceMs: number): number {
    const known = this.#staleFrom.get(planned);
    const atMs = known?.sinceMs === sinceMs ? known.atMs : staleFromMs(planned.policy, sinceMs);
    this.#staleFrom.set(planned, { sinceMs, atMs });
    return atMs;
  }

  #publish(pairs: readonly Pair[]): readonly PolicyRuns[] {
    const atMs = this.#parts.nowMs();
    const byPolicy = Map.groupBy(pairs, ({ policy }) => idOf(policy));
    const policies = [
      ...this.#parts.policies(),
      ...pairs.filter(({ isMirror }) => isMirror).map(({ policy }) => policy),
    ];
    const runs = policies
      .slice(0, RUNS_LIMITS.policies)
      .map((policy) => policyRunsOf(policy, byPolicy.get(idOf(policy)) ?? []));
    const outline = JSON.stringify(runs, (name, value: unknown) => (name === "lastSuccess" ? true : value));
    if (outline === this.#shown?.outline && Math.abs(atMs - this.#shown.atMs) < REFRESH_MS) return this.#shown.runs;
    this.#shown = { runs, outline, atMs };
    void this.#write();
    return runs;
  }

  /** Never rejects. */
  #write(): Promise<void> {
    const { file, logger } = this.#parts;
    const text = JSON.stringify(Object.fromEntries(this.#records));
    if (text === this.#text) return this.#saved;
    this.#text = text;
    this.#saved = this.#saved
      .then(() => writeDurably(file, text))
      .catch((error: unknown) => logger.warn({ err: error }, "could not save when the policies last succeeded"));
    return this.#saved;
  }
}

function policyRunsOf(policy: PolicyEntry, pairs: readonly Pair[]): PolicyRuns {
  const rank = ({ problem }: PeerRuns) => ["Stale", "Failing", undefined].indexOf(problem);
  const all = pairs
    .filter(({ isShown }) => isShown)
    .map(({ runs }) => runs)
    .sort((a, b) => rank(a) - rank(b) || (a.peer < b.peer ? -1 : 1));
  const peers = all.slice(0, RUNS_LIMITS.peers);
  return { policy: idOf(policy), peers, peersOmitted: all.length - peers.length, ...requestedOf(policy, pairs) };
}

function requestedOf({ request }: PolicyEntry, pairs: readonly Pair[]): Pick<PolicyRuns, "requested"> {
  if (request === undefined || pairs.some(({ answer }) => answer?.request !== request)) return {};
  const failures = pairs.flatMap(({ runs: { peer }, answer }) => (answer?.failure ? { peer, ...answer.failure } : []));
  return { requested: { request, failures: failures.sort(deferralsLast).slice(0, RUNS_LIMITS.failures) } };
}
