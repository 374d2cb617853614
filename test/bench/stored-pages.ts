/** The synthetic pages in files, so that generating them is not measured. Also an index source that reads these files. */
import { readFileSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { IndexSource } from "../../node/src/search/index/source.ts";
import {
  openIndexSource as generated,
  makePage,
  PAGES_PER_BLOB,
  type SyntheticPage,
  toCapture,
} from "./synthetic-pages.ts";

export interface StoredPages {
  readonly folder: string;
  readonly pages: number;
}

const fileOf = (folder: string, first: number): string => join(folder, `${first}.json`);

export async function storePages(folder: string, pages: number): Promise<StoredPages> {
  await mkdir(folder, { recursive: true });
  for (let first = 0; first < pages; first += PAGES_PER_BLOB) {
    const part = Array.from({ length: Math.min(PAGES_PER_BLOB, pages - first) }, (_none, at) => makePage(first + at));
    await writeFile(fileOf(folder, first), JSON.stringify(part));
  }
  return { folder, pages };
}

export function* readPages({ folder, pages }: StoredPages): Generator<SyntheticPage> {
  for (let first = 0; first < pages; first += PAGES_PER_BLOB) {
    yield* JSON.parse(readFileSync(fileOf(folder, first), "utf8")) as readonly SyntheticPage[];
  }
}

/** Loaded by the indexer's worker. */
export function openIndexSource(options: unknown): IndexSource {
  const { folder } = options as StoredPages;
  return {
    ...generated(options),
    captures: async function* ({ sequence }) {
      const first = (sequence - 1) * PAGES_PER_BLOB;
      const part = JSON.parse(await readFile(fileOf(folder, first), "utf8")) as readonly SyntheticPage[];
      for (const [at, page] of part.entries()) yield toCapture(first + at, page);
    },
  };
}
