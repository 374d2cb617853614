/** The list of incomplete pages, as the operations of crawls and of campaigns return it. */

import Type, { type Static } from "typebox";
import type { CrawledUrl, UrlListing, UrlQuery } from "../../../collect/crawl/frontier/frontier-urls.ts";
import { CUT_SHORT, IncompletePageSchema, OmissionCauseSchema } from "../../../collect/crawl/report/crawl-report.ts";
import { NEXT, PAGING } from "../../../web/responses/paging.ts";

export const INCOMPLETE_PAGES = {
  input: { limit: PAGING.limit, after: Type.Optional(Type.String({ ...PAGING.after, pattern: "^\\d{1,15}$" })) },
  output: {
    pages: Type.Array(
      Type.Object({
        ...IncompletePageSchema.properties,
        unfetched: Type.Optional(
          Type.Enum(["host-limit", "queued"], {
            description: "Why it was not fetched: its host reached a limit, or it was left in the queue",
          }),
        ),
      }),
    ),
    causes: Type.Optional(
      Type.Array(OmissionCauseSchema, {
        description: "Each kind of omission once for each host, up to 1,000. Only in the first response",
      }),
    ),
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
  const pages = urls.map(pageOf);
  const causes = [...(found?.causes ?? [])];
  const hasMore = (found?.urls.length ?? 0) > limit;
  const next = hasMore ? String(urls.at(-1)?.id) : undefined;
  return {
    pages,
    ...(causes.length > 0 && { causes }),
    isListed: found !== undefined,
    next,
    ...(found?.unlisted !== undefined && { unlisted: found.unlisted }),
  };
}

function pageOf({ url, omissions, problem, result }: CrawledUrl): Static<typeof INCOMPLETE_PAGES.output.pages>[number] {
  const page = { url, isCutShort: omissions.some(({ kind }) => CUT_SHORT.includes(kind)), omissions: [...omissions] };
  if (problem === "host-limit") return { ...page, unfetched: problem };
  return result === "queued" ? { ...page, unfetched: result } : page;
}
