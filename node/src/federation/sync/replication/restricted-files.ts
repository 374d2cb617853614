/**
 * Places the files of a divided mirror at a custodian. Those with hidden captures are divided among the custodians,
 * because no other holder can copy them. Only an archive that has a file knows whether it is one of them.
 */
import { isDeepStrictEqual } from "node:util";
import { type CopyCounts, type FileSites, GRACE_MS, type Placement, placementOf } from "./placement.ts";

/** A mirror that hides captures, and of which this archive is a custodian. */
export interface Custody {
  /** Node ids. */
  readonly owner: string;
  readonly custodians: readonly string[];
  /** Changes with the restrictions and the custodians. */
  readonly version: string;
  /** Asks a holder which of its files have hidden captures. @returns `undefined` if it does not respond */
  readonly restrictedAt: (peer: string, hashes: readonly string[]) => Promise<ReadonlySet<string> | undefined>;
}

/** Files that stand by are placed again within seconds. */
const UNDECIDED: Placement = { kind: "stand-by", waitMs: GRACE_MS };

/** @returns by hash, the placements that differ from those among all holders */
export async function placeRestricted(
  files: readonly FileSites[],
  counts: CopyCounts,
  custody: Custody,
): Promise<ReadonlyMap<string, Placement>> {
  const differing = files.flatMap((file) => {
    const usual = placementOf(file, counts);
    const placement = placementOf(amongCustodians(file, custody), counts);
    const isSame = usual.kind === "copy" || isDeepStrictEqual(usual, placement);
    return isSame ? [] : { hash: file.hash, placement, source: sourceOf(file, custody) };
  });
  const placements = new Map<string, Placement>();
  for (const [source, some] of Map.groupBy(differing, (file) => file.source)) {
    const hashes = some.map(({ hash }) => hash);
    const restricted = source === undefined ? undefined : await custody.restrictedAt(source, hashes);
    for (const { hash, placement } of some) {
      if (restricted === undefined) placements.set(hash, UNDECIDED);
      else if (restricted.has(hash)) placements.set(hash, placement);
    }
  }
  return placements;
}

function amongCustodians(file: FileSites, { custodians }: Custody): FileSites {
  const others = file.others.map((site) => (custodians.includes(site.nodeId) ? site : { ...site, takesNoShare: true }));
  return { ...file, others };
}

/** The owner is preferred, because it has the latest rules. */
function sourceOf({ others, holders }: FileSites, { owner }: Custody): string | undefined {
  const sources = others.filter(({ nodeId, presence }) => presence === "here" && holders.has(nodeId));
  return (sources.find(({ nodeId }) => nodeId === owner) ?? sources[0])?.nodeId;
}
