/**
 * Provides the thumbnails of captures. Each is made when it is first requested or prepared: at once from a recorded
 * screenshot, or else in the background with a browser.
 */

import type { Registry } from "prom-client";
import type { ListedCapture } from "../../../archive/archive.ts";
import { localView } from "../../../archive/services/view.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { epochSecondsOf } from "../../../model/captures/timestamp.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { unlessAborted, untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { background, type Timer } from "../../../platform/scheduling/background.ts";
import { type PageRef, pageKey } from "../../collect/checks/page-ref.ts";
import { createThumbnailMetrics, type ThumbnailMetrics } from "./metrics.ts";
import { readScreenshot, type ScreenshotServices, screenshotOf } from "./recorded-screenshots.ts";
import { type RenderParts, RenderQueue } from "./render-queue.ts";
import { type Restrictions, restrictionsOf, type StampServices } from "./restriction-stamp.ts";
import { ScreenshotScaler } from "./screenshot-scaler.ts";
import { type StoredThumbnail, type ThumbnailKey, ThumbnailStore } from "./thumbnail-store.ts";

export interface ThumbnailsParts extends Pick<RenderParts, "openReplay" | "browsers" | "isBrowserWanted" | "logger"> {
  readonly config: Pick<NodeConfig, "dataDir" | "limits">;
  readonly services: ScreenshotServices & StampServices;
  readonly registry: Registry;
  /** Whether the settings allow it, and there is a browser. */
  readonly mayRender: () => Promise<boolean>;
}

const MAX_STORED_BYTES = 512 * 1024 ** 2;
const SWEEP_MS = 60_000;
/** How long a request waits for a screenshot. Browsers have few connections for all images of a page. */
const SCALING_WAIT_MS = 5_000;
const JOB_MS = 60_000;
const REFRESH_MS = { least: 10 * 60_000, afterFailure: DAY_MS, most: 30 * DAY_MS };

export class Thumbnails implements Component {
  readonly name = "thumbnails";
  readonly #parts: ThumbnailsParts;
  readonly #lifetime = new AbortController();
  readonly #scaler = new ScreenshotScaler(this.#lifetime.signal);
  readonly #store: ThumbnailStore;
  readonly #queue: RenderQueue;
  readonly #metrics: ThumbnailMetrics;
  #timer: Timer | undefined;
  #sweeping: Promise<void> | undefined;

  constructor(parts: ThumbnailsParts) {
    const { dataDir, limits } = parts.config;
    const { thumbnails, thumbnailBrowser } = dataFiles(dataDir);
    this.#parts = parts;
    this.#store = new ThumbnailStore(thumbnails, { maxBytes: MAX_STORED_BYTES, reserveBytes: limits.reserveBytes });
    this.#queue = new RenderQueue({
      ...parts,
      folder: thumbnailBrowser,
      isAllowed: async () => (await parts.mayRender()) && (await this.#store.hasRoom()),
      stampOf: this.#stampOf,
      // A page that rendered before keeps its thumbnail.
      save: async (key, image) => this.#save(key, image, (await this.#store.read(key))?.image),
      lifetime: this.#lifetime.signal,
    });
    this.#metrics = createThumbnailMetrics(parts.registry, {
      waiting: () => this.#queue.size,
      storedBytes: () => this.#store.sizeBytes,
    });
  }

  async start(): Promise<void> {
    this.#timer = background.every(SWEEP_MS, this.#sweep, { ref: false });
    this.#sweep();
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    this.#timer?.cancel();
    await Promise.all([this.#queue.idle(), this.#scaler.idle(), this.#sweeping]);
  }

  /**
   * A JPEG of exactly this capture. The caller checks who may read the collection.
   *
   * @param onWait - called before it waits for a screenshot to be scaled
   * @returns `undefined` if there is none yet, or the collection does not show the capture
   */
  async of(wanted: PageRef, signal: AbortSignal, onWait: () => void): Promise<Buffer | undefined> {
    const found = await this.#find(wanted, signal);
    if (found === undefined) return undefined;
    const { key, page, restrictions } = found;
    const recorded = await this.#recorded({ ...key, source: "recorded" }, { page, restrictions, onWait }, signal);
    if (recorded === "pending") return undefined;
    const image = recorded ?? (await this.#rendered({ ...key, source: "rendered" }));
    // Restrictions may have changed during the wait.
    return image !== undefined && (await this.#stampOf(key.collection)) === key.stamp ? image : undefined;
  }

  /** Makes the thumbnails of those pages that have not been tried yet, and waits for the browser. */
  async prepare(pages: readonly PageRef[], signal: AbortSignal): Promise<void> {
    for (const page of pages) {
      const found = await this.#find(page, signal);
      if (found === undefined || (await this.#store.read({ ...found.key, source: "rendered" })) !== undefined) continue;
      await this.of(page, signal, () => {});
    }
    await unlessAborted(this.#queue.idle(), signal);
  }

  /** @returns `undefined` unless the collection shows exactly this capture, and it is a page */
  async #find({ collection, url, timestamp }: PageRef, signal: AbortSignal) {
    const { services } = this.#parts;
    const restrictions = await restrictionsOf(services, collection, new Date(), signal);
    if (restrictions === undefined) return undefined;
    const found = await services.captureLists.best(localView(collection), url, timestamp, signal);
    if (found?.url !== url || found.timestamp !== timestamp || !isPage(found)) return undefined;
    const key = { collection, url, timestamp, digest: found.digest, stamp: restrictions.stamp };
    return { key, page: { ...found, collection }, restrictions };
  }

  async #recorded(
    key: ThumbnailKey,
    request: { readonly page: ListedCapture; readonly restrictions: Restrictions; readonly onWait: () => void },
    signal: AbortSignal,
  ): Promise<Buffer | "pending" | undefined> {
    const { services, logger } = this.#parts;
    const stored = await this.#store.read(key);
    if (stored !== undefined && (stored.image !== undefined || !isDue(key, stored))) return stored.image;
    const screenshot = await screenshotOf(services, request.page, signal);
    if (screenshot === undefined || !(await this.#store.hasRoom())) return undefined;
    request.onWait();
    const scaling = this.#scaler.run(`${key.stamp} ${pageKey(key)}`, async (scale) => {
      const reading = this.#jobSignal();
      const bytes = await readScreenshot(services, { ...request, screenshot }, reading).catch(() => {
        // A damaged record is remembered like an image that cannot be decoded, but a slow read is not.
        reading.throwIfAborted();
        return undefined;
      });
      const image = bytes && (await scale(bytes));
      if ((await this.#stampOf(key.collection)) === key.stamp) await this.#save(key, image);
    });
    const logged = scaling.catch((error: unknown) => {
      if (!this.#lifetime.signal.aborted) logger.warn({ err: error }, "could not make a thumbnail of a screenshot");
    });
    await untilAborted(logged, anySignal([signal, AbortSignal.timeout(SCALING_WAIT_MS)]));
    const made = await this.#store.read(key);
    return made === undefined ? "pending" : made.image;
  }

  async #rendered(key: ThumbnailKey): Promise<Buffer | undefined> {
    const stored = await this.#store.read(key);
    if (stored === undefined || isDue(key, stored)) await this.#queue.add(key);
    return stored?.image;
  }

  async #save(key: ThumbnailKey, image: Uint8Array | undefined, earlier?: Uint8Array): Promise<void> {
    await this.#store.write(key, image ?? earlier);
    this.#metrics.count(key.source, image === undefined ? "failed" : "made");
  }

  readonly #stampOf = async (collection: string): Promise<string | undefined> =>
    (await restrictionsOf(this.#parts.services, collection, new Date(), this.#jobSignal()))?.stamp;

  /** Deletes the thumbnails that were made under earlier restrictions. */
  sweep(): Promise<void> {
    return this.#store.sweep(this.#stampOf);
  }

  readonly #sweep = (): void => {
    this.#sweeping ??= this.sweep()
      .catch((error: unknown) => {
        if (!this.#lifetime.signal.aborted) this.#parts.logger.warn({ err: error }, "could not remove old thumbnails");
      })
      .finally(() => {
        this.#sweeping = undefined;
      });
  };

  #jobSignal(): AbortSignal {
    return anySignal([this.#lifetime.signal, AbortSignal.timeout(JOB_MS)]);
  }
}

/** A revisit may have no status, and its type is that of its original. */
function isPage({ url, mime, status = 200 }: ListedCapture): boolean {
  return /^https?:\/\//.test(url) && [200, 304].includes(status) && /html|^warc\/revisit$/i.test(mime);
}

/** The resources of a recent capture may still arrive. So a result lasts as long as the capture was old when it was made. */
function isDue({ timestamp }: PageRef, { image, madeAtMs }: StoredThumbnail): boolean {
  const { least, afterFailure, most } = REFRESH_MS;
  const ageMs = madeAtMs - epochSecondsOf(timestamp) * 1_000;
  return Date.now() - madeAtMs > Math.min(image === undefined ? afterFailure : most, Math.max(least, ageMs));
}
