/**
 * Decides which members keep the collections that this archive has in one group, and which stand by. It adds holders, and
 * marks those that are being replaced; `releases.ts` decides when these go. Applied to its own result, it changes nothing.
 */
import { MAX_HOLDERS } from "../../../contract/collections/custody.ts";
import {
  type Assignment,
  approveEachOther,
  type CollectionFacts,
  type GroupFacts,
  hasAccepted,
  isEligible,
  isFull,
  isReliable,
  mayHold,
  storedAt,
} from "./facts.ts";
import { choose } from "./ranking.ts";

export interface Planned {
  readonly collection: CollectionFacts;
  readonly assignment: Assignment;
  /** The size of the copies that have no place. */
  readonly missingBytes: number;
}

export function planPlacements(group: GroupFacts, collections: readonly CollectionFacts[]): readonly Planned[] {
  const free = new Map(Array.from(group.members, ([nodeId, { available }]) => [nodeId, available]));
  const largestFirst = collections.toSorted(
    (one, other) => other.bytes - one.bytes || (one.name < other.name ? -1 : 1),
  );
  const drafts = largestFirst.map((collection) => new Draft(group, collection, free));
  for (const draft of drafts) draft.placeWhole();
  for (const draft of drafts) draft.divide();
  return drafts.map((draft) => draft.finish());
}

class Draft {
  readonly #group: GroupFacts;
  readonly #collection: CollectionFacts;
  /** Of all drafts: the bytes that each member has left. */
  readonly #free: Map<string, number>;
  /** Copies besides that of the owner. */
  readonly #wanted: number;
  /** In the order in which they were named. */
  readonly #holders: string[];
  /** What each holder was asked to keep. */
  readonly #shares = new Map<string, number>();
  /** Reliable holders that are no longer needed. */
  #surplus: readonly string[] = [];
  #isDivided: boolean;

  constructor(group: GroupFacts, collection: CollectionFacts, free: Map<string, number>) {
    this.#group = group;
    this.#collection = collection;
    this.#free = free;
    this.#wanted = collection.copies - 1;
    const { holders = [], substitutes = [], divided = false } = collection.before ?? {};
    const steppedIn = substitutes.filter((nodeId) => hasAccepted(collection, nodeId));
    this.#holders = [...holders, ...steppedIn].filter((nodeId) => !this.#isOut(nodeId)).slice(0, MAX_HOLDERS);
    this.#isDivided = divided && this.#holders.length > 0 && this.#wanted > 0;
    const share = this.#isDivided ? this.#shareOf(this.#counting().length) : collection.bytes;
    for (const nodeId of this.#counting()) {
      // A member takes its share off the available space when it accepts.
      if (hasAccepted(collection, nodeId) || isFull(collection, nodeId)) this.#shares.set(nodeId, share);
      else this.#reserve(nodeId, share);
    }
    const { offeredTo, bytes } = collection;
    if (offeredTo !== undefined && this.#candidates(bytes).includes(offeredTo)) this.#add([offeredTo], bytes);
  }

  placeWhole(): void {
    if (this.#isDivided) return;
    const { bytes, before, copies } = this.#collection;
    const counting = this.#counting();
    const marked = copies < (before?.copies ?? 0) ? counting : (before?.replaced ?? []);
    const needed = counting.filter((nodeId) => !marked.includes(nodeId));
    const spare = counting.filter((nodeId) => marked.includes(nodeId));
    this.#surplus = this.#byWorth(spare)
      .slice(Math.max(0, this.#wanted - needed.length))
      .filter((nodeId) => nodeId !== this.#collection.offeredTo);
    this.#add(this.#choose(this.#candidates(bytes), this.#wanted - counting.length), bytes);
  }

  divide(): void {
    const { bytes } = this.#collection;
    if (bytes === 0 || (!this.#isDivided && (this.#counting().length >= this.#wanted || this.#fitsLater()))) return;
    const holders = this.#holders.filter((nodeId) => isReliable(this.#group, this.#collection, nodeId));
    const all = this.#candidates(1);
    const equal = this.#equalShares(holders, all);
    // Unequal shares are worth it if they add a copy of every file.
    const copiesAt = (nodeIds: readonly string[]) => Math.min(this.#wanted, Math.floor(this.#roomOf(nodeIds) / bytes));
    if (equal !== undefined) this.#addDividing(equal.added, equal.share);
    else if (copiesAt([...holders, ...all]) > copiesAt(this.#counting())) this.#addDividing(all, bytes);
  }

  finish(): Planned {
    const { bytes, copies, before } = this.#collection;
    const holders = this.#holders;
    const counting = this.#counting();
    const replaced = holders.filter((nodeId) => !counting.includes(nodeId));
    const former = [...(before?.released ?? []), ...(before?.holders ?? []), ...(before?.substitutes ?? [])];
    const substitutes = this.#substitutes(former);
    const named = new Set([...holders, ...substitutes]);
    const released = [...new Set(former)]
      .filter((nodeId) => !named.has(nodeId) && storedAt(this.#collection, nodeId) > 0)
      .slice(0, MAX_HOLDERS);
    const custodians = [...named, ...released]
      .filter((nodeId) => this.#group.members.get(nodeId)?.isApproved && mayHold(this.#group, this.#collection, nodeId))
      .slice(0, MAX_HOLDERS)
      .toSorted();
    const assignment = {
      ...{ copies, holders, substitutes },
      ...(this.#isDivided && { divided: true }),
      ...(replaced.length > 0 && { replaced }),
      ...(released.length > 0 && { released }),
      ...(custodians.length > 0 && { custodians }),
    };
    const missingBytes = Math.max(0, this.#wanted * bytes - this.#roomOf(counting));
    return { collection: this.#collection, assignment, missingBytes };
  }

  /** Holders divide the files about equally, so it looks for the fewest members that each have room for their share. */
  #equalShares(holders: readonly string[], candidates: readonly string[]) {
    const growing = holders.filter((nodeId) => !isFull(this.#collection, nodeId));
    const needed = this.#wanted * this.#collection.bytes - (this.#roomOf(holders) - this.#roomOf(growing));
    for (let count = Number(growing.length === 0); count <= candidates.length; count += 1) {
      const share = Math.ceil(needed / (growing.length + count));
      const fits = (nodeId: string) => this.#roomAt(nodeId) >= share;
      const fitting = candidates.filter(fits);
      if (fitting.length >= count && growing.every(fits)) return { added: this.#choose(fitting, count), share };
    }
    return undefined;
  }

  /** It goes without waiting for its replacement, because it has refused the collection or must not have it. */
  #isOut(nodeId: string): boolean {
    const { state, bytes = 0 } = this.#collection.kept.get(nodeId) ?? {};
    return state === "declined" || (state === "full" && bytes === 0) || !mayHold(this.#group, this.#collection, nodeId);
  }

  /** The holders that need no replacement. One that is full still keeps its part of a divided collection. */
  #counting(): readonly string[] {
    return this.#holders
      .filter((nodeId) => isReliable(this.#group, this.#collection, nodeId) && !this.#surplus.includes(nodeId))
      .filter((nodeId) => this.#isDivided || !isFull(this.#collection, nodeId));
  }

  #byWorth(holders: readonly string[]): readonly string[] {
    const worthOf = (nodeId: string): number => {
      const { isApproved, standing } = this.#group.members.get(nodeId) ?? {};
      const isComplete = this.#collection.kept.get(nodeId)?.state === "complete";
      return 4 * Number(isApproved) + 2 * Number(isComplete) + Number(standing === "present");
    };
    return holders.toSorted((one, other) => worthOf(other) - worthOf(one));
  }

  #shareOf(holders: number): number {
    return Math.ceil(this.#collection.bytes * Math.min(1, this.#wanted / Math.max(1, holders)));
  }

  /** How much of the collection a member can keep. */
  #roomAt(nodeId: string): number {
    const { bytes, mirrors } = this.#collection;
    const stored = storedAt(this.#collection, nodeId);
    if (isFull(this.#collection, nodeId)) return Math.min(bytes, stored);
    if (mirrors.has(nodeId)) return bytes;
    return Math.min(bytes, Math.max(stored, this.#shares.get(nodeId) ?? 0) + (this.#free.get(nodeId) ?? 0));
  }

  #roomOf(nodeIds: readonly string[]): number {
    return nodeIds.reduce((sum, nodeId) => sum + this.#roomAt(nodeId), 0);
  }

  /** The members that are no holders yet, and have room for these bytes. An empty collection will grow. */
  #candidates(bytes: number, standing = "present"): readonly string[] {
    const { members } = this.#group;
    const hasRoom = (nodeId: string) =>
      bytes > 0
        ? this.#roomAt(nodeId) >= bytes
        : (this.#free.get(nodeId) ?? 0) > 0 || this.#collection.mirrors.has(nodeId);
    return [...members.keys()]
      .filter((nodeId) => members.get(nodeId)?.standing === standing && !this.#holders.includes(nodeId))
      .filter((nodeId) => isEligible(this.#group, this.#collection, nodeId) && hasRoom(nodeId));
  }

  /** A division is not undone, so a short absence must not cause one. */
  #fitsLater(): boolean {
    return this.#counting().length + this.#candidates(this.#collection.bytes, "waiting").length >= this.#wanted;
  }

  #choose(candidates: readonly string[], count: number, beside = this.#counting()): readonly string[] {
    const freeAt = (nodeId: string) => this.#free.get(nodeId) ?? 0;
    return choose({ group: this.#group, collection: this.#collection, beside, freeAt }, candidates, count);
  }

  #add(nodeIds: readonly string[], share: number): void {
    for (const nodeId of nodeIds.slice(0, MAX_HOLDERS - this.#holders.length)) {
      this.#holders.push(nodeId);
      this.#reserve(nodeId, Math.min(share, this.#roomAt(nodeId)));
    }
  }

  #addDividing(nodeIds: readonly string[], share: number): void {
    this.#isDivided = true;
    this.#add(nodeIds, share);
  }

  #reserve(nodeId: string, share: number): void {
    const { mirrors } = this.#collection;
    const needed = mirrors.has(nodeId) ? 0 : Math.max(0, share - storedAt(this.#collection, nodeId));
    const free = this.#free.get(nodeId) ?? 0;
    this.#free.set(nodeId, Math.max(0, free - needed));
    // The space that a share of a divided collection needs is only an estimate.
    this.#shares.set(nodeId, this.#isDivided ? share - Math.max(0, needed - free) : share);
  }

  /** Those that could step in come first, and are filled up. A former holder with files must stay free to delete them. */
  #substitutes(former: readonly string[]): string[] {
    const [group, collection] = [this.#group, this.#collection];
    // Nobody names further ones once the owner is lost, so there is one for its copy and one for each holder's.
    const count = this.#wanted === 0 ? 0 : collection.copies;
    const holders = this.#counting();
    const share = this.#isDivided ? this.#shareOf(holders.length) : collection.bytes;
    const hasSource = (nodeId: string) =>
      !collection.isRestricted || holders.some((holder) => approveEachOther(group, holder, nodeId));
    const isReady = (nodeId: string) => this.#roomAt(nodeId) >= share && hasSource(nodeId);
    const staying = (collection.before?.substitutes ?? []).filter(
      (nodeId) => count > 0 && !this.#holders.includes(nodeId) && isEligible(group, collection, nodeId),
    );
    const others = this.#candidates(share).filter(
      (nodeId) => !staying.includes(nodeId) && !(former.includes(nodeId) && storedAt(collection, nodeId) > 0),
    );
    const ready = staying.filter(isReady);
    ready.push(...this.#choose(others.filter(isReady), count - ready.length, [...holders, ...ready]));
    const unready = staying.filter((nodeId) => !isReady(nodeId));
    const rest = others.filter((nodeId) => !isReady(nodeId));
    unready.push(...this.#choose(rest, count - ready.length - unready.length, [...holders, ...ready]));
    return [...ready, ...unready].slice(0, count);
  }
}
