import { once } from "node:events";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "vitest";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesOf } from "./corpus.ts";
import { pageLosses, responseDifference } from "./differences.ts";

const RESPONSE = { isCapture: true, status: 200, type: "text/html", body: Buffer.from("page"), target: "none" };

test.each([
  [{}, undefined],
  [{ status: 404, isCapture: false }, "status 404 (pywb: 200)"],
  [{ type: "text/plain" }, "type text/plain (pywb: text/html)"],
  [{ body: Buffer.from("pa") }, "body ends 2 bytes earlier"],
  [{ body: Buffer.from("notes") }, "other body of 5 bytes (pywb: 4)"],
])("a response with %j is reported as %s", (change, difference) => {
  expect(responseDifference({ ...RESPONSE, ...change }, RESPONSE)).toBe(difference);
});

test("a page is worse if it shows or loads less, but not if it shows more", () => {
  const less = { words: ["fern"], images: 0, resources: [] };
  const more = { words: ["fern", "moss"], images: 1, resources: ["/a.css"] };
  expect(pageLosses(less, more)).toEqual(["lacks 1 words: moss", "shows 0 images (pywb: 1)", "does not load /a.css"]);
  expect(pageLosses(more, less)).toEqual([]);
});

test("a missing file is downloaded, and only a file with the listed hash is used", async () => {
  await using folder = await tempDir("corpus");
  await using server = createServer(({ url }, response) => response.setHeader("connection", "close").end(url));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const content = "/raw/abc/data/a.warc";
  const files = [{ path: "data/a.warc", sha256: sha256Of(Buffer.from(content)) }];
  const capture = { name: "town", tool: "Wget", year: 2020, credit: "Town", origin, commit: "abc", files };
  await expect(filesOf({ ...capture, commit: "other" }, folder.path)).rejects.toThrow("SHA-256");
  expect(await readdir(folder.path)).toEqual([]);
  const [file = ""] = await filesOf(capture, folder.path);
  expect(await readFile(file, "utf8")).toBe(content);
  await writeFile(file, "changed");
  await expect(filesOf(capture, folder.path)).rejects.toThrow(file);
});
