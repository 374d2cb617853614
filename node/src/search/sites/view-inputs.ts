/**
 * Gathers what the worker thread that builds the list of sites must know about a collection: its settings, its withdrawn
 * pages and its sites. They are sent as JSON strings, each of which is cached until the object that it was made from is
 * replaced.
 */
import type { SettingsView } from "../../archive/settings/settings.ts";
import type { Hiding } from "../../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { SiteSetting } from "../../contract/settings/sites.ts";
import type { CardDoubt } from "../../model/sites/site-status.ts";
import { laidOutSites, type RecordedSite } from "./site-layout.ts";
import type { ViewInput } from "./site-view.ts";

export interface ViewSources {
  readonly settings: Pick<SettingsView, "list" | "get">;
  readonly withdrawnIn: (collection: string) => Hiding | undefined;
  /**
   * The sites whose latest captures may give a wrong title and picture, by host and path. Must return the same Map until its
   * content changes, because the cache compares by identity.
   */
  readonly doubtsIn: (collection: string) => ReadonlyMap<string, CardDoubt>;
}

const NONE: readonly never[] = [];

export class ViewInputs {
  readonly #sources: ViewSources;
  readonly #texts = new WeakMap<object, string>();
  readonly #byCollection = new WeakMap<object, ReadonlyMap<string, readonly SiteSetting[]>>();
  readonly #layouts = new WeakMap<CollectionConfig, { readonly of: readonly unknown[]; readonly json: string }>();

  constructor(sources: ViewSources) {
    this.#sources = sources;
  }

  of(config: CollectionConfig): ViewInput {
    return {
      collection: config.name,
      config: this.#jsonOf(config),
      withdrawn: this.#jsonOf(this.#sources.withdrawnIn(config.name)?.ranges() ?? NONE),
      notes: this.#jsonOf(this.notesIn(config.name)),
      layout: this.#layoutOf(config),
    };
  }

  notesIn(collection: string): readonly SiteSetting[] {
    return this.#entriesIn("sites", collection);
  }

  recordedIn(collection: string): readonly RecordedSite[] {
    return laidOutSites([...this.notesIn(collection), ...this.#entriesIn("siteCare", collection)], new Map());
  }

  #entriesIn(kind: "sites" | "siteCare", name: string): readonly SiteSetting[] {
    const all: readonly SiteSetting[] = this.#sources.settings.list(kind);
    // A site on trial must not divide its host, because its address would appear on a card.
    const grouped =
      this.#byCollection.get(all) ??
      Map.groupBy(
        all.filter((site) => !("draft" in site)),
        ({ collection }) => collection,
      );
    this.#byCollection.set(all, grouped);
    return grouped.get(name) ?? NONE;
  }

  /**
   * The sites into which the collection's hosts are divided, as JSON of `RecordedSite[]`. A site's record has a public part
   * (`sites`) and a private part (`siteCare`). Both are read, because the public part may be missing, but only their addresses
   * and relations are used.
   */
  #layoutOf(config: CollectionConfig): string {
    const entries = [this.notesIn(config.name), this.#entriesIn("siteCare", config.name)];
    const doubts = this.#sources.doubtsIn(config.name);
    const [of, known] = [[...entries, doubts], this.#layouts.get(config)];
    if (known?.of.every((source, at) => source === of[at])) return known.json;
    const json = JSON.stringify(laidOutSites(entries.flat(), doubts));
    this.#layouts.set(config, { of, json });
    return json;
  }

  #jsonOf(value: object): string {
    const text = this.#texts.get(value) ?? JSON.stringify(value);
    this.#texts.set(value, text);
    return text;
  }
}
