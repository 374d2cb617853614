/** Works out what erasing a page from the stored files would do, without changing anything: for previews and confirmations. */

import type { Attachment } from "../../../../archive/catalog/attachments.ts";
import type { CatalogBlob } from "../../../../archive/catalog/blob-row.ts";
import { ErasureError } from "../../../../archive/erasure/errors.ts";
import { hasLongerVersion, originalsInReview } from "../../../../archive/erasure/file-steps.ts";
import { erasedCaptures } from "../../../../archive/erasure/page-scope.ts";
import { withdrawalId } from "../../../../archive/withdrawals/withdrawn-pages.ts";
import { listersOf } from "../../../../federation/copy-map/copy-map-service.ts";
import type { AddressInTime } from "../../../../model/takedowns/address-in-time.ts";
import type { ErasureObstacle } from "../../../../model/takedowns/page-erasure.ts";
import type { Previewed } from "../../../../operations/operation.ts";
import { atHolders, combined, erasedNote, ofWithdrawnFile } from "../content-effects.ts";
import type { FeatureNeeds } from "../needs.ts";
import { obstacleText } from "./obstacle-items.ts";

export type PageIn = AddressInTime & { readonly collection: string };

const refusal = (obstacle: ErasureObstacle) =>
  new ErasureError("NOT_REWRITABLE", { cause: obstacleText(obstacle, "en") });

/** Whether an erasure covers the address at any time, or a part of it if it is a prefix. */
export function isErasedIn(needs: FeatureNeeds, collection: string, page: AddressInTime): boolean {
  const asked = erasedCaptures(page);
  const erased = needs.erasureStore.activeIn(collection).flatMap(erasedCaptures);
  return erased.some(({ keyFrom, keyTo }) => asked.some((one) => one.keyFrom < keyTo && keyFrom < one.keyTo));
}

/**
 * Counts the revisits that would lose their content if all these pages were erased. A revisit that belongs to one of the pages
 * is not counted, because it is erased too; adding up a count for each page would include it. `areRevisitsCut` means that
 * counting stopped early, so there may be more.
 */
export async function revisitsLostWith(
  needs: FeatureNeeds,
  pages: readonly PageIn[],
  signal: AbortSignal,
): Promise<{ readonly revisits: number; readonly areRevisitsCut: boolean }> {
  const losses: Previewed[] = [];
  for (const [name, own] of Map.groupBy(pages, ({ collection }) => collection))
    losses.push({
      ...(await needs.pageFiles.lossOf(name, own, needs.erasureStore.activeIn(name), signal)),
      canUndo: false,
    });
  const { revisits = 0, areRevisitsCut = false } = combined(losses);
  return { revisits, areRevisitsCut };
}

/**
 * Previews the erasure of a page: the captures and revisits that are lost, the number of files to rewrite, and what happens at
 * each holder.
 *
 * @throws {ErasureError} `NOT_REWRITABLE` if a file with the page cannot be rewritten, for example because it is damaged
 */
export async function pageErasureEffects(
  needs: FeatureNeeds,
  collection: string,
  page: AddressInTime,
  signal: AbortSignal,
): Promise<Previewed> {
  const { pageFiles, collectionList, copies } = needs;
  const files = await filesToRewrite(needs, collection, page, signal);
  const erased = needs.erasureStore.activeIn(collection);
  const isPrivate = collectionList.all().find(({ name }) => name === collection)?.access === "Private";
  const [having, losing] = [new Set<string>(), new Set<string>()];
  for (const file of copies.keepersOf(collection).length === 0 ? [] : files) {
    const needsCustodian = isPrivate || (await pageFiles.hidesOthers(file, [...erased, page], signal));
    for (const nodeId of listersOf(await copies.file(collection, file.hash, signal))) {
      having.add(nodeId);
      if (needsCustodian) losing.add(nodeId);
    }
  }
  const rewritten =
    files.length + (await originalsInReview({ services: needs }, { collection, id: withdrawalId(page) })).length;
  const isSkipped = page.to === undefined;
  const untold = isSkipped ? needs.campaigns.untoldOfSkips(collection) : [];
  return {
    ...(await pageFiles.lossOf(collection, [page], erased, signal)),
    partners: [
      ...atHolders(needs, collection, (holder) => {
        if (holder.role === "holder" && losing.has(holder.nodeId)) return "loses-file";
        return having.has(holder.nodeId) ? ofWithdrawnFile(holder) : "hides";
      }),
      ...untold.map((one) => ({ ...one, collection, effect: "keeps-crawling" }) as const),
    ],
    notes: [
      ...attachedNotes(await pageFiles.attachedTo(collection, page, signal)),
      { code: "files-rewritten", subject: String(rewritten) },
      ...(rewritten === 0 ? [] : [{ code: "dates-restart" } as const, erasedNote(needs)]),
      ...(isSkipped ? [{ code: "crawls-skip" } as const] : []),
      { code: "future-erased" },
    ],
    canUndo: false,
  };
}

const MAX_NAMED = 5;

export const someOf = (names: readonly string[]): string =>
  [...names.slice(0, MAX_NAMED), ...(names.length > MAX_NAMED ? ["…"] : [])].join(", ");

/** Gives the number of the records, and some of their addresses. */
function attachedNotes(records: readonly Attachment[]) {
  if (records.length === 0) return [];
  const keys = [...new Set(records.flatMap(({ capture }) => capture?.urlkey.replace(/^file:\//, "file:///") ?? []))];
  const named = someOf(keys);
  return [
    { code: "attached-erased", subject: named ? `${records.length} (${named})` : String(records.length) } as const,
  ];
}

async function filesToRewrite(
  needs: FeatureNeeds,
  collection: string,
  page: AddressInTime,
  signal: AbortSignal,
): Promise<readonly CatalogBlob[]> {
  const { pageFiles } = needs;
  const [freed] = await pageFiles.freed(collection, [page], signal);
  if (freed !== undefined) throw refusal({ kind: "freed", collection, hash: freed.hash });
  const files: CatalogBlob[] = [];
  for (const found of (await pageFiles.search([page], { after: 0, only: collection }, signal)).files) {
    const file = await pageFiles.held(found, signal);
    if (file === undefined || (await hasLongerVersion({ services: needs }, file))) continue;
    const kind = await pageFiles.refusalOf(file);
    if (kind !== undefined) throw refusal({ kind, collection, hash: file.hash, subject: file.filename });
    files.push(file);
  }
  return files;
}
