/** The work on a page that does not depend on the index, so that any thread can do it with the same result. */
import { DEFAULT_CAPS } from "../text/extraction-caps.ts";
import { type ExtractionInput, extractText } from "../text/text-extractor.ts";
import { makeDocument } from "./document.ts";
import { embeddedContent, type PackedDocument, packDocument } from "./packed-document.ts";
import type { TypedText } from "./source.ts";

/** A payload, or the text from an index file. */
export type PageInput = ExtractionInput | (TypedText & { readonly url: string });
export type PreparePage = (page: PageInput) => PackedDocument;
export type StoreKind = "embedded" | "opensearch";

/** @param cpuMs - the clock that limits the parsing time of a page */
export async function loadPreparation(store: StoreKind, cpuMs: () => number): Promise<PreparePage> {
  const encode = store === "embedded" ? embeddedContent : (await import("../opensearch/documents.ts")).exportedContent;
  return (page) => {
    const text = "text" in page ? page.text : extractText(page, DEFAULT_CAPS, cpuMs);
    return packDocument(makeDocument(page, text), encode);
  };
}
