/**
 * Counts the files that `DryRun` policies would copy. Reads the peers' lists like a real run, but fetches nothing and
 * keeps only the totals.
 */

import type { HoldingQueries } from "../../../archive/archive.ts";
import { isWider } from "../../../contract/collections/collection-rules.ts";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import type { DryRun } from "../../../contract/reports/federation-reports.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { Backoff } from "../../../platform/scheduling/backoff.ts";
import type { Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { Change, CollectionAccess } from "../../../protocol/sync-messages.ts";
import { SyncError } from "../errors.ts";
import type { CopyCounts } from "../replication/placement.ts";
import type { CopyChooser } from "../sources/choose-copies.ts";
import type { PeerLists } from "../target/peer-lists.ts";
import { classifyHashes } from "../target/read-list.ts";
import type { ExposedFiles } from "./exposed-files.ts";
import { KeyedTasks } from "./keyed-tasks.ts";
import { type PlanInput, type PlannedTarget, planTargets, policyVersion, targetVersions } from "./plan.ts";
import type { PolicyRunner } from "./policy-follower.ts";

export interface DryRunsParts {
  readonly lists: Pick<PeerLists, "collections" | "pages">;
  readonly holdings: Pick<HoldingQueries, "heldOf" | "withdrawnOf">;
  readonly exposed: ExposedFiles;
  readonly chooser: Pick<CopyChooser, "choose">;
  /** The access level of a collection of this node. */
  readonly accessOf: (collection: string) => CollectionAccess;
  /** Larger files are never copied. */
  readonly maxBytes: number;
  readonly placed: PlacedFilesOf;
  readonly logger: Pick<Logger, "warn">;
}

/** Each count reads complete lists, so it is repeated only at this interval. */
const RECOUNT_MS = 3_600_000;
/** After a peer's list could not be read. */
const RETRY: Backoff = { firstMs: 30_000, maxMs: RECOUNT_MS };
/** About 15 MB. */
const MAX_SAMPLE_FILES = 50_000;

export class DryRuns implements PolicyRunner {
  readonly #parts: DryRunsParts;
  /** By the policy's name. */
  readonly #running = new KeyedTasks<{ readonly policy: PolicyEntry; readonly targets: readonly PlannedTarget[] }>({
    run: ({ policy, targets }, signal) => this.#recount(policy, targets, signal),
    retry: RETRY,
    resyncMs: RECOUNT_MS,
  });
  /** Counts run sequentially, because they are not urgent and put load on peers. */
  readonly #turns = new Semaphore();
  #report: readonly DryRun[] = [];

  constructor(parts: DryRunsParts) {
    this.#parts = parts;
  }

  /** The counts. This is the same array until a count changes. */
  get report(): readonly DryRun[] {
    return this.#report;
  }

  async follow(plan: PlanInput): Promise<void> {
    const { peers, policies } = plan.document;
    const runs = policies.map((policy) => {
      const targets = planTargets({ ...plan, document: { peers, policies: [policy] } });
      return { policy, targets, version: [policyVersion(policy), ...targetVersions(targets, plan).values()].join() };
    });
    await this.#running.keepOnly(new Map(runs.map(({ policy, version }) => [policy.name, version])));
    // After a change, the previous counts are still a useful estimate. They are reported until new ones are ready.
    const counted = new Map(this.#report.map((one) => [`${one.name} ${one.uid}`, one]));
    this.#report = policies.map(
      (policy) =>
        counted.get(`${policy.name} ${policy.uid}`) ?? { ...nameAndUid(policy), files: 0, bytes: 0, isComplete: false },
    );
    for (const { policy, targets, version } of runs) {
      if (this.#running.get(policy.name) !== undefined) continue;
      this.#running.start(policy.name, version, { policy, targets });
    }
  }

  stop(): Promise<void> {
    return this.#running.stop();
  }

  async #recount(policy: PolicyEntry, targets: readonly PlannedTarget[], signal: AbortSignal): Promise<Requeue> {
    const result = await this.#count(policy, targets, signal);
    if (signal.aborted) return undefined;
    this.#updateReport({ ...nameAndUid(policy), ...result });
    return result.isComplete ? undefined : "retry";
  }

  #updateReport(now: DryRun): void {
    const before = this.#report.find(({ name }) => name === now.name);
    if (JSON.stringify(before) === JSON.stringify(now)) return;
    this.#report = this.#report.map((one) => (one === before ? now : one));
  }

  async #count(policy: PolicyEntry, targets: readonly PlannedTarget[], signal: AbortSignal) {
    using _turn = await this.#turns.acquire("", signal);
    const { placed, logger } = this.#parts;
    const files = new DryRunFiles(MAX_SAMPLE_FILES);
    const read = new Map<string, string[]>();
    let isComplete = true;
    for (const target of targets) {
      const { peer, collection } = target;
      try {
        for await (const { hash, size } of this.#missing(target, signal)) files.add({ collection, hash, size }, peer);
        read.set(collection, [...(read.get(collection) ?? []), peer]);
      } catch (error) {
        isComplete = false;
        if (signal.aborted) break;
        logger.warn(
          { err: error, policy: policy.name, peer, collection },
          "the dry run could not read a peer's list; will retry",
        );
      }
    }
    const { replication } = policy;
    const copied = replication === undefined ? files.all : await placed(replication, files.all, read);
    const bytes = copied.reduce((sum, { size }) => sum + size, 0);
    return {
      files: Math.round(copied.length / files.sampleRate),
      bytes: Math.round(bytes / files.sampleRate),
      isComplete,
    };
  }

  /** Files of the peer that a real run would fetch. */
  async *#missing(planned: PlannedTarget, signal: AbortSignal): AsyncGenerator<Change> {
    const { peer, collection, policy } = planned;
    const { lists, holdings, accessOf, maxBytes } = this.#parts;
    const offered = await lists.collections(peer);
    // This peer has no list API. A real run copies what it announces, which cannot be known in advance.
    if (offered === undefined) throw new SyncError("BAD_LIST", { reason: "the peer has no list API" });
    const theirs = offered.get(collection);
    // A real run does not copy into a collection with wider access.
    if (theirs === undefined || isWider(accessOf(collection), theirs)) return;
    const sizeLimit = Math.min(policy.maxItemBytes ?? Number.MAX_SAFE_INTEGER, maxBytes);
    for await (const items of lists.pages(peer, collection, signal)) {
      const small = items.filter(({ size }) => size <= sizeLimit);
      const hashes = small.map(({ hash }) => hash);
      const wanted = new Set((await classifyHashes({ holdings, collection }, hashes, signal)).wanted);
      const exposed = await this.#parts.exposed(collection, [...wanted], signal);
      const choices = await this.#parts.chooser.choose(planned, [...wanted], signal);
      yield* small.filter(
        ({ hash }) => wanted.has(hash) && !exposed.has(hash) && typeof choices.get(hash) === "object",
      );
    }
  }
}

function nameAndUid({ name, uid }: PolicyEntry): Pick<DryRun, "name" | "uid"> {
  return { name, ...(uid === undefined ? {} : { uid }) };
}

export interface DryRunFile {
  readonly collection: string;
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
  /** Node ids of the peers that have it. */
  readonly peers: readonly string[];
}

/** Filters the files to those that this node would copy under a replication policy. */
export type PlacedFilesOf = (
  counts: CopyCounts,
  files: readonly DryRunFile[],
  /** The peers whose lists were read, by collection. */
  peers: ReadonlyMap<string, readonly string[]>,
) => Promise<readonly DryRunFile[]>;

const DIGITS = 8;

/**
 * The distinct files that a `DryRun` policy would copy, across all peers. Above a size limit, only a sample is kept.
 */
export class DryRunFiles {
  readonly #maxFiles: number;
  #files = new Map<string, DryRunFile & { readonly peers: string[] }>();
  #sampleRate = 1;

  /** @param maxFiles - maximum number of files kept in memory */
  constructor(maxFiles: number) {
    this.#maxFiles = maxFiles;
  }

  /** The sampling rate: a file is kept if its hash, read as a fraction, is below this value. */
  get sampleRate(): number {
    return this.#sampleRate;
  }

  get all(): readonly DryRunFile[] {
    return [...this.#files.values()];
  }

  add(file: Omit<DryRunFile, "peers">, peer: string): void {
    if (fractionOf(file.hash) >= this.#sampleRate) return;
    const key = `${file.collection} ${file.hash}`;
    const known = this.#files.get(key);
    if (known === undefined) this.#files.set(key, { ...file, peers: [peer] });
    else known.peers.push(peer);
    while (this.#files.size > this.#maxFiles) {
      this.#sampleRate /= 2;
      this.#files = new Map([...this.#files].filter(([, { hash }]) => fractionOf(hash) < this.#sampleRate));
    }
  }
}

function fractionOf(hash: string): number {
  return Number.parseInt(hash.slice(0, DIGITS), 16) / 16 ** DIGITS;
}
