/**
 * The memory of a node stays bounded while many readers open long pages.
 *
 * @module-tag full
 */
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";

const MIB = 2 ** 20;
const READERS = 40;
/** Just below the size up to which pages are rewritten. */
const PAGE_BYTES = 15 * MIB;
/** The node takes 250 MiB before the first request. The pages alone are 600 MiB, and as much again when rewritten. */
const MAX_BYTES = 800 * MIB;
const URL = "https://example.org/long";

async function peakBytes(pid: number): Promise<number> {
  const [, kib] = /VmHWM:\s+(\d+) kB/.exec(await readFile(`/proc/${pid}/status`, "latin1")) ?? [];
  return Number(kib) * 1024;
}

test("40 long pages that are opened at once are all served within 800 MiB", async () => {
  const paragraph = `<p>${"Words of a long page. ".repeat(200)}<a href="https://example.org/next">next</a></p>\n`;
  const file = gzipEach([pageRecord(URL, `<html>${paragraph.repeat(PAGE_BYTES / paragraph.length)}</html>`)]);
  await using node = await startArchiveNode();
  await using archive = new NodeArchive(node);
  await archive.upload(file);
  await archive.searchable(sha256Of(file));
  const open = async (reloads: number): Promise<object> => {
    const { status, text } = await archive.get(`/default/20260102030405mp_/${URL}`);
    // On a busy machine, the last readers wait beyond the deadline of a request, and reload the page.
    if (status === 504 && reloads > 0) return open(reloads - 1);
    return { status, isComplete: text.length > PAGE_BYTES, isRewritten: text.includes("mp_/https://example.org/next") };
  };
  const pages = await Promise.all(Array.from({ length: READERS }, () => open(2)));
  expect(pages).toEqual(Array(READERS).fill({ status: 200, isComplete: true, isRewritten: true }));
  expect(await peakBytes(node.pid)).toBeLessThan(MAX_BYTES);
});
