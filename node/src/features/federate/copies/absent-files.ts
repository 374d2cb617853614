/**
 * Fetches or withdraws a file that the copy map lists and the owner lacks, such as one that an interrupted campaign has
 * left at a participant. No mirror copies such a file, so it stays at risk until an administrator decides.
 */

import type { WithdrawalService } from "../../../archive/archive.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { CopyMapService } from "../../../federation/copy-map/copy-map-service.ts";
import type { ReportedFileRequest } from "../../../federation/sync/download/reported-files.ts";
import type { Sync } from "../../../federation/sync/sync.ts";
import type { CopyService } from "./service.ts";

export interface AbsentFilesParts {
  readonly copyMap: CopyMapService;
  readonly sync: Pick<Sync, "fetchReported" | "keeping">;
}

export function fetchListed({ copyMap, sync }: AbsentFilesParts, nodeId: () => string): CopyService["fetch"] {
  return async (collection, hash, signal) => {
    const mayStore = (): boolean => copyMap.summaries().some((one) => one.collection === collection && !one.isMirror);
    if (!mayStore()) return "this archive does not own such a collection";
    const { size = 0, verifiedBy = [], claimedBy = [] } = (await copyMap.file(collection, hash, signal)) ?? {};
    const holders = [...verifiedBy, ...claimedBy];
    if (holders.includes(nodeId())) return undefined;
    return fetchFromAny(sync, holders, { collection, hash, size, mayStore }, signal);
  };
}

/** @returns the last problem, if no peer delivers the file */
async function fetchFromAny(
  sync: AbsentFilesParts["sync"],
  peers: readonly string[],
  file: Omit<ReportedFileRequest, "peer">,
  signal: AbortSignal,
): Promise<string | undefined> {
  let problem = "no holder lists it";
  for (const peer of peers) {
    const outcome = await sync.fetchReported({ ...file, peer }, signal);
    signal.throwIfAborted();
    if (outcome.kind === "held") return undefined;
    if (outcome.kind === "withdrawn") return "it was withdrawn or freed here: upload it with again=true";
    problem = outcome.kind === "failed" ? messageOf(outcome.error) : "it is being fetched already";
  }
  return problem;
}

/** A hash that nobody lists stays unknown, because it is probably mistyped. */
export function withdrawListed({ copyMap, sync }: AbsentFilesParts): WithdrawalService["withdraw"] {
  return async (collection, hash, signal, options) => {
    const withdrawn = await sync.keeping.withdraw(collection, hash, signal, options);
    if (withdrawn !== undefined || (await copyMap.file(collection, hash, signal)) === undefined) return withdrawn;
    return sync.keeping.withdraw(collection, hash, signal, { ...options, evenIfUnknown: true });
  };
}
