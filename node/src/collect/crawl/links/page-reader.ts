/**
 * Reads the fetched pages of all crawls one at a time. The text of a page and its parsed form can take two hundred
 * megabytes; what is kept of it while it waits to be written takes a few.
 */

import type { FetchedPage } from "../fetch/fetched-page.ts";
import type { Target } from "../frontier/targets.ts";
import { type FollowRules, linksOf, type PageAnalysis } from "./page-links.ts";
import { PdfLinks } from "./pdf-links.ts";

export class PageReader {
  readonly pdfs = new PdfLinks();
  #last: Promise<unknown> = Promise.resolve();

  read(page: FetchedPage, target: Target, following: FollowRules): Promise<PageAnalysis> {
    const found = this.#last.then(() => linksOf(page, target, following));
    this.#last = found.catch(() => undefined);
    return found;
  }
}
