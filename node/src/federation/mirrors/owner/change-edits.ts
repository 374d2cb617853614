/** Converts between the changes of a feed and the edits in which the archive stores tags and withdrawn pages. Pure. */
import type { Edit, NewEdit } from "../../../archive/edits/edits.ts";
import { TAGS, taggedIn, tagsEdit } from "../../../archive/edits/tags.ts";
import type { ErasureStore } from "../../../archive/erasure/erasure-store.ts";
import { pageWithdrawalEdit, pageWithdrawalIn, WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import type { CollectionChange } from "../../../protocol/collection-feed.ts";

export const PUBLISHED_KINDS = [TAGS, WITHDRAWN_PAGE] as const;

/** Reasons are internal notes, so no mirror has them. */
const REASON = "Restored from a mirror";

/** @returns `undefined` for the withdrawal or replacement of a file, which is no edit */
export function editOfChange(collection: string, change: CollectionChange): NewEdit | undefined {
  if (change.type === "file-withdrawal" || change.type === "file-replacement") return undefined;
  if (change.type === "page-tags") return tagsEdit(collection, { url: change.url }, change.tags, "");
  if (change.type === "file-tags") return tagsEdit(collection, { file: change.file }, change.tags, "");
  const { address, from, to, tell_readers: tellReaders, skip_in_crawls: skipInCrawls } = change;
  const page = { address, ...(from && { from }), ...(to && { to }), reason: REASON, tellReaders, isDateUnknown: true };
  return {
    ...pageWithdrawalEdit(collection, { ...page, skipInCrawls }, ""),
    ...(!change.withdrawn && { value: null }),
  };
}

export function changeOfEdit(
  edit: Edit,
  erasures: Pick<ErasureStore, "isSkippedInCrawls" | "isActive">,
): CollectionChange | undefined {
  if (edit.kind === TAGS) return changeOfTags(edit);
  const page = pageWithdrawalIn(edit);
  // The files with the pages that a source withholds are withdrawn instead.
  if (page === undefined || page.source !== undefined) return undefined;
  const { address, from, to, tellReaders } = page;
  const period = { ...(from && { from }), ...(to && { to }) };
  const [collection = "", id = ""] = edit.key.split("/");
  return {
    type: "page-withdrawal",
    address: address.toWellFormed(),
    ...period,
    withdrawn: true,
    tell_readers: tellReaders,
    ...(erasures.isSkippedInCrawls({ ...page, collection, id }) && { skip_in_crawls: true }),
    ...(erasures.isActive({ collection, id }) && { erased: true }),
  };
}

function changeOfTags(edit: Edit): CollectionChange | undefined {
  const [tagged] = taggedIn(edit);
  if (tagged === undefined) return undefined;
  const { url, file, tags } = tagged;
  const wellFormed = tags.map((tag) => tag.toWellFormed());
  if (file !== undefined) return { type: "file-tags", file, tags: wellFormed };
  return url === undefined ? undefined : { type: "page-tags", url: url.toWellFormed(), tags: wellFormed };
}
