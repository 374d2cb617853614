/**
 * Remembers which files of a source were imported, one per line, so that they are not read again after a restart. A file
 * with a problem has a second line that describes it, and so has one that is only another name or state of an earlier one.
 */

import { createHash } from "node:crypto";
import { appendFile, mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { readIfExists } from "../../../platform/files/durable-file.ts";
import { isNotStored, isOnlyTimedOut } from "./stored-problems.ts";

const LINE = /^[\w-]{22}$/;
const REPEAT_LINE = /^=[\w-]{22}$/gm;
const PROBLEM_LINE = /^([\w-]{22}) (.+)$/gm;

export class ImportedFiles {
  readonly #path: string;
  readonly #imported: Set<string>;
  readonly #problems: Map<string, string>;
  #repeats: number;

  private constructor(path: string, taken: Set<string>, problems: Map<string, string>, repeats: number) {
    this.#repeats = repeats;
    this.#path = path;
    this.#imported = taken;
    this.#problems = problems;
  }

  static async open(path: string): Promise<ImportedFiles> {
    await mkdir(dirname(path), { recursive: true });
    const text = (await readIfExists(path)) ?? "";
    // A line truncated by a crash is ignored: its file is offered again, and the archive recognises it.
    const taken = new Set(text.split("\n").filter((line) => LINE.test(line)));
    const problems = Array.from(text.matchAll(PROBLEM_LINE), ([, key = "", problem = ""]) => [key, problem] as const);
    return new ImportedFiles(
      path,
      taken,
      new Map(problems.filter(([, text]) => !isOnlyTimedOut(text))),
      new Set(text.match(REPEAT_LINE)).size,
    );
  }

  get storedCount(): number {
    const refused = [...this.#problems.values()].filter(isNotStored);
    return this.#imported.size - this.#repeats - refused.length;
  }

  has(key: string): boolean {
    return this.#imported.has(keyDigest(key));
  }

  problemOf(key: string): string | undefined {
    return this.#problems.size === 0 ? undefined : this.#problems.get(keyDigest(key));
  }

  /** @param problem - why it was not stored completely, for people */
  async add(key: string, problem?: string, isRepeat = false): Promise<void> {
    const line = keyDigest(key);
    const described = problem === undefined ? "" : `${line} ${problem.replace(/\s/g, " ")}\n`;
    await appendFile(this.#path, `${described}${line}\n${isRepeat ? `=${line}\n` : ""}`);
    if (isRepeat) this.#repeats += 1;
    if (problem !== undefined) this.#problems.set(line, problem);
    this.#imported.add(line);
  }
}

/** Sources have millions of files, and their names are long. */
export const keyDigest = (key: string): string =>
  createHash("sha256").update(key).digest().subarray(0, 16).toString("base64url");
