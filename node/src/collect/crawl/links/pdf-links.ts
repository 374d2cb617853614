/** Adds the links of PDFs, which are read one at a time in a thread with limits. Other pages are read meanwhile. */
import { fieldOf } from "../../../model/captures/header-field.ts";
import { createLinkReader } from "../../../search/documents/document-reader.ts";
import { omissionOf } from "../../../search/documents/errors.ts";
import type { DocumentLinks } from "../../../search/documents/pdf-links.ts";
import type { FetchedPage } from "../fetch/fetched-page.ts";
import type { Target } from "../frontier/targets.ts";
import { decodedBody, documentLinks, type FollowRules, headOf, type PageAnalysis } from "./page-links.ts";
import { declaredFormat, resolved } from "./references.ts";

/** For a PDF with a content coding, which is decoded in memory. */
const MAX_DECODED_BYTES = 32 * 1024 ** 2;

export class PdfLinks {
  readonly #reader = createLinkReader();
  readonly close = this.#reader.end;

  /** @param found - what else is known of the response @throws the signal's reason */
  async addTo(
    found: PageAnalysis,
    response: { readonly page: FetchedPage; readonly target: Target; readonly following: FollowRules },
    signal: AbortSignal,
  ): Promise<PageAnalysis> {
    const { page, target, following } = response;
    const isWanted = target.level === 0 ? target.origin !== "linked" : following.isInScope(page.url);
    if (!isWanted || !(await isWholePdf(page))) return found;
    const { links, omission } = await this.#read(page, signal);
    const { embedded: pages, omissions } = resolved(links, page.url);
    const unread =
      omission === undefined || following.maxDepth === 0
        ? []
        : [{ kind: "page-unread", links: 0, detail: `PDF: ${omission}` } as const];
    const references = { embedded: [], pages, omissions: [...omissions, ...unread], source: { referrer: page.url } };
    const linked = documentLinks(page, references, target, { ...following, linkedPages: false }, 0);
    return { ...found, links: linked.links, tooDeep: linked.tooDeep, omissions: linked.omissions };
  }

  async #read(page: FetchedPage, signal: AbortSignal): Promise<DocumentLinks> {
    const { body, headers } = page;
    const isStored = "path" in body && fieldOf(headers, "content-encoding") === undefined;
    try {
      return await this.#reader.read(isStored ? body.path : await decodedBody(page, MAX_DECODED_BYTES), signal);
    } catch (error) {
      signal.throwIfAborted();
      return { links: [], omission: omissionOf(error) };
    }
  }
}

/** Downloads often have a general or wrong type, so the bytes decide. A truncated PDF is reported as such, and read when it is complete. */
async function isWholePdf(page: FetchedPage): Promise<boolean> {
  const type = fieldOf(page.headers, "content-type") ?? "";
  if (page.status !== 200 || page.isCut || declaredFormat(type) !== undefined) return false;
  // Readers allow other bytes before the header, but a ZIP file may have a PDF there.
  return (/pdf/i.test(type) ? /%PDF-/ : /^\s*%PDF-/).test(await headOf(page));
}
