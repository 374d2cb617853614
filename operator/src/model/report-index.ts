/** Pages that pods report, by node id. Each page is indexed once, however many peers are looked up in it. Pure. */
import type { AdminDiscoveries, AdminPeers } from "@archivestream/node/contract";

type Named = { readonly nodeID: string };
type ById<T extends Named> = ReadonlyMap<string, T>;

/** Pages are immutable: a changed report is a new object. */
function indexOnce<P extends object, T extends Named>(list: (page: P) => readonly T[]): (page: P) => ById<T> {
  const known = new WeakMap<P, ById<T>>();
  return (page) => {
    const index = known.get(page) ?? new Map(list(page).map((one) => [one.nodeID, one]));
    known.set(page, index);
    return index;
  };
}

export const peersById = indexOnce(({ peers }: AdminPeers) => peers);
export const discoveriesById = indexOnce(({ discoveries }: AdminDiscoveries) => discoveries);

/** Node ids whose entries differ between two pages. @param byId - the index of such a page */
export function changedEntries<P extends object>(
  byId: (page: P) => ById<Named>,
  now: P | undefined,
  before: P | undefined,
): readonly string[] {
  if (now === before) return [];
  const entriesOf = (page?: P): ById<Named> => (page ? byId(page) : new Map());
  const current = entriesOf(now);
  const old = entriesOf(before);
  const ids = new Set([...current.keys(), ...old.keys()]);
  return [...ids].filter((id) => JSON.stringify(current.get(id)) !== JSON.stringify(old.get(id)));
}

type Entries = readonly { readonly formerIDs?: readonly string[] }[];

const formerIds = new WeakMap<Entries, ReadonlySet<string>>();

/** The ids that the peers or discoveries of a page had before they changed their keys. */
export function formerIdsIn(entries: Entries): ReadonlySet<string> {
  return formerIds.getOrInsertComputed(entries, () => new Set(entries.flatMap(({ formerIDs = [] }) => formerIDs)));
}
