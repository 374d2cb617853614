/** A page as input for an index writer in the test's own process. */
import { surt } from "../../../node/src/archive/captures/surt.ts";
import { makeDocument } from "../../../node/src/search/index/document.ts";
import type { BatchEntry } from "../../../node/src/search/index/index-writer.ts";

export interface EntryText {
  readonly title?: string;
  readonly body: string;
  readonly language?: string;
  readonly timestamp?: string;
}

export function pageEntry(url: string, text: EntryText): BatchEntry {
  const { title = "", body, language, timestamp = "20240101000000" } = text;
  const capture = {
    url,
    urlkey: surt(url),
    digest: url,
    timestamp,
    mime: "text/html",
    revisit: false,
    payload: () => Promise.reject(new Error("not read")),
  };
  const document = makeDocument(capture, { title, headings: "", body, declaredLanguage: language });
  return { urlkey: capture.urlkey, timestamp, digest: url, bringsText: true, document };
}
