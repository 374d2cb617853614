/** The thread that extracts texts and links for exports, with the parsers of the indexer and of the crawler. */

import { isDocument } from "../../../archive/captures/document-formats.ts";
import { readHtml } from "../../../collect/crawl/links/links.ts";
import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { createDocumentReader } from "../../../search/documents/document-reader.ts";
import { isDocumentFile } from "../../../search/index/capture-body.ts";
import { threadCpuMs } from "../../../search/index/thread-time.ts";
import { decodeText } from "../../../search/text/charset.ts";
import { DEFAULT_CAPS } from "../../../search/text/extraction-caps.ts";
import { detectLanguage } from "../../../search/text/language.ts";
import {
  type ExtractionInput,
  extractText,
  type PageText,
  pageOfDocument,
} from "../../../search/text/text-extractor.ts";
import type { ContentCalls, Contents, Link } from "./content-reader.ts";
import { LinkTexts } from "./link-texts.ts";

/** The size of a body already limits its text. */
const PAGE_CAPS = { ...DEFAULT_CAPS, bodyChars: Number.MAX_SAFE_INTEGER };

/** A call ends after this many. The links of a short page can have megabytes, because each repeats its base URL. */
const MAX_CHARS = 2 * 1024 ** 2;

async function firstContents<Content>(
  inputs: readonly ExtractionInput[],
  contentOf: (input: ExtractionInput) => Content | Promise<Content>,
  sizeOf: (content: Content) => number,
): Promise<readonly Content[]> {
  const contents: Content[] = [];
  let chars = 0;
  for (const input of inputs) {
    // Documents often fail, and may take minutes to do so. Each gets a call of its own.
    if (chars > MAX_CHARS || (contents.length > 0 && isDocument(input.mime))) break;
    const content = await contentOf(input);
    contents.push(content);
    chars += sizeOf(content);
  }
  return contents;
}

function linksOf({ url, contentType, body }: ExtractionInput): Contents["links"] {
  const { text, charset } = decodeText(body, contentType, true);
  const texts = new LinkTexts();
  const page = readHtml(text, url, charset, texts);
  const links = (kind: "pages" | "embedded"): readonly Link[] =>
    page[kind].map((target) => ({ target, text: texts[kind].get(target) ?? null }));
  return { pages: links("pages"), embedded: links("embedded"), isCut: page.omissions.length > 0 };
}

const charsOf = (links: readonly Link[]): number =>
  links.reduce((sum, { target, text }) => sum + target.length + (text?.length ?? 0), 0);

export const main = await threadMain(() => {
  const documents = createDocumentReader();

  async function pageOf(input: ExtractionInput): Promise<PageText> {
    if (!isDocument(input.mime)) return extractText(input, PAGE_CAPS, threadCpuMs);
    if (!isDocumentFile(input.body)) throw new Error("the format of the document is not supported");
    return pageOfDocument(input.url, await documents.read(input.body, new AbortController().signal));
  }

  async function textOf(input: ExtractionInput): Promise<Contents["texts"]> {
    const { title, shownTitle, body, concealed = "", declaredLanguage, omission } = await pageOf(input);
    return {
      language: body === "" ? undefined : detectLanguage(`${title}\n${body}`, declaredLanguage),
      title: shownTitle ?? title,
      text: body.trim(),
      hiddenText: concealed.trim(),
      isCut: omission !== undefined,
    };
  }

  const calls: ContentCalls = {
    texts: (inputs) => firstContents(inputs, textOf, ({ text, hiddenText }) => text.length + hiddenText.length),
    links: (inputs) => firstContents(inputs, linksOf, ({ pages, embedded }) => charsOf(pages) + charsOf(embedded)),
  };

  handleCalls(() => calls, { name: "export reader", close: () => void documents.end() });
});
