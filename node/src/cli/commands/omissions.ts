/** Prints the incomplete and unfetched URLs of a crawl or a campaign. */

import { OMISSION_TEXTS } from "../../collect/crawl/report/crawl-report.ts";
import { omissionDetail } from "../../contract/omission-detail.ts";
import type { OperationResult } from "../../features/operations.ts";
import type { ArchiveIo } from "../archive-command.ts";
import { columnsOf, tableOf } from "../table.ts";

type Part = Pick<OperationResult<"crawl-omissions">, "pages" | "next">;

const UNFETCHED_TEXTS = {
  "host-limit": "not fetched, because its host reached its limit",
  queued: "not fetched, and left in the queue",
};

export async function showOmissions(
  { show }: ArchiveIo,
  first: Part,
  following: (after: string) => Promise<Part>,
): Promise<number> {
  const pages = [...first.pages];
  for (let part = first; part.next !== undefined; pages.push(...part.pages)) part = await following(part.next);
  const rows = pages.flatMap(({ url, omissions, unfetched }) => [
    ...(unfetched === undefined ? [] : [{ page: url, kind: unfetched, detail: UNFETCHED_TEXTS[unfetched] }]),
    ...omissions.map((one) => ({
      page: url,
      kind: one.kind,
      detail: omissionDetail(one, url) || OMISSION_TEXTS[one.kind],
    })),
  ]);
  return show(pages, tableOf(rows, columnsOf("page", "kind", "detail")));
}
