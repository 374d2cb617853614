/** Stores comparison results: one line each in a file, and a small screenshot of the replayed page. */
import { createHash } from "node:crypto";
import { appendFile, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { type PageRef, pageKey } from "./page-ref.ts";

export interface CheckedPage extends PageRef {
  /** Name of the crawl that captured it. */
  readonly crawl?: string | undefined;
}

export interface Comparison extends CheckedPage {
  /** 0: identical, 1: completely different; absent if no screenshot was recorded or the page could not be compared. */
  readonly difference?: { readonly picture?: number | undefined; readonly text: number } | undefined;
  /** Why it could not be compared. */
  readonly trouble?: string | undefined;
  /** Resources that the collection lacks. */
  readonly missing: number;
  /** RFC 3339. */
  readonly comparedAt: string;
}

/** Only the newest are kept. */
const MAX_KEPT = 5_000;

export class ComparisonStore {
  readonly #folder: string;
  #loading: Promise<Map<string, Comparison>> | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  async all(): Promise<readonly Comparison[]> {
    return [...(await this.#entries()).values()];
  }

  async of(page: PageRef): Promise<Comparison | undefined> {
    return (await this.#entries()).get(pageKey(page));
  }

  /** JPEG of the replayed page. */
  async preview(page: PageRef): Promise<Buffer | undefined> {
    return readFile(this.#previewFile(pageKey(page))).catch(() => undefined);
  }

  async add(comparison: Comparison, preview: Uint8Array | undefined): Promise<void> {
    const entries = await this.#entries();
    const key = pageKey(comparison);
    if (preview === undefined) await rm(this.#previewFile(key), { force: true });
    else await writeFile(this.#previewFile(key), preview);
    entries.delete(key);
    entries.set(key, comparison);
    await appendFile(this.#list, `${JSON.stringify(comparison)}\n`);
    const [oldest] = entries.keys();
    if (entries.size > MAX_KEPT && oldest !== undefined) await this.#remove(entries, oldest);
  }

  /** Removes the result for a page that is no longer in the archive. */
  async remove(page: PageRef): Promise<void> {
    const entries = await this.#entries();
    if (!entries.has(pageKey(page))) return;
    await this.#remove(entries, pageKey(page));
    await this.#rewrite(entries);
  }

  /** Saves the pages that were still queued when the node stopped. */
  async keepWaiting(pages: readonly CheckedPage[]): Promise<void> {
    await mkdir(this.#folder, { recursive: true });
    await writeDurably(this.#waiting, JSON.stringify(pages));
  }

  async takeWaiting(): Promise<readonly CheckedPage[]> {
    const text = await readIfExists(this.#waiting);
    await rm(this.#waiting, { force: true });
    return text === undefined ? [] : (JSON.parse(text) as readonly CheckedPage[]);
  }

  get #waiting(): string {
    return join(this.#folder, "waiting.json");
  }

  get #list(): string {
    return join(this.#folder, "comparisons.ndjson");
  }

  #previewFile(key: string): string {
    return join(this.#folder, `${createHash("sha256").update(key).digest("hex")}.jpg`);
  }

  async #remove(entries: Map<string, Comparison>, key: string): Promise<void> {
    entries.delete(key);
    await rm(this.#previewFile(key), { force: true });
  }

  #entries(): Promise<Map<string, Comparison>> {
    this.#loading ??= this.#load();
    return this.#loading;
  }

  async #load(): Promise<Map<string, Comparison>> {
    await mkdir(this.#folder, { recursive: true });
    const lines = ((await readIfExists(this.#list)) ?? "").split("\n");
    const entries = new Map<string, Comparison>();
    for (const comparison of lines.flatMap(comparisonIn)) {
      const key = pageKey(comparison);
      entries.delete(key);
      entries.set(key, comparison);
    }
    for (const key of [...entries.keys()].slice(0, -MAX_KEPT)) await this.#remove(entries, key);
    // Drops superseded lines.
    if (lines.length > entries.size + 1) await this.#rewrite(entries);
    return entries;
  }

  #rewrite(entries: ReadonlyMap<string, Comparison>): Promise<void> {
    return writeDurably(this.#list, [...entries.values()].map((entry) => `${JSON.stringify(entry)}\n`).join(""));
  }
}

/** A line that a crash cut off is left out. */
function comparisonIn(line: string): readonly Comparison[] {
  try {
    return line === "" ? [] : [JSON.parse(line) as Comparison];
  } catch {
    return [];
  }
}
