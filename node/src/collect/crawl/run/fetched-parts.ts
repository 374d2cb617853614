/** Decides what a response of a site's run is, a page, a document or neither, and reduces it to its parts. */
import type { Site } from "../../../contract/collections/site-address.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { type PageParts, pagePartsOf, type ShownText } from "../../site-care/page-parts.ts";
import { type FetchedPage, payloadKey } from "../fetch/fetched-page.ts";
import { isStartPage, type Target } from "../frontier/targets.ts";
import { decodedBody, type PageAnalysis } from "../links/page-links.ts";
import { isHtmlType } from "../links/references.ts";
import { isSuspect } from "../report/page-fingerprint.ts";

/** @returns `undefined` for feeds, and for resources other than frames */
export async function partsOf(
  page: FetchedPage,
  target: Target,
  { marks, fingerprint, shown }: Pick<PageAnalysis, "marks" | "fingerprint"> & { readonly shown?: ShownText },
  site: Site,
): Promise<PageParts | undefined> {
  const contentType = fieldOf(page.headers, "content-type") ?? "";
  const kind = target.level === 0 ? marks?.kind : isHtmlType(contentType) && "page";
  if (kind === "file" || kind === "text") return { digest: payloadKey(page) };
  if (kind !== "page") return undefined;
  const body = { url: page.url, contentType, body: await decodedBody(page) };
  const parts = pagePartsOf(body, shown, isStartPage(target) ? site : undefined);
  // The empty months of a calendar are one page.
  return fingerprint !== undefined && isSuspect(target.url) ? { ...parts, digest: fingerprint } : parts;
}
