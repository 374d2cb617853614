/**
 * Python's warcio judges the files from which a node has erased pages.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { erase, untilErasure } from "../node/archive/erasure-steps.ts";
import { killable, MirrorArchive } from "../testkit/federation/mirror-archives.ts";
import { addPagesToErase } from "../testkit/samples/pages-to-erase.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

const FIELDS = "warc-type,warc-target-uri,warc-date,warc-block-digest,length";

test("warcio accepts the new files, and finds all records of the other pages in them", async () => {
  await using stack = new AsyncDisposableStack();
  const { bin } = await pythonEnv(PYTHON_PINS.readers);
  const warcio = async (...args: readonly string[]) => (await promisify(execFile)(join(bin, "warcio"), args)).stdout;
  const { owner } = await MirrorArchive.startAll(stack, killable("owner"));
  const folder = stack.use(await tempDir("erased")).path;
  const download = async () => {
    const hashes = await owner.api.hashes();
    for (const hash of hashes) await writeFile(join(folder, hash), await owner.place.storedFile(hash));
    return hashes.map((hash) => join(folder, hash));
  };
  const recordsIn = async (paths: readonly string[]) =>
    (await warcio("index", "-f", FIELDS, ...paths)).split("\n").sort();

  const pages = await addPagesToErase(owner, "default");
  const before = await recordsIn(await download());
  const erasures = await Promise.all(pages.map(({ url }) => erase(owner, url)));
  for (const erasure of erasures) await untilErasure(owner, erasure, "complete");

  const copies = await download();
  expect(await warcio("check", "-v", ...copies)).toContain("digest pass");
  const isErased = (line: string) =>
    pages.some(({ url }) => line.includes(url.endsWith("*") ? url.slice(0, -1) : `${url}"`));
  expect(before.filter(isErased).length).toBeGreaterThanOrEqual(15);
  expect(await recordsIn(copies)).toEqual(before.filter((line) => !isErased(line)));
});
