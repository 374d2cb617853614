/** The thread that extracts and compares the texts of captures. */
import { hash } from "node:crypto";
import { foldedWords } from "../../contract/text-words.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { createDocumentReader } from "../../search/documents/document-reader.ts";
import { isDocument } from "../../search/documents/document-types.ts";
import type { TextCalls } from "./capture-texts.ts";
import { blocksOfLines, blocksOfPage } from "./text-blocks.ts";
import { differenceOf } from "./text-difference.ts";

const documents = createDocumentReader();

const calls: TextCalls = {
  extract: async (input) => {
    const { blocks, isCut } = isDocument(input.mime)
      ? blocksOfLines((await documents.read(input.body, new AbortController().signal)).body)
      : blocksOfPage(input);
    const text = blocks.map((block) => block.text).join("\n");
    return { id: hash("sha256", text, "base64url"), blocks, isCut, folded: foldedWords(text) };
  },
  difference: ({ before, after }) => differenceOf(before, after),
  amount: ({ before, after }) => differenceOf(before, after).amount,
};

handleCalls(() => calls, { name: "text reader", close: () => void documents.end() });
