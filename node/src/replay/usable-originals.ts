/** Decides for crawls and campaigns whether a response may be stored as a revisit. In doubt, it is stored in full. */

import { createHash } from "node:crypto";
import { recordTimestamp } from "../archive/captures/record-date.ts";
import { surt } from "../archive/captures/surt.ts";
import { isShownWhenever, type SeenCapture } from "../archive/catalog/access.ts";
import type { CaptureIndex } from "../archive/catalog/capture-index.ts";
import { ruleSetOf } from "../archive/catalog/rule-set.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { CollectionList } from "../archive/collections/collection-list.ts";
import { isMirror, type MirrorStates } from "../archive/collections/mirror-states.ts";
import type { FileIntegrity } from "../archive/integrity/file-integrity.ts";
import type { OriginalRef, OriginalService, PlannedRevisit } from "../archive/services/revisit-service.ts";
import { digestKey, toBase32 } from "../archive/warc/digest.ts";
import { endingWith, openPayload, readRecordAt } from "../archive/warc/index.ts";
import type { WithdrawnPages } from "../archive/withdrawals/withdrawn-pages.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { truncationOf } from "../model/captures/truncation.ts";
import { holdsResults } from "../model/crawls/site-search.ts";
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";
import { RecentValues } from "../platform/limits/recent-values.ts";
import type { Logger } from "../platform/observability/logging.ts";

export interface RevisitParts {
  readonly index: Pick<CaptureIndex, "scan" | "read">;
  readonly integrity: Pick<FileIntegrity, "open" | "openToCopy" | "damaged" | "suspect">;
  readonly collectionList: Pick<CollectionList, "all" | "digest">;
  readonly withdrawnPages: Pick<WithdrawnPages, "hiddenIn" | "digest">;
  readonly logger: Pick<Logger, "warn">;
}

interface Parts extends RevisitParts {
  readonly mirrorStates: Pick<MirrorStates, "all">;
}

const LOOKUP_MS = 30_000;
/**
 * The time limit for reading an original (the earlier capture to which a revisit would refer) grows with its size, at this
 * rate.
 */
const MIN_BYTES_PER_MS = 5_000;
/**
 * After a file could not be read, no original is looked for in it for this long. Otherwise a bucket that does not answer
 * would delay every page of a crawl.
 */
const AVOIDED_MS = 600_000;
const CACHE_BYTES = 1024 ** 2;
/**
 * Limits for finding an earlier capture of a URL with the same content: how many of the URL's captures are listed from the
 * catalog, and how many of the matching ones are then read from their files to verify them.
 */
const MAX_LISTED = 10_000;
const MAX_READ = 3;

const seenAs = ({ url, date }: OriginalRef): SeenCapture => ({
  urlkey: surt(url),
  timestamp: recordTimestamp(date) ?? "",
});

export class UsableOriginals implements OriginalService {
  readonly #parts: Parts;
  /** For the hash of each file that could not be read, the time (`performance.now()`) until which it is not tried again. */
  readonly #avoided = new RecentValues<number>(CACHE_BYTES);
  /**
   * Caches whether a file is withheld from some holders (`#isKeptFromHolders`), by the file and the current rules and
   * withdrawals.
   */
  readonly #keptFromHolders = new RecentValues<boolean>(CACHE_BYTES);

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  readonly originalFor: OriginalService["originalFor"] = async (revisit) => {
    if (this.#lacksWithdrawals(revisit.collection)) return undefined;
    const { candidate, crawl } = revisit;
    if (candidate !== undefined && this.#isShown(seenAs(candidate), revisit)) {
      if (candidate.isPending) {
        const isKept = revisit.isInSameFile !== true && (await this.#isKeptFromHolders(undefined, revisit));
        if (!isKept) return candidate;
      }
      const { urlkey, timestamp } = seenAs(candidate);
      const named = await this.#sameContent(revisit, urlkey, timestamp);
      if ((await this.#firstIntact(named, revisit)) !== undefined) return candidate;
    }
    return crawl === undefined ? undefined : this.#inFilesOfCrawl(revisit);
  };

  async #inFilesOfCrawl(revisit: PlannedRevisit): Promise<OriginalRef | undefined> {
    const { collection, crawl } = revisit;
    const own: StoredCapture[] = [];
    for (const capture of await this.#sameContent(revisit, surt(revisit.url), undefined)) {
      const { origin } = (await this.#parts.index.read("blob", { collection, hash: capture.hash })) ?? {};
      if (origin?.crawl === crawl && this.#isShown(capture, revisit)) own.push(capture);
      if (own.length === MAX_READ) break;
    }
    return this.#firstIntact(own, revisit);
  }

  readonly lossVersion: OriginalService["lossVersion"] = async (collection) => {
    const { index, collectionList, withdrawnPages, integrity } = this.#parts;
    const last = await index.read("lastWithdrawn", collection);
    const restrictions = [collectionList.digest, withdrawnPages.digest, this.#lacksWithdrawals(collection)];
    return [last?.sequence, ...restrictions, integrity.damaged.size].join(" ");
  };

  /**
   * Whether this archive crawls for another owner's collection of which it may not keep a copy. It then does not receive the
   * owner's list of files and withdrawals, so it cannot know whether an original still exists there.
   */
  #lacksWithdrawals(collection: string): boolean {
    const state = this.#parts.mirrorStates.all.get(collection);
    return isMirror(state) && state.fileSum === undefined;
  }

  #isShown(original: SeenCapture, revisit: PlannedRevisit): boolean {
    const { collectionList, withdrawnPages } = this.#parts;
    const collection = collectionList.all().find(({ name }) => name === revisit.collection);
    if (collection === undefined) return false;
    const captures = { original, revisit: seenAs(revisit) };
    return isShownWhenever(collection, captures, new Date(), withdrawnPages.hiddenIn(collection.name));
  }

  /**
   * Whether some holders would not get this file, so that a revisit must not refer to a capture in it. Only custodians get a
   * file with hidden captures. The present holders do not matter, because any collection may get others later. A plain
   * embargo does not count, because it ends for the original's older file before it ends for the revisit.
   *
   * @param hash - the file. `undefined` if the catalog does not have it yet; it is then assumed to contain any captures that
   *   the rules hide
   */
  async #isKeptFromHolders(hash: string | undefined, { collection }: PlannedRevisit): Promise<boolean> {
    const { index, collectionList, withdrawnPages } = this.#parts;
    const key = [collection, hash, collectionList.digest, withdrawnPages.digest].join(" ");
    const known = this.#keptFromHolders.get(key);
    if (known !== undefined) return known;
    const config = collectionList.all().find(({ name }) => name === collection);
    if (config === undefined) return true;
    const rules = ruleSetOf(config, new Date());
    // Some rules hide captures by their age, and so hide different ones as time passes. Any file may then be withheld later.
    if (rules.isMoving) return true;
    const captures = [...rules.ranges(), ...(withdrawnPages.hiddenIn(collection)?.ranges() ?? [])];
    if (captures.length === 0) return false;
    const isKept =
      hash === undefined ||
      (await index.read("filesWithCaptures", { collection, hashes: [hash], captures })).length > 0;
    this.#keptFromHolders.set(key, isKept);
    return isKept;
  }

  /**
   * Lists the captures of one URL that have the same content as the planned revisit, newest first. Only the digests in the
   * catalog are compared; no file is read.
   *
   * @param keyFrom - the URL in the normalised form by which the catalog sorts (SURT)
   * @param time - 14 digits: only captures of exactly this second are listed. `undefined` lists those of all times
   */
  async #sameContent(
    { collection, digest }: PlannedRevisit,
    keyFrom: string,
    time: string | undefined,
  ): Promise<readonly StoredCapture[]> {
    const range = { keyFrom, keyTo: undefined, timeFrom: time, timeTo: time, descending: true };
    const found: StoredCapture[] = [];
    let listed = 0;
    for await (const batch of this.#parts.index.scan(collection, range, AbortSignal.timeout(LOOKUP_MS))) {
      found.push(...batch.filter((capture) => hasContent(capture) && digestKey(capture.digest) === digest));
      listed += batch.length;
      if (listed >= MAX_LISTED) break;
    }
    return found;
  }

  async #firstIntact(captures: readonly StoredCapture[], revisit: PlannedRevisit): Promise<OriginalRef | undefined> {
    const { integrity, logger } = this.#parts;
    for (const capture of captures.slice(0, MAX_READ)) {
      const { hash, place } = capture;
      if (integrity.damaged.has(hash) || (this.#avoided.get(hash) ?? 0) > performance.now()) continue;
      if (await this.#isKeptFromHolders(hash, revisit)) continue;
      const signal = AbortSignal.timeout(LOOKUP_MS + Math.ceil(place.length / MIN_BYTES_PER_MS));
      try {
        const original = await unlessAborted(this.#verified(capture, revisit, signal), signal);
        if (original !== undefined) return original;
      } catch (error) {
        this.#avoided.set(hash, performance.now() + AVOIDED_MS);
        integrity.suspect(hash);
        logger.warn({ err: error, hash }, "cannot read an earlier file of a crawl; its content is stored again");
      }
    }
    return undefined;
  }

  /**
   * Checks that an earlier capture really has the content of the planned revisit, by reading and hashing its whole payload.
   * The digest in the catalog is not enough, because damage may not have been noticed yet, and a peer's record may state a
   * false digest.
   */
  async #verified(
    { hash, place, url }: StoredCapture,
    { digest, isResults }: PlannedRevisit,
    signal: AbortSignal,
  ): Promise<OriginalRef | undefined> {
    await using source = await this.#parts.integrity.openToCopy(hash);
    await using opened = await readRecordAt(endingWith(source, place), place, signal);
    const { record } = opened;
    const date = fieldOf(record.headers, "warc-date");
    const isTruncated = truncationOf(record.headers) !== undefined;
    if (date === undefined || isTruncated || holdsResults(record) !== isResults) return undefined;
    const sha1 = createHash("sha1");
    for await (const chunk of (await openPayload(record)).body) sha1.update(chunk);
    return `sha1:${toBase32(sha1.digest())}` === digest ? { url, date } : undefined;
  }
}

/**
 * Whether a capture has a complete response to which a revisit can refer. A record that was compressed in one gzip stream
 * with earlier ones (`place.skip` above 0) does not qualify, because reading it means decompressing all of those first.
 */
function hasContent({ type, status, original, method, place }: StoredCapture): boolean {
  const isWhole = type === "response" && status !== 206 && status !== 304;
  return isWhole && original === undefined && method === undefined && place.skip === 0;
}
