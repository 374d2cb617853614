/**
 * Lists the collections that have files but are neither declared nor in the trash, so that copies at peers do not show
 * what is hidden here. The catalog names them: a restored archive may never have seen their entries.
 */

import { isDeepStrictEqual } from "node:util";
import { CLOSED_RULES, type CollectionRules, stricterRules } from "../../contract/collections/collection-rules.ts";
import { isCompanionName } from "../../contract/collections/companion-name.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { isShelf } from "../history/listed-names.ts";

interface HiddenParts {
  /** With those in the trash. */
  readonly known: () => readonly CollectionConfig[];
  readonly namesWithFiles: () => Promise<readonly string[]>;
  /** `undefined` if the collection had no restrictions. */
  readonly lastRulesOf: (name: string) => CollectionRules | undefined;
  /** It is the same promise until the catalog changes. */
  readonly nextChange: () => Promise<void>;
}

/** Its methods throw `StorageError`. */
export class HiddenCollections {
  readonly #parts: HiddenParts;
  #stored: { readonly until: Promise<void>; readonly names: Promise<readonly string[]> } | undefined;
  /** Compiled rules are cached by the identity of their entry. */
  readonly #closed = new Map<string, CollectionConfig>();

  constructor(parts: HiddenParts) {
    this.#parts = parts;
  }

  /** All collections whose rules apply to the answers of peers. Hidden ones show nothing, and keep their exclusions. */
  readonly withKnown = async (): Promise<readonly CollectionConfig[]> => {
    const names = await this.#namesWithFiles();
    const known = this.#parts.known();
    return [...known, ...hiddenAmong(names, known).map((name) => this.#closedEntry(name))];
  };

  /** @returns `undefined` if the collection had no restrictions */
  lastRulesOf(name: string): CollectionRules | undefined {
    return this.#parts.lastRulesOf(name);
  }

  #closedEntry(name: string): CollectionConfig {
    const current = { name, ...stricterRules(this.#parts.lastRulesOf(name) ?? CLOSED_RULES, CLOSED_RULES) };
    const cached = this.#closed.get(name);
    const entry = cached !== undefined && isDeepStrictEqual(cached, current) ? cached : current;
    this.#closed.set(name, entry);
    return entry;
  }

  async #namesWithFiles(): Promise<readonly string[]> {
    const until = this.#parts.nextChange();
    if (this.#stored?.until !== until) {
      this.#stored = { until, names: this.#parts.namesWithFiles() };
      this.#closed.clear();
    }
    try {
      return await this.#stored.names;
    } catch (error) {
      this.#stored = undefined;
      throw error;
    }
  }
}

/** Files in the trash or in quarantine were withdrawn from their collection, which decides about them. No peer has those of trials. */
function hiddenAmong(names: readonly string[], known: readonly CollectionConfig[]): readonly string[] {
  const listed = new Set(known.map(({ name }) => name));
  return names.filter((name) => !listed.has(name) && !isShelf(name) && !isCompanionName(name));
}
