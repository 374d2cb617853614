/** The state of one collection of the copy map in memory, and its holders. */

import { type Placement, placedMembers } from "../../contract/collections/placement.ts";
import { isAmong } from "../../contract/identity/present-id.ts";
import type { HolderState } from "../../contract/reports/copy-map.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import {
  COPY_LISTS,
  type CollectionRef,
  type Dispute,
  type ListedIndex,
  type Verification,
} from "../../protocol/copy-lists.ts";
import { type CountingRule, OWN_SLOT, reliedOn, type Standing } from "./counting.ts";
import { Holder } from "./holder.ts";
import type { CopyMapParts } from "./parts.ts";
import { type CollectionPlan, planOf, type WantedCopies } from "./plan.ts";
import type { OwnPage, StoredCollection } from "./store/calls.ts";
import type { StoreCall } from "./store/store.ts";

/** Changes within this time are handled together. */
export const BATCH_MS = 250;
/** Bounds the length of patterns. Further holders are not counted. */
const MAX_HOLDERS = 100;

export interface HolderWithState {
  readonly holder: Holder;
  readonly state: HolderState;
}

export class MappedCollection {
  readonly name: string;
  readonly holders = new Map<string, Holder>();
  readonly #parts: CopyMapParts;
  readonly #call: StoreCall;
  #config: CollectionConfig;
  #plan: CollectionPlan = { wanted: undefined, mirrors: [], sameName: [] };
  #candidates: ReadonlySet<string> = new Set();
  #placement: Placement | undefined;
  /** The owner and the members that the placement names. */
  #placed: ReadonlySet<string> = new Set();
  #sameName: ReadonlySet<string> = new Set();
  /** By node id: the failed files of holders whose lists were dropped. */
  readonly #formerFailures = new Map<string, readonly string[]>();
  /** Position in the catalog's changes. */
  cursor: string | undefined;
  /** The cursor at the end of the own list. */
  end: string;
  /** The own list has caught up with the catalog since it was last reset, and since the start. */
  isReady = false;
  isRemoved = false;
  /** Someone has looked at its map, or a peer has asked who may answer searches for it. */
  #isOpened = false;
  /** Counts the changes of stored lists, so that an unchanged collection is not counted again. */
  #revision = 0;
  #verification: Verification | undefined;
  /** Counts the changes of what is sent beside the list. */
  #reportRevision = 0;
  /** The response to a holder that has read the whole own list. It is replaced by each change, also while a page is read. */
  #unchanged: { page?: OwnPage } = {};

  constructor(
    parts: CopyMapParts,
    call: StoreCall,
    config: CollectionConfig,
    stored: StoredCollection & { end: string },
  ) {
    this.name = config.name;
    this.#parts = parts;
    this.#call = call;
    this.#config = config;
    this.cursor = stored.cursor;
    this.end = stored.end;
    for (const one of stored.holders) this.holders.set(one.peer, new Holder(one.peer, parts.monotonicMs(), one));
  }

  readonly call: StoreCall = (name, input) =>
    this.isRemoved
      ? Promise.reject(new DOMException("the collection was deleted", "AbortError"))
      : this.#call(name, input);

  /** Makes the collection's loop run. */
  enqueue(): void {
    this.#parts.loop.queue.add(this.name, BATCH_MS);
  }

  /** Call it when a stored list has changed. */
  noteStored(): void {
    this.#revision += 1;
    this.enqueue();
  }

  /** Changes whenever the copies must be counted again. */
  get countInputs(): string {
    const states = this.states().map(({ holder, state }) => [holder.slot, state]);
    return JSON.stringify([this.#revision, this.isReady, this.wanted, this.owner, states, this.#placement]);
  }

  /** Changes whenever the settings give the collection's loop something to do. */
  get planInputs(): string {
    const holders = Array.from(this.holders.values(), (one) => [
      this.isAdmitted(one),
      this.isObsolete(one),
      one.dueMs === 0,
    ]);
    return JSON.stringify([this.countInputs, this.#plan, this.head, holders]);
  }

  /** From now on, the peers of its policies are asked too. */
  open(): void {
    if (!this.#isOpened) this.enqueue();
    this.#isOpened = true;
  }

  get config(): CollectionConfig {
    return this.#config;
  }

  get plan(): CollectionPlan {
    return this.#plan;
  }

  get placement(): Placement | undefined {
    return this.#placement;
  }

  /** A source that sets no number of copies takes the highest of the archives whose policies copy from it. */
  get wanted(): WantedCopies | undefined {
    if (this.#plan.wanted !== undefined || this.#config.mirror !== undefined) return this.#plan.wanted;
    const asking = this.#present().filter((holder) => holder.report?.minCopies !== undefined && this.mayAsk(holder));
    const minCopies = Math.max(0, ...asking.map(({ report }) => report?.minCopies ?? 0));
    return minCopies === 0 ? undefined : { minCopies, targetCopies: minCopies };
  }

  /** What this archive reports instead of a list, if it has an index-only mirror. */
  get index(): ListedIndex | undefined {
    if (this.#config.mirror?.isIndexOnly !== true) return undefined;
    const { name } = this;
    const known = this.#parts.indexOf?.(name);
    return {
      name,
      ...(known && { progress: { version: known.version, files: known.files, missing_files: known.missingFiles } }),
    };
  }

  get head(): string {
    const { index } = this;
    if (index !== undefined) return `index.${Object.values(index.progress ?? {}).join(".")}`;
    return `${this.end}.${this.#reportRevision}.${this.#plan.wanted?.minCopies ?? 0}`;
  }

  /** Holders confirm an unchanged list every few minutes, which must not keep the store's thread running. */
  async ownPage(since: string | undefined, limit: number): Promise<OwnPage> {
    const unchanged = this.#unchanged;
    if (unchanged.page !== undefined && unchanged.page.next === since) return unchanged.page;
    const page = await this.call("ownPage", { collection: this.name, since, limit });
    if (!page.more) unchanged.page = { ...page, isReset: false, entries: [] };
    return page;
  }

  /** Call it when the store has changed the own list, or a time of verification in it. */
  noteOwnChange(end = this.end): void {
    this.end = end;
    this.#unchanged = {};
  }

  get verification(): Verification | undefined {
    return this.#verification;
  }

  set verification(progress: Verification) {
    this.#verification = progress;
    this.#noteReport();
  }

  /** What this archive tells the other holders, most of which cannot audit a file because they lack it. */
  get disputes(): readonly Dispute[] {
    const failing = this.#present().filter(({ failed }) => failed.length > 0);
    return failing.map(({ peer, failed }) => ({ holder: peer, hashes: failed.slice(0, COPY_LISTS.disputedFiles) }));
  }

  /** The hashes of an archive's files that failed the audits of other holders. */
  disputedAt(nodeId: string): readonly string[] {
    const auditors = this.#present().filter(
      (holder) => holder.report?.disputes !== undefined && this.isAdmitted(holder),
    );
    const disputes = auditors.flatMap(({ report }) => report?.disputes ?? []);
    const own = disputes.filter(({ holder }) => this.#parts.currentId(holder) === nodeId);
    return [...new Set(own.flatMap(({ hashes }) => hashes))];
  }

  /** The map believes only its own audits, so it repeats those of others. */
  auditSoon(disputes: readonly Dispute[]): void {
    for (const { holder } of disputes) this.holders.get(holder)?.audits.failed(this.#parts.monotonicMs());
  }

  /** Updates `Holder.failed` from the store. */
  async readFailures(): Promise<void> {
    const bySlot = await this.call("failedAudits", { collection: this.name });
    for (const holder of this.holders.values()) {
      const failed = bySlot.get(holder.slot ?? -1) ?? [];
      if (failed.join() !== holder.failed.join()) this.#noteReport();
      // A failed file that was damaged or gone for a while has been listed again.
      if (failed.some((hash) => !holder.failed.includes(hash))) holder.audits.failed(this.#parts.monotonicMs());
      holder.failed = failed;
    }
  }

  /** Node id. */
  get owner(): string {
    const { currentId, nodeId } = this.#parts;
    return this.#config.mirror === undefined ? nodeId() : currentId(this.#config.mirror.owner);
  }

  /**
   * Follows the settings. The peers of policies are asked only if a number of copies is set or the map has been opened,
   * because reading their lists doubles the traffic for lists.
   */
  update(config: CollectionConfig): void {
    const { policiesOf, mirrorsOf, currentId, nodeId } = this.#parts;
    if (config !== this.#config && JSON.stringify(config) !== JSON.stringify(this.#config))
      for (const holder of this.holders.values()) holder.dueMs = 0;
    if (!this.hasOwnerOf(config)) for (const holder of this.holders.values()) holder.doubt(this.#parts.monotonicMs());
    this.#config = config;
    this.#plan = planOf(config, policiesOf(this.name), mirrorsOf(config));
    const { wanted, mirrors, sameName } = this.#plan;
    this.#sameName = new Set(sameName);
    this.#placement = this.#parts.placementOf?.(config);
    this.#placed = new Set(this.#placement && [this.owner, ...placedMembers(this.#placement).map(currentId)]);
    const candidates = [
      ...mirrors.map(currentId),
      ...this.#placed,
      ...(wanted !== undefined || this.#isOpened ? sameName : []),
    ];
    this.#candidates = new Set(candidates.filter((peer) => peer !== nodeId()));
    for (const peer of this.#candidates) this.holderOf(peer);
  }

  /** What was counted under one owner says nothing about the copies of the next. */
  hasOwnerOf({ mirror }: CollectionConfig, before = this.#config): boolean {
    const { currentId, nodeId } = this.#parts;
    return currentId(mirror?.owner ?? nodeId()) === currentId(before.mirror?.owner ?? nodeId());
  }

  /** Adds the holder if it is new. @returns `undefined` if there are too many */
  holderOf(peer: string): Holder | undefined {
    const known = this.holders.get(peer);
    if (known !== undefined || this.#present().length >= MAX_HOLDERS) return known;
    const holder = new Holder(peer, this.#parts.monotonicMs());
    this.holders.set(peer, holder);
    return holder;
  }

  /** Whether the holder has left, and nothing says that it might return. */
  isObsolete({ peer, isAbsent, index }: Holder): boolean {
    return !this.#candidates.has(peer) && ((isAbsent && index === undefined) || !this.#parts.peerOf(peer).isConfigured);
  }

  /** A request names the collection, so only those are asked that may know it, or that have mirrored it. */
  mayAsk(holder: Holder): boolean {
    if (this.#parts.peerOf(holder.peer).isPlain) return false;
    const hasMirror = holder.slot !== undefined && !holder.isSameName && !holder.isClosed;
    return this.isAdmitted(holder) || (hasMirror && this.#parts.peerOf(holder.peer).isTrusted);
  }

  /** Whether it is trusted or placed, and may hold the collection. */
  isAdmitted({ peer }: Holder): boolean {
    const { peerOf, mayCopy, isOpenTo } = this.#parts;
    if (peerOf(peer).isTrusted) return this.#sameName.has(peer) || mayCopy(peer, this.name);
    return this.isPlaced(peer) && isOpenTo?.(peer, this.#config) === true;
  }

  isPlaced(peer: string): boolean {
    return this.#placed.has(peer);
  }

  /** In a group, only the owner and the holders are expected to have files. @param files - that it has listed */
  isShown({ holder: { peer }, state }: HolderWithState, files: number): boolean {
    if (this.#placement === undefined || peer === this.owner) return true;
    const isIn = isAmong([peer], this.#parts.currentId);
    const { holders, released = [] } = this.#placement;
    return holders.some(isIn) || (files > 0 && (state === "current" || !released.some(isIn)));
  }

  refFor(holder: Holder): CollectionRef {
    const { mirror } = this.#config;
    const isSameName = mirror === undefined && (holder.isSameName || this.#sameName.has(holder.peer));
    return { owner: this.owner, collection: mirror?.collection ?? this.name, ...(isSameName && { same_name: true }) };
  }

  /** The archives that have the collection, or may have it. */
  states(): readonly HolderWithState[] {
    return this.#present().map((holder) => ({ holder, state: this.#stateOf(holder) }));
  }

  /** The other archives that have an index-only mirror. */
  indexes(): readonly { readonly peer: string; readonly index: ListedIndex; readonly isReachable: boolean }[] {
    return [...this.holders.values()].flatMap((holder) => {
      const { peer, index } = holder;
      return index !== undefined && this.mayAsk(holder)
        ? { peer, index, isReachable: this.#parts.peerOf(peer).answers }
        : [];
    });
  }

  /** @param among - the only archives whose copies count */
  ruleOf(states: readonly HolderWithState[], among?: readonly string[]): CountingRule {
    const standingOf = (nodeId: string, state: HolderState): Standing =>
      state === "current" && among?.includes(nodeId) !== false ? "counted" : "ignored";
    const standings = [standingOf(this.#parts.nodeId(), "current")];
    for (const { holder, state } of states)
      if (holder.slot !== undefined) standings[holder.slot] = standingOf(holder.peer, state);
    const ownerSlot = this.holders.get(this.owner)?.slot ?? OWN_SLOT;
    return { standings, ownerSlot, countsOwnFiles: among !== undefined, minCopies: this.wanted?.minCopies };
  }

  /** Call it before the holder's stored list loses these files. @param hashes - default: all */
  async reportDropped({ peer, slot }: Holder, hashes?: readonly string[]): Promise<void> {
    if (slot === undefined || hashes?.length === 0 || this.#config.mirror !== undefined) return;
    const collection = this.name;
    const groups =
      hashes === undefined
        ? await this.call("patterns", { collection })
        : (await this.call("find", { collection, hashes })).map(({ pattern }) => ({ pattern, files: 1 }));
    const counts = reliedOn(groups, slot);
    if (counts.files > 0) await this.#parts.onDropped?.({ collection, peer, ...counts });
  }

  /** Removes the holder's list from the store. */
  async dropList(holder: Holder): Promise<void> {
    if (holder.slot === undefined) return;
    if (holder.failed.length > 0) this.#formerFailures.set(holder.peer, holder.failed);
    holder.slot = undefined;
    holder.cursor = undefined;
    holder.report = undefined;
    while (await this.call("drop", { collection: this.name, peer: holder.peer }));
    this.noteStored();
  }

  /** Call it when a list has been read to its end: denying the collection for a moment must not undo failed audits. */
  async restoreFailures({ peer }: Holder): Promise<void> {
    const at = { collection: this.name, peer, atMs: this.#parts.nowMs() };
    for (const hash of this.#formerFailures.get(peer) ?? []) {
      await this.call("recordAudit", { ...at, hash, result: "refused" });
      this.noteStored();
    }
    this.#formerFailures.delete(peer);
  }

  #noteReport(): void {
    this.#reportRevision += 1;
    this.enqueue();
  }

  #present(): readonly Holder[] {
    return [...this.holders.values()].filter(({ isAbsent }) => !isAbsent);
  }

  #stateOf(holder: Holder): HolderState {
    const { peerOf, monotonicMs } = this.#parts;
    const { isTrusted, isPlain, answers } = peerOf(holder.peer);
    if (isPlain) return "too-old";
    if (!this.mayAsk(holder)) return isTrusted ? "unadmitted" : "untrusted";
    return answers ? holder.stateAt(monotonicMs()) : "unreachable";
  }
}
