/** Compares the inventories of archives, and finds the collections that have the same parts. Pure. */
import { type CollectionInventory, fileKeyOf, wholePartOf } from "../../../protocol/inventory.ts";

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

interface Listings {
  /** A share is also listed under its whole part. */
  readonly byPart: Map<string, Share[]>;
  /** The shares that have only a whole part. */
  readonly abridged: Map<string, Share[]>;
}

interface Listed {
  readonly share: Share;
  /** Those of the share, to be filled. */
  readonly groups: (readonly Share[])[];
  readonly parts: CollectionInventory["parts"];
  /** The abridged shares that have every part of this one, although they list none of them. */
  readonly equals: () => readonly Share[];
}

/** @param inventories - by node id */
export function sharesOf(inventories: ReadonlyMap<string, readonly CollectionInventory[]>): readonly Share[] {
  const listings: Listings = { byPart: new Map(), abridged: new Map() };
  const listed = [...inventories].flatMap(([nodeId, collections]) =>
    collections.map((collection) => list(nodeId, collection, listings)),
  );
  const shares = listed.map(({ share }) => share);
  const groupOf = withoutRepeats(listings.byPart, shares);
  let left = MAX_MEMBERS;
  for (const { share, groups, parts, equals } of listed) {
    const own = [...new Set(parts?.map((part) => groupOf.get(part) ?? [share]))];
    const members = own.reduce((sum, { length }) => sum + length + equals().length, 0);
    const isKnown = parts !== undefined && members <= left;
    if (isKnown) left -= members;
    groups.push(...(isKnown ? own.map((group) => [...group, ...equals()]) : [[share]]));
  }
  return shares;
}

/** Creates the share of a collection, and adds it to the listings. */
function list(nodeId: string, inventory: CollectionInventory, { byPart, abridged }: Listings): Listed {
  const { name, documents, holders, parts, index_of: indexOf } = inventory;
  const byFile = new Map(parts?.map((part) => [fileKeyOf(part), part]));
  const whole = wholePartOf(parts ?? []);
  const isAbridged = parts?.length === 1 && parts[0] === whole;
  const equals = () => (isAbridged ? [] : (abridged.get(whole) ?? []));
  const partOfFile = (file: string) => (isAbridged ? whole : (byFile.get(fileKeyOf(file)) ?? ""));
  const copiesOf = (file: string) => [...(byPart.get(partOfFile(file)) ?? []), ...equals()];
  const groups: Listed["groups"] = [];
  const share: Share = { nodeId, collection: name, documents, holders: new Set(holders), indexOf, groups, copiesOf };
  if (isAbridged) append(abridged, whole, share);
  if (byFile.size > 0) for (const part of new Set(parts).add(whole)) append(byPart, part, share);
  return { share, groups, parts, equals };
}

function append(groups: Map<string, Share[]>, part: string, share: Share): void {
  const group = groups.get(part) ?? [];
  group.push(share);
  groups.set(part, group);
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
