/** The list of incomplete pages, as the operations of crawls and of campaigns return it. */

import Type from "typebox";
import type { UrlListing, UrlQuery } from "../../collect/crawl/frontier/frontier-urls.ts";
import { CUT_SHORT, IncompletePageSchema } from "../../collect/crawl/report/crawl-report.ts";
import { NEXT, PAGING } from "../../web/responses/paging.ts";

export const INCOMPLETE_PAGES = {
  input: { limit: PAGING.limit, after: Type.Optional(Type.String({ ...PAGING.after, pattern: "^\\d{1,15}$" })) },
  output: {
    pages: Type.Array(IncompletePageSchema),
    isListed: Type.Boolean({ description: "False if this volume has no list for the run, as after a restore" }),
    next: NEXT,
  },
};

export async function incompletePages(
  list: (query: Pick<UrlQuery, "after" | "limit">) => Promise<(UrlListing & { unlisted?: number }) | undefined>,
  { limit = 1_000, after }: { readonly limit?: number | undefined; readonly after?: string | undefined },
) {
  const found = await list({ after: Number(after ?? 0), limit: limit + 1 });
  const urls = found?.urls.slice(0, limit) ?? [];
  const pages = urls.map(({ url, omissions }) => {
    return { url, isCutShort: omissions.some(({ kind }) => CUT_SHORT.includes(kind)), omissions };
  });
  const hasMore = (found?.urls.length ?? 0) > limit;
  const next = hasMore ? String(urls.at(-1)?.id) : undefined;
  return {
    pages,
    isListed: found !== undefined,
    next,
    ...(found?.unlisted !== undefined && { unlisted: found.unlisted }),
  };
}
