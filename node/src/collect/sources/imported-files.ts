/** Remembers which files of a source were imported, one per line, so that they are not read again after a restart. */
import { createHash } from "node:crypto";
import { appendFile, mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { readIfExists } from "../../platform/files/durable-file.ts";

const LINE = /^[\w-]{22}$/;

export class ImportedFiles {
  readonly #path: string;
  readonly #imported: Set<string>;

  private constructor(path: string, taken: Set<string>) {
    this.#path = path;
    this.#imported = taken;
  }

  static async open(path: string): Promise<ImportedFiles> {
    await mkdir(dirname(path), { recursive: true });
    const text = (await readIfExists(path)) ?? "";
    // A line truncated by a crash is ignored: its file is offered again, and the archive recognises it.
    return new ImportedFiles(path, new Set(text.split("\n").filter((line) => LINE.test(line))));
  }

  has(key: string): boolean {
    return this.#imported.has(keyDigest(key));
  }

  async add(key: string): Promise<void> {
    const line = keyDigest(key);
    await appendFile(this.#path, `${line}\n`);
    this.#imported.add(line);
  }
}

/** Sources have millions of files, and their names are long. */
export const keyDigest = (key: string): string =>
  createHash("sha256").update(key).digest().subarray(0, 16).toString("base64url");
