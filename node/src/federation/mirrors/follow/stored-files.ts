/** Lists the files of local collections, for the withdrawals and the take-over of mirrors. */
import type { ArchiveServices, BlobInfo, WithdrawalService } from "../../../archive/archive.ts";

export interface FileParts {
  /** Withdraws for good, even a copy that was freed. */
  readonly withdraw: WithdrawalService["withdraw"];
}

const PAGE = 1_000;
/** For withdrawals, which then do not wait for the indexer to remove the text. */
export const WITHOUT_WAITING = AbortSignal.abort();

/** In pages. The files of a page may be withdrawn before the next one is read. */
export async function* filesOf(
  { blobs }: Pick<ArchiveServices, "blobs">,
  collection: string,
  signal: AbortSignal,
): AsyncGenerator<readonly BlobInfo[], void> {
  let page = await blobs.blobs(collection, { limit: PAGE, after: undefined }, signal);
  while (page !== undefined && page.blobs.length > 0) {
    const { next: after } = page;
    const next = after === undefined ? undefined : await blobs.blobs(collection, { limit: PAGE, after }, signal);
    yield page.blobs;
    page = next;
  }
}

export async function hasFiles(
  { blobs }: Pick<ArchiveServices, "blobs">,
  collection: string,
  signal: AbortSignal,
): Promise<boolean> {
  return ((await blobs.blobs(collection, { limit: 1, after: undefined }, signal))?.blobs.length ?? 0) > 0;
}
