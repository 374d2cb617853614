/** Finds the archives whose hits a search shows, or might show, but its export leaves out. Pure. */

interface Searched {
  readonly peers: readonly { readonly node_id: string; readonly status: string; readonly returned: number }[];
}

export interface OmittedArchive {
  readonly nodeId: string;
  readonly name: string;
  /** `null`: it has not answered in full. */
  readonly hasMatches: true | null;
}

/** The statuses of an archive whose matches are all known to the search. */
export const COMPLETE_STATUSES: ReadonlySet<string> = new Set(["ok", "not_needed", "covered"]);

export function omittedArchives({ peers }: Searched, nameOf: (nodeId: string) => string): OmittedArchive[] {
  return peers
    .filter(({ returned, status }) => returned > 0 || !COMPLETE_STATUSES.has(status))
    .map(({ node_id: nodeId, returned }) => ({ nodeId, name: nameOf(nodeId), hasMatches: returned > 0 || null }))
    .sort((one, other) => (one.nodeId < other.nodeId ? -1 : 1));
}
