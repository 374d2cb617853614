/** Keeps each copy in one file: its status and, until it has ended, what is left to do. */
import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { OtherCapture } from "../../../federation/other-archives/other-archive.ts";
import type { ArchiveCopy } from "../../../model/crawls/archive-copies.ts";
import { writeDurably } from "../../../platform/files/durable-file.ts";

export type CaptureRef = Pick<OtherCapture, "url" | "timestamp" | "location"> & Partial<Pick<OtherCapture, "status">>;

export type Task =
  | { readonly kind: "list"; readonly url: string; readonly match: "exact" | "prefix" }
  /** `earlier`: tried in turn if it is an error or a redirect, which a TimeMap and a revisit do not show. */
  | ({ readonly kind: "listed"; readonly mime: string; readonly earlier: readonly CaptureRef[] } & CaptureRef)
  /** `timestamp` is that of the page, and `level` the number of references that lead from it. */
  | ({ readonly kind: "resource"; readonly level: number } & CaptureRef);

export interface Remaining {
  /** The next one is last. */
  readonly tasks: readonly Task[];
  /** Keys of what was queued or handled. */
  readonly seen: readonly string[];
  /** Something was left out because of a limit. */
  readonly isCut: boolean;
  /** Why a list of captures was not read to its end. */
  readonly listProblem?: string | undefined;
}

export interface SavedCopy {
  readonly status: ArchiveCopy;
  readonly author: string;
  /** Absent before the first checkpoint, and after the end. */
  readonly remaining?: Remaining | undefined;
}

export class CopyStore {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Oldest first. @param skipped - called for each file that cannot be read */
  async load(skipped: (error: unknown) => void): Promise<readonly SavedCopy[]> {
    const names = await readdir(this.#folder).catch((): string[] => []);
    const copies: SavedCopy[] = [];
    for (const name of names.filter((one) => /^[0-9a-f]+\.json$/.test(one))) {
      try {
        const saved = JSON.parse(await readFile(join(this.#folder, name), "utf8")) as SavedCopy;
        if (`${saved.status.id}.json` === name) copies.push(saved);
      } catch (error) {
        skipped(error);
      }
    }
    return copies.sort((a, b) => a.status.started_at.localeCompare(b.status.started_at));
  }

  async save(copy: SavedCopy): Promise<void> {
    await mkdir(this.#folder, { recursive: true });
    await writeDurably(join(this.#folder, `${copy.status.id}.json`), JSON.stringify(copy));
  }

  remove(id: string): Promise<void> {
    return rm(join(this.#folder, `${id}.json`), { force: true });
  }
}
