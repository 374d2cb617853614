/**
 * A node's WACZ export passes validation by the reference implementation (py-wacz), and pywb replays its exports alone.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { unpackedPackage } from "../testkit/clients/exported-package.ts";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../testkit/nodes/node-in-process.ts";
import {
  PUBLIC_PLACES,
  REVISIT_TIME,
  revisitText,
  revisitUrl,
  startRevisitArchive,
} from "../testkit/nodes/revisit-archive.ts";
import { gzipEach, pageRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";
import { startPywb } from "./pywb-server.ts";

const [PIN] = PYTHON_PINS.wacz;
const peer = await pythonEnv(PYTHON_PINS.wacz).catch(() => undefined);

/** Packs the exported WARC files with py-wacz, and compares the record digests of both indexes. */
const COMPARE_DIGESTS = `
import sys, zipfile, gzip, json
from wacz.main import main
def digests(file):
    lines = [json.loads(line.split(b" ", 2)[2]) for line in gzip.decompress(file.read("indexes/index.cdx.gz")).splitlines()]
    return {(line["filename"], line["offset"], line["length"], line["recordDigest"]) for line in lines}
ours = zipfile.ZipFile(sys.argv[1])
main(["create", "-o", "theirs.wacz", *[ours.extract(name) for name in ours.namelist() if name.startswith("archive/")]])
assert digests(ours) == digests(zipfile.ZipFile("theirs.wacz"))
print(len(digests(ours)), "equal")
`;

test.skipIf(peer === undefined)(`a collection as a WACZ file is valid to ${PIN}`, async () => {
  await using node = await startArchiveNode({ web: true });
  await using archive = new NodeArchive(node);
  await archive.upload(sampleFile({ name: "valid", pages: 5 }).bytes);
  await archive.upload(Buffer.concat([pageRecord("http://plain.example/a"), pageRecord("http://plain.example/b")]));
  await using folder = await tempDir("wacz");
  const path = join(folder.path, "default.wacz");
  const answer = await fetch(`${node.webUrl}/api/v1/collections/default/wacz`);
  await writeFile(path, Buffer.from(await answer.arrayBuffer()));
  const validate = promisify(execFile)(join(peer?.bin ?? "", "wacz"), ["validate", "-f", path]);
  expect(await validate.catch((error: unknown) => error)).toMatchObject({
    stdout: expect.stringContaining("the passed WACZ is valid") as string,
  });
  const { stdout } = await promisify(execFile)(peer?.python ?? "", ["-c", COMPARE_DIGESTS, path], { cwd: folder.path });
  expect(stdout.trim().split("\n").at(-1)).toBe("7 equal");
});

test.skipIf(peer === undefined)("pywb finds the pages of a package whose keys differ from the player's", async () => {
  await using open = new AsyncDisposableStack();
  const node = open.use(await startTestNode({ web: true }));
  const urls = ["news/", "%7Eann", "plain"].map((path) => `https://club.example/${path}`);
  await open.use(new NodeArchive(node)).upload(gzipEach(urls.map((url) => pageRecord(url))));
  const { bytes } = await unpackedPackage(
    await fetch(`${node.webUrl}/api/v1/collections/default/wacz?site=club.example`),
  );
  const pywb = open.use(await startPywb({}, { "site.wacz": bytes, "collections/.keep": "" }));
  const run = (program: string, ...args: string[]) => promisify(execFile)(program, args, { cwd: pywb.folder });
  expect((await run(join(peer?.bin ?? "", "wacz"), "validate", "-f", "site.wacz")).stdout).toContain("WACZ is valid");
  const manager = join((await pythonEnv(PYTHON_PINS.pywb)).bin, "wb-manager");
  await run(manager, "init", "site");
  await run(manager, "add", "--unpack-wacz", "site", "site.wacz");
  for (const url of urls)
    expect(await (await fetch(`${pywb.url}/site/2026id_/${url}`)).text()).toBe(`<html><title>${url}</title></html>`);
});

test.skipIf(peer === undefined)("pywb replays the revisits of a package and of search results", async () => {
  await using open = new AsyncDisposableStack();
  const { webUrl } = await startRevisitArchive(open);
  const download = async (path: string) => Buffer.from(await (await fetch(`${webUrl}${path}`)).arrayBuffer());
  const { path: cwd } = open.use(await tempDir("wacz"));
  await writeFile(join(cwd, "default.wacz"), await download("/api/v1/collections/default/wacz"));
  const run = (program: string, ...args: string[]) =>
    promisify(execFile)(join(peer?.bin ?? "", program), args, { cwd });
  expect((await run("wacz", "validate", "-f", "default.wacz")).stdout).toContain("the passed WACZ is valid");
  await run("python", "-m", "zipfile", "-e", "default.wacz", ".");
  // Like a player, pywb gets only the WARC files that it can read record by record, and the index of the package.
  const lines = gunzipSync(await readFile(join(cwd, "indexes/index.cdx.gz")))
    .toString()
    .split(/^/m)
    .filter((line) => /\.warc(?:\.gz)?"/.test(line));
  const files: Record<string, string | Uint8Array> = { "collections/package/indexes/index.cdxj": lines.join("") };
  for (const name of await readdir(join(cwd, "archive")))
    files[`collections/package/archive/${name}`] = await readFile(join(cwd, "archive", name));
  const pywb = open.use(await startPywb({ results: await download("/search.warc.gz?q=otters&from=202606") }, files));
  for (const place of PUBLIC_PLACES) {
    // A search does not find a revisit by the text in another collection.
    for (const collection of place === "other" ? ["package"] : ["package", "results"]) {
      const answer = await fetch(`${pywb.url}/${collection}/${REVISIT_TIME}id_/${revisitUrl(place)}`, {
        redirect: "manual",
      });
      expect(await answer.text(), `${collection} ${place}`).toContain(revisitText(place));
    }
  }
});
