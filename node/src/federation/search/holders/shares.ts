/** Compares the inventories of archives, and finds the collections that have the same parts. Pure. */
import { ALL_FILES, type CollectionInventory, fileKeyOf } from "../../../protocol/inventory.ts";

/** One collection of one archive. */
export interface Share {
  readonly nodeId: string;
  readonly collection: string;
  readonly documents: number;
  /** The archives that its archive allows to answer for it. */
  readonly holders: ReadonlySet<string>;
  /** Of an index-only mirror: its owner. */
  readonly indexOf: string | undefined;
  /**
   * For each of its parts the shares that have it, including this one; equal groups are listed once. To search the
   * share, one of each group must be searched.
   */
  readonly groups: readonly (readonly Share[])[];
  /** The shares that have the same part as this one has of a file. */
  readonly copiesOf: (file: string) => readonly Share[];
}

/** The members of all groups of all shares, which bounds the work for each query. Further shares are always searched. */
const MAX_MEMBERS = 20_000;

/** @param inventories - by node id */
export function sharesOf(inventories: ReadonlyMap<string, readonly CollectionInventory[]>): readonly Share[] {
  const byPart = new Map<string, Share[]>();
  const listed = [...inventories].flatMap(([nodeId, collections]) =>
    collections.map(({ name, documents, holders, parts, index_of: indexOf }) => {
      const byFile = new Map(parts?.map((part) => [fileKeyOf(part), part]));
      const groups: (readonly Share[])[] = [];
      const copiesOf = (file: string) => byPart.get(byFile.get(fileKeyOf(file)) ?? byFile.get(ALL_FILES) ?? "") ?? [];
      const share: Share = {
        nodeId,
        collection: name,
        documents,
        holders: new Set(holders),
        indexOf,
        groups,
        copiesOf,
      };
      return { share, groups, parts: parts && [...new Set(parts)] };
    }),
  );
  for (const { share, parts = [] } of listed) {
    for (const part of parts) {
      const group = byPart.get(part) ?? [];
      group.push(share);
      byPart.set(part, group);
    }
  }
  const shares = listed.map(({ share }) => share);
  const groupOf = withoutRepeats(byPart, shares);
  let left = MAX_MEMBERS;
  for (const { share, groups, parts } of listed) {
    const own = [...new Set(parts?.map((part) => groupOf.get(part) ?? [share]))];
    const members = own.reduce((sum, { length }) => sum + length, 0);
    const isKnown = parts !== undefined && members <= left;
    if (isKnown) left -= members;
    groups.push(...(isKnown ? own : [[share]]));
  }
  return shares;
}

/** Makes groups with the same members the same object. */
function withoutRepeats(
  byPart: ReadonlyMap<string, readonly Share[]>,
  shares: readonly Share[],
): ReadonlyMap<string, readonly Share[]> {
  const numbers = new Map(shares.map((share, at) => [share, at]));
  const distinct = new Map<string, readonly Share[]>();
  return new Map(
    Array.from(byPart, ([part, group]) => {
      const key = group.map((share) => numbers.get(share)).join();
      const first = distinct.get(key) ?? group;
      distinct.set(key, first);
      return [part, first];
    }),
  );
}
