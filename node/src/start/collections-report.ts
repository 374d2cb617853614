/** Builds the admin port's report on collections, copies, mirrors and transfers. */
import {
  type AdminCollections,
  type CollectionReport,
  COLLECTIONS_REPORT_LIMITS as LIMITS,
  type MirrorReport,
} from "../contract/reports/collections-report.ts";
import type { CopyState, CopySummary } from "../contract/reports/copy-map.ts";
import type { TransferProgress } from "../contract/reports/transfer-progress.ts";
import type { CopyMapService } from "../federation/copy-map/copy-map-service.ts";
import type { ListedMirror, Mirrors } from "../federation/mirrors/follow/mirrors.ts";
import type { MirrorFiles } from "../federation/sync/mirrors/mirror-source.ts";

interface Sources {
  readonly collections: (copies: readonly CopySummary[]) => Promise<CollectionReport[]>;
  readonly copyMap: Pick<CopyMapService, "summaries" | "holderIdsOf">;
  readonly mirrors: Pick<Mirrors, "list">;
  readonly sync: {
    readonly transfers: () => Promise<readonly TransferProgress[]>;
    readonly mirrors: { readonly filesOf: (name: string) => Promise<MirrorFiles | undefined> };
  };
}

/** The operator waits five seconds. */
const DEADLINE_MS = 4_000;
const ORDER: readonly CopyState[] = ["Unattainable", "TooFew", "Unverified", "Unknown", "Enough", "NoMinimum"];

export async function collectionsReport({ collections, copyMap, mirrors, sync }: Sources): Promise<AdminCollections> {
  const copies = copyMap.summaries().toSorted(byProblem);
  const isOther = ({ entry }: ListedMirror) => Number(entry?.owner !== "operator");
  const [states, all] = await Promise.all([collections(copies), mirrors.list(AbortSignal.timeout(DEADLINE_MS))]);
  const listed = all.toSorted((a, b) => isOther(a) - isOther(b));
  const reportOf = async (one: ListedMirror) => mirrorReport(one, await sync.mirrors.filesOf(one.status.name));
  return {
    collections: states.map((state) => {
      const holderIds = copyMap.holderIdsOf(state.name).slice(0, LIMITS.holders);
      return holderIds.length > 1 ? { ...state, holderIds } : state;
    }),
    copies: copies.slice(0, LIMITS.items),
    copiesOmitted: Math.max(0, copies.length - LIMITS.items),
    mirrors: await Promise.all(listed.slice(0, LIMITS.items).map(reportOf)),
    transfers: (await sync.transfers()).slice(0, LIMITS.items),
  };
}

/** Whether the operator needs the report even if the archive has no peers. */
export function keepsCopies(summaries: readonly CopySummary[]): boolean {
  return summaries.some(({ minCopies, isMirror }) => isMirror || minCopies !== undefined);
}

function byProblem(one: CopySummary, other: CopySummary): number {
  return ORDER.indexOf(one.state) - ORDER.indexOf(other.state) || (one.collection < other.collection ? -1 : 1);
}

function mirrorReport({ status }: ListedMirror, copying: MirrorFiles | undefined): MirrorReport {
  const { name, state, message, dark, files, bytes } = status;
  const short = (text: string) => text.slice(0, LIMITS.messageChars);
  return {
    name,
    state,
    ...(message !== undefined && { message: short(message) }),
    dark,
    files,
    bytes,
    // Earlier operators refuse a report with another kind. A new owner is a new custodian, too.
    pending: status.pending.map(({ kind, id, summary, ...change }) => ({
      ...("mayBeLost" in change && { mayBeLost: true }),
      kind: kind === "handover" ? "custodians" : kind,
      id,
      summary: short(summary),
    })),
    ...(copying && { copying: { state: copying.state, ...(copying.reason && { reason: copying.reason }) } }),
  };
}
