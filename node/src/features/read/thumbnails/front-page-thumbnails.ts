/** Prepares the thumbnails of the sites that readers see first, so that the first reader does not get placeholders. */
import { isDarkCopy, isShownInLists } from "../../../archive/access.ts";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { BrowserLimit } from "../../../collect/browser/browser-limit.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { PageRef } from "../../collect/checks/page-ref.ts";
import type { Thumbnails, ThumbnailsParts } from "./thumbnails.ts";

export interface FrontPageParts extends Pick<ThumbnailsParts, "mayRender"> {
  readonly services: Pick<ArchiveServices, "collectionList" | "holdings" | "settings" | "siteList">;
  readonly thumbnails: Pick<Thumbnails, "prepare">;
  readonly browsers: Pick<BrowserLimit, "onChange">;
  readonly logger: Pick<Logger, "warn">;
}

/** The first page of a collection. */
const SITES_PER_COLLECTION = 24;
const MAX_PAGES = 480;
/** A page that a reader requests waits for no more than these. */
const BATCH = 24;
/** Lets the files of one upload arrive. */
const DELAY_MS = 10_000;
/** Between two rounds, so that a stream of files does not keep a browser running. */
const PAUSE_MS = 60_000;

export class FrontPageThumbnails implements Component {
  readonly name = "thumbnails of front pages";
  readonly #parts: FrontPageParts;
  readonly #lifetime = new AbortController();
  #changed = Promise.withResolvers<void>();
  #following: Promise<void> | undefined;

  constructor(parts: FrontPageParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const { services, browsers } = this.#parts;
    const wake = () => this.#changed.resolve();
    for (const kind of ["appearance", "collections", "sites"] as const) services.settings.onChange(kind, wake);
    browsers.onChange(wake);
    this.#following = this.#follow(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#following;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { services, logger } = this.#parts;
    const pause = (ms: number) => background.pause(ms, { signal, ref: false }).catch(() => undefined);
    for (await pause(DELAY_MS); !signal.aborted; await pause(DELAY_MS)) {
      this.#changed = Promise.withResolvers();
      const changed = Promise.race([this.#changed.promise, services.holdings.nextChange()]);
      const pages = await this.#prepare(signal).catch((error: unknown) => {
        if (!signal.aborted) logger.warn({ err: error }, "could not prepare the thumbnails of front pages");
        return MAX_PAGES;
      });
      if (pages > 0) await pause(PAUSE_MS);
      await untilAborted(changed, signal);
    }
  }

  /** @returns the number of front pages */
  async #prepare(signal: AbortSignal): Promise<number> {
    const { services, thumbnails, mayRender } = this.#parts;
    // Screenshots need no preparation: a request waits for them.
    if (!(await mayRender()) || (await services.holdings.lastSequence(signal)) === 0) return 0;
    const pages = await this.#frontPages(signal);
    for (let at = 0; at < pages.length; at += BATCH) await thumbnails.prepare(pages.slice(at, at + BATCH), signal);
    return pages.length;
  }

  /** The first site of each collection on the home page, then the second one, and so on. Unlisted copies wait for a reader. */
  async #frontPages(signal: AbortSignal): Promise<readonly PageRef[]> {
    const { collectionList, siteList } = this.#parts.services;
    const isFeatured = (name: string) => Number(collectionList.descriptionOf(name).isFeatured === true);
    const names = collectionList
      .all()
      .flatMap((collection) => (isDarkCopy(collection) || !isShownInLists(collection) ? [] : collection.name))
      .sort((a, b) => isFeatured(b) - isFeatured(a));
    return (await siteList.frontPages(names, SITES_PER_COLLECTION, signal))
      .flatMap(({ collection, pages }) => pages.map((page, rank) => ({ ...page, collection, rank })))
      .sort((a, b) => a.rank - b.rank)
      .slice(0, MAX_PAGES);
  }
}
