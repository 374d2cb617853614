/**
 * The one limit on the browsers of a node, which take several hundred megabytes each. With browser pods the limit
 * applies to each pod, and what is in use or waits tells the operator how many pods to run.
 */
import type { BrowserDemand, BrowserPods } from "../../contract/admin/browser-pods.ts";
import { type BrowserPod, browserPod, browserPodAt } from "../../platform/config/env.ts";
import { type Permit, type Quota, Semaphore } from "../../platform/limits/semaphore.ts";
import { checkBrowser, hasSandbox } from "./find-chromium.ts";

/** Sites take hours, so one more browser stays available for the single pages that users wait for. */
const LOCAL_CRAWLS = 3;

export type BrowserWork = "single-page" | "background";

export interface BrowserPermit extends Permit {
  /** Absent: the browser runs where the environment says. */
  readonly pod: BrowserPod | undefined;
}

interface OfferedPods extends BrowserPods {
  /** Folder with the keys that authenticate this node to the pods. */
  readonly keys: string;
}

interface Use {
  readonly work: BrowserWork;
  /** Of the pod; 0 without pods. */
  readonly ordinal: number;
}

export class BrowserLimit {
  readonly #nowMs: () => number;
  readonly #browsers = new Semaphore();
  readonly #uses = new Set<Use>();
  /** By client. */
  readonly #waiting = new Map<string, readonly BrowserWork[]>();
  readonly #listeners: (() => void)[] = [];
  #pods: OfferedPods | undefined;
  /** When each pod was last needed, by ordinal. */
  readonly #neededMs: number[] = [];

  /** @param nowMs - a monotonic clock */
  constructor(nowMs = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Browsers in pods that are no longer offered keep running. */
  offerPods(pods: OfferedPods | undefined): void {
    if (JSON.stringify(pods) === JSON.stringify(this.#pods)) return;
    // After a restart, crawls have yet to ask for the pods that they were using.
    this.#noteNeeded(this.#pods === undefined ? pods?.addresses.length : undefined);
    this.#pods = pods;
    this.#notify();
  }

  /** Called when work that waits may get a browser, and when the result of `canGetBrowser` may have changed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Pods count also while none runs. @throws {CrawlError} `BROWSER_MISSING` */
  async check(): Promise<void> {
    if (this.#pods === undefined) await checkBrowser();
  }

  canGetBrowser(): Promise<boolean> {
    return this.check().then(
      () => true,
      () => false,
    );
  }

  /** Whether browsers are kept from the node's files: by their own pod, or by Chromium's sandbox. */
  get isIsolated(): boolean {
    return this.#pods !== undefined || browserPod() !== undefined || hasSandbox();
  }

  /** @returns `undefined` while all browsers for such work are in use, or no pod has been started */
  tryAcquire(work: BrowserWork): BrowserPermit | undefined {
    for (const ordinal of this.#preferredPods()) {
      const permit = this.#browsers.tryAcquire(this.#quotas(work, ordinal));
      if (permit !== undefined) return this.#issue(permit, { work, ordinal });
    }
    return undefined;
  }

  /** Replaces the list of this client's work that got no browser. */
  setWaiting(client: string, work: readonly BrowserWork[]): void {
    this.#noteNeeded();
    this.#waiting.set(client, work);
  }

  demand(): BrowserDemand {
    const { addresses = [], maxPods = 0, scaleDownDelayMs = 0 } = this.#pods ?? {};
    const sinceMs = this.#nowMs() - scaleDownDelayMs;
    const recently = this.#neededMs.findLastIndex((neededMs) => neededMs > sinceMs) + 1;
    return {
      wanted: Math.min(maxPods, Math.max(recently, this.#neededPods())),
      held: Math.max(addresses.length, this.#podsInUse()),
    };
  }

  #issue(permit: Permit, use: Use): BrowserPermit {
    this.#uses.add(use);
    const release = (): void => {
      this.#noteNeeded();
      if (!this.#uses.delete(use)) return;
      permit.release();
      if ([...this.#waiting.values()].some(({ length }) => length > 0)) this.#notify();
    };
    const pod = this.#pods && {
      ...browserPodAt(this.#pods.addresses[use.ordinal] ?? "", this.#pods.keys),
      tabs: this.#pods.crawlsPerPod + 1,
    };
    return { pod, release, [Symbol.dispose]: release };
  }

  /** The least used of the pods that the work needs anyway come first, so that the others become idle. */
  #preferredPods(): readonly number[] {
    if (this.#pods === undefined) return [0];
    const needed = Math.max(1, this.#podsForWork());
    const load = (ordinal: number) => [...this.#uses].filter((use) => use.ordinal === ordinal).length;
    const ordinals = [...this.#pods.addresses.keys()];
    return [...ordinals.slice(0, needed).sort((a, b) => load(a) - load(b)), ...ordinals.slice(needed)];
  }

  #quotas(work: BrowserWork, ordinal: number): readonly Quota[] {
    const crawls = this.#pods?.crawlsPerPod ?? LOCAL_CRAWLS;
    const all = { key: `all ${ordinal}`, limit: crawls + 1 };
    return work === "single-page" ? [all] : [all, { key: `background ${ordinal}`, limit: crawls }];
  }

  /** How many pods would give a browser to everything that runs or waits. */
  #podsForWork(): number {
    const { crawlsPerPod = LOCAL_CRAWLS, maxPods = 0 } = this.#pods ?? {};
    const all = [...[...this.#uses].map(({ work }) => work), ...[...this.#waiting.values()].flat()];
    const crawls = all.filter((work) => work === "background").length;
    return Math.min(maxPods, Math.ceil(Math.max(crawls / crawlsPerPod, all.length / (crawlsPerPod + 1))));
  }

  #podsInUse(): number {
    return Math.max(0, ...[...this.#uses].map(({ ordinal }) => ordinal + 1));
  }

  #neededPods(): number {
    return Math.max(this.#podsForWork(), this.#podsInUse());
  }

  /** Called before the need may fall. */
  #noteNeeded(pods = this.#neededPods()): void {
    for (let ordinal = 0; ordinal < pods; ordinal += 1) this.#neededMs[ordinal] = this.#nowMs();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}
