/**
 * Copies one collection from one peer. Every step is persisted before it is executed, so the process may exit at any
 * time.
 */
import type { HeldFile, HoldingQueries } from "../../../archive/archive.ts";
import { StorageError } from "../../../archive/storage/errors.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { isWider } from "../../../contract/collections/collection-rules.ts";
import {
  type MissingReason,
  NO_LIST,
  type Shortage,
  type SyncTarget,
  shortageIn,
} from "../../../contract/reports/federation-reports.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Throttle } from "../../../platform/limits/throttle.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { COPY_ACCESS_HEADER, type CollectionAccess } from "../../../protocol/sync-messages.ts";
import type { BatchFetch } from "../download/batch-fetch.ts";
import type { ItemFetch, ItemOutcome } from "../download/item-fetch.ts";
import { isPeerFault, missingReasonOf, retryAfterMsOf } from "../errors.ts";
import { longestWaitMs, peerRetryMs } from "../limits/backoff.ts";
import type { DailyQuota } from "../limits/daily-quota.ts";
import type { RunResult } from "../metrics.ts";
import { chooseMirrorFiles, type MirrorChoiceParts } from "../mirrors/choose-files.ts";
import type { MirrorSource } from "../mirrors/mirror-source.ts";
import { NO_FILES } from "../policies/local-changes.ts";
import { type PlannedTarget, remoteName } from "../policies/plan.ts";
import type { TransferMeter } from "../progress/transfer-meter.ts";
import type { Inventories } from "../reconcile/inventories.ts";
import { type PlacedFilesParts, type PlaceFiles, reviewStandingBy } from "../replication/placed-files.ts";
import type { Restorable } from "../replication/restorable.ts";
import type { ReportedTarget } from "../report.ts";
import type { Taken } from "../sources/choose-copies.ts";
import type { Sources } from "../sources/create-sources.ts";
import { PolicyPass, type SourcedItem } from "../sources/policy-pass.ts";
import { type DueItem, MAX_WANTED, type NewItem, type StoredPair } from "../wanted/calls.ts";
import type { WantedStore } from "../wanted/store.ts";
import type { ComparisonPlan } from "./comparison-plan.ts";
import { countArrived } from "./count-arrived.ts";
import { DueFiles } from "./due-files.ts";
import type { PeerLists } from "./peer-lists.ts";
import { classifyHashes, type DiscoveryMethod, type LocalCollection, readList } from "./read-list.ts";
import { RunClock } from "./run-clock.ts";
import { ShortageWait } from "./shortage.ts";
import { TargetFiles } from "./target-files.ts";
import {
  blocksAllFiles,
  isComplete,
  isUnderWay,
  reportedCounts,
  reportedReason,
  stateOf,
  type TargetView,
} from "./target-state.ts";

export interface TargetDeps {
  readonly place: PlaceFiles;
  readonly mirrors: MirrorChoiceParts["mirrors"] & Pick<MirrorSource, "versionOf" | "restrictionsOf">;
  readonly isMirror: (collection: string) => boolean;
  /** Shared by the targets of a policy or mirror that fill the same collection. */
  readonly meter: Pick<TransferMeter, "received" | "stored" | "begin">;
  readonly store: Pick<WantedStore, "call">;
  readonly restorable: Restorable;
  readonly lists: PeerLists;
  readonly sources: Pick<Sources, "chooser" | "follower">;
  readonly holdings: Pick<HoldingQueries, "heldOf" | "withdrawnOf">;
  readonly items: ItemFetch;
  readonly small: BatchFetch;
  readonly accessOf: (collection: string) => CollectionAccess;
  /** Whether the peer is banned for sending bad data. */
  readonly isBanned: (peer: string) => boolean;
  readonly maxBytes: number;
  readonly logger: Logger;
  /** Whether the run that a user has requested for the policy is still to be made. */
  readonly isRequested: (planned: PlannedTarget) => boolean;
  readonly ran: (result: RunResult) => void;
  readonly inventories: Pick<Inventories, "ask">;
  readonly comparisons: ComparisonPlan;
  /** The collection's missing and damaged files; the same array until they change. */
  readonly damagedIn: (collection: string) => readonly HeldFile[];
  /** Called when the peer's list has changed, which affects where other targets place files. */
  readonly listChanged: (collection: string) => void;
  readonly discovered: (layer: DiscoveryMethod) => void;
  /** Rate limit of the policy's transfers; absent while the peer is suspended. */
  readonly throttle: Pick<Throttle, "pass"> | undefined;
  /** The policy's daily quota, if it has one. */
  readonly quota: Pick<DailyQuota, "isExhausted" | "renewedMs"> | undefined;
  /** The quota of a collection, in bytes. */
  readonly quotaOf: (collection: string) => number;
  /** Called when `shortage` has changed. */
  readonly shortageChanged: (collection: string) => void;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly random: () => number;
}

/** Retry delay for a file that another target is fetching, or whose row could not be written. */
const RETRY_MS = 1_000;
/** The copies of files that stand by are counted again after this time, plus a share for each such file. */
const REVIEW = { minMs: 5_000, msPerFile: 10 };

/**
 * A divided mirror reads the lists this long after its holders have changed. By then the others have heard of the change
 * too, and no longer copy files that were assigned to them without the new holder.
 */
const SETTLE_MS = 3_000;

/** A file that is being fetched. */
interface ActiveFile {
  readonly storedReason: MissingReason;
  readonly phase: "transferring" | "verifying";
  /** Bytes downloaded so far. */
  bytes: number;
}

export class Target implements ReportedTarget {
  /** Only its request changes. */
  planned: PlannedTarget;
  readonly throttle: Pick<Throttle, "pass"> | undefined;
  readonly #deps: TargetDeps;
  readonly #local: LocalCollection;
  readonly #files: TargetFiles;
  readonly #clock: RunClock;
  /** By hash. */
  readonly #active = new Map<string, ActiveFile>();
  #blocked: MissingReason | undefined;
  /** Why the store cannot be written. Nothing is fetched meanwhile. */
  #halted: MissingReason | undefined;
  #hasEnded = false;
  /** From the start of a run until it has succeeded. */
  #isRunOpen = false;
  #succeededMs: number | undefined;
  #firstOutcome: ReportedTarget["firstOutcome"];
  /** From a request until its run begins. */
  #isRequested: boolean;
  #hasStored = false;
  #listFailed = false;
  /** True if the peer lists the collection or has not been asked yet. */
  #isOffered = true;
  /** `undefined` until the peer was asked. */
  #hasFeed: boolean | undefined;
  /** The damaged files that the counts reflect. */
  #damaged = NO_FILES;
  #reviewedMs: number;
  /** True if the peer says that its restrictions withhold the collection. */
  #isWithheld = false;
  /** True if the peer says that it does not copy the files that are assigned to it. */
  #isPartial = false;
  /** The version of a mirror's record that the last pass used. */
  #recordVersion: number | undefined;
  #restrictions: string | undefined;
  /** The version of the sources that a policy takes, as of its last run. */
  #selection: string | undefined;
  /** When a blocked target of a mirror counts the files that came from other sources; `undefined` if none came. */
  #arrivalsDueMs: number | undefined;
  #failures = 0;
  readonly #shortage: ShortageWait;
  /** `null` at first: a target that this one replaces may have noted one. */
  #notedShortage: Shortage | undefined | null = null;
  /** The quota of the collection when the pass began; `undefined` before the first one. */
  #collectionQuota: number | undefined;
  /** Resolved by `wake`, also while the target is not sleeping. */
  #woken = Promise.withResolvers<void>();

  constructor(planned: PlannedTarget, stored: StoredPair, deps: TargetDeps) {
    this.planned = planned;
    const { throttle, meter } = deps;
    this.throttle = throttle && {
      pass: (bytes, signal) => {
        meter.received(bytes);
        return throttle.pass(bytes, signal);
      },
    };
    this.#deps = deps;
    const { policy, collection } = planned;
    this.#local = {
      holdings: deps.holdings,
      collection,
      restorable: (hashes) => deps.restorable(planned, hashes),
    };
    this.#files = new TargetFiles(deps.store, stored);
    this.#reviewedMs = deps.nowMs();
    this.#shortage = new ShortageWait(deps.nowMs);
    this.#clock = new RunClock(policy, deps);
    if (planned.mirror?.dividedAmong !== undefined) this.#clock.retryIn(SETTLE_MS);
    this.#isRequested = deps.isRequested(planned);
    // Permanent until the document changes.
    if (!this.#clock.everRuns) {
      this.#blocked = "bad-schedule";
      this.#listFailed = true;
    }
  }

  get maxBytes(): number {
    return Math.min(this.planned.policy.maxItemBytes ?? Number.MAX_SAFE_INTEGER, this.#deps.maxBytes);
  }

  /**
   * Whether files may be fetched from the peer now. False until its access level is known, which may be narrower than
   * the local one.
   */
  get canFetch(): boolean {
    const isAllowed = this.#hasFeed !== undefined && this.#blocked === undefined && this.#halted === undefined;
    return isAllowed && this.#isOffered && this.#pause === undefined;
  }

  get #isBanned(): boolean {
    return this.#deps.isBanned(this.planned.peer);
  }

  /** The local reason why no transfer starts now. */
  get #pause(): MissingReason | undefined {
    if (this.#isBanned) return "banned";
    if (this.planned.mirror !== undefined && !this.#mayStore()) return "no-record";
    if (this.#isQuotaExhausted) return "quota";
    if (this.#shortage.untilMs !== undefined) return this.#shortage.reason;
    return this.#clock.isOpen ? undefined : "window-closed";
  }

  get #isQuotaExhausted(): boolean {
    return this.#deps.quota?.isExhausted === true;
  }

  /** Whether the peer may be asked for another file now. */
  get #mayFetch(): boolean {
    const isWaiting = this.#isBanned || this.#isQuotaExhausted || this.#shortage.untilMs !== undefined;
    return this.#blocked === undefined && !isWaiting && this.#mayStore();
  }

  /** A mirror needs its record. A policy stops as soon as its collection becomes a mirror, before the plan changes. */
  readonly #mayStore = (): boolean => {
    const { mirror, collection } = this.planned;
    const { mirrors, isMirror } = this.#deps;
    return mirror === undefined ? !isMirror(collection) : mirrors.versionOf(collection) !== undefined;
  };

  /**
   * Copies until the signal aborts. @throws {StorageError} if the store is not writable: call `halt` and retry later
   */
  async run(signal: AbortSignal): Promise<void> {
    await this.#files.begin({ maxBytes: this.maxBytes, onlySound: this.planned.policy.onlySound === true });
    this.#halted = undefined;
    this.#recordVersion = undefined;
    while (!signal.aborted) {
      this.#woken = Promise.withResolvers();
      this.#hasStored = false;
      await this.#countDamage(signal);
      await this.#followRecord();
      await this.#followQuota();
      await this.#beginRequested();
      if (this.#clock.isDue) await this.#checkPeer(signal);
      else if (this.#hasFeed === undefined && this.#files.missing > 0) await this.#recheckAccess(signal);
      await this.#reviewStandingBy();
      await this.#countArrivals(signal);
      if (this.#blocked === undefined && !this.#isBanned) await this.#fetchWithin(signal);
      this.#noteShortage();
      if (!signal.aborted) this.#noteOutcome();
      await this.#sleep(signal);
    }
  }

  /** Transfers go on. The run for a new request begins when they have ended. */
  followRequest(planned: PlannedTarget): void {
    if (planned.policy.request === this.planned.policy.request) return;
    this.planned = planned;
    this.#isRequested = this.#deps.isRequested(planned);
    this.wake();
  }

  async #beginRequested(): Promise<void> {
    if (!this.#isRequested) return;
    await this.#files.limitWaits(this.#deps.nowMs());
    this.#isRequested = false;
    this.#firstOutcome = undefined;
    if (this.#clock.everRuns) this.#clock.retryIn(0);
  }

  #noteOutcome(): void {
    if (!this.#isRunOpen) return;
    const view = this.#wantedView;
    if (isComplete(view)) {
      this.#isRunOpen = false;
      this.#succeededMs = this.#deps.nowMs();
      this.#firstOutcome ??= this.#hasFeed === false ? NO_LIST : "complete";
    } else if (!isUnderWay(view)) this.#firstOutcome ??= stateOf(view).reason ?? "failed";
  }

  get firstOutcome(): ReportedTarget["firstOutcome"] {
    if (!this.#clock.everRuns) return "bad-schedule";
    return (this.#isRequested ? undefined : this.#firstOutcome) ?? this.#halted;
  }

  get hasStored(): boolean {
    return this.#hasStored;
  }

  get succeededMs(): number | undefined {
    return this.#succeededMs;
  }

  /** The lack of room that keeps files of this peer from being copied. */
  get shortage(): Shortage | undefined {
    return this.#blocked === undefined ? this.#shortage.reason : undefined;
  }

  get hasNewQuota(): boolean {
    return this.#deps.quotaOf(this.planned.collection) !== this.#collectionQuota;
  }

  async #followQuota(): Promise<void> {
    if (!this.hasNewQuota) return;
    this.#collectionQuota = this.#deps.quotaOf(this.planned.collection);
    this.#shortage.end();
    this.#noteShortage();
    await this.#files.recheck("collection-quota");
  }

  #noteShortage(): void {
    this.#shortage.endUnlessAmong(this.#files.counts);
    if (this.shortage === this.#notedShortage) return;
    this.#notedShortage = this.shortage;
    this.#deps.shortageChanged(this.planned.collection);
  }

  /** Makes the target check for due files. */
  wake(): void {
    this.#woken.resolve();
  }

  /** Makes the next run reconcile the collections. */
  compareSoon(): void {
    this.#deps.comparisons.request();
  }

  /** Reconciles the collections without waiting for the next run. */
  compareNow(): void {
    this.#recordVersion = undefined;
    this.compareSoon();
    this.#clock.runEarly();
    this.wake();
  }

  /** A target that may not fetch cannot notice that a missing file has arrived by another way, so it compares. */
  filesArrived(): void {
    if (this.#blocked === "access-wider") this.compareSoon();
    if (this.planned.mirror === undefined || this.#blocked === undefined || this.#arrivalsDueMs !== undefined) return;
    this.#arrivalsDueMs = this.#deps.nowMs() + RETRY_MS + this.#files.missing * REVIEW.msPerFile;
    this.wake();
  }

  /** Ends the wait for a peer that was offline, which has grown with the outage. */
  peerReturned(): void {
    if (this.#blocked !== "holder-offline") return;
    this.#clock.retryIn(0);
    this.wake();
  }

  /** Sets the reason that is reported while the target does not run. */
  halt(reason: MissingReason): void {
    this.#halted = reason;
  }

  /**
   * Handles an announcement and returns the hashes that will be fetched. For a peer with a change feed, it triggers a
   * read of the feed instead of adding the files.
   */
  async offered(hashes: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    if (blocksAllFiles(this.#blocked) || this.#isBanned || this.#files.missing >= MAX_WANTED) return [];
    const { wanted } = await classifyHashes(this.#local, hashes, signal);
    if (wanted.length === 0) return [];
    const items = wanted.map((hash): NewItem => ({ hash, size: undefined, filename: undefined, reason: "queued" }));
    if (this.#hasFeed === true) this.#clock.runEarly();
    else await this.#files.add(items);
    this.#deps.discovered("offers");
    // The peer has just called this node, so it is not offline.
    if (this.#blocked === "holder-offline") this.#blocked = undefined;
    this.wake();
    return wanted;
  }

  report(scope?: "wanted"): SyncTarget | undefined {
    if (!this.#isOffered && !this.#isMissed) return undefined;
    const { peer, collection } = this.planned;
    const view = scope === "wanted" ? this.#wantedView : this.#view;
    return { peer, collection, ...stateOf(view), ...(this.#isRestricted && { isRestricted: true }) };
  }

  /** Whether it is reported if the peer does not offer the collection. */
  get #isMissed(): boolean {
    return this.planned.isNamed || this.#isWithheld || this.#files.missing > 0;
  }

  /** Whether restrictions of the peer may stop the policy. A peer does not reveal that a private collection exists. */
  get mayBeRestricted(): boolean {
    return (!this.#isOffered && this.#isMissed) || this.#isRestricted;
  }

  get #isRestricted(): boolean {
    return this.#isWithheld || (this.#blocked === "access-wider" && this.#files.missing > 0);
  }

  get takesNoShare(): boolean {
    const { mirror } = this.planned;
    return mirror !== undefined && (mirror.isOwner || mirror.isFull === true || this.#isPartial);
  }

  /** Bytes of the files in transfer that have arrived. */
  get bytesInTransfer(): number {
    return [...this.#active.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  }

  get isKnown(): boolean {
    return this.#files.cursor !== undefined || (this.#hasEnded && !this.#listFailed);
  }

  get counts(): ReportedTarget["counts"] {
    const shown = reportedCounts(this.#view);
    return { held: this.#files.held, missing: shown.counts, total: shown.total };
  }

  async missing(limit: number): Promise<readonly { readonly hash: string; readonly reason: MissingReason }[]> {
    const rows = await this.#files.listMissing(limit);
    return rows.map(({ hash, reason }) => ({
      hash,
      reason: this.#active.get(hash)?.phase ?? reportedReason(reason, this.#view.blocked),
    }));
  }

  async missingBytes(): Promise<number> {
    return Math.max(0, (await this.#files.missingBytes()) - this.bytesInTransfer);
  }

  get #view(): TargetView {
    const blocked = this.#halted ?? this.#blocked ?? this.#pause;
    return {
      counts: this.#files.counts,
      held: this.#files.held,
      active: [...this.#active.values()],
      blocked,
      hasEnded: this.#hasEnded,
      listFailed: this.#listFailed || this.#halted !== undefined,
    };
  }

  /** Without the files that the policy skips. A file that only the limit of the node keeps out is still wanted. */
  get #wantedView(): TargetView {
    const { maxItemBytes, onlySound } = this.planned.policy;
    const counts = new Map(this.#files.counts);
    if (maxItemBytes === this.maxBytes) counts.delete("too-large");
    if (onlySound === true) counts.delete("unsound");
    return { ...this.#view, counts };
  }

  get #isDamageCounted(): boolean {
    return this.#deps.damagedIn(this.planned.collection) === this.#damaged;
  }

  /**
   * Counts damaged files as missing and repaired ones as held, even while the peer is offline. Whether the peer has a
   * held file is not recorded, so it is assumed until the next comparison.
   */
  async #countDamage(signal: AbortSignal): Promise<void> {
    if (this.#isDamageCounted) return;
    const damaged = this.#deps.damagedIn(this.planned.collection);
    const before = new Set(this.#damaged.map(({ hash }) => hash));
    const lost = damaged.filter(({ hash }) => !before.delete(hash));
    if (lost.length + before.size > 0 && this.#isOffered && this.isKnown) {
      const { held } = await classifyHashes(this.#local, [...before], signal);
      await this.#files.recount(lost, [...held]);
      this.compareSoon();
      if (this.#blocked === undefined) this.#clock.runEarly();
    }
    this.#damaged = damaged;
  }

  /** A new version of a mirror's record may list new files. Only the owner is sure to have them. */
  async #followRecord(): Promise<void> {
    const { mirror, collection } = this.planned;
    const version = mirror && this.#deps.mirrors.versionOf(collection);
    if (version === undefined || version === this.#recordVersion) return;
    const restrictions = this.#deps.mirrors.restrictionsOf?.(collection);
    this.#recordVersion = version;
    await this.#files.recheck("unsigned", "access-wider");
    // A source also leaves the files with hidden captures out of a selection.
    if (restrictions !== this.#restrictions) await this.#files.recheck("refused", "not-selected");
    this.#restrictions = restrictions;
    if (this.#hasEnded && mirror?.isOwner === true) this.#clock.runEarly();
  }

  async #countArrivals(signal: AbortSignal): Promise<void> {
    if ((this.#arrivalsDueMs ?? Number.POSITIVE_INFINITY) > this.#deps.nowMs()) return;
    this.#arrivalsDueMs = undefined;
    if (this.#blocked !== undefined) await countArrived(this.#files, this.#local, this.#deps.nowMs(), signal);
  }

  /** When the copies of the files that stand by are counted again; `undefined` if there are none. */
  get #reviewMs(): number | undefined {
    const count = this.#files.counts.get("standing-by") ?? 0;
    if (count === 0 || this.planned.policy.replication === undefined) return undefined;
    return this.#reviewedMs + REVIEW.minMs + count * REVIEW.msPerFile;
  }

  /** Needs no response from this target's peer: the copies may be anywhere. */
  async #reviewStandingBy(): Promise<void> {
    const { nowMs } = this.#deps;
    const decide = this.#byCopies;
    if (decide === undefined || (this.#reviewMs ?? Number.POSITIVE_INFINITY) > nowMs()) return;
    await reviewStandingBy(this.#files, { decide, nowMs });
    this.#reviewedMs = nowMs();
  }

  /** Places files by their number of copies; `undefined` if that number does not matter. */
  get #byCopies(): PlacedFilesParts["decide"] | undefined {
    const { collection, policy } = this.planned;
    const counts = policy.replication;
    return counts && ((items) => this.#deps.place(collection, items, counts));
  }

  /** @returns a function that returns the next files which this node should copy with one request */
  #dueFiles(signal: AbortSignal): () => Promise<readonly SourcedItem[]> {
    const { nowMs, random, holdings, sources } = this.#deps;
    const { planned } = this;
    const { mirror } = planned;
    const byCopies = this.#byCopies;
    const pass = new PolicyPass({ planned, chooser: sources.chooser, holdings, byCopies });
    const choose = (items: readonly DueItem[]) =>
      mirror === undefined
        ? pass.decide(items, signal)
        : chooseMirrorFiles({ ...this.#deps, ...planned, mirror, byCopies }, items, signal);
    const decide = (items: readonly DueItem[]) =>
      choose(items).catch((error: unknown) => {
        if (error instanceof StorageError) throw error;
        if (!signal.aborted) this.#listCannotBeRead(error);
        return undefined;
      });
    const due = new DueFiles({ files: this.#files, decide, nowMs, random });
    return async () => pass.withSources(await due.next(this.#isGrouped));
  }

  #listCannotBeRead(error: unknown): void {
    const { policy, peer, collection, mirror } = this.planned;
    const before = this.#blocked;
    this.#peerFailed(error);
    // A collection that this node may not copy gets the same response as one that does not exist.
    if (mirror !== undefined && this.#blocked === "no-holder") this.#blocked = "refused";
    this.#listFailed = true;
    const { logger } = this.#deps;
    const source = { policy: policy.name, peer, collection };
    // The holders of a mirror need not trust each other.
    if (mirror?.isOwner !== false || this.#blocked !== "refused") {
      logger.warn({ err: error, ...source }, "a peer's list could not be read");
    } else if (before !== "refused") {
      logger.info({ ...source, reason: messageOf(error) }, "another holder of a mirror is not used as a source");
    }
  }

  /** Ends the waits that were planned before the clock was set back. */
  async #followClock(): Promise<void> {
    const nowMs = this.#deps.nowMs();
    this.#reviewedMs = Math.min(this.#reviewedMs, nowMs);
    await this.#files.limitWaits(nowMs + longestWaitMs(this.planned.policy.backoff));
  }

  /** Reads the peer's changes. If the peer fails, the run ends and a retry is scheduled. */
  async #checkPeer(signal: AbortSignal): Promise<void> {
    this.#clock.begin();
    this.#isRunOpen = true;
    await this.#followClock();
    try {
      await this.#checkAccess();
      if (this.#hasFeed === true && this.#isOffered) await this.#readList(signal);
      await this.#followSources(signal);
      this.#listFailed = this.#blocked === "refused";
      // A peer that serves lists but no files is still failing, so its failure count is kept.
      if (this.#files.missing === 0) this.#failures = 0;
      this.#clock.planNext();
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof StorageError) throw error;
      this.#listCannotBeRead(error);
      // Its relays may know what it no longer tells.
      this.#deps.sources.follower.peerChanged(this.planned.peer, this.planned.collection);
    }
    this.#hasEnded = true;
    this.#deps.ran(this.#listFailed ? "failed" : this.#files.awaited === 0 ? "synced" : "incomplete");
  }

  /** After the list was read, so that no listed file arrives under older terms than its own. */
  async #followSources(signal: AbortSignal): Promise<void> {
    const { lists, sources } = this.#deps;
    const { peer, collection, policy, mirror } = this.planned;
    if (mirror !== undefined) return;
    const selection = sources.chooser.versionOf(policy);
    if (selection !== this.#selection) await this.#files.recheck("not-selected");
    this.#selection = selection;
    if ((await lists.offered(peer)).namesSources) await sources.follower.follow(collection, peer, signal);
  }

  /** Files left by an earlier run continue between scheduled runs, but only after access has been checked. */
  async #recheckAccess(signal: AbortSignal): Promise<void> {
    if (this.#blocked !== undefined) return;
    await this.#checkAccess().catch((error: unknown) => (signal.aborted ? undefined : this.#peerFailed(error)));
  }

  /** Checks whether files of the peer's collection may be copied into the local one. */
  async #checkAccess(): Promise<void> {
    const { lists, accessOf } = this.#deps;
    const { peer, collection, mirror } = this.planned;
    // A mirror applies the owner's rules itself.
    if (mirror !== undefined) {
      this.#hasFeed = true;
      this.#blocked = undefined;
      return;
    }
    const { collections: offered, restricted } = await lists.offered(peer);
    this.#isWithheld = restricted.has(collection);
    const access = offered?.get(collection);
    // A peer without the list API serves the same files to every node that it admits.
    this.#hasFeed = offered !== undefined;
    this.#isOffered = !this.#hasFeed || access !== undefined;
    const before = this.#blocked;
    if (access !== undefined) this.#blocked = isWider(accessOf(collection), access) ? "access-wider" : undefined;
    else this.#blocked = this.#hasFeed && this.#isMissed ? "refused" : undefined;
    if (this.#blocked !== before && this.#files.missing > 0) this.filesArrived();
  }

  async #readList(signal: AbortSignal): Promise<void> {
    const { lists, inventories, discovered, comparisons, listChanged, nowMs } = this.#deps;
    const { peer, collection, policy } = this.planned;
    const files = this.#files;
    const { cursor } = files;
    const remote = remoteName(this.planned);
    const reading = { ...this.#local, lists, inventories, discovered, files, peer, remote, maxBytes: this.maxBytes };
    const sawPartial = (isPartial: boolean): void => {
      this.#isPartial = isPartial;
    };
    await comparisons.run(nowMs, (needsComparison) =>
      readList({ ...reading, sawPartial, needsComparison, compareAgain: () => this.compareSoon() }, signal),
    );
    if (policy.replication !== undefined && files.cursor !== cursor) listChanged(collection);
  }

  /** Fetches files until the deadline of the run. Unfinished transfers resume in the next run. */
  async #fetchWithin(signal: AbortSignal): Promise<void> {
    const deadline = this.#clock.deadline();
    await this.#fetchDue(deadline === undefined ? signal : anySignal([signal, deadline]));
    if (deadline?.aborted !== true || signal.aborted || this.#files.missing === 0) return;
    const { policy, peer, collection } = this.planned;
    this.#blocked = "deadline";
    this.#listFailed = true;
    this.#deps.ran("failed");
    this.#deps.logger.warn({ policy: policy.name, peer, collection }, "a run reached its deadline");
  }

  /** Fetches what is due, until nothing is due or the peer fails. @throws {StorageError} */
  async #fetchDue(signal: AbortSignal): Promise<void> {
    const running = new Set<Promise<unknown>>();
    const failures: unknown[] = [];
    const nextDue = this.#dueFiles(signal);
    while (!signal.aborted && this.#mayFetch && this.#isDamageCounted && failures.length === 0) {
      const group = this.#clock.mayBegin(running.size) ? await nextDue() : [];
      if (group.length === 0 && running.size === 0) break;
      if (group.length === 0) {
        await Promise.race(running);
        continue;
      }
      const work = this.#fetchGroup(group, signal)
        .catch((error: unknown) => failures.push(error))
        .finally(() => running.delete(work));
      running.add(work);
    }
    await Promise.all(running);
    if (failures.length > 0) throw failures[0];
  }

  /** Name conflicts are resolved one file at a time, so a policy with `sameName` does not use batches. */
  get #isGrouped(): boolean {
    const { policy, peer } = this.planned;
    return policy.sameName === undefined && this.#deps.small.supportsBatches(peer);
  }

  async #fetchGroup(group: readonly SourcedItem[], signal: AbortSignal): Promise<void> {
    using _running = this.#deps.meter.begin();
    const bySource = await Array.fromAsync(
      Map.groupBy(group, (item) => item.taken),
      ([taken, items]) => this.#outcomes(items, taken, signal),
    );
    const outcomes = new Map(bySource.flatMap((some) => [...some]));
    for (const { hash } of group) this.#active.delete(hash);
    const kinds = Map.groupBy(group, ({ hash }) => outcomes.get(hash)?.kind ?? "later");
    const held = kinds.get("held") ?? [];
    const unwanted = kinds.get("unwanted") ?? [];
    if (unwanted.length > 0)
      await this.#files.drop(
        unwanted.map(({ hash }) => hash),
        false,
      );
    const isCopy = ({ hash }: DueItem) => (outcomes.get(hash) as ItemOutcome & { kind: "held" }).isCopy;
    if (held.length > 0) await this.#files.done(held, held.filter(isCopy));
    if (held.length > 0) this.#failures = 0;
    this.#hasStored ||= held.length > 0;
    this.#deps.meter.stored(held.filter(isCopy).length);
    const failed = (kinds.get("failed") ?? []).flatMap((item) => {
      const outcome = outcomes.get(item.hash);
      return outcome?.kind === "failed" ? [{ item, outcome }] : [];
    });
    // The files of a request that has failed share its error, which is noted once.
    const noted = new Set<unknown>();
    for (const { item, outcome } of failed) {
      if (!noted.has(outcome.error)) this.#noteFailure(item, outcome, held.length > 0);
      noted.add(outcome.error);
      await this.#files.failed(item, outcome);
    }
    const peerFault = failed.find(({ outcome }) => isPeerFault(outcome.error));
    if (peerFault !== undefined) this.#peerFailed(peerFault.outcome.error);
  }

  #noteFailure({ hash }: DueItem, { error, reason }: ItemOutcome & { kind: "failed" }, hasStored: boolean): void {
    const { peer, collection, policy } = this.planned;
    // The peer listed it, so its list may be out of date.
    if (reason === "no-holder") this.compareSoon();
    const isLogged = reason === this.#shortage.reason;
    const shortage = shortageIn(reason);
    if (shortage !== undefined) this.#shortage.begin(shortage, !hasStored);
    if (isLogged) return;
    this.#deps.logger.warn(
      { err: error, policy: policy.name, peer, collection, hash, reason },
      "could not fetch a file",
    );
  }

  /** The outcome of each file, by hash. */
  async #outcomes(
    group: readonly DueItem[],
    taken: Taken | undefined,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, ItemOutcome>> {
    const { items, small, accessOf, sources } = this.#deps;
    const { planned, maxBytes, throttle } = this;
    const headers = planned.mirror === undefined ? { [COPY_ACCESS_HEADER]: accessOf(planned.collection) } : {};
    const mayStore = () => (planned.mirror ?? taken) !== undefined && this.#mayStore();
    const request = { ...planned, headers, maxBytes, throttle, mayStore, ...(taken && { origin: taken.origin }) };
    using _source = taken?.arrival && (await sources.follower.arriving(taken.arrival));
    const phase = ({ hash, reason }: DueItem, now: "transferring" | "verifying"): void => {
      this.#active.set(hash, { storedReason: reason, phase: now, bytes: this.#active.get(hash)?.bytes ?? 0 });
    };
    const [item] = group;
    if (item === undefined || group.length > 1) return await small.fetch({ ...request, items: group }, phase, signal);
    const progress = (bytes: number): void => {
      const at = this.#active.get(item.hash);
      if (at !== undefined) at.bytes = bytes;
    };
    const outcome = await items.fetch({ ...request, item, progress }, (now) => phase(item, now), signal);
    return new Map([[item.hash, outcome]]);
  }

  #peerFailed(error: unknown): void {
    const reason = missingReasonOf(error);
    this.#failures += 1;
    // A busy peer is treated as offline.
    this.#blocked = reason === "queued" ? "holder-offline" : reason;
    const { backoff } = this.planned.policy;
    const pace = { failures: this.#failures, random: this.#deps.random, ...(backoff && { backoff }) };
    this.#clock.retryIn(Math.max(peerRetryMs(pace), retryAfterMsOf(error)));
  }

  async #sleep(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const isWaiting = this.#blocked !== undefined || this.#isBanned || !this.#mayStore();
    const dueMs = isWaiting ? undefined : await this.#files.nextDue();
    const renewedMs = this.#isQuotaExhausted ? this.#deps.quota?.renewedMs : this.#shortage.untilMs;
    const { promise, resolve } = this.#woken;
    const idleMs = this.#clock.idleMs(dueMs === undefined ? dueMs : Math.max(dueMs, renewedMs ?? 0), RETRY_MS);
    const reviewMs = Math.min(...[this.#reviewMs, this.#arrivalsDueMs].flatMap((atMs) => atMs ?? []));
    const reviewInMs = reviewMs - this.#deps.nowMs();
    const timer = background.after(Math.max(0, Math.min(idleMs, reviewInMs)), resolve);
    await untilAborted(promise, signal);
    timer.cancel();
  }
}
