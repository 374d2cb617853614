/**
 * What the manual promises about a group whose members are lost, written without any code of the node. Pure.
 *
 * Its four archives know each other only through the group, and give no consent in advance.
 */

export const ARCHIVES: readonly number[] = [0, 1, 2, 3];
/** `WITNESS` has a collection outside the group. `RETURNER` is believed lost, and `DEFUNCT` is lost for good. */
export const [FOUNDER, WITNESS, RETURNER, DEFUNCT] = [0, 1, 2, 3];
export const COPIES = 3;
export const UNGROUPED = "drafts";

export const FOUNDED = {
  annals: { owner: FOUNDER, access: "Public" },
  ledger: { owner: FOUNDER, access: "Private" },
  maps: { owner: RETURNER, access: "Public" },
  town: { owner: DEFUNCT, access: "Public" },
  diaries: { owner: DEFUNCT, access: "Private" },
} as const;
export type Name = keyof typeof FOUNDED;
export const NAMES = Object.keys(FOUNDED) as readonly Name[];

export interface Preserved {
  readonly name: Name;
  readonly isPublic: boolean;
  owner: number;
  /** After an adoption: the lost owner, and the holders that still follow it. */
  former?: { readonly owner: number; readonly followers: Set<number> };
  /** Its files are numbered from 0. */
  files: number;
  /** The first file has a page for each takedown, from page 1 on. */
  takedowns: number;
  /** A file, or the whole collection. */
  trashed?: number | "collection" | undefined;
  /** No copy of its first file is intact. */
  isDamaged: boolean;
}

export class LossModel {
  readonly collections: readonly Preserved[] = NAMES.map((name) => {
    const { owner, access } = FOUNDED[name];
    return { name, owner, isPublic: access === "Public", files: 0, takedowns: 0, isDamaged: false };
  });
  readonly absent = new Set<number>();
  /** By archive: the members whose removal it has decided or confirmed. */
  readonly removedAt = ARCHIVES.map(() => new Set<number>());
  /** By archive: the members that were absent when it was lost. */
  readonly #absentBefore = new Map<number, ReadonlySet<number>>();

  get present(): readonly number[] {
    return ARCHIVES.filter((at) => !this.absent.has(at));
  }

  /** Nothing is wrong and nothing is left to decide, so no archive may report a problem. */
  get isSound(): boolean {
    const hasRemovedAll = (at: number) => [...this.absent].every((lost) => this.removedAt[at]?.has(lost));
    const isSafe = (one: Preserved) => this.statesAt(one.owner, one).includes("safe");
    return this.present.every(hasRemovedAll) && this.collections.every(isSafe);
  }

  /** Only an owner names substitutes, so a member that it last knew as lost does not step in. */
  dueCopies({ owner }: Preserved): number {
    const unnamed = this.absent.has(owner) ? this.#absentBefore.get(owner) : undefined;
    return Math.min(COPIES, this.present.filter((at) => !unnamed?.has(at)).length);
  }

  lose(at: number): void {
    this.#absentBefore.set(at, new Set(this.absent));
    this.absent.add(at);
  }

  of(name: Name): Preserved {
    return this.collections[NAMES.indexOf(name)] as Preserved;
  }

  ownedBy(at: number): readonly Preserved[] {
    return this.collections.filter(({ owner }) => owner === at);
  }

  /** An adoption changes nothing at a holder that has not confirmed it. */
  ownerAt(at: number, { owner, former }: Preserved): number {
    return former?.followers.has(at) ? former.owner : owner;
  }

  /** The states of which an archive that has the collection must report one. */
  statesAt(at: number, collection: Preserved): readonly string[] {
    if (collection.isDamaged) return ["damaged"];
    if (this.absent.has(this.ownerAt(at, collection))) return ["orphaned"];
    if (this.present.length < COPIES) return ["at-risk"];
    const following = this.present.filter((one) => this.ownerAt(one, collection) === collection.owner);
    return following.length < COPIES ? ["at-risk", "copying"] : ["safe"];
  }

  adopt(at: number, lost: number): void {
    for (const collection of this.ownedBy(lost)) {
      collection.owner = at;
      collection.former = { owner: lost, followers: new Set(this.present.filter((one) => one !== at)) };
    }
  }

  confirm(at: number, lost: number): void {
    for (const { former } of this.collections) if (former?.owner === lost) former.followers.delete(at);
  }
}

/** The pages that are checked: the first of each file, and all that were taken down. */
export function pagesOf({ files, takedowns, trashed }: Preserved) {
  const isTrashed = (file: number): boolean => trashed === "collection" || trashed === file;
  return [
    ...Array.from({ length: files }, (_none, file) => ({ file, page: 0, isHidden: isTrashed(file) })),
    ...Array.from({ length: takedowns }, (_none, index) => ({ file: 0, page: index + 1, isHidden: true })),
  ];
}
