/**
 * Keeps the history of each site in the journal, so that replicas and backups have it. The history stays when the site's
 * record is removed.
 */

import { siteEntryKey } from "../../contract/settings/sites.ts";
import type { Site } from "../../contract/site-address.ts";
import { NO_HISTORY, type SiteHistory, SiteHistorySchema } from "../../contract/site-history.ts";
import type { SiteRecord } from "../../contract/site-record.ts";
import { type CardDoubt, cardDoubts, type SiteStatus, siteStatusOf } from "../../contract/site-status.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { EditService } from "../edits/edits.ts";

const KIND = "site-history";
const isHistory = lazyValidator(SiteHistorySchema);

export interface CollectedSite extends Site {
  readonly collection: string;
}

const historyKey = ({ collection, host, path }: CollectedSite): string => siteEntryKey(collection, host, path);

export class SiteHistories {
  readonly #edits: Pick<EditService, "write">;
  readonly #nowMs: () => number;
  readonly #histories = new Map<string, SiteHistory>();
  /** Caches the results of `doubtsIn`, by collection. */
  readonly #doubts = new Map<string, ReadonlyMap<string, CardDoubt>>();
  readonly #listeners: (() => void)[] = [];
  readonly #writing = new Semaphore();

  /** Must be called before the archive starts, because edits cannot be cached later. */
  constructor(edits: Pick<EditService, "cached" | "write">, nowMs: () => number) {
    this.#edits = edits;
    this.#nowMs = nowMs;
    edits.cached(KIND).onChange((changed) => {
      for (const { key, value } of changed) {
        this.#histories.set(key, isHistory(value) ? value : NO_HISTORY);
        this.#doubts.delete(key.slice(0, key.indexOf("/")));
      }
      for (const listener of this.#listeners) listener();
    });
  }

  of(site: CollectedSite): SiteHistory {
    return this.#histories.get(historyKey(site)) ?? NO_HISTORY;
  }

  /** The state of the site's crawls, which only staff may see. */
  statusOf(record: SiteRecord): SiteStatus {
    return siteStatusOf(record, this.of(record), this.#nowMs());
  }

  /** The doubts about cards, by address. Returns the same map until a history of the collection changes. */
  readonly doubtsIn = (collection: string): ReadonlyMap<string, CardDoubt> => {
    const known = this.#doubts.get(collection);
    if (known !== undefined) return known;
    const prefix = `${collection}/`;
    const own = [...this.#histories].filter(([key]) => key.startsWith(prefix));
    const doubts = cardDoubts(new Map(own.map(([key, history]) => [key.slice(prefix.length), history])));
    this.#doubts.set(collection, doubts);
    return doubts;
  };

  /** The listener is also called on read replicas. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Stores all changes in one write. @returns the sites for which `change` returned another history */
  async update<S extends CollectedSite>(
    sites: readonly S[],
    change: (history: SiteHistory, site: S) => SiteHistory,
    author = "",
  ): Promise<readonly S[]> {
    using _turn = await this.#writing.acquire();
    const changed = sites
      .map((site) => ({ site, history: change(this.of(site), site) }))
      .filter(({ site, history }) => history !== this.of(site));
    const edits = changed.map(({ site, history }) => {
      const value = Object.fromEntries(Object.entries(history).filter(([, member]) => member !== undefined));
      return { kind: KIND, key: historyKey(site), value, collection: site.collection, author };
    });
    if (edits.length > 0) await this.#edits.write(...edits);
    return changed.map(({ site }) => site);
  }
}
