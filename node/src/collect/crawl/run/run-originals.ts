/**
 * Deduplicates the responses of a run. The crawl's table of originals only suggests where some content is: the archive
 * confirms each original before a revisit refers to it, and supplies those that the table lacks.
 */
import type { OriginalService, PlannedRevisit } from "../../../archive/services/revisit-service.ts";
import { RecentValues } from "../../../platform/limits/recent-values.ts";
import { type FetchedPage, payloadKey } from "../fetch/fetched-page.ts";
import type { Frontier } from "../frontier/frontier.ts";
import type { Original, Settled } from "../frontier/targets.ts";
import { isUnstored, sha1Field } from "../warc/warc-writer.ts";
import type { CrawlTask } from "./crawl-calls.ts";

export interface RunOriginalsParts {
  readonly folder: string;
  readonly frontier: Frontier;
  /** Confirms originals. Without it, every response is stored in full. */
  readonly archive?: OriginalService | undefined;
}

export interface Revisit {
  readonly planned: PlannedRevisit;
  readonly original: Original;
  /**
   * The collection's `lossVersion` just before the original was confirmed. If it has changed since, the original is checked
   * again.
   */
  readonly lossVersion: string;
}

/** How a response was stored. Without `revisit`, it is the original itself. */
interface Recorded {
  readonly original: Original;
  readonly revisit: Revisit | undefined;
}

/**
 * Limits the memory for recent responses. They are needed until their URL is finished, and some, such as robots.txt, never
 * are.
 */
const RECENT_BYTES = 16 * 1024 ** 2;

export class RunOriginals {
  readonly #config: CrawlTask;
  readonly #parts: RunOriginalsParts;
  /** By the digest and date of the response. */
  readonly #recent = new RecentValues<Recorded>(RECENT_BYTES);
  readonly #settled = new WeakSet<Recorded>();
  /** The revisits in the open file, each with the id of the URL for which it was fetched. */
  #revisits = new Map<Revisit, number>();
  #lossVersion: string | undefined;

  constructor(config: CrawlTask, parts: RunOriginalsParts) {
    this.#config = config;
    this.#parts = parts;
  }

  /**
   * @param openFile - the name of the file that will get the record, if it is known
   * @returns `undefined` if the response has to be stored in full
   */
  async revisitFor(page: FetchedPage, openFile: string | undefined): Promise<Revisit | undefined> {
    const { archive, frontier } = this.#parts;
    const { name, collection, campaign, isFull, round } = this.#config;
    if (archive === undefined || page.isCut || page.body.size === 0) return undefined;
    const known = frontier.original(payloadKey(page));
    // A campaign does not search its earlier files for originals, because these files may not have reached its owner. It
    // uses only the originals that its orders name.
    const crawl = campaign !== undefined || isFull === true || round === 1 ? undefined : name;
    if (known === undefined && crawl === undefined) return undefined;
    const content = { digest: sha1Field(page.payloadSha1), isResults: page.isResults === true };
    const isInSameFile = openFile !== undefined && known?.file === openFile;
    const planned = { collection, url: page.url, date: page.date.toISOString(), isInSameFile, ...content };
    try {
      this.#lossVersion ??= await archive.lossVersion(collection);
      const lossVersion = this.#lossVersion;
      const found = await archive.originalFor({ ...planned, crawl, candidate: known && this.#asCandidate(known) });
      if (found === undefined) return undefined;
      const { url, date } = found;
      const file = url === known?.url && date === known.date ? known.file : undefined;
      return { planned, lossVersion, original: { digest: payloadKey(page), url, date, file } };
    } catch {
      // The response is stored in full. The node is stopping, or its catalog has failed and reports that itself.
      return undefined;
    }
  }

  /** @param page - as it was fetched, before secrets were removed */
  note(page: FetchedPage, recorded: Recorded): void {
    const urlChars = page.url.length + recorded.original.url.length;
    this.#recent.set(`${payloadKey(page)} ${page.date.toISOString()}`, recorded, urlChars);
  }

  /**
   * Called when a URL is finished.
   *
   * @returns its originals, which only now go into the crawl's table, because until then a crash could remove their
   *   records
   */
  settle({ target, payload, loaded }: Settled): readonly Original[] {
    const payloads = [payload, ...loaded.map((one) => one.payload)];
    const all = payloads.flatMap((one) => (one && this.#recent.get(`${one.digest} ${one.date}`)) ?? []);
    // Skip the responses that are settled already, because a browser lists a cached response for each page that uses it.
    const fresh = all.filter((one) => !this.#settled.has(one));
    for (const one of fresh) {
      this.#settled.add(one);
      if (one.revisit !== undefined) this.#revisits.set(one.revisit, target.id);
    }
    return fresh.map(({ original }) => original);
  }

  /**
   * Queues again the URLs whose revisits in the open file have lost their originals since they were written. The preview of
   * a withdrawal cannot warn of these, because the file is not stored yet.
   *
   * @returns whether there were any
   */
  async requeueHollow(): Promise<boolean> {
    const { archive, frontier } = this.#parts;
    const revisits = this.#revisits;
    if (archive === undefined || revisits.size === 0) return false;
    this.#revisits = new Map();
    const hollow: { readonly id: number; readonly url: string }[] = [];
    try {
      this.#lossVersion = await archive.lossVersion(this.#config.collection);
      for (const [{ planned, original, lossVersion }, id] of revisits) {
        if (lossVersion === this.#lossVersion) continue;
        const found = await archive.originalFor({ ...planned, candidate: this.#asCandidate(original) });
        if (found === undefined) hollow.push({ id, url: planned.url });
      }
    } catch {
      // The node is stopping. Revisits that stay without content are later found and reported by `HollowRevisitService`.
    }
    frontier.fetchAgain(hollow);
    return hollow.length > 0;
  }

  #asCandidate({ url, date, file }: Original): PlannedRevisit["candidate"] {
    return { url, date, isPending: file !== undefined && isUnstored(this.#parts.folder, file) };
  }
}
