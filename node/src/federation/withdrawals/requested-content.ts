/** Finds what a peer's withdrawal request concerns in this archive. */

import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../archive/archive.ts";
import { withoutTrash } from "../../archive/trash/trashed-files.ts";
import { hiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { addressProblem } from "../../contract/address-in-time.ts";
import type { PageWithdrawal } from "../../contract/page-withdrawal.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { WithdrawalRequest } from "../../protocol/withdrawal-request.ts";

type Services = Pick<ArchiveServices, "holdings" | "withdrawnPages" | "trash" | "withdrawals">;

/** The peer waits for the response. */
const RESPONSE_MS = 2_000;

/**
 * Returns the collections that contain the page that a request names, or any version of its file. A mirror follows its
 * owner instead. Files in the trash are not indexed, so they may contain any page.
 */
async function collectionsWith(
  request: WithdrawalRequest,
  collections: readonly CollectionConfig[],
  { holdings, withdrawnPages, trash, withdrawals }: Services,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const names = collections.flatMap(({ name, mirror }) => (mirror === undefined ? name : []));
  if (request.file !== undefined) {
    const holders = new Set(
      (await holdings.holders(request.file, signal)).map(({ collection }) => withoutTrash(collection)),
    );
    for (const name of names) if ((await withdrawals.versionsOf(name, request.file)).length > 0) holders.add(name);
    return names.filter((name) => holders.has(name));
  }
  const page = pageOf(request);
  if (addressProblem(page) !== undefined) return [];
  const matching: string[] = [];
  for (const name of names) {
    const { captures } = await withdrawnPages.preview(name, page, signal);
    if (captures > 0 || (await trash.hasFiles(name, signal))) matching.push(name);
  }
  return matching;
}

/** Whether there is anything to decide. That includes the captures of an erased file that other files show. */
export async function isHeld(
  request: WithdrawalRequest,
  collections: readonly CollectionConfig[],
  services: Services,
  signal: AbortSignal,
): Promise<boolean> {
  if ((await collectionsWith(request, collections, services, signal)).length > 0) return true;
  if (request.file === undefined) return false;
  const { files, isCut } = await services.withdrawals.otherFiles(
    { hash: request.file },
    collections,
    signal,
    RESPONSE_MS,
  );
  signal.throwIfAborted();
  return files.length > 0 || isCut;
}

/**
 * The collections to which an accepted request applies. These include the ones whose erased files had the page, because
 * mirrors can give such a file back. The peer is not told of those.
 *
 * @throws {IngestError} `REPLACED` if one of them has a longer version of the file
 */
export async function collectionsReached(
  request: WithdrawalRequest,
  collections: readonly CollectionConfig[],
  services: Services,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const matching = await collectionsWith(request, collections, services, signal);
  if (request.file !== undefined)
    for (const name of matching) await services.withdrawals.checkLongest(name, request.file, true);
  const page = pageOf(request);
  if (request.file !== undefined || addressProblem(page) !== undefined) return matching;
  const ranges = hiddenCaptures(page);
  const reached: string[] = [];
  for (const { name, mirror } of collections) {
    // Withdrawing it again would replace the reason, and tell readers of a silent withdrawal.
    const isWithdrawn = services.withdrawnPages.of(name).some((one) => isDeepStrictEqual(hiddenCaptures(one), ranges));
    if (mirror !== undefined || isWithdrawn) continue;
    if (matching.includes(name) || (await services.withdrawals.hadPage(name, page, signal))) reached.push(name);
  }
  return reached;
}

export function pageOf({ address = "", since, until, reason }: WithdrawalRequest): PageWithdrawal {
  const from = since === undefined ? {} : { from: since };
  const to = until === undefined ? {} : { to: until };
  return { address, ...from, ...to, reason, tellReaders: true };
}
