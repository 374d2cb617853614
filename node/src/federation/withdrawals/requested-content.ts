/** Finds what a peer's withdrawal request concerns in this archive. */

import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../archive/archive.ts";
import { hiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { addressProblem } from "../../model/takedowns/address-in-time.ts";
import type { PageWithdrawal } from "../../model/takedowns/page-withdrawal.ts";
import type { WithdrawalRequest } from "../../protocol/withdrawal-request.ts";

type Services = Pick<ArchiveServices, "history" | "withdrawnPages" | "withdrawals">;

/** The peer waits for the response. */
const RESPONSE_MS = 2_000;

/**
 * Returns the collections that contain the page that a request names, or any version of its file. A mirror follows its
 * owner instead. Files in the trash are not indexed, so they may contain any page. Erased files count too, because
 * mirrors can give them back.
 */
async function collectionsWith(
  request: WithdrawalRequest,
  collections: readonly CollectionConfig[],
  services: Services,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { file } = request;
  const matching: string[] = [];
  for (const { name } of collections.filter(({ mirror }) => mirror === undefined)) {
    const has =
      file === undefined ? hasPage(services, name, pageOf(request), signal) : hasFile(services, name, file, signal);
    if (await has) matching.push(name);
  }
  return matching;
}

async function hasPage(
  { history, withdrawnPages, withdrawals }: Services,
  name: string,
  page: PageWithdrawal,
  signal: AbortSignal,
): Promise<boolean> {
  if (addressProblem(page) !== undefined) return false;
  const ranges = hiddenCaptures(page);
  // Withdrawing it again would replace the reason, and tell readers of a silent withdrawal.
  if (withdrawnPages.of(name).some((one) => isDeepStrictEqual(hiddenCaptures(one), ranges))) return false;
  const { captures } = await withdrawnPages.preview(name, page, signal);
  return captures > 0 || (await history.keepsAny(name, "trash", signal)) || withdrawals.hadPage(name, page, signal);
}

async function hasFile(
  { history, withdrawals }: Services,
  collection: string,
  hash: string,
  signal: AbortSignal,
): Promise<boolean> {
  const { hasBytes, cause } = await history.state({ collection, hash }, signal);
  // A takedown needs no second one, and a replaced file follows its longer version.
  const mayComeBack = cause !== undefined && cause !== "takedown" && cause !== "replaced";
  return hasBytes || mayComeBack || (await withdrawals.versionsOf(collection, hash)).length > 0;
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
 * The collections to which an accepted request applies.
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
  return matching;
}

export function pageOf({ address = "", since, until, reason }: WithdrawalRequest): PageWithdrawal {
  const from = since === undefined ? {} : { from: since };
  const to = until === undefined ? {} : { to: until };
  return { address, ...from, ...to, reason, tellReaders: true };
}
