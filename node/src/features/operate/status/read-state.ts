/** Reads the state of the archive for the pages and the problems that describe it. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import type { ConfiguredFolders } from "../../../buckets/configured-folders.ts";
import type { Sync } from "../../../federation/sync/sync.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";
import type { CopyService } from "../../federate/copies/service.ts";
import type { ArchiveState, Damage, DamagedFile, FederationState } from "./archive-state.ts";

interface StateNeeds {
  readonly services: Pick<ArchiveServices, "blobs" | "holdings" | "collectionList">;
  readonly copies: Pick<CopyService, "summaries">;
  readonly policyProgress: Pick<Sync, "list" | "transfers">;
  readonly owner: CollectionOwner;
  readonly folders?: ConfiguredFolders;
  readonly archiveState: () => ArchiveState;
}

const SHOWN_DAMAGED_FILES = 20;

/** Only what is in memory. */
export function readState({ archiveState, copies, folders, owner, services }: StateNeeds): FederationState {
  const collections = services.collectionList.all().map(({ name }) => name);
  return { ...archiveState(), owner, folders, collections, copySummaries: copies.summaries(), nowMs: Date.now() };
}

/** With the progress of the policies, for which missing files are counted. */
export async function readFederationState(needs: StateNeeds): Promise<FederationState> {
  const { list, transfers } = needs.policyProgress;
  return { ...readState(needs), copies: await list(), transfers: await transfers() };
}

export async function readDamage(needs: StateNeeds, { damaged }: ArchiveState, signal: AbortSignal): Promise<Damage> {
  const first = damaged.slice(0, SHOWN_DAMAGED_FILES);
  return { count: damaged.length, files: await Promise.all(first.map((hash) => locate(hash, needs, signal))) };
}

async function locate(hash: string, { services }: StateNeeds, signal: AbortSignal): Promise<DamagedFile> {
  const holding = new Set((await services.holdings.filesOf([hash], signal)).map(({ collection }) => collection));
  const collections = services.collectionList.all().flatMap(({ name }) => (holding.has(name) ? name : []));
  const file = collections[0] === undefined ? undefined : await services.blobs.blob(collections[0], hash, signal);
  return { hash, filename: file?.filename, isMissing: file?.fault === "missing", collections };
}
