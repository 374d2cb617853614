/**
 * Keeps the history of each website of a collection, which says what its recent crawls have found. Histories are stored in the
 * journal, so that replicas and backups have them. A history stays when its site is removed from the collection's list.
 */

import type { Site } from "../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../contract/collections/site-record.ts";
import { siteEntryKey } from "../../contract/settings/sites.ts";
import { NO_HISTORY, type SiteHistory, SiteHistorySchema } from "../../model/sites/site-history.ts";
import { type CardDoubt, cardDoubts, type SiteStatus, siteStatusOf } from "../../model/sites/site-status.ts";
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

  /** Create this before the archive starts, because `edits.cached`, which keeps the histories in memory, cannot be called later. */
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

  /**
   * Lists, by address, the sites of a collection whose latest captures may not show the real site, as when its domain now has
   * other content. A site's card on the collection's page must not take its title and picture from such captures. Returns the
   * same map until a history of the collection changes.
   */
  readonly doubtsIn = (collection: string): ReadonlyMap<string, CardDoubt> => {
    const known = this.#doubts.get(collection);
    if (known !== undefined) return known;
    const prefix = `${collection}/`;
    const own = [...this.#histories].filter(([key]) => key.startsWith(prefix));
    const doubts = cardDoubts(new Map(own.map(([key, history]) => [key.slice(prefix.length), history])));
    this.#doubts.set(collection, doubts);
    return doubts;
  };

  /** Calls the listener whenever the history of any site has changed, on read replicas as well as on the primary. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Applies `change` to the history of each site, and stores all results in one write to the journal.
   *
   * @returns the sites whose history was changed, that is, for which `change` did not return the object that it was given
   */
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
