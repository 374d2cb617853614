/**
 * A node's WACZ export passes validation by the reference implementation (py-wacz).
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { startArchiveNode } from "../testkit/archive-node-process.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { NodeArchive, sampleFile } from "../testkit/uploads.ts";
import { pageRecord } from "../testkit/warc-builder.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";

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
