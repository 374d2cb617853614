/** Stores comparison results: one line each in a file, and beside it the screenshot and failed requests of the replayed page. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { appendFile, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ReplayMode } from "../../../contract/config/replay-mode.ts";
import type { StepVerdict } from "../../../contract/reports/step-texts.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import type { ObservedRequest } from "./failed-requests.ts";
import { type PageRef, pageKey } from "./page-ref.ts";

export interface CheckedPage extends PageRef {
  /** Name of the crawl that captured it. */
  readonly crawl?: string | undefined;
  /** When its screenshot was taken, 14 digits. The routes of an application share a URL, so the nearest may be of another. */
  readonly viewedAt?: string | undefined;
}

export interface WaitingPage extends CheckedPage {
  /** A user asked for the check: it is opened in a browser even without a screenshot, and all its controls are tried. */
  readonly isThorough?: boolean;
  /** It is checked again only if the number of its missing resources has changed. */
  readonly isRecount?: boolean;
}

/** What was seen of a page in the browser. */
export interface Observed {
  /** JPEG. */
  readonly preview?: Uint8Array | undefined;
  readonly requests?: readonly ObservedRequest[];
}

export interface Comparison extends CheckedPage {
  /** How the page was replayed; absent if it was not opened in a browser. */
  readonly mode?: ReplayMode | undefined;
  /** Those of the missing resources that only its scripts requested. */
  readonly requested?: number | undefined;
  /** 0: identical, 1: completely different; absent if no screenshot was recorded or the page could not be compared. */
  readonly difference?: { readonly picture?: number | undefined; readonly text: number } | undefined;
  /** Absent if its crawl has no steps for it. */
  readonly steps?: readonly StepVerdict[] | undefined;
  /** Why it could not be compared. */
  readonly trouble?: string | undefined;
  /** Checks in a row that ended with `trouble`. Earlier versions did not count them. */
  readonly failures?: number | undefined;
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

  /** False until a result is stored. Reading the results would create their folder. */
  get exists(): boolean {
    return existsSync(this.#list);
  }

  async all(): Promise<readonly Comparison[]> {
    return [...(await this.#entries()).values()];
  }

  async of(page: PageRef): Promise<Comparison | undefined> {
    return (await this.#entries()).get(pageKey(page));
  }

  /** JPEG of the replayed page. */
  async preview(page: PageRef): Promise<Buffer | undefined> {
    return readFile(this.#file(pageKey(page), "jpg")).catch(() => undefined);
  }

  async requests(page: PageRef): Promise<readonly ObservedRequest[]> {
    const text = await readIfExists(this.#file(pageKey(page), "json"));
    return text === undefined ? [] : (JSON.parse(text) as readonly ObservedRequest[]);
  }

  async add(result: Comparison, { preview, requests = [] }: Observed = {}): Promise<void> {
    const entries = await this.#entries();
    const key = pageKey(result);
    const failures = result.trouble === undefined ? undefined : (entries.get(key)?.failures ?? 0) + 1;
    const comparison = { ...result, failures };
    if (preview === undefined) await rm(this.#file(key, "jpg"), { force: true });
    else await writeFile(this.#file(key, "jpg"), preview);
    if (requests.length === 0) await rm(this.#file(key, "json"), { force: true });
    else await writeDurably(this.#file(key, "json"), JSON.stringify(requests));
    entries.delete(key);
    entries.set(key, comparison);
    await appendFile(this.#list, `${JSON.stringify(comparison)}\n`);
    const [oldest] = entries.keys();
    if (entries.size > MAX_KEPT && oldest !== undefined) await this.#remove(entries, oldest);
  }

  /** Removes the results for pages that are no longer in the archive. */
  async remove(pages: readonly PageRef[]): Promise<void> {
    const entries = await this.#entries();
    const keys = pages.map(pageKey).filter((key) => entries.has(key));
    for (const key of keys) await this.#remove(entries, key);
    if (keys.length > 0) await this.#rewrite(entries);
  }

  async removePreviews(collection: string): Promise<void> {
    for (const [key, result] of await this.#entries())
      if (result.collection === collection) await rm(this.#file(key, "jpg"), { force: true });
  }

  /** Saves the pages that were still queued when the node stopped. */
  async keepWaiting(pages: readonly WaitingPage[]): Promise<void> {
    await mkdir(this.#folder, { recursive: true });
    await writeDurably(this.#waiting, JSON.stringify(pages));
  }

  async takeWaiting(): Promise<readonly WaitingPage[]> {
    const text = await readIfExists(this.#waiting);
    await rm(this.#waiting, { force: true });
    return text === undefined ? [] : (JSON.parse(text) as readonly WaitingPage[]);
  }

  get #waiting(): string {
    return join(this.#folder, "waiting.json");
  }

  get #list(): string {
    return join(this.#folder, "comparisons.ndjson");
  }

  #file(key: string, extension: "jpg" | "json"): string {
    return join(this.#folder, `${createHash("sha256").update(key).digest("hex")}.${extension}`);
  }

  async #remove(entries: Map<string, Comparison>, key: string): Promise<void> {
    entries.delete(key);
    for (const extension of ["jpg", "json"] as const) await rm(this.#file(key, extension), { force: true });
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
