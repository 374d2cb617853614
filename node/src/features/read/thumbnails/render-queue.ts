/** Renders thumbnails one at a time, with a browser that runs only while pages wait for it. */
import { mkdir, rm } from "node:fs/promises";
import { surt } from "../../../archive/captures/surt.ts";
import type { BrowserLimit, BrowserPermit } from "../../../collect/browser/browser-limit.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { repeatAfterPause } from "../../../platform/lifecycle/pauses.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { WorkerCalls } from "../../../platform/threads/worker-calls.ts";
import type { OpenReplay } from "../../collect/checks/comparisons.ts";
import { pageKey } from "../../collect/checks/page-ref.ts";
import type { RenderCalls, RenderData } from "./calls.ts";
import type { ThumbnailKey } from "./thumbnail-store.ts";

export interface RenderParts {
  /** For the profile of the browser. */
  readonly folder: string;
  /** It must serve only local captures, whose restrictions the stamp covers. */
  readonly openReplay: () => Promise<OpenReplay>;
  readonly browsers: BrowserLimit;
  readonly isAllowed: () => Promise<boolean>;
  /** Whether a crawl waits for a browser. */
  readonly isBrowserWanted: () => Promise<boolean>;
  readonly stampOf: (collection: string) => Promise<string | undefined>;
  /** @param image - absent: the page cannot be rendered */
  readonly save: (key: ThumbnailKey, image: Uint8Array | undefined) => Promise<void>;
  readonly logger: Pick<Logger, "warn" | "debug">;
  readonly lifetime: AbortSignal;
}

interface Session {
  readonly thread: WorkerCalls<RenderCalls>;
  readonly replay: OpenReplay;
  readonly permit: BrowserPermit;
}

const CLIENT = "thumbnails";
/** Others are queued when they are next requested. */
const MAX_WAITING = 500;
/** Limits what pages can accumulate in one browser. */
const PAGES_PER_BROWSER = 30;
const BUSY_MS = 5_000;
/** After a browser could not be started. */
const PAUSE_MS = 10 * 60_000;
/** The thread has its own shorter limits. A browser pod may have to pull its image. */
const CALL_MS = { start: 20 * 60_000, render: 120_000, end: 30_000 };
const HEAP_MB = 512;

export class RenderQueue {
  readonly #parts: RenderParts;
  /** By page, in queue order. */
  readonly #waiting = new Map<string, ThumbnailKey>();
  #working: Promise<void> | undefined;

  constructor(parts: RenderParts) {
    this.#parts = parts;
  }

  get size(): number {
    return this.#waiting.size;
  }

  async add(key: ThumbnailKey): Promise<void> {
    const { isAllowed, lifetime } = this.#parts;
    if (!(await isAllowed()) || lifetime.aborted || this.#waiting.size >= MAX_WAITING) return;
    // An equal entry may be being rendered, and is recognised by its identity afterwards.
    if (this.#waiting.get(pageKey(key))?.stamp !== key.stamp) this.#waiting.set(pageKey(key), key);
    this.#working ??= this.#work();
  }

  async idle(): Promise<void> {
    await this.#working;
  }

  async #work(): Promise<void> {
    const { browsers, lifetime, logger } = this.#parts;
    do {
      const pauseMs = await this.#useBrowser().catch((error: unknown) => {
        if (!lifetime.aborted) logger.warn({ err: error }, "could not render thumbnails; next attempt in 10 minutes");
        this.#waiting.clear();
        return PAUSE_MS;
      });
      await background.pause(pauseMs, { signal: lifetime, ref: false }).catch(() => undefined);
    } while (this.#waiting.size > 0 && !lifetime.aborted);
    browsers.setWaiting(CLIENT, []);
    this.#working = undefined;
  }

  /** @returns how long to wait before the next attempt */
  async #useBrowser(): Promise<number> {
    const { browsers, folder, lifetime, openReplay, isAllowed, isBrowserWanted } = this.#parts;
    browsers.setWaiting(CLIENT, []);
    if (!(await isAllowed())) this.#waiting.clear();
    if (this.#waiting.size === 0 || (await isBrowserWanted())) return BUSY_MS;
    using permit = browsers.tryAcquire("background");
    if (permit === undefined) {
      browsers.setWaiting(CLIENT, ["background"]);
      return BUSY_MS;
    }
    await using cleanup = new AsyncDisposableStack();
    // Also removes a profile left by a killed process.
    const removeProfile = () => rm(folder, { recursive: true, force: true, maxRetries: 3 });
    await removeProfile();
    await mkdir(folder, { recursive: true });
    cleanup.defer(removeProfile);
    const replay = cleanup.use(await openReplay());
    lifetime.throwIfAborted();
    const thread = startThread({ source: { port: replay.port, headers: replay.headers }, folder }, cleanup);
    await this.#renderSome({ thread, replay, permit });
    return 0;
  }

  async #renderSome(session: Session): Promise<void> {
    const { isAllowed, isBrowserWanted } = this.#parts;
    const stamps = new Map<string, string>();
    for (let count = 0; count < PAGES_PER_BROWSER; count += 1) {
      const [key] = this.#waiting.values();
      if (key === undefined || !(await isAllowed()) || (await isBrowserWanted())) return;
      // Pages may have stored in this browser what is hidden by now.
      if ((stamps.get(key.collection) ?? key.stamp) !== key.stamp) return;
      stamps.set(key.collection, key.stamp);
      await this.#renderIfCurrent(key, session);
      if (this.#waiting.get(pageKey(key)) === key) this.#waiting.delete(pageKey(key));
    }
  }

  async #renderIfCurrent(key: ThumbnailKey, session: Session): Promise<void> {
    const { stampOf, save } = this.#parts;
    const isCurrent = async () => (await stampOf(key.collection)) === key.stamp;
    if (!(await isCurrent())) return;
    const image = await repeatAfterPause(() => this.#render(key, session));
    // Otherwise it would become valid when the earlier rules are set again.
    if (await isCurrent()) await save(key, image);
  }

  /** @throws if no browser can be started */
  async #render(page: ThumbnailKey, { thread, replay, permit }: Session): Promise<Uint8Array | undefined> {
    const { lifetime, logger } = this.#parts;
    const within = (ms: number) => anySignal([lifetime, AbortSignal.timeout(ms)]);
    await thread.call("start", permit.pod, within(CALL_MS.start));
    const substituted = new Set<string>();
    const place = replay.show(page, ({ url, insteadOf }) => {
      if (insteadOf?.timestamp === page.timestamp) substituted.add(surt(url));
    });
    try {
      const image = await thread.call("render", place, within(CALL_MS.render));
      // It would be stored as the picture of a capture that it does not show.
      return substituted.has(surt(page.url)) ? undefined : image;
    } catch (error) {
      lifetime.throwIfAborted();
      logger.debug({ err: error, collection: page.collection, url: page.url }, "could not render a thumbnail");
      return undefined;
    }
  }
}

function startThread(data: Omit<RenderData, "interrupt">, cleanup: AsyncDisposableStack): WorkerCalls<RenderCalls> {
  const interrupt = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const thread = new WorkerCalls<RenderCalls>({
    url: new URL("render.worker.ts", import.meta.url),
    name: "thumbnail rendering",
    workerData: { ...data, interrupt } satisfies RenderData,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
  });
  cleanup.defer(async () => {
    Atomics.store(interrupt, 0, 1);
    Atomics.notify(interrupt, 0);
    if ((await thread.usage()) === undefined) return;
    await thread.call("end", undefined as never, AbortSignal.timeout(CALL_MS.end)).catch(() => undefined);
    await thread.abandon();
  });
  return thread;
}
