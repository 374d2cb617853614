/**
 * The collections of the archive: those of its configuration, and those that people made while it runs. Only the latter can be changed here.
 * Any of them can have a description and an image.
 */
import { createHash } from "node:crypto";
import {
  type CollectionDescription,
  CollectionDescriptionSchema,
  type CollectionRules,
  CollectionRulesSchema,
  NO_DESCRIPTION,
} from "../../contract/collection-settings.ts";
import type { CollectionConfig } from "../../contract/config-schema.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { surt } from "../captures/surt.ts";
import type { CachedEdits, EditService } from "../edits/edits.ts";
import { excludedCaptures, isHidden } from "../withdrawals/hidden-captures.ts";
import { CollectionImages } from "./collection-images.ts";

const RULES = "collection";
const DESCRIPTION = "collection-description";
const areRules = lazyValidator(CollectionRulesSchema);
const isDescription = lazyValidator(CollectionDescriptionSchema);

/** `embargo`: captures that are younger are not shown. Nothing is said about whether there are any. */
export type Restriction = { readonly kind: "excluded" } | { readonly kind: "embargo"; readonly seconds: number };

export class CollectionList {
  readonly images: CollectionImages;
  readonly #declared: readonly CollectionConfig[];
  readonly #edits: Pick<EditService, "write">;
  readonly #made: CachedEdits;
  readonly #descriptions: CachedEdits;
  #all: readonly CollectionConfig[];
  /** Changes with the rules of the collections that people made, and is the same at all members of an archive. */
  digest = "";

  /** @param edits - of an archive that has not started */
  constructor(declared: readonly CollectionConfig[], edits: Pick<EditService, "write" | "get" | "cached">) {
    this.images = new CollectionImages(edits);
    this.#declared = declared;
    this.#all = declared;
    this.#edits = edits;
    this.#descriptions = edits.cached(DESCRIPTION);
    this.#made = edits.cached(RULES);
    this.#made.onChange(() => this.#read());
  }

  /** In the order of the configuration, then by name. It is the same list until something changes. */
  readonly all = (): readonly CollectionConfig[] => this.#all;

  /** Whether the configuration has it, so that it is changed there. */
  isDeclared(name: string): boolean {
    return this.#declared.some((collection) => collection.name === name);
  }

  descriptionOf(name: string): CollectionDescription {
    const value = this.#descriptions.get(name)?.value;
    return isDescription(value) ? value : NO_DESCRIPTION;
  }

  /** The restriction that readers are shown when a URL has no visible captures. */
  restrictionOf(names: readonly string[], url: string): Restriction | undefined {
    const urlkey = surt(url);
    const telling = this.#all.filter(({ name }) => names.includes(name) && this.descriptionOf(name).isSilent !== true);
    const isExcluded = telling.some(({ exclude }) => isHidden(excludedCaptures(exclude), urlkey, undefined));
    if (isExcluded) return { kind: "excluded" };
    const embargoSeconds = Math.max(0, ...telling.map((collection) => collection.embargoSeconds));
    return embargoSeconds === 0 ? undefined : { kind: "embargo", seconds: embargoSeconds };
  }

  /** Makes a collection, or changes one that was made here. @throws {StorageError} */
  async save(
    name: string,
    { access, embargoSeconds, exclude, networks = [] }: CollectionRules,
    author: string,
  ): Promise<void> {
    if (this.isDeclared(name)) throw new Error(`the collection ${name} can be changed only in the configuration`);
    const value = { access, embargoSeconds, exclude, ...(networks.length === 0 ? {} : { networks }) };
    await this.#edits.write({ kind: RULES, key: name, value, collection: name, author });
  }

  /** @throws {StorageError} */
  async describe(name: string, value: CollectionDescription, author: string): Promise<void> {
    await this.#edits.write({ kind: DESCRIPTION, key: name, value, collection: name, author });
  }

  #read(): void {
    const made = this.#made
      .all()
      .flatMap(({ key, value }) => (areRules(value) && !this.isDeclared(key) ? [{ ...value, name: key }] : []))
      .toSorted((one, other) => (one.name < other.name ? -1 : 1));
    this.#all = [...this.#declared, ...made];
    this.digest = made.length === 0 ? "" : createHash("sha256").update(JSON.stringify(made)).digest("base64url");
  }
}
