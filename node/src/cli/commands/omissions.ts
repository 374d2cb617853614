/** Prints the incomplete pages of a crawl or a campaign. */

import { OMISSION_TEXTS } from "../../collect/crawl/report/crawl-report.ts";
import { omissionDetail } from "../../contract/omission-detail.ts";
import type { OperationResult } from "../../features/operations.ts";
import type { ArchiveIo } from "../archive-command.ts";
import { columnsOf, tableOf } from "../table.ts";

type Part = Pick<OperationResult<"crawl-omissions">, "pages" | "next">;

export async function showOmissions(
  { show }: ArchiveIo,
  first: Part,
  following: (after: string) => Promise<Part>,
): Promise<number> {
  const pages = [...first.pages];
  for (let part = first; part.next !== undefined; pages.push(...part.pages)) part = await following(part.next);
  const rows = pages.flatMap(({ url, omissions }) =>
    omissions.map((one) => ({
      page: url,
      kind: one.kind,
      detail: omissionDetail(one, url) || OMISSION_TEXTS[one.kind],
    })),
  );
  return show(pages, tableOf(rows, columnsOf("page", "kind", "detail")));
}
