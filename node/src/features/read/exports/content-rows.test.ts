import { expect, test } from "vitest";
import type { StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { ThreadError } from "../../../platform/threads/errors.ts";
import type { ExtractionInput } from "../../../search/text/text-extractor.ts";
import { ContentReader } from "./content-reader.ts";
import { type ContentSource, contentRows } from "./content-rows.ts";

interface Page {
  readonly capture: StoredCapture;
  readonly html: string;
  readonly type?: string;
}

const page = (name: string, html = `<p>${name}`, mime = "text/html"): Page => ({
  html,
  capture: { url: `https://example.org/${name}`, timestamp: "20200101000000", type: "response", mime } as StoredCapture,
});

async function open({ capture, html, type = capture.mime }: Page): Promise<RawCapture> {
  if (html === "unreachable") throw new Error("the bucket does not respond");
  async function* body(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(html);
  }
  const headers: RawCapture["headers"] = [["Content-Type", type]];
  const { url, timestamp } = capture;
  const ofRecord = { contentId: url, length: html.length, bufferBytes: html.length, fileVersion: undefined };
  return { url, timestamp, ...ofRecord, status: 200, headers, body: body(), [Symbol.asyncDispose]: async () => {} };
}

/** Exports with the real thread, which seems to crash on a page named `fatal`. */
async function exported(kind: "texts" | "links", pages: readonly Page[]) {
  await using stack = new AsyncDisposableStack();
  const real = stack.adopt(new ContentReader(), (reader) => reader.close());
  const isFatal = ({ url }: ExtractionInput): boolean => url.endsWith("/fatal");
  const crash = new ThreadError("WORKER_LOST", { worker: "export reader", reason: "no memory", isOutOfMemory: true });
  const source: ContentSource<Page> = {
    collection: "default",
    open,
    openFile: () => Promise.reject(new Error("the pages have no files")),
    signal: new AbortController().signal,
    reader: {
      admit: (signal) => real.admit(signal),
      extract: (name, inputs, signal) =>
        inputs.some(isFatal) ? Promise.reject(crash) : real.extract(name, inputs, signal),
    },
  };
  const groups: (readonly string[])[] = [];
  let failure: unknown;
  try {
    for await (const group of contentRows(kind, pages, source))
      groups.push(group.flatMap(([, rows]) => rows.map((row) => `${row.kind} ${row.url.split("/").pop()}`)));
  } catch (error) {
    failure = error;
  }
  return { groups, rows: groups.flat(), failure };
}

test("a page that ends the thread is the only gap in its group", async () => {
  const { rows } = await exported("texts", [page("a"), page("fatal"), page("b")]);
  expect(rows).toEqual(["text a", "gap fatal", "text b"]);
});

test("the rows before a failure are exported, and none after it", async () => {
  const { rows, failure } = await exported("texts", [page("a"), page("b", "unreachable"), page("c")]);
  expect([rows, String(failure)]).toEqual([["text a"], "Error: the bucket does not respond"]);
});

test("a document that cannot be read is a gap between the pages around it", async () => {
  const { rows } = await exported("texts", [page("a"), page("b", "%PDF-1.4 broken", "application/pdf"), page("c")]);
  expect(rows).toEqual(["text a", "gap b", "text c"]);
});

test("bodies without rows end a group too", async () => {
  const others = Array.from({ length: 4 }, (_none, at) => page(`${at}`, "1".repeat(600_000), "application/json"));
  expect((await exported("links", [page("a", "<a href=b>"), ...others])).groups).toEqual([["link a"], []]);
});

test("an image is not read", async () => {
  const pages = [page("a"), page("b.png", "unreachable", "image/png"), page("c")];
  expect(await exported("texts", pages)).toMatchObject({ groups: [["text a", "text c"]], failure: undefined });
});

test("a page that the catalog lists as an image has its text", async () => {
  const { capture, html } = page("a");
  const listed = { html, capture: { ...capture, mime: "image/gif" }, type: capture.mime };
  expect((await exported("texts", [listed, page("b", "GIF89a", "image/gif")])).rows).toEqual(["text a"]);
});

test("short pages with megabytes of links are exported a few at a time", async () => {
  const links = Array.from({ length: 900 }, (_none, at) => `<a href=${at}>`).join("");
  const html = `<base href="/${"x".repeat(1_900)}/">${links}`;
  const { groups } = await exported(
    "links",
    ["a", "b", "c", "d", "e", "f"].map((name) => page(name, html)),
  );
  expect(groups.map(({ length }) => length)).toEqual([1_800, 1_800, 1_800]);
});
