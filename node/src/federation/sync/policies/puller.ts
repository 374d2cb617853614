/** Runs a target for each collection and peer that the current policies cover, and reports the state of all of them. */
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { PolicyEntry } from "../../../contract/documents.ts";
import { aborted, untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { missingReasonOf } from "../errors.ts";
import { DailyQuota } from "../limits/daily-quota.ts";
import { allOf, Throttle } from "../limits/throttle.ts";
import { policySpeedAt, speedOf } from "../limits/windows.ts";
import type { Holder } from "../pieces/list-source.ts";
import { TRANSFER_FILE } from "../pieces/piece-paths.ts";
import { notStarted, type ReportedTarget } from "../report.ts";
import { ComparisonPlan } from "../target/comparison-plan.ts";
import { Target, type TargetDeps } from "../target/target.ts";
import type { WantedStore } from "../wanted/store.ts";
import { type PlanInput, type PlannedTarget, planTargets, suspendedTargets, targetKey } from "./plan.ts";
import type { PolicyRun, PolicyRunner } from "./policy-follower.ts";

export interface PullerDeps extends Omit<TargetDeps, "store" | "throttle" | "quota" | "comparisons" | "listChanged"> {
  readonly monotonicMs: () => number;
  /** Rate limit shared by all policies. */
  readonly replication: Pick<Throttle, "pass">;
  readonly store: WantedStore;
  readonly own: () => Pick<PlanInput, "nodeId" | "collections">;
  /** The folder of the part files. */
  readonly folder: string;
}

interface Running {
  readonly targets: ReadonlyMap<string, Target>;
  readonly quotas: readonly DailyQuota[];
  readonly suspended: readonly ReportedTarget[];
}

const SWEEP_BATCH = 1_000;
const RETRY_MS = 5_000;

export class Puller implements PolicyRunner {
  readonly #deps: PullerDeps;
  #current: Running | undefined;
  #policies: readonly PolicyEntry[] = [];
  /** Reported while no targets run. A policy without any report would appear to select nothing. */
  #notStarted: readonly ReportedTarget[] = [];
  #usesStore = false;
  /** By `targetKey`. */
  #comparisons: ReadonlyMap<string, ComparisonPlan> = new Map();

  constructor(deps: PullerDeps) {
    this.#deps = deps;
  }

  get targets(): readonly ReportedTarget[] {
    return this.#current === undefined ? this.#notStarted : [...this.#current.targets.values()];
  }

  /** The targets of suspended and blocked peers that still have missing files. */
  get suspended(): readonly ReportedTarget[] {
    return this.#current?.suspended ?? [];
  }

  get policies(): readonly PolicyEntry[] {
    return this.#policies;
  }

  /** Makes the targets of a collection, or all targets, check for due files. */
  wake(collection?: string): void {
    for (const target of this.#current?.targets.values() ?? []) {
      if (collection === undefined || target.planned.collection === collection) target.wake();
    }
  }

  /** Schedules a reconciliation of the collection, or of each one, with all peers, because a file was removed from this archive. */
  compare(collection?: string): void {
    for (const target of this.#current?.targets.values() ?? []) {
      if (collection === undefined || target.planned.collection === collection) target.compareSoon();
    }
  }

  filesArrived(): void {
    for (const target of this.#current?.targets.values() ?? []) target.filesArrived();
  }

  find(peer: string, collection: string): Target | undefined {
    return this.#current?.targets.get(targetKey(peer, collection));
  }

  /** The peers from which the policies currently allow fetching a file, and whether each lists it. */
  async holders(collection: string, hash: string): Promise<readonly Holder[]> {
    const listed = await this.#deps.store.call("holders", { collection, hash });
    const bySize = new Map(listed.map(({ peer, size }) => [peer, size]));
    return [...(this.#current?.targets.values() ?? [])]
      .filter(({ planned, canFetch }) => planned.collection === collection && canFetch)
      .map(({ planned: { peer }, throttle }) => ({
        peer,
        throttle,
        isListed: bySize.has(peer),
        size: bySize.get(peer),
      }));
  }

  /** Runs the targets of the policies until the signal aborts. Those that ran before resume from the store. */
  async run({ policies, peers, signal, previous }: PolicyRun): Promise<void> {
    const { own, folder, logger } = this.#deps;
    await previous;
    const input = { document: { peers, policies }, ...own() };
    const planned = planTargets(input);
    this.#notStarted = planned.map((plan) => notStarted(plan));
    while (!signal.aborted) {
      this.#policies = policies;
      // A node that has never had a policy needs neither the store's thread nor its file.
      this.#usesStore ||= policies.length > 0;
      try {
        if (!this.#usesStore) return await rm(folder, { recursive: true, force: true });
        await this.#runTargets(await this.#loadTargets(planned, suspendedTargets(input), signal), signal);
      } catch (error) {
        if (signal.aborted) return;
        this.#notStarted = planned.map((plan) => notStarted(plan, missingReasonOf(error)));
        logger.error({ err: error }, "could not apply the policies; will retry");
        await untilAborted(delay(RETRY_MS, undefined, { ref: false }), signal);
      }
    }
  }

  /** @throws {StorageError} if the store is not writable */
  async #loadTargets(
    planned: readonly PlannedTarget[],
    suspended: readonly PlannedTarget[],
    signal: AbortSignal,
  ): Promise<Running> {
    const { store, folder } = this.#deps;
    await mkdir(folder, { recursive: true });
    const stored = await store.load(
      [...planned, ...suspended].map(({ peer, collection }) => ({ peer, collection })),
      signal,
    );
    const known = new Map(stored.map((pair) => [targetKey(pair.peer, pair.collection), pair]));
    await this.#sweep();
    const targets = new Map<string, Target>();
    const limits = new Map(this.#policies.map((policy) => [policy.name, this.#limitsOf(policy)]));
    const quotas = [...limits.values()].flatMap(({ quota }) => quota ?? []);
    for (const quota of quotas) await quota.load();
    const comparisons = new Map<string, ComparisonPlan>();
    const depsOf = (key: string) => {
      const plan = this.#comparisons.get(key) ?? new ComparisonPlan();
      comparisons.set(key, plan);
      return { ...this.#deps, comparisons: plan, listChanged: (collection: string) => this.wake(collection) };
    };
    for (const plan of planned) {
      const key = targetKey(plan.peer, plan.collection);
      const pair = known.get(key);
      if (pair === undefined) continue;
      const { throttle, quota } = limits.get(plan.policy.name) ?? {};
      targets.set(key, new Target(plan, pair, { ...depsOf(key), throttle, quota }));
    }
    const idle = suspended.flatMap((plan) => {
      const key = targetKey(plan.peer, plan.collection);
      const pair = known.get(key);
      const target = pair && new Target(plan, pair, { ...depsOf(key), throttle: undefined, quota: undefined });
      target?.halt("refused");
      return target === undefined || target.counts.total === 0 ? [] : [target];
    });
    this.#comparisons = comparisons;
    return { targets, quotas, suspended: idle };
  }

  /** Shared by all targets of the policy. */
  #limitsOf(policy: PolicyEntry) {
    const { store, nowMs, monotonicMs, replication } = this.#deps;
    const { name, maxBytesPerDay } = policy;
    const own = new Throttle(
      speedOf(() => policy, policySpeedAt, nowMs),
      monotonicMs,
    );
    const throttle = allOf([own, replication]);
    if (maxBytesPerDay === undefined) return { throttle, quota: undefined };
    const quota = new DailyQuota({ policy: name, maxBytes: maxBytesPerDay, throttle, store, nowMs });
    return { throttle: quota, quota };
  }

  async #runTargets(running: Running, signal: AbortSignal): Promise<void> {
    this.#current = running;
    this.#notStarted = [...running.targets.values()].map(({ planned }) => notStarted(planned));
    await Promise.all([...running.targets.values()].map((target) => this.#keepRunning(target, signal)));
    // Suspended targets are reported even if no target runs.
    await aborted(signal);
    // If the volume is full, the most recent bytes go uncounted after a restart.
    for (const quota of running.quotas) await quota.save().catch(() => undefined);
    this.#current = undefined;
  }

  /** Restarts the target after a store failure, such as a full volume. */
  async #keepRunning(target: Target, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await target.run(signal);
      } catch (error) {
        const { peer, collection } = target.planned;
        target.halt(missingReasonOf(error));
        this.#deps.logger.error({ err: error, peer, collection }, "pulling from a peer failed; will retry");
        await untilAborted(delay(RETRY_MS, undefined, { ref: false }), signal);
      }
    }
  }

  /** Removes part files that no policy wants any more. */
  async #sweep(): Promise<void> {
    const { store, folder } = this.#deps;
    const parts = (await readdir(folder)).filter((name) => TRANSFER_FILE.test(name));
    for (let at = 0; at < parts.length; at += SWEEP_BATCH) {
      const some = parts.slice(at, at + SWEEP_BATCH);
      const hashOf = (name: string) => TRANSFER_FILE.exec(name)?.[1] ?? "";
      const wanted = new Set(await store.call("wanted", some.map(hashOf)));
      for (const name of some) if (!wanted.has(hashOf(name))) await rm(join(folder, name), { force: true });
    }
  }
}
