/** Finds the addresses that a PDF leads to: those of its links and chapters, and those in its text, which viewers make links. */
import { open } from "node:fs/promises";
import type { Omission } from "../../model/search/text-omissions.ts";
import { DocumentError, omissionOf } from "./errors.ts";
import { MAX_PAGES, PdfDocument, type PdfSource, sourceOfBytes, sourceOfFile } from "./pdf-document.ts";

/** As many as a crawl takes from a page. */
const MAX_LINKS = 10_000;
/** A longer link is cut here, and is still too long for a crawl. */
const MAX_LINK_CHARS = 10_000;

export interface DocumentLinks {
  /** Each once. They may be relative. */
  readonly links: readonly string[];
  /** Why some may be missing. */
  readonly omission?: Omission;
}

/**
 * @param document - its bytes, or the path of a file, of which only the needed parts are read
 * @throws file system errors
 */
export async function pdfLinks(document: Uint8Array | string, isLate: () => boolean): Promise<DocumentLinks> {
  if (typeof document !== "string") return linksIn(sourceOfBytes(document), isLate);
  await using file = await open(document);
  return linksIn(await sourceOfFile(file), isLate);
}

function linksIn(source: PdfSource, isLate: () => boolean): DocumentLinks {
  const links = new Set<string>();
  const limit = (omission: Omission) => new DocumentError("TOO_MUCH", { reason: "it exceeds a limit", omission });
  const add = (link: string): void => {
    if (links.size >= MAX_LINKS) throw limit("too-long");
    if (link !== "") links.add(link.slice(0, MAX_LINK_CHARS).replace(/^www\./i, "http://$&"));
  };
  let omission: Omission | undefined;
  try {
    const document = new PdfDocument(source);
    document.readChapterLinks(add);
    for (let index = 0, count = document.pageCount; index < count; index += 1) {
      if (index === MAX_PAGES) throw limit("too-long");
      // Loading the library counts as time, too, and must not leave a document without any link.
      if (index > 0 && isLate()) throw limit("too-slow");
      if (index > 0) document.pdfium.stopWhen(isLate);
      const isRead = document.withPage(index, (page) => {
        document.readLinks(page, add);
        return true;
      });
      if (isRead === undefined) omission = "damaged";
    }
  } catch (error) {
    omission = omissionOf(error);
  }
  return { links: [...links], ...(omission && { omission }) };
}
