/** What the manual promises about a mirrored collection whose owner deletes and recovers, written without any code of the node. Pure. */

/** Each has one page. The first is withdrawn for good, and the last is excluded, before anything is deleted. */
export const UNDONE_FILES = [0, 1, 2, 3] as const;
export const [WITHDRAWN_FILE, EXCLUDED_FILE] = [0, 3];
/** What readers see while nothing is deleted. */
export const SHOWN_FILES: readonly number[] = [1, 2];

/** A file by its number, or the whole collection. */
export type Deletable = number | "collection";

export class UndoModel {
  #deleted = new Set<Deletable>();
  #snapshot: ReadonlySet<Deletable> = new Set();
  /** Since the archives last settled, the owner has gone back to an earlier state, so it may have other deletions. */
  isDisturbed = false;
  /** In that time, a replica took over. An erased collection comes back private if its holders have not responded since. */
  hasFailedOver = false;

  /** Nothing but the owner's request for exactly this ends a deletion. */
  get mayShow(): readonly number[] {
    return this.isDeleted("collection") ? [] : SHOWN_FILES.filter((file) => !this.isDeleted(file));
  }

  isDeleted(what: Deletable): boolean {
    return this.#deleted.has(what);
  }

  delete(what: Deletable): void {
    this.#deleted.add(what);
  }

  recover(what: Deletable): void {
    this.#deleted.delete(what);
  }

  snapshot(): void {
    this.#snapshot = new Set(this.#deleted);
  }

  /** A deletion that reached no holder is lost. */
  rollBack(): void {
    this.#deleted = new Set([...this.#deleted].filter((what) => this.#snapshot.has(what)));
    this.isDisturbed = true;
  }

  promote(): void {
    this.hasFailedOver = true;
  }

  settle(): void {
    this.isDisturbed = false;
    this.hasFailedOver = false;
  }

  recoverAll(): void {
    this.#deleted.clear();
  }
}
