/**
 * Decides which responses of a crawl are stored as revisits, because an earlier capture, the original, has the same content.
 * The crawl's database has a table of originals, but that only makes suggestions. The archive confirms that each original is
 * intact and visible before a revisit refers to it, and finds originals that the table lacks.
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
  /** Confirms that an earlier capture can supply the content of a revisit. Without it, every response is stored in full. */
  readonly archive?: OriginalService | undefined;
}

export interface Revisit {
  readonly planned: PlannedRevisit;
  readonly original: Original;
  /**
   * The collection's `lossVersion` just before `original` was confirmed. That value changes when captures may have been
   * withdrawn, hidden or damaged. If it differs when the WARC file is finished, the original is checked again.
   */
  readonly lossVersion: string;
}

/**
 * How a response was stored: as a revisit that refers to `original`, or, without `revisit`, in full. It is then `original`
 * itself.
 */
interface Recorded {
  readonly original: Original;
  readonly revisit: Revisit | undefined;
}

/**
 * Limits the memory for the notes on how recent responses were stored. A note is needed until the crawl marks its URL as
 * finished. Some requests, such as those for robots.txt, are never marked, so old notes have to be evicted.
 */
const RECENT_BYTES = 16 * 1024 ** 2;

export class RunOriginals {
  readonly #config: CrawlTask;
  readonly #parts: RunOriginalsParts;
  /** How each recent response was stored, by the digest of its content and its date. */
  readonly #recent = new RecentValues<Recorded>(RECENT_BYTES);
  readonly #settled = new WeakSet<Recorded>();
  /** The revisits in the WARC file that is being written, each with the id of the queued URL for which it was fetched. */
  #revisits = new Map<Revisit, number>();
  #lossVersion: string | undefined;

  constructor(config: CrawlTask, parts: RunOriginalsParts) {
    this.#config = config;
    this.#parts = parts;
  }

  /**
   * Looks for an earlier capture with the same content, so that the response can be stored as a revisit.
   *
   * @param openFile - the name of the WARC file to which the response will be written, if it is known
   * @returns `undefined` if the response has to be stored in full
   */
  async revisitFor(page: FetchedPage, openFile: string | undefined): Promise<Revisit | undefined> {
    const { archive, frontier } = this.#parts;
    const { name, collection, campaign, isFull, round } = this.#config;
    if (archive === undefined || page.isCut || page.body.size === 0) return undefined;
    const known = frontier.original(payloadKey(page));
    // With a name in `crawl`, the archive also searches the files of that crawl's earlier runs for the same content. A first
    // run has none, and a full run must not refer to them. Nor may a campaign, because these files may not have reached its
    // owner: from earlier runs, it uses only the captures that it was given together with the sites to crawl.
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
      // If the lookup fails, the response is stored in full. Nothing is logged, because either the node is stopping, or its
      // catalog has failed and reports that itself.
      return undefined;
    }
  }

  /**
   * Remembers how a response was stored, until `settle` is called for its URL.
   *
   * @param page - the response as it was fetched, before the secrets of a login were removed from it
   */
  note(page: FetchedPage, recorded: Recorded): void {
    const urlChars = page.url.length + recorded.original.url.length;
    this.#recent.set(`${payloadKey(page)} ${page.date.toISOString()}`, recorded, urlChars);
  }

  /**
   * Call this when the crawl has finished a URL, including all that a browser loaded for it.
   *
   * @returns the captures that have the content of these responses, for the crawl's table of originals. They enter that table
   *   only now, because a crash removes the records of an unfinished URL, and later revisits would refer to nothing
   */
  settle({ target, payload, loaded }: Settled): readonly Original[] {
    const payloads = [payload, ...loaded.map((one) => one.payload)];
    const all = payloads.flatMap((one) => (one && this.#recent.get(`${one.digest} ${one.date}`)) ?? []);
    // Skip the responses that an earlier call has handled, because a browser lists a cached response for each page that uses
    // it.
    const fresh = all.filter((one) => !this.#settled.has(one));
    for (const one of fresh) {
      this.#settled.add(one);
      if (one.revisit !== undefined) this.#revisits.set(one.revisit, target.id);
    }
    return fresh.map(({ original }) => original);
  }

  /**
   * Checks the revisits in the WARC file that is being written. If the original of one has been withdrawn, hidden or damaged in
   * the meantime, its URL is queued again, so that the content is captured. The preview of a withdrawal cannot warn of these
   * revisits, because their file is not in the archive yet.
   *
   * @returns whether any URL was queued again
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
