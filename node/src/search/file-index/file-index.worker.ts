/** A thread that extracts the texts of captures as the indexer does, for the index-only mirrors of peers. */
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { FileLocations } from "../../archive/locations/file-locations.ts";
import { storageErrorOf } from "../../archive/storage/errors.ts";
import { type ArchiveRecord, readRecordAt } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { isFaultOfInput } from "../../platform/threads/errors.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { FILE_INDEX, type IndexedCapture, IndexedCaptureSchema, type IndexedText } from "../../protocol/file-index.ts";
import { createDocumentReader } from "../documents/document-reader.ts";
import { type DocumentText, unreadText } from "../documents/document-text.ts";
import { DocumentError, omissionOf } from "../documents/errors.ts";
import { searchedCapture } from "../index/archive-source.ts";
import { readText, type TextDeps } from "../index/capture-text.ts";
import type { TypedText } from "../index/source.ts";
import { threadCpuMs } from "../index/thread-time.ts";
import { unshownText } from "../text/text-extractor.ts";
import type { FileIndexCalls, FileIndexOptions } from "./file-index.ts";

/** A page ends with the capture that exceeds one of these. The longest capture still fits into a response. */
const PAGE = { bytes: 2 * 1024 ** 2, ms: 5_000 } as const;
const NEVER = new AbortController().signal;

function unlessUnreadable(error: unknown): DocumentText {
  if (error instanceof DocumentError || isFaultOfInput(error)) return unreadText(omissionOf(error));
  throw error;
}

function textMessage({ mime, text }: TypedText): IndexedText {
  const { chars } = FILE_INDEX;
  const concealed = unshownText(text);
  const cut = (value: string, length: number) => value.slice(0, length).toWellFormed();
  return {
    mime: cut(mime, 255),
    title: cut(text.title, chars.title),
    ...(text.shownTitle && { shown_title: cut(text.shownTitle, chars.title) }),
    headings: cut(text.headings, chars.headings),
    body: cut(text.body, chars.body),
    ...(concealed && { concealed: cut(concealed, chars.body) }),
    ...(text.declaredLanguage && { language: cut(text.declaredLanguage, chars.language) }),
    ...(text.mainChars !== undefined && { main_chars: text.mainChars }),
    ...(text.omission && { omission: text.omission }),
  };
}

export const main = await threadMain(({ locations, spoolFolder }: FileIndexOptions) => {
  const files = new FileLocations(locations);
  const documents = createDocumentReader();
  const isSendable = lazyValidator(IndexedCaptureSchema);

  const deps: TextDeps = {
    nowMs: threadCpuMs,
    readDocument: async (body) => {
      await using long = body instanceof Uint8Array ? undefined : body;
      const document = body instanceof Uint8Array ? body : body.path;
      if (document !== undefined) return await documents.read(document, NEVER).catch(unlessUnreadable);
      return unreadText(long?.omission ?? "too-large");
    },
  };

  /** @param record - `undefined` describes only the row */
  async function describe(row: StoredCapture, record: ArchiveRecord | undefined): Promise<IndexedCapture | undefined> {
    const capture = record && searchedCapture(row, record, spoolFolder);
    const text = capture && (await readText(capture, deps));
    const { url, timestamp, status, type, method, requestBody, redirect } = row;
    const refersTo = type === "revisit" ? fieldOf(record?.headers ?? [], "warc-refers-to-target-uri") : undefined;
    const message = {
      ...{ url, timestamp, type, mime: row.mime.slice(0, 255), digest: row.digest.slice(0, 200) },
      ...(status !== undefined && status <= 999 && { status }),
      ...(method && { method, request_body: requestBody }),
      ...(redirect && { redirect }),
      ...(refersTo && { refers_to: refersTo }),
      ...(text && { text: textMessage(text) }),
    };
    return isSendable(message) ? message : undefined;
  }

  const calls: FileIndexCalls = {
    describe: async ({ hash, captures, unreadable, position }) => {
      await using source = await files.open(hash);
      const endMs = performance.now() + PAGE.ms;
      const described: (IndexedCapture | undefined)[] = [];
      let bytes = 0;
      for (const [at, row] of captures.entries()) {
        Atomics.store(position, 0, at);
        await using opened = unreadable[at] === true ? undefined : await readRecordAt(source, row.place, NEVER);
        const capture = await describe(row, opened?.record);
        described.push(capture);
        bytes += Buffer.byteLength(JSON.stringify(capture ?? null));
        if (bytes > PAGE.bytes || performance.now() > endMs) break;
      }
      return described;
    },
  };

  handleCalls(() => calls, {
    name: "file index",
    errorOf: (error) => storageErrorOf(error, ""),
    close: () => void Promise.all([files[Symbol.asyncDispose](), documents.end()]),
  });
});
