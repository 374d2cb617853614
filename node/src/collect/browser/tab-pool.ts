/**
 * Gives the pages of a crawl their tabs. A host has one tab at a time, and keeps it with its cache and storage where it
 * can. Open pages take most of a browser's memory, so the crawls on a machine or in a pod divide its tabs.
 */
import type { BrowserPod } from "../../platform/config/env.ts";

export const MAX_TABS = 4;

/** The pools of a node that have begun to use their browser, with the address of its pod. */
export type PoolsInUse = Map<object, string>;

export interface TabPoolParts<Tab> {
  readonly create: () => Tab;
  readonly pools: PoolsInUse;
  readonly pod: BrowserPod | undefined;
  readonly maxTabs: number;
}

interface Slot<Tab> {
  readonly tab: Tab;
  /** The host of each page that is open or waits. */
  readonly pending: string[];
  lastHost: string;
}

export class TabPool<Tab extends { readonly close: () => Promise<void> }> {
  readonly #parts: TabPoolParts<Tab>;
  readonly #address: string;
  /** The least recently used comes first. */
  readonly #slots = new Set<Slot<Tab>>();
  #isClosed = false;

  constructor(parts: TabPoolParts<Tab>) {
    this.#parts = parts;
    this.#address = parts.pod === undefined ? "" : `${parts.pod.host}:${parts.pod.port}`;
  }

  /** The tab may still be busy with earlier pages. Dispose of the result when the page is done. */
  take(host: string): { readonly tab: Tab } & AsyncDisposable {
    if (!this.#isClosed) this.#parts.pools.set(this, this.#address);
    const slot = this.#slotFor(host) ?? { tab: this.#parts.create(), pending: [], lastHost: host };
    slot.pending.push(host);
    slot.lastHost = host;
    this.#slots.delete(slot);
    this.#slots.add(slot);
    const release = async (): Promise<void> => {
      slot.pending.splice(slot.pending.indexOf(host), 1);
      const idle = [...this.#slots].filter(({ pending }) => pending.length === 0);
      await this.#remove(idle.slice(0, Math.max(0, this.#slots.size - this.#share)));
    };
    return { tab: slot.tab, [Symbol.asyncDispose]: release };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#parts.pools.delete(this);
    await this.#remove([...this.#slots]);
  }

  get #share(): number {
    if (this.#isClosed) return 0;
    const { pools, pod, maxTabs } = this.#parts;
    const crawls = [...pools.values()].filter((address) => address === this.#address).length;
    return Math.max(1, Math.min(maxTabs, Math.floor((pod?.tabs ?? MAX_TABS) / crawls)));
  }

  #slotFor(host: string): Slot<Tab> | undefined {
    // Tabs beyond the share get no more pages, so that they become idle.
    const slots = [...this.#slots].slice(-this.#share);
    const own = slots.find(({ pending, lastHost }) => lastHost === host || pending.includes(host));
    if (own !== undefined || slots.length < this.#share) return own;
    return slots.sort((a, b) => a.pending.length - b.pending.length)[0];
  }

  async #remove(slots: readonly Slot<Tab>[]): Promise<void> {
    for (const slot of slots) this.#slots.delete(slot);
    const closed = slots.map(({ tab }) => tab.close());
    await Promise.allSettled(closed);
    await Promise.all(closed);
  }
}
