/** What the manual promises about files that their owner moves between mirrored collections, written without any code of the node. Pure. */

/** `inner` is private, and the others are public. `trial` is deleted. */
export const BOXES = ["left", "right", "inner", "trial"] as const;
export type Box = (typeof BOXES)[number];

/** The owner. */
export const MOVER = 3;
/** The second holder consents in advance to deletions, and to openings of the public collections. */
export const MOVE_HOLDERS = [1, 2] as const;

/** A file, by its number, in a collection. */
export type Spot = `${Box}/${number}`;
export const spotOf = (box: Box, file: number): Spot => `${box}/${file}`;
export const fileAt = (spot: Spot): number => Number(spot.split("/")[1]);

/** `page` takes the only page of the file down, and `collection` deletes the whole collection. */
export type Removal = "trash" | "takedown" | "page" | "collection";

export class MoveModel {
  /** The owner must list these. */
  readonly present = new Set<Spot>();
  /** Nobody may show these: the owner at once, and a holder when it has heard of it. */
  removed = new Set<Spot>();
  /** Files that were private, were taken down, or have returned to a collection. */
  readonly mayNeedConsent = new Set<number>();
  /** Archives that were blocked, or went back to an older state, since the holders last consented. */
  readonly disturbed = new Set<number>();
  readonly #guarded = new Map<number, Set<number>>();
  readonly #withWithdrawnPages = new Set<Box>();
  /** The removals since the holders last consented, each with the archives that had a failover after it. */
  readonly recentRemovals = new Map<Spot, Set<number>>();
  #snapshot: ReadonlySet<Spot> = new Set();
  /** What was removed at the time of the backup that the owner's next restore starts from. */
  #removedInBackup: ReadonlySet<Spot> = new Set();
  readonly #takedowns = new Set<Spot>();
  /** The takedowns that a rollback of the owner has lost, since the holders last consented. */
  readonly lostTakedowns = new Set<Spot>();

  /** The files that a holder knows as private or taken down. It shows them nowhere until its administrator consents. */
  guardedAt(holder: number): Set<number> {
    const guarded = this.#guarded.get(holder) ?? new Set();
    this.#guarded.set(holder, guarded);
    return guarded;
  }

  upload(box: Box, file: number): void {
    const hasReturned = this.removed.delete(spotOf(box, file));
    if (hasReturned || box === "inner") this.mayNeedConsent.add(file);
    // An owner that went back may still learn of the removal from its holders, and the stricter decision wins.
    if (!this.disturbed.has(MOVER)) this.present.add(spotOf(box, file));
  }

  remove(box: Box, file: number, how: Removal): void {
    this.present.delete(spotOf(box, file));
    this.removed.add(spotOf(box, file));
    if (how === "takedown" || how === "page") this.mayNeedConsent.add(file);
    if (how === "takedown") this.#takedowns.add(spotOf(box, file));
    if (how === "page") this.#withWithdrawnPages.add(box);
    else this.recentRemovals.set(spotOf(box, file), new Set());
  }

  promote(at: number): void {
    for (const promoted of this.recentRemovals.values()) promoted.add(at);
  }

  /** A new replica does not know the captures of a removed file, so it cannot rule out a withdrawn page. */
  mayBeInDoubtAt(holder: number, file: number): boolean {
    return [...this.#withWithdrawnPages].some(
      (box) => this.recentRemovals.get(spotOf(box, file))?.has(holder) === true,
    );
  }

  snapshot(at: number): void {
    if (at === MOVER) this.#snapshot = new Set(this.removed);
  }

  backUp(at: number): void {
    if (at === MOVER) this.#removedInBackup = new Set(this.removed);
  }

  /**
   * A rollback loses all that reached no other archive. A restore lifts no restriction, and what its backup hides stays
   * hidden, even if it has returned since.
   */
  goBack(at: number, kind: "roll-back" | "restore"): void {
    this.disturbed.add(at);
    if (kind === "roll-back") this.guardedAt(at).clear();
    if (at !== MOVER) return;
    const hiddenAgain = this.#removedInBackup;
    this.#removedInBackup = new Set();
    if (kind === "restore") {
      for (const spot of hiddenAgain) this.present.delete(spot);
      this.removed = new Set([...this.removed, ...hiddenAgain]);
      return;
    }
    this.present.clear();
    for (const spot of this.#takedowns)
      if (this.removed.has(spot) && !this.#snapshot.has(spot)) this.lostTakedowns.add(spot);
    this.removed = new Set([...this.removed].filter((spot) => this.#snapshot.has(spot)));
  }

  /**
   * The owner's administrator goes on without a lost record, and so ends the takedowns in it. The second holder's consent in
   * advance covers that.
   */
  reopen(collection: string): void {
    for (const spot of this.lostTakedowns)
      if (spot.startsWith(`${collection}/`) && !this.removed.has(spot))
        this.guardedAt(MOVE_HOLDERS[1]).delete(fileAt(spot));
  }
}
