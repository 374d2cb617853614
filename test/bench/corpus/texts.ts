/** The plain texts of real captures as a node extracts them, for engines that read neither HTML nor PDF. */
import { createDocumentReader } from "../../../node/src/search/documents/document-reader.ts";
import { readText } from "../../../node/src/search/index/capture-text.ts";
import type { PageText } from "../../../node/src/search/text/text-extractor.ts";
import { sourceCapture } from "./index-source.ts";
import { isImage, type RealCapture } from "./pages.ts";

const DOCUMENT_MS = 120_000;

export type PlainText = Readonly<Record<"url" | "timestamp" | "language" | "title" | "body", string>>;

/** Copies of a page share its text. */
const byFile = new Map<string, PageText>();

export async function textsOf(captures: readonly RealCapture[]): Promise<PlainText[]> {
  await using resources = new AsyncDisposableStack();
  const reader = resources.adopt(createDocumentReader(), ({ end }) => end());
  const texts: PlainText[] = [];
  for (const capture of captures) {
    const { url, timestamp, file } = capture;
    const readDocument = () => reader.read(file, AbortSignal.timeout(DOCUMENT_MS));
    const text = byFile.get(file) ?? (await readText(sourceCapture(capture), { nowMs: () => 0, readDocument }))?.text;
    if (text === undefined) throw new Error(`${file} has no text`);
    if (!isImage(capture)) byFile.set(file, text);
    texts.push({ url, timestamp, language: text.declaredLanguage ?? "en", title: text.title, body: text.body });
  }
  return texts;
}
