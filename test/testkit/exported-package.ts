/** A collection that a node exports as WACZ, read with Python. */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { tempDir } from "./temp-dir.ts";

const run = promisify(execFile);
/** Verifies the checksums of all entries of a ZIP file, then prints one entry. */
const READ =
  "import sys, zipfile; file = zipfile.ZipFile(sys.argv[1]); assert file.testzip() is None; print(file.read(sys.argv[2]).decode())";

export interface ExportedPackage {
  /** Its `datapackage.json`. */
  readonly description: unknown;
  /** Its list of pages. */
  readonly pages: string;
}

/** @param webUrl - of the node's web listener */
export async function exportedPackage(webUrl: string | undefined): Promise<ExportedPackage> {
  const answer = await fetch(`${webUrl}/api/v1/collections/default/wacz`);
  if (answer.status !== 200) throw new Error(`the package was answered with ${answer.status}`);
  await using folder = await tempDir("exported");
  const path = join(folder.path, "default.wacz");
  await writeFile(path, Buffer.from(await answer.arrayBuffer()));
  const entry = async (name: string) => (await run("python3", ["-c", READ, path, name])).stdout;
  return { description: JSON.parse(await entry("datapackage.json")), pages: await entry("pages/pages.jsonl") };
}
