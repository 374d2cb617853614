/** The component that does this archive's share of all campaigns, as the source of sites for the crawler. */
import { isDeepStrictEqual } from "node:util";
import type { SiteCrawl, SiteSource } from "../../../../collect/crawl/sites/site-source.ts";
import type { Component } from "../../../../platform/lifecycle/component.ts";
import { untilAborted } from "../../../../platform/lifecycle/unless-aborted.ts";
import { Scheduler } from "../../../../platform/scheduling/scheduler.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { CampaignWorker } from "./campaign-worker.ts";
import { HeldFiles } from "./held-files.ts";
import { ownTermsOf } from "./own-terms.ts";
import type { WorkParts } from "./parts.ts";

const RETRY_MS = 5_000;
/** The pause between two comparisons of the reported files with the archive grows with their number. */
const FILES_PAUSE = { leastMs: 100, msPerFile: 0.5 };

export class CampaignWork implements Component {
  readonly name = "work on campaigns";
  readonly #parts: WorkParts;
  readonly #lifetime = new AbortController();
  readonly #listeners = new Set<() => void>();
  /** By local name and id. */
  readonly #workers = new Map<string, CampaignWorker>();
  readonly #heldFiles: HeldFiles;
  readonly #claims: Scheduler;
  readonly #files: Scheduler;
  /** Monotonic. */
  #filesDueMs = 0;
  /** `undefined`: it is to be found out. */
  #browserCheck: Promise<boolean> | undefined;
  #hasBrowser = false;
  #announced: readonly SiteCrawl[] = [];

  constructor(parts: WorkParts) {
    this.#parts = parts;
    this.#heldFiles = new HeldFiles(parts);
    const onError = (error: unknown) => {
      parts.logger.error({ err: error }, "could not update the work on campaigns; will retry");
      return RETRY_MS;
    };
    this.#claims = new Scheduler({ schedule: {}, run: (signal) => this.#step(signal), onError });
    this.#files = new Scheduler({ schedule: {}, run: (signal) => this.#reportFiles(signal), onError });
  }

  readonly source: SiteSource = {
    crawls: async () => this.#parts.definitions.all().map((held) => this.#workerOf(held).list(held)),
    report: async (progress) => {
      for (const one of progress) await this.#workers.get(keyOf(one))?.report(one, this.#lifetime.signal);
    },
    heldPayloads: async (crawl, { site }) => this.#workers.get(keyOf(crawl))?.payloadsOf(site) ?? [],
    onChange: (listener) => void this.#listeners.add(listener),
  };

  async start(): Promise<void> {
    const { merged, contributions, browsers } = this.#parts;
    merged.onChange(() => this.#wake());
    contributions.onChange(() => this.#wake());
    browsers.onChange(() => {
      this.#browserCheck = undefined;
      this.#wake();
    });
    void this.#followFiles();
    this.#wake();
    this.#claims.start();
    this.#files.start();
  }

  /** The claims stay published, so that the sites continue after a restart. */
  async stop(): Promise<void> {
    this.#lifetime.abort();
    await Promise.all([this.#claims.stop(), this.#files.stop()]);
    for (const worker of this.#workers.values()) worker.stop();
  }

  #wake(): void {
    if (this.#parts.definitions.all().length + this.#workers.size === 0) return;
    this.#claims.runNow();
    this.#files.runBy(this.#parts.nowMs() + Math.max(0, Math.ceil(this.#filesDueMs - performance.now())));
  }

  async #followFiles(): Promise<void> {
    const { signal } = this.#lifetime;
    while (!signal.aborted) {
      await untilAborted(this.#parts.nextFileChange(), signal);
      this.#heldFiles.forget();
      this.#wake();
    }
  }

  async #reportFiles(signal: AbortSignal): Promise<undefined> {
    const count = await this.#heldFiles.report(signal);
    if (count > 0) this.#filesDueMs = performance.now() + FILES_PAUSE.leastMs + count * FILES_PAUSE.msPerFile;
    return undefined;
  }

  async #step(signal: AbortSignal): Promise<number | undefined> {
    const { definitions, browsers, nowMs } = this.#parts;
    this.#browserCheck ??= browsers.canGetBrowser();
    this.#hasBrowser = await this.#browserCheck;
    const wanted = new Set(definitions.all().map(keyOfHeld));
    for (const [key, worker] of this.#workers) {
      if (wanted.has(key)) continue;
      worker.stop();
      this.#workers.delete(key);
    }
    let dueMs = Number.POSITIVE_INFINITY;
    try {
      for (const held of definitions.all()) dueMs = Math.min(dueMs, (await this.#stepOf(held, signal)) ?? dueMs);
    } finally {
      this.#announce();
    }
    return Number.isFinite(dueMs) ? Math.max(0, dueMs - nowMs()) : undefined;
  }

  /** One campaign that fails does not hold up the others. */
  async #stepOf(held: HeldCampaign, signal: AbortSignal): Promise<number | undefined> {
    const { definitions, logger, nowMs } = this.#parts;
    if (definitions.get(held.name)?.definition.id !== held.definition.id) return undefined;
    try {
      return await this.#workerOf(held).step(signal);
    } catch (error) {
      signal.throwIfAborted();
      logger.error({ err: error, campaign: held.name }, "could not update the work on a campaign; will retry");
      return nowMs() + RETRY_MS;
    }
  }

  #announce(): void {
    const all = this.#parts.definitions.all();
    const problems = all.flatMap((held) => {
      const isWanted = held.ended === undefined && ownTermsOf(held).capacity > 0;
      const problem = isWanted ? this.#workerOf(held).problemOf(held) : undefined;
      return problem === undefined ? [] : `campaign "${held.name}": ${problem}`;
    });
    this.#parts.note(problems.join("; ") || undefined);
    const crawls = all.map((held) => this.#workerOf(held).crawlOf(held).crawl);
    if (isDeepStrictEqual(crawls, this.#announced)) return;
    this.#announced = crawls;
    for (const listener of this.#listeners) listener();
  }

  #workerOf(held: HeldCampaign): CampaignWorker {
    const parts = { ...this.#parts, hasBrowser: () => this.#hasBrowser, wake: () => this.#claims.runNow() };
    const worker = this.#workers.get(keyOfHeld(held)) ?? new CampaignWorker(parts, held.name);
    this.#workers.set(keyOfHeld(held), worker);
    return worker;
  }
}

const keyOf = ({ name, campaign }: Pick<SiteCrawl, "name" | "campaign">): string => `${name} ${campaign}`;
const keyOfHeld = ({ name, definition }: HeldCampaign): string => keyOf({ name, campaign: definition.id });
