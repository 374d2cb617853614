/** Runs a target for each collection and peer that the current policies and mirrors cover, and reports the state of all of them. */

import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import type { MissingReason, Shortage } from "../../../contract/reports/federation-reports.ts";
import { aborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { allOf, Throttle } from "../../../platform/limits/throttle.ts";
import type { Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import { missingReasonOf } from "../errors.ts";
import { DailyQuota } from "../limits/daily-quota.ts";
import { policySpeedAt, speedOf } from "../limits/windows.ts";
import type { Holder } from "../pieces/list-source.ts";
import { TRANSFER_FILE } from "../pieces/piece-paths.ts";
import { notStarted, type ReportedTarget } from "../report.ts";
import { ComparisonPlan } from "../target/comparison-plan.ts";
import { Target, type TargetDeps } from "../target/target.ts";
import type { WantedStore } from "../wanted/store.ts";
import { KeyedTasks } from "./keyed-tasks.ts";
import {
  type PlanInput,
  type PlannedTarget,
  planTargets,
  policyVersion,
  remoteName,
  suspendedTargets,
  targetKey,
  targetVersions,
} from "./plan.ts";
import type { PolicyRunner } from "./policy-follower.ts";

export interface PullerDeps
  extends Omit<TargetDeps, "store" | "throttle" | "quota" | "comparisons" | "listChanged" | "meter"> {
  readonly meterOf: (planned: PlannedTarget) => TargetDeps["meter"];
  readonly monotonicMs: () => number;
  /** Rate limit shared by all policies. */
  readonly replication: Pick<Throttle, "pass">;
  readonly store: WantedStore;
  /** The folder of the part files. */
  readonly folder: string;
}

interface Targets {
  readonly planned: readonly PlannedTarget[];
  /** By `targetKey`. */
  readonly versions: ReadonlyMap<string, string>;
  readonly suspended: readonly PlannedTarget[];
}

/** Shared by all targets of a policy. */
interface PolicyLimits {
  readonly throttle: Pick<Throttle, "pass">;
  readonly quota: DailyQuota | undefined;
}

const SWEEP_BATCH = 1_000;

/** The stored cursor is of no use if the peer's name for the collection changes. */
const comparisonKey = (plan: PlannedTarget): string => `${targetKey(plan.peer, plan.collection)}/${remoteName(plan)}`;

export class Puller implements PolicyRunner {
  readonly #deps: PullerDeps;
  /** By `targetKey`. */
  readonly #running = new KeyedTasks<Target>({ run: (target, signal) => this.#pull(target, signal) });
  /** By the policy's name. */
  readonly #limits = new KeyedTasks<PolicyLimits>({ run: saveWhenStopped });
  #policies: readonly PolicyEntry[] = [];
  #targets: readonly ReportedTarget[] = [];
  readonly #listeners = new Set<() => void>();
  #suspended: readonly ReportedTarget[] = [];
  #usesStore = false;
  /** Why the targets that do not run could not be started. */
  #failure: MissingReason | undefined;
  /** By `comparisonKey`. */
  #comparisons: ReadonlyMap<string, ComparisonPlan> = new Map();

  constructor(deps: PullerDeps) {
    this.#deps = deps;
  }

  /** The same array until the plan changes. It has placeholders for the targets that have not started. */
  get targets(): readonly ReportedTarget[] {
    return this.#targets;
  }

  readonly onTargetsChange = (listener: () => void): void => void this.#listeners.add(listener);

  /** The targets of suspended and blocked peers that still have missing files. */
  get suspended(): readonly ReportedTarget[] {
    return this.#suspended;
  }

  get policies(): readonly PolicyEntry[] {
    return this.#policies;
  }

  /** Makes the targets of a collection, or all targets, check for due files. */
  wake(collection?: string): void {
    for (const target of this.#running.values) {
      if (collection === undefined || target.planned.collection === collection) target.wake();
    }
  }

  /** Schedules a reconciliation with all peers, because a file was removed from this archive. */
  compare(): void {
    for (const target of this.#running.values) target.compareSoon();
  }

  /** Reconciles one collection with its peers at once. */
  compareNow(collection: string): void {
    for (const target of this.#running.values) if (target.planned.collection === collection) target.compareNow();
  }

  peerReturned(nodeId: string): void {
    for (const target of this.#running.values) if (target.planned.peer === nodeId) target.peerReturned();
  }

  followQuotas(): void {
    for (const target of this.#running.values) if (target.hasNewQuota) target.wake();
  }

  shortageOf(collection: string): Shortage | undefined {
    return this.#running.values.find(({ planned, shortage }) => shortage && planned.collection === collection)
      ?.shortage;
  }

  filesArrived(): void {
    for (const target of this.#running.values) target.filesArrived();
  }

  find(peer: string, collection: string): Target | undefined {
    return this.#running.get(targetKey(peer, collection));
  }

  /** The targets that copy the collection which the peer calls by this name. */
  copying(peer: string, remote: string): readonly Target[] {
    return this.#running.values.filter(({ planned }) => planned.peer === peer && remoteName(planned) === remote);
  }

  /** The peers from which the policies currently allow fetching a file, and whether each lists it. */
  async holders(collection: string, hash: string): Promise<readonly Holder[]> {
    const listed = await this.#deps.store.call("holders", { collection, hash });
    const bySize = new Map(listed.map(({ peer, size }) => [peer, size]));
    return this.#running.values
      .filter(({ planned, canFetch }) => planned.collection === collection && canFetch)
      .map(({ planned: { peer }, throttle }) => ({
        peer,
        throttle,
        isListed: bySize.has(peer),
        size: bySize.get(peer),
      }));
  }

  /** A target that restarts resumes from the store. */
  async follow(plan: PlanInput, superseded: AbortSignal): Promise<void> {
    const { folder } = this.#deps;
    const { policies } = plan.document;
    const planned = planTargets(plan);
    const versions = targetVersions(planned, plan);
    await this.#running.keepOnly(versions);
    const limited = [...policies, ...planned.filter(({ mirror }) => mirror).map(({ policy }) => policy)];
    await this.#limits.keepOnly(new Map(limited.map((policy) => [policy.name, policyVersion(policy)])));
    this.#policies = policies;
    for (const one of planned) this.find(one.peer, one.collection)?.followRequest(one);
    this.#report(planned);
    // A node that has never had a policy or a mirror needs neither the store's thread nor its file.
    this.#usesStore ||= limited.length > 0;
    if (superseded.aborted) return;
    try {
      if (!this.#usesStore) return await rm(folder, { recursive: true, force: true });
      await this.#startTargets({ planned, versions, suspended: suspendedTargets(plan) }, superseded);
      this.#failure = undefined;
    } catch (error) {
      if (!superseded.aborted) this.#failure = missingReasonOf(error);
      throw error;
    } finally {
      this.#report(planned);
    }
  }

  async stop(): Promise<void> {
    await this.#running.stop();
    await this.#limits.stop();
  }

  #report(planned: readonly PlannedTarget[]): void {
    // A policy without any report would appear to select nothing.
    this.#targets = planned.map((plan) => this.find(plan.peer, plan.collection) ?? notStarted(plan, this.#failure));
    for (const listener of this.#listeners) listener();
  }

  /** @throws {StorageError} if the store is not writable */
  async #startTargets({ planned, versions, suspended }: Targets, signal: AbortSignal): Promise<void> {
    const { store, folder } = this.#deps;
    await mkdir(folder, { recursive: true });
    const pairs = [...planned, ...suspended].map(({ peer, collection }) => ({ peer, collection }));
    // Running targets refer to rows of the file that a rebuild replaces.
    const stored = await store.load(pairs, signal, () => this.#running.keepOnly());
    const known = new Map(stored.map((pair) => [targetKey(pair.peer, pair.collection), pair]));
    await this.#sweep();
    for (const policy of new Set(planned.map((plan) => plan.policy))) await this.#startLimits(policy);
    this.#comparisons = new Map(
      [...planned, ...suspended]
        .map(comparisonKey)
        .map((key) => [key, this.#comparisons.get(key) ?? new ComparisonPlan()]),
    );
    const targetOf = (plan: PlannedTarget, limits?: PolicyLimits): Target | undefined => {
      const key = targetKey(plan.peer, plan.collection);
      const [pair, comparisons] = [known.get(key), this.#comparisons.get(comparisonKey(plan))];
      if (pair === undefined || comparisons === undefined) return undefined;
      const own = { comparisons, throttle: limits?.throttle, quota: limits?.quota, meter: this.#deps.meterOf(plan) };
      return new Target(plan, pair, { ...this.#deps, ...own, listChanged: (collection) => this.wake(collection) });
    };
    for (const plan of planned.filter(({ peer, collection }) => this.find(peer, collection) === undefined)) {
      const key = targetKey(plan.peer, plan.collection);
      const target = targetOf(plan, this.#limits.get(plan.policy.name));
      if (target !== undefined) this.#running.start(key, versions.get(key) ?? "", target);
    }
    this.#suspended = suspended.flatMap((plan) => {
      const target = targetOf(plan);
      target?.halt("refused");
      return target === undefined || target.counts.total === 0 ? [] : [target];
    });
  }

  /** @throws {StorageError} */
  async #startLimits(policy: PolicyEntry): Promise<void> {
    const { store, nowMs, monotonicMs, replication } = this.#deps;
    const { name, maxBytesPerDay: maxBytes } = policy;
    if (this.#limits.get(name) !== undefined) return;
    const own = new Throttle(
      speedOf(() => policy, policySpeedAt, nowMs),
      monotonicMs,
    );
    const throttle = allOf([own, replication]);
    const quota =
      maxBytes === undefined ? undefined : new DailyQuota({ policy: name, maxBytes, throttle, store, nowMs });
    await quota?.load();
    this.#limits.start(name, policyVersion(policy), { throttle: quota ?? throttle, quota });
  }

  /** A target runs until it is stopped, or its store fails, as on a full volume. */
  async #pull(target: Target, signal: AbortSignal): Promise<Requeue> {
    try {
      await target.run(signal);
      return undefined;
    } catch (error) {
      const { peer, collection } = target.planned;
      target.halt(missingReasonOf(error));
      this.#deps.logger.error({ err: error, peer, collection }, "pulling from a peer failed; will retry");
      return "retry";
    }
  }

  /** Removes part files that no policy wants any more. */
  async #sweep(): Promise<void> {
    const { store, folder, items } = this.#deps;
    const parts = (await readdir(folder)).filter((name) => TRANSFER_FILE.test(name));
    for (let at = 0; at < parts.length; at += SWEEP_BATCH) {
      const some = parts.slice(at, at + SWEEP_BATCH);
      const hashOf = (name: string) => TRANSFER_FILE.exec(name)?.[1] ?? "";
      const wanted = new Set(await store.call("wanted", some.map(hashOf)));
      for (const name of some.filter((one) => !wanted.has(hashOf(one)))) {
        // The files of campaigns are fetched without a row in the store.
        using claim = items.claim(hashOf(name));
        if (claim !== undefined) await rm(join(folder, name), { force: true });
      }
    }
  }
}

async function saveWhenStopped({ quota }: PolicyLimits, signal: AbortSignal): Promise<undefined> {
  await aborted(signal);
  // If the volume is full, the most recent bytes go uncounted after a restart.
  await quota?.save().catch(() => undefined);
}
