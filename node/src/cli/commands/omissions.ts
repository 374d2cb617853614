/** Prints the incomplete and unfetched URLs of a crawl or a campaign. */

import { OMISSION_TEXTS } from "../../collect/crawl/report/crawl-report.ts";
import type { OperationResult } from "../../features/operations.ts";
import { omissionDetail } from "../../model/crawls/omission-detail.ts";
import type { ArchiveIo } from "../archive-command.ts";
import { harmless } from "../printable.ts";
import { columnsOf, tableOf } from "../table.ts";

type Part = Pick<OperationResult<"crawl-omissions">, "pages" | "causes" | "next">;

const UNFETCHED_TEXTS = {
  "host-limit": "not fetched, because its host reached its limit",
  queued: "not fetched, and left in the queue",
};

/** @param notes - lines that are printed last */
export async function showOmissions(
  { show }: ArchiveIo,
  first: Part,
  following: (after: string) => Promise<Part>,
  notes: readonly string[] = [],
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
  const causes = [...(first.causes ?? []).map(causeText), notes.map(harmless).join("\n")].filter(Boolean);
  const table =
    rows.length === 0 && causes.length > 0
      ? "no page is incomplete"
      : tableOf(rows, columnsOf("page", "kind", "detail"));
  return show(pages, `${[table.trimEnd(), ...causes].join("\n\n")}\n`);
}

function causeText({ host, kind, isLoss, pages, names, moreNames }: NonNullable<Part["causes"]>[number]): string {
  const title = `${host}: ${pages} × ${OMISSION_TEXTS[kind]}${isLoss ? "" : " (not counted as incomplete)"}`;
  return [title, ...names, ...(moreNames === undefined ? [] : [`and ${moreNames} more`])].map(harmless).join("\n  ");
}
