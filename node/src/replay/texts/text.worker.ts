/** The thread that extracts and compares the texts of captures. */

import { hash } from "node:crypto";
import { isDocument } from "../../archive/captures/document-formats.ts";
import type { CaptureText } from "../../archive/services/capture-text-service.ts";
import { foldedWords } from "../../model/search/text-words.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { createDocumentReader } from "../../search/documents/document-reader.ts";
import { isPdf } from "../../search/documents/document-types.ts";
import type { ExtractionInput } from "../../search/text/text-extractor.ts";
import type { TextCalls } from "./capture-texts.ts";
import { blocksOfLines, blocksOfPage } from "./text-blocks.ts";
import { differenceOf } from "./text-difference.ts";

export const main = await threadMain(() => {
  const documents = createDocumentReader();

  async function textOf(input: ExtractionInput): Promise<Omit<CaptureText, "id">> {
    if (!isDocument(input.mime)) return blocksOfPage(input);
    const layout = isPdf(input.body) ? "printed" : "lines";
    const { title, body, omission } = await documents.read(input.body, new AbortController().signal);
    const text = blocksOfLines(body, layout);
    return { ...text, title, isCut: text.isCut || omission !== undefined };
  }

  const calls: TextCalls = {
    extract: async (input) => {
      const read = await textOf(input);
      const text = read.blocks.map((block) => block.text).join("\n");
      const links = read.links.map(({ at, key }) => [at, key]);
      const id = hash("sha256", JSON.stringify([text, links, read.layout, read.isCut]), "base64url");
      return { ...read, id, folded: foldedWords(text) };
    },
    difference: ({ before, after }) => differenceOf(before, after),
    amount: ({ before, after }) => differenceOf(before, after).amount,
  };

  handleCalls(() => calls, { name: "text reader", close: () => void documents.end() });
});
