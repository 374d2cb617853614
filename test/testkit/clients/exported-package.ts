/** The WACZ files that a node exports. Python verifies that of a collection. */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { openZip } from "../../../node/src/platform/files/zip-file.ts";
import { tempDir } from "../temp-dir.ts";

const run = promisify(execFile);
/** Verifies the checksums of all entries of a ZIP file, then prints one entry. */
const READ =
  "import sys, zipfile; file = zipfile.ZipFile(sys.argv[1]); assert file.testzip() is None; print(file.read(sys.argv[2]).decode())";

/** Verifies each line of the index as a player does. */
const CHECK_RECORDS = `
import sys, zipfile, gzip, json, hashlib, functools
file = zipfile.ZipFile(sys.argv[1])
lines = [json.loads(line.split(b" ", 2)[2]) for line in gzip.decompress(file.read("indexes/index.cdx.gz")).splitlines()]
read = functools.cache(lambda name: memoryview(file.read("archive/" + name)))
for line in lines:
    record = read(line["filename"])[int(line["offset"]):][:int(line["length"])]
    assert line["recordDigest"] == "sha256:" + hashlib.sha256(record).hexdigest()
print(len(lines))
`;

export interface ExportedPackage {
  /** Its `datapackage.json`. */
  readonly description: unknown;
  /** Its list of pages. */
  readonly pages: string;
  /** The lines of its index, each of which has the digest of its record. */
  readonly verifiedRecords: number;
}

/** @param webUrl - of the node's web listener */
export async function exportedPackage(
  webUrl: string | undefined,
  headers: Readonly<Record<string, string>> = {},
  collection = "default",
): Promise<ExportedPackage> {
  const answer = await fetch(`${webUrl}/api/v1/collections/${collection}/wacz`, { headers });
  if (answer.status !== 200) throw new Error(`the package was answered with ${answer.status}`);
  await using folder = await tempDir("exported");
  const path = join(folder.path, "default.wacz");
  await writeFile(path, Buffer.from(await answer.arrayBuffer()));
  const entry = async (name: string) => (await run("python3", ["-c", READ, path, name])).stdout;
  return {
    description: JSON.parse(await entry("datapackage.json")),
    pages: await entry("pages/pages.jsonl"),
    verifiedRecords: Number((await run("python3", ["-c", CHECK_RECORDS, path])).stdout),
  };
}

export interface UnpackedPackage {
  readonly bytes: Buffer;
  readonly description: Readonly<Record<string, unknown>>;
  /** Its archive files. */
  readonly files: readonly Buffer[];
  /** The WARC file of a site, as text. Empty for a collection. */
  readonly records: string;
  /** One for each capture, also if the index has it under two keys. */
  readonly lines: readonly { timestamp: string; url: string; status?: string; method?: string }[];
}

/** Needs no other program. */
export async function unpackedPackage(answer: Response): Promise<UnpackedPackage> {
  if (answer.status !== 200) throw new Error(`the package was answered with ${answer.status}`);
  const bytes = Buffer.from(await answer.arrayBuffer());
  await using open = new AsyncDisposableStack();
  const path = join(open.use(await tempDir("exported")).path, "a.wacz");
  await writeFile(path, bytes);
  const zip = open.adopt(await openZip(path), (one) => one.close());
  const entries = new Map<string, Buffer>();
  for await (const entry of zip.eachEntry())
    entries.set(entry.fileName, await buffer(await zip.openReadStreamPromise(entry)));
  const text = (name: string) => (entries.get(name)?.length ? gunzipSync(entries.get(name) ?? "").toString() : "");
  const lines = new Set(text("indexes/index.cdx.gz").match(/(?<=^\S+ ).*/gm));
  return {
    bytes,
    description: JSON.parse(String(entries.get("datapackage.json"))) as Record<string, unknown>,
    files: [...entries].filter(([name]) => name.startsWith("archive/")).map(([, file]) => file),
    records: text("archive/site.warc.gz"),
    lines: [...lines].map((line) => ({
      timestamp: line.slice(0, line.indexOf(" ")),
      ...(JSON.parse(line.slice(line.indexOf(" "))) as { url: string }),
    })),
  };
}
