/**
 * The one list of what needs attention. The status page, the `status` operation, the report for the operator, the metric
 * and the notifications all read it.
 */
import type { AdminStatus } from "../../../contract/admin/admin-api.ts";
import { type ProblemCode, type ProblemSummary, SEVERITIES } from "../../../contract/admin/archive-problems.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { STATE_TEXTS, type StateItem } from "./archive-state.ts";
import { summariesOf } from "./problem-summaries.ts";
import { type Problem, problemsAmong, reportedProblem } from "./problems.ts";

type BoundSource = () => readonly StateItem[] | Promise<readonly StateItem[]>;

interface ProblemListParts {
  readonly state: Pick<NodeState, "phase" | "problems">;
  /** By name. Absent on a read replica, which runs no features. */
  readonly sources?: (language: Language, signal: AbortSignal) => Iterable<readonly [string, BoundSource]>;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "warn">;
}

/** The operator waits five seconds for the whole status. */
const SOURCE_MS = 3_000;
const POLLED_MS = 5_000;
const SETTLE_MS = 5 * 60_000;

/** Restarts and new files cause these for a moment. The operator would write its condition each time. */
const PASSING: ReadonlySet<string> = new Set<ProblemCode>([
  "peer-unreachable",
  "copies-too-few",
  "copies-below-target",
  "mirror-at-risk",
  "campaign-participant",
  "other-archive-failing",
  "volume-low",
]);

/** A lost owner explains many of the other problems, whose remedies would mislead. */
const rankOf = ({ code, severity }: Problem): number =>
  code === "collection-orphaned" ? -1 : SEVERITIES.indexOf(severity);

export class ProblemList {
  readonly #parts: ProblemListParts;
  #polled: { readonly atMs: number; readonly problems: Promise<readonly Problem[]> } | undefined;
  /** When the operator's polls first met each of the current problems, by code and subject. */
  #sinceMs: ReadonlyMap<string, number> = new Map();
  readonly #failing = new Set<string>();

  constructor(parts: ProblemListParts) {
    this.#parts = parts;
  }

  /** Errors come first. It never rejects: a source that fails or is late is itself a problem. */
  async read(language: Language): Promise<readonly Problem[]> {
    const signal = AbortSignal.timeout(SOURCE_MS);
    const sources = [...(this.#parts.sources?.(language, signal) ?? [])];
    const found = await Promise.all(sources.map(([name, source]) => this.#itemsOf(name, source, language, signal)));
    const described = problemsAmong(found.flat());
    // A feature that knows a code describes its problems better than the component's single line.
    const codes = new Set<ProblemCode>(described.map(({ code }) => code).filter((code) => code !== "check-failed"));
    const reported = this.#parts.state.problems.filter(({ code }) => !codes.has(code));
    // A damaged journal seems not to continue its backups, and the remedy for that would let the intact ones expire.
    const isJournalDamaged = reported.some(({ code }) => code === "journal-damaged");
    return [...reported.map((one) => reportedProblem(one, language)), ...described]
      .filter(({ code }) => !(isJournalDamaged && code === "backup-uncontinued"))
      .sort((one, other) => rankOf(one) - rankOf(other));
  }

  /**
   * For pollers, which share one reading for a few seconds.
   *
   * @returns `undefined` while the node starts or stops. Crawls must not be loaded before lost ones are recovered.
   */
  async polled(): Promise<readonly Problem[] | undefined> {
    const { state, monotonicMs } = this.#parts;
    if (state.phase === "Starting" || state.phase === "Draining") return undefined;
    if (this.#polled === undefined || monotonicMs() - this.#polled.atMs >= POLLED_MS)
      this.#polled = { atMs: monotonicMs(), problems: this.read("en") };
    return this.#polled.problems;
  }

  /** For the status of the admin port. */
  async report(): Promise<Pick<AdminStatus, "problems">> {
    const problems = await this.#settled();
    return problems === undefined ? {} : { problems: summariesOf(problems) };
  }

  /** The part of `report` that concerns each collection. */
  async reportByCollection(): Promise<ReadonlyMap<string, readonly ProblemSummary[]>> {
    const groups = Map.groupBy((await this.#settled()) ?? [], ({ collection }) => collection);
    return new Map([...groups].flatMap(([name, all]) => (name === undefined ? [] : [[name, summariesOf(all)]])));
  }

  async #settled(): Promise<readonly Problem[] | undefined> {
    const problems = await this.polled();
    if (problems === undefined) return undefined;
    const nowMs = this.#parts.monotonicMs();
    const keyOf = ({ code, subject }: Problem) => `${code} ${subject}`;
    const sinceMs = (problem: Problem) => this.#sinceMs.get(keyOf(problem)) ?? nowMs;
    this.#sinceMs = new Map(problems.map((one) => [keyOf(one), sinceMs(one)]));
    return problems.filter((one) => !PASSING.has(one.code) || nowMs - sinceMs(one) >= SETTLE_MS);
  }

  async #itemsOf(
    name: string,
    source: BoundSource,
    language: Language,
    signal: AbortSignal,
  ): Promise<readonly StateItem[]> {
    try {
      const items = await unlessAborted(Promise.resolve(source()), signal);
      this.#failing.delete(name);
      return items;
    } catch (err) {
      if (!this.#failing.has(name)) this.#parts.logger.warn({ err, source: name }, "could not check for problems");
      this.#failing.add(name);
      const t = STATE_TEXTS[language].unchecked;
      return [{ name: t.name(name), state: t.state, level: "check-failed", reason: inEnglish(messageOf(err)) }];
    }
  }
}
