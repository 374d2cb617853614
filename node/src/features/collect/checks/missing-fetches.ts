/**
 * Fetches the missing resources of archived pages on request, from trusted peers, from Memento and CDX archives, or
 * else from the live sites. The results are added to the page's collection as a WARC file.
 */

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import type { Audience, IntakeService, RawCapture } from "../../../archive/archive.ts";
import { surt } from "../../../archive/captures/surt.ts";
import { ruleSetOf } from "../../../archive/catalog/rule-set.ts";
import type {
  MissingResource,
  MissingResourceService,
  PageResources,
} from "../../../archive/services/missing-resources.ts";
import { localView } from "../../../archive/services/view.ts";
import type { PageWithdrawalService } from "../../../archive/services/withdrawal-service.ts";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { ownWithdrawals } from "../../../archive/withdrawals/withheld.ts";
import { copyCapture } from "../../../collect/copied-capture.ts";
import { CrawlError } from "../../../collect/crawl/errors.ts";
import { ingestCrawlFile } from "../../../collect/crawl/lifecycle/crawl-files.ts";
import { FreeSpace } from "../../../collect/crawl/run/free-space.ts";
import { crawlInfo, recordsOf } from "../../../collect/crawl/warc/records.ts";
import { type NewRecord, WarcWriter } from "../../../collect/crawl/warc/warc-writer.ts";
import { UNSAFE_REQUEST } from "../../../collect/safety/request-rule.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { Networks } from "../../../platform/outgoing/web-client.ts";
import { mayRepeat, type ObservedRequest } from "./failed-requests.ts";
import { type PageRef, pageKey } from "./page-ref.ts";

export type FetchOutcome =
  | { readonly kind: "waiting" }
  /** `heldBy`: id of the peer that had it; absent: the live site. `timestamp`: when it was captured, 14 digits. */
  | { readonly kind: "found"; readonly heldBy: string | undefined; readonly timestamp: string }
  /** Human-readable. */
  | { readonly kind: "not-found"; readonly reason: string };

export interface FetchedResource extends MissingResource {
  readonly outcome: FetchOutcome;
}

export interface MissingFetch {
  readonly isOver: boolean;
  readonly resources: readonly FetchedResource[];
  /** Why it ended early; human-readable. */
  readonly error: string | undefined;
}

export interface MissingFetchesParts {
  readonly config: NodeConfig;
  readonly collections: () => readonly CollectionConfig[];
  readonly missingResources: MissingResourceService;
  readonly withdrawnPages: Pick<PageWithdrawalService, "hidden" | "hiddenIn">;
  /** Opens the nearest capture that a trusted peer has. */
  readonly ofTrustedPeers: (
    audience: Audience,
    wanted: { readonly url: string; readonly timestamp: string },
    signal: AbortSignal,
  ) => Promise<RawCapture | undefined>;
  /** The same at Memento and CDX archives, which learn the URL. */
  readonly ofOtherArchives: (
    wanted: { readonly url: string; readonly timestamp: string },
    signal: AbortSignal,
  ) => Promise<RawCapture | undefined>;
  readonly intake: IntakeService;
  /** Called when missing resources of a page may have been added. Afterwards it may lack others. */
  readonly checkAgain: (page: PageRef, signal: AbortSignal) => Promise<void>;
  readonly requestsOf: (page: PageRef) => Promise<readonly ObservedRequest[]>;
  /** The settings of the crawl that captured a page. */
  readonly crawlOf: (page: PageRef) => Promise<Pick<CrawlConfig, "exclude" | "interact"> | undefined>;
  readonly logger: Pick<Logger, "warn">;
  readonly nowMs: () => number;
}

const MAX_RUNNING = 4;
/** Pages whose results are remembered. */
const MAX_KEPT = 200;
const LONGEST_MS = 15 * 60_000;
const MAX_BYTES = 1024 ** 3;
/** Fetched resources can reference more, such as fonts in style sheets and the imports of modules. */
const MAX_ROUNDS = 4;
const CONCURRENT_PEER_REQUESTS = 8;

interface Running {
  isOver: boolean;
  error: string | undefined;
  readonly resources: Map<string, FetchedResource>;
}

export class MissingFetches implements Component {
  readonly name = "missing resources";
  readonly #parts: MissingFetchesParts;
  readonly #fetches = new Map<string, Running>();
  readonly #lifetime = new AbortController();
  readonly #work = new Set<Promise<void>>();

  constructor(parts: MissingFetchesParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await Promise.all(this.#work);
  }

  /**
   * Starts fetching a page's missing resources, unless that is already in progress.
   *
   * @param networks - networks that the page's site may be in
   * @throws {CrawlError} `FETCHES_BUSY`, `COLLECTION_UNKNOWN`
   */
  fetch(page: PageRef, networks: Networks): void {
    const key = pageKey(page);
    if (this.#fetches.get(key)?.isOver === false) return;
    const collection = this.#parts.collections().find(({ name }) => name === page.collection);
    if (collection === undefined) throw new CrawlError("COLLECTION_UNKNOWN", { collection: page.collection });
    if (this.#work.size >= MAX_RUNNING) throw new CrawlError("FETCHES_BUSY", { running: this.#work.size });
    const running: Running = { isOver: false, error: undefined, resources: new Map() };
    this.#fetches.delete(key);
    this.#fetches.set(key, running);
    for (const [oldest, { isOver }] of this.#fetches) {
      if (this.#fetches.size <= MAX_KEPT) break;
      if (isOver) this.#fetches.delete(oldest);
    }
    const work = this.#run({ running, page, collection, networks }).finally(() => this.#work.delete(work));
    this.#work.add(work);
  }

  /** The page's last fetch; `undefined` if there was none recently. */
  of(page: PageRef): MissingFetch | undefined {
    const found = this.#fetches.get(pageKey(page));
    return found && { ...found, resources: [...found.resources.values()] };
  }

  /** Never rejects. */
  async #run(task: Task): Promise<void> {
    const { running, page } = task;
    const limit = AbortSignal.timeout(LONGEST_MS);
    try {
      await new Fetching(this.#parts, task).run(anySignal([this.#lifetime.signal, limit]));
    } catch (error) {
      running.error = limit.aborted
        ? `it took longer than ${LONGEST_MS / 60_000} minutes`
        : error instanceof Error
          ? error.message
          : String(error);
      if (!this.#lifetime.signal.aborted) {
        this.#parts.logger.warn({ err: error, ...page }, "could not fetch all missing resources");
      }
    } finally {
      running.isOver = true;
    }
  }
}

interface Task {
  readonly running: Running;
  readonly page: PageRef;
  readonly collection: CollectionConfig;
  readonly networks: Networks;
}

/** One run for one page. */
class Fetching {
  readonly #parts: MissingFetchesParts;
  readonly #task: Task;
  readonly #folder: string;
  readonly #writer: WarcWriter;
  #receivedBytes = 0;

  constructor(parts: MissingFetchesParts, task: Task) {
    this.#parts = parts;
    this.#task = task;
    this.#folder = dataFiles(parts.config.dataDir).incoming;
    this.#writer = new WarcWriter(this.#folder);
  }

  async run(signal: AbortSignal): Promise<void> {
    const {
      page,
      running: { resources },
    } = this.#task;
    for (let round = 0; ; round += 1) {
      const found = await this.#findMissing(signal);
      if (found === undefined) return;
      // Other methods could change something on the site.
      const lacking = found.missing.filter(({ method }) => method === undefined);
      for (const resource of lacking) this.#revokeFound(resource);
      const wanted = lacking.filter(({ url }) => !resources.has(url));
      if (wanted.length === 0 || round === MAX_ROUNDS) return;
      for (const resource of wanted) resources.set(resource.url, { ...resource, outcome: { kind: "waiting" } });
      await this.#fetchAll({ ...page, url: found.url, timestamp: found.timestamp }, wanted, signal);
      const hasAdded = wanted.some(({ url }) => resources.get(url)?.outcome.kind === "found");
      if (hasAdded) await this.#parts.checkAgain(page, signal);
    }
  }

  /** A copy does not count while the page still lacks the resource. */
  #revokeFound({ url, status }: MissingResource): void {
    if (this.#task.running.resources.get(url)?.outcome.kind !== "found") return;
    const reason =
      status === undefined
        ? "a copy was stored, but the page does not show it"
        : `the site answered ${status} when the page was captured, so a copy from another time is not shown`;
    this.#settle(url, { kind: "not-found", reason });
  }

  #findMissing(signal: AbortSignal): Promise<PageResources | undefined> {
    const { page, collection } = this.#task;
    const view = localView(collection.name);
    return this.#parts.missingResources.of(view, page, signal);
  }

  /** Resources fetched before a failure are archived too. */
  async #fetchAll(capture: PageRef, wanted: readonly MissingResource[], signal: AbortSignal): Promise<void> {
    try {
      const refusalOf = await this.#refusals(capture);
      const shown = wanted.filter((resource) => {
        const { url } = resource;
        const reason = refusalOf(resource) ?? this.#hiddenBy(url);
        if (reason !== undefined) this.#settle(url, { kind: "not-found", reason });
        return reason === undefined;
      });
      const left = [...shown];
      const notAtPeers: string[] = [];
      const askPeers = async () => {
        for (let resource = left.shift(); resource !== undefined; resource = left.shift()) {
          if (!(await this.#copyFromArchives(resource, signal))) notAtPeers.push(resource.url);
        }
      };
      await Promise.all(Array.from({ length: CONCURRENT_PEER_REQUESTS }, askPeers));
      await this.#fetchLive(notAtPeers, signal);
    } finally {
      await this.#ingest();
    }
  }

  /** @returns a function that says why the page's crawl would not request a resource */
  async #refusals(page: PageRef): Promise<(resource: MissingResource) => string | undefined> {
    const { urlMatcher } = await import("../../../platform/config/url-patterns.ts");
    const { exclude = [], interact = true } = (await this.#parts.crawlOf(page)) ?? {};
    const isExcluded = urlMatcher(exclude);
    const reads = (await this.#parts.requestsOf(page)).filter(({ method }) => method === undefined);
    const observed = new Map(reads.map((request) => [request.url, request]));
    return ({ url, namedBy, isRequested }) => {
      // The target of a script's request that was redirected is not part of the page either.
      const isOfScript = isRequested === true || (observed.has(namedBy) && observed.has(url));
      if (isOfScript && !mayRepeat(observed.get(url) ?? { url }, interact)) return UNSAFE_REQUEST;
      return isExcluded(url) ? "the crawl excludes it" : undefined;
    };
  }

  /** Why readers would not see it. */
  #hiddenBy(url: string): string | undefined {
    const urlkey = surt(url);
    if (ruleSetOf(this.#task.collection, new Date()).excludesAlways(urlkey)) return "the collection excludes it";
    const { collections, withdrawnPages } = this.#parts;
    const isWithdrawn = ownWithdrawals(collections(), withdrawnPages).some((pages) => pages.hides(urlkey, undefined));
    return isWithdrawn ? "it was withdrawn from this archive" : undefined;
  }

  /** @returns whether another archive had it */
  async #copyFromArchives({ url, status }: MissingResource, signal: AbortSignal): Promise<boolean> {
    signal.throwIfAborted();
    const { ofTrustedPeers, ofOtherArchives, collections } = this.#parts;
    const { page, collection } = this.#task;
    // What a peer shows to members only must not become public here.
    const audience = collection.access === "Public" ? "public" : "member";
    const wanted = { url, timestamp: page.timestamp };
    if (await this.#copy(url, await ofTrustedPeers(audience, wanted, signal), signal)) return true;
    const isPublic = collections().some(({ name, access }) => name === collection.name && access === "Public");
    // What is not verified does not replace a capture, not even one of an error.
    return isPublic && status === undefined && this.#copy(url, await ofOtherArchives(wanted, signal), signal);
  }

  /** @returns whether it was stored */
  async #copy(url: string, capture: RawCapture | undefined, signal: AbortSignal): Promise<boolean> {
    const { nowMs } = this.#parts;
    if (capture === undefined) return false;
    const { heldBy, timestamp, status } = capture;
    if (status < 200 || status >= 400) {
      await capture[Symbol.asyncDispose]();
      return false;
    }
    try {
      await using copied = await copyCapture(capture, this.#folder, this.#allow, new Date(nowMs()));
      if (copied.isCut) return false;
      await this.#write([copied.record]);
      this.#settle(url, { kind: "found", heldBy, timestamp });
      return true;
    } catch (error) {
      signal.throwIfAborted();
      const failure = storageErrorOf(error, this.#folder);
      if (failure !== undefined) throw failure;
      // The connection to the peer broke. The live site may have it.
      return false;
    }
  }

  async #fetchLive(urls: readonly string[], signal: AbortSignal): Promise<void> {
    const { config, nowMs } = this.#parts;
    const { page, networks } = this.#task;
    // Loaded on demand, with the parsers that it needs.
    const { LiveSites } = await import("../../../collect/crawl/fetch/live-sites.ts");
    const sites = new LiveSites({
      page: page.url,
      folder: this.#folder,
      room: new FreeSpace(this.#folder, config.limits.reserveBytes),
      nowMs,
      leftBytes: () => MAX_BYTES - this.#receivedBytes,
      networks,
    });
    try {
      await sites.fetchAll(
        { urls, cause: "page" },
        async (url, fetched) => {
          // The address may have been taken down while it waited for its turn.
          const response = this.#hiddenBy(url) ?? fetched;
          if (typeof response === "string") {
            this.#settle(url, { kind: "not-found", reason: response });
            return;
          }
          this.#receivedBytes += response.body.size;
          await this.#write(recordsOf(response, undefined));
          this.#settle(url, { kind: "found", heldBy: undefined, timestamp: timestampOf(response.date) });
        },
        signal,
      );
    } finally {
      await sites.close();
    }
  }

  readonly #allow = async (chunkBytes: number): Promise<number> => {
    const allowed = Math.max(0, Math.min(chunkBytes, MAX_BYTES - this.#receivedBytes));
    this.#receivedBytes += allowed;
    return allowed;
  };

  #settle(url: string, outcome: FetchOutcome): void {
    const { resources } = this.#task.running;
    const resource = resources.get(url);
    if (resource !== undefined) resources.set(url, { ...resource, outcome });
  }

  #write(records: readonly NewRecord[]): Promise<void> {
    return this.#writer.write(records, () => {
      const date = new Date(this.#parts.nowMs());
      const name = `missing-${timestampOf(date)}-${randomBytes(4).toString("hex")}`;
      return { name, first: crawlInfo({ name: `missing resources of ${this.#task.page.url}` }, date, name) };
    });
  }

  async #ingest(): Promise<void> {
    const { open } = this.#writer;
    if (open === undefined) return;
    await this.#writer.finish();
    const destination = { collection: this.#task.page.collection, origin: { kind: "crawl" } } as const;
    await ingestCrawlFile(join(this.#folder, `${open.name}.warc.gz`), destination, this.#parts.intake);
  }
}
