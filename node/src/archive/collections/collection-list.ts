/** The collections of the settings model, with their descriptions and images. */

import { hash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import Type from "typebox";
import { type CollectionCosts, costsOf } from "../../contract/collections/collection-costs.ts";
import {
  CLOSED_RULES,
  type CollectionRules,
  fromStoredRules,
  rulesOf,
  storedRules,
  stricterRules,
  tightened,
} from "../../contract/collections/collection-rules.ts";
import {
  type CollectionDescription,
  CollectionDescriptionSchema,
  NO_DESCRIPTION,
} from "../../contract/collections/collection-settings.ts";
import { isCompanionName } from "../../contract/collections/companion-name.ts";
import { type Custody, custodyOf } from "../../contract/collections/custody.ts";
import { canonicalJson } from "../../contract/cryptography/canonical-json.ts";
import { literalId } from "../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { COLLECTIONS, CollectionConfigSchema, DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { CollectionCause } from "../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { surt } from "../captures/surt.ts";
import { type Explanation, explainVisibility } from "../catalog/access.ts";
import { ruleSetOf } from "../catalog/rule-set.ts";
import type { CachedEdits, EditService } from "../edits/edits.ts";
import { AccessError } from "../errors.ts";
import { areRulesInDoubt } from "../lifecycle/closing-reasons.ts";
import {
  type CollectionState,
  collectionLifecycle,
  describeCollection,
  type Lifecycle,
  type StoredCollection,
} from "../lifecycle/describe-collection.ts";
import { decodeEntry, encodeEntry, withErasedSettings } from "../lifecycle/stored-entry.ts";
import { CollectionHandovers } from "../lifecycle/stored-handovers.ts";
import type { MirrorState } from "../lifecycle/stored-mirror.ts";
import type { Settings } from "../settings/settings.ts";
import { editOf } from "../settings/user-entries.ts";
import type { Hiding } from "../withdrawals/hidden-captures.ts";
import { CollectionImages } from "./collection-images.ts";
import { CollectionOverrides } from "./collection-overrides.ts";
import { type DeclaredDescription, followingDeclared, overriddenFields, withDeclared } from "./declared-description.ts";
import { PublicNames } from "./public-names.ts";

export const DESCRIPTION = "collection-description";
/** `declared`: the description in the collection's entry when this was stored. Earlier releases have not stored it. */
const isDescription = lazyValidator(
  Type.Object({ ...CollectionDescriptionSchema.properties, declared: CollectionConfigSchema.properties.description }),
);

/** `embargo`: captures that are younger are not shown. Nothing is said about whether there are any. */
export type Restriction = { readonly kind: "excluded" } | { readonly kind: "embargo"; readonly seconds: number };

interface TrashedCollection {
  readonly name: string;
  /** RFC 3339. */
  readonly deletedAt: string;
  /** The settings that it gets back. */
  readonly former: CollectionConfig;
  /** Its settings, with rules that show nothing. */
  readonly closed: CollectionConfig;
}

export class CollectionList {
  readonly images: CollectionImages;
  readonly overrides: CollectionOverrides;
  readonly handovers: CollectionHandovers;
  readonly publicNames: PublicNames;
  /** By name. Held while a collection or a part of it is erased, and while its deletion is undone. */
  readonly erasing = new Semaphore();
  readonly #settings: Settings;
  readonly #edits: Pick<EditService, "write" | "presentId">;
  readonly #mirrorOf: (name: string) => MirrorState | undefined;
  readonly #descriptions: CachedEdits;
  readonly #stored: CachedEdits;
  #trashed: { readonly of?: ReadonlySet<string>; readonly list: readonly TrashedCollection[] } = { list: [] };
  #digest = { of: [] as readonly CollectionConfig[], text: "" };

  /** @param edits - of an archive that has not started */
  constructor(
    settings: Settings,
    edits: Pick<EditService, "write" | "get" | "cached" | "presentId">,
    mirrorOf: (name: string) => MirrorState | undefined,
  ) {
    this.images = new CollectionImages(edits);
    this.publicNames = new PublicNames(settings, edits);
    this.overrides = new CollectionOverrides(settings, edits);
    this.handovers = new CollectionHandovers(edits);
    this.#settings = settings;
    this.#edits = edits;
    this.#mirrorOf = mirrorOf;
    this.#descriptions = edits.cached(DESCRIPTION);
    this.#stored = edits.cached(COLLECTIONS.editKind);
  }

  /** In the order of the configuration, then by name. It is the same list until something changes. */
  readonly all = (): readonly CollectionConfig[] => this.#settings.list("collections");

  /** The entry without what `overrides` derive. Changes of its settings start from this. */
  asWritten(collection: CollectionConfig): CollectionConfig {
    const { name, mirror } = collection;
    const owner = mirror === undefined ? this.#settings.get("collections", name)?.owner : undefined;
    return (owner && this.#settings.of(owner, "collections")?.get(name)) ?? collection;
  }

  /** The custody that applies, without what follows from the collection's group. Changes of it start from this. */
  namedCustody(collection: CollectionConfig): Custody {
    const { group, custodians = [], placement, copies: _copies, ...others } = collection;
    if (group === undefined) return custodyOf(collection);
    const { copies } = this.asWritten(collection);
    const named = custodians.filter((nodeId) => placement?.custodians?.includes(literalId(nodeId)) !== true);
    return custodyOf({ ...others, group, custodians: named, ...(copies && { copies }) });
  }

  /** Decides what may be copied into a collection. One that is closed for now will show its files later. */
  readonly allAsWritten = (): readonly CollectionConfig[] => this.all().map((one) => this.asWritten(one));

  /** The collections that are closed only for a few seconds after a failover, as they will be when they open. */
  readonly opening = (): readonly CollectionConfig[] =>
    this.overrides.marks.opening().flatMap((name) => {
      const entry = this.#settings.get("collections", name)?.value;
      return entry === undefined || entry.mirror !== undefined ? [] : { ...entry, ...rulesOf(this.asWritten(entry)) };
    });

  /** The collections that are not mirrors. */
  own(): readonly CollectionConfig[] {
    return this.all().filter(({ mirror }) => mirror === undefined);
  }

  /** For changes that do not pass `AccessPolicy`. @throws {AccessError} `COLLECTION_READ_ONLY` */
  checkOwn(name: string): void {
    if (this.#settings.get("collections", name)?.value.mirror === undefined) return;
    throw new AccessError("COLLECTION_READ_ONLY", { collection: name });
  }

  /** Changes with the rules of the collections, and is the same at all members of an archive. */
  get digest(): string {
    const all = this.all();
    if (all !== this.#digest.of) this.#digest = { of: all, text: hash("sha256", canonicalJson(all), "base64url") };
    return this.#digest.text;
  }

  /** Whether users cannot change it, because it has another owner. */
  isDeclared(name: string): boolean {
    return (this.#settings.get("collections", name)?.owner ?? "user") !== "user";
  }

  /** The collections of other owners than users. They are not in the journal. */
  declared(): readonly CollectionConfig[] {
    return this.all().flatMap((one) => (this.isDeclared(one.name) ? this.asWritten(one) : []));
  }

  /** Whether a capture of this URL and time would be shown, and why. */
  explain(
    collection: CollectionConfig,
    { url, timestamp }: { readonly url: string; readonly timestamp: string },
    now: Date,
    withdrawn: Hiding | undefined,
  ): Explanation {
    return explainVisibility(collection, { urlkey: surt(url), timestamp }, now, withdrawn);
  }

  /** The names of deleted collections, also of those in the trash. No other collection can have them. */
  deleted(): readonly string[] {
    return [...this.#settings.reserved("collections")];
  }

  /** Whether no new collection or mirror can have the name: it is that of a deleted one or a trial, or a public name. */
  isReserved(name: string): boolean {
    if (isCompanionName(name)) return true;
    return this.#settings.reserved("collections").has(name) || this.publicNames.collectionOf(name) !== undefined;
  }

  stateOf(name: string): CollectionState {
    return describeCollection({ ...this.#storedAbout(name), handover: this.handovers.of(name) });
  }

  /** The lifecycle alone is cheaper than `stateOf`, which validates the stored handover. */
  lifecycleOf(name: string): Lifecycle {
    return collectionLifecycle(this.#storedAbout(name));
  }

  #storedAbout(name: string): Omit<StoredCollection, "handover"> {
    const hasTombstone = this.#settings.reserved("collections").has(name);
    return {
      entry: this.#settings.get("collections", name)?.value,
      hasTombstone,
      trashedAt: hasTombstone ? this.trashed().find((one) => one.name === name)?.deletedAt : undefined,
      marks: this.overrides.marks.reasonsOf(name),
      mirror: this.#mirrorOf(name),
    };
  }

  isTrashed(name: string): boolean {
    return this.lifecycleOf(name).is === "trashed";
  }

  isErased(name: string): boolean {
    return this.lifecycleOf(name).is === "erased";
  }

  isTrashedOrErased(name: string): boolean {
    const { is } = this.lifecycleOf(name);
    return is === "trashed" || is === "erased";
  }

  /** Whether the collection's latest rules may be lost. That can also be true after its deletion. */
  isInDoubt(name: string): boolean {
    return areRulesInDoubt(this.lifecycleOf(name).reasons);
  }

  /**
   * Whether the archive has replaced the rules of its own collection with ones that hide everything, so that an administrator
   * must set them again. A declaration or a handover can have the same rules, but changes them by itself.
   */
  needsNewRules(name: string): boolean {
    if (!this.lifecycleOf(name).reasons.includes("unknown")) return false;
    return this.stateOf(name).role === "owner" && !this.isDeclared(name) && !this.isReservedForHandover(name);
  }

  /** Whether a mirror will get this name when its owner has handed the collection over. */
  isReservedForHandover(name: string): boolean {
    return this.handovers.names().some((mirror) => this.stateOf(mirror).handover?.takingAs === name);
  }

  trashed(): readonly TrashedCollection[] {
    const deleted = this.#settings.reserved("collections");
    if (deleted !== this.#trashed.of) {
      const list = [...deleted].flatMap((name) => trashedEntry(name, this.#stored.get(name)?.value) ?? []);
      this.#trashed = { of: deleted, list };
    }
    return this.#trashed.list;
  }

  /** Those in the trash show nothing. Decisions about the answers of peers need `HiddenCollections`. */
  readonly withTrashed = (): readonly CollectionConfig[] => {
    const trashed = this.trashed();
    return trashed.length === 0
      ? this.all()
      : [...this.all(), ...trashed.map(({ closed }) => this.overrides.withPlacement(closed))];
  };

  /** For takedowns, which must reach a collection in the trash as if it were restored. It grants nothing. */
  readonly asIfRestored = (): readonly CollectionConfig[] => [
    ...this.all(),
    ...this.trashed().map(({ former }) => this.overrides.withPlacement(former)),
  ];

  /** The same with the erased collections whose last settings are known, because mirrors can give them back. */
  readonly asIfRecovered = (): readonly CollectionConfig[] => [
    ...this.asIfRestored(),
    ...this.deleted().flatMap((name) => {
      const { entry } = this.beforeErasure(name);
      return entry === undefined ? [] : { ...entry, name };
    }),
  ];

  /** Removes a collection of users from the list, and keeps all that it has. @throws {StorageError} */
  async moveToTrash(collection: CollectionConfig, author: string): Promise<void> {
    const stored = storedRules(this.asWritten(collection));
    const value = encodeEntry({ is: "trashed", trashedAt: wholeSeconds(new Date()), stored });
    await this.#edits.write({ ...editOf("collections", collection.name, null, author), value });
  }

  /** @returns false if it is not in the trash @throws {StorageError} */
  async restore(name: string): Promise<boolean> {
    using _turn = await this.erasing.acquire(name);
    const trashed = this.#inTrash(name);
    if (trashed === undefined) return false;
    await this.#edits.write({ ...editOf("collections", name, null, ""), value: trashed.stored });
    return true;
  }

  /** Deletes a collection of users for good, also from the trash. @throws {SettingsError} {StorageError} */
  async erase(name: string, author: string): Promise<void> {
    using _turn = await this.erasing.acquire(name);
    await this.#erase(name, author);
  }

  /**
   * @param deletedAt - spares a collection that was restored and deleted again since
   * @returns false if it is not in the trash @throws {StorageError}
   */
  async eraseFromTrash(name: string, author: string, deletedAt?: string): Promise<boolean> {
    using _turn = await this.erasing.acquire(name);
    const trashed = this.#inTrash(name);
    if (trashed === undefined || (deletedAt ?? trashed.trashedAt) !== trashed.trashedAt) return false;
    await this.#erase(name, author);
    return true;
  }

  #inTrash(name: string): { readonly stored: unknown; readonly trashedAt: string } | undefined {
    const entry = decodeEntry(this.#stored.get(name)?.value);
    return entry.is === "trashed" ? entry : undefined;
  }

  async #erase(name: string, author: string): Promise<void> {
    this.#settings.checkOwner("collections", name);
    const entry = this.#settings.get("collections", name)?.value;
    const trashed = this.#inTrash(name);
    const stored = entry ? storedRules(this.asWritten(entry)) : trashed?.stored;
    const isFeatured = this.descriptionOf(name).isFeatured === true;
    const value = encodeEntry({ is: "erased", stored, isFeatured, trashedAt: trashed?.trashedAt });
    await this.#edits.write({ ...editOf("collections", name, null, author), value });
  }

  /** The last settings of an erased collection. Its record for mirrors lacks some, and may be older. */
  beforeErasure(name: string): { readonly entry: ReturnType<typeof fromStoredRules>; readonly isFeatured: boolean } {
    const last = decodeEntry(this.#stored.get(name)?.value);
    if (last.is !== "erased") return { entry: undefined, isFeatured: false };
    return { entry: fromStoredRules(last.stored), isFeatured: last.isFeatured };
  }

  /** Adds restrictions to `beforeErasure`. The time of the erasure stays. Hold `erasing`. @throws {StorageError} */
  async restrictErased(name: string, required: CollectionRules & Custody): Promise<void> {
    const [edit, { entry }] = [this.#stored.get(name), this.beforeErasure(name)];
    const stricter = entry === undefined ? required : tightened(entry, required, this.#edits.presentId);
    if (edit === undefined || stricter === undefined) return;
    await this.#edits.write({ ...edit, value: withErasedSettings(edit.value, storedRules(stricter)) });
  }

  /** Since when an erased collection has been out of the list, also in the trash. RFC 3339. */
  absentSince(name: string): string {
    const { value, editedAt = 0 } = this.#stored.get(name) ?? {};
    const last = decodeEntry(value);
    return (last.is === "erased" ? last.trashedAt : undefined) ?? wholeSeconds(new Date(editedAt));
  }

  /**
   * Removes the entries of users that those of the operator have replaced, so that deleting an object hides its
   * collection. The files and all else stay.
   *
   * @throws {StorageError}
   */
  async removeReplaced(): Promise<void> {
    const own = [...(this.#settings.of("user", "collections")?.keys() ?? [])];
    const replaced = own.filter((name) => this.#settings.get("collections", name)?.owner === "operator");
    const removals = replaced.map((name) => ({ ...editOf("collections", name, null, ""), value: null }));
    if (removals.length > 0) await this.#edits.write(...removals);
  }

  /** Declared collections that would show more if their declaration were removed. */
  unprotected(): readonly string[] {
    return this.declared().flatMap(({ name }) => (this.#protected(name) === undefined ? [] : name));
  }

  /** Adds the restrictions of a declared collection to the entry that it overrides. @throws {StorageError} */
  async protect(name: string): Promise<void> {
    const rules = this.#protected(name);
    if (rules !== undefined) await this.#edits.write(editOf("collections", name, { name, ...rules }, ""));
  }

  #protected(name: string): CollectionRules | undefined {
    const { value: declared, owner } = this.#settings.get("collections", name) ?? {};
    if (owner === "operator") return undefined;
    const builtIn = name === DEFAULT_COLLECTION.name ? DEFAULT_COLLECTION : undefined;
    const overridden = this.#settings.of("user", "collections")?.get(name) ?? builtIn;
    if (declared === undefined || overridden === undefined) return undefined;
    const rules = tightened(overridden, this.asWritten(declared), this.#edits.presentId);
    // Rules that exceed the limits together become a closed collection, which is stored once.
    const stored = { ...rulesOf(overridden), ...custodyOf(overridden), ...costsOf(overridden) };
    return isDeepStrictEqual(rules, stored) ? undefined : rules;
  }

  /** With the image. @throws {StorageError} */
  async removeDescription(name: string): Promise<void> {
    if (this.images.hashOf(name) !== undefined) await this.images.remove(name, "");
    if (this.#descriptions.get(name) === undefined) return;
    await this.#edits.write({ kind: DESCRIPTION, key: name, value: null, collection: name, author: "" });
  }

  descriptionOf(name: string): CollectionDescription {
    const value = this.#descriptions.get(name)?.value;
    const now = this.#declaredDescription(name);
    if (!isDescription(value)) return withDeclared(NO_DESCRIPTION, now ?? {});
    const { declared: before, ...saved } = value;
    return before && now ? followingDeclared(saved, before, now) : saved;
  }

  /** @returns `undefined` unless the configuration file or the operator declares the collection */
  #declaredDescription(name: string): DeclaredDescription | undefined {
    const { owner, value } = this.#settings.get("collections", name) ?? {};
    return owner === "file" || owner === "operator" ? (value?.description ?? {}) : undefined;
  }

  /** What stands in for an invalid entry may lack its description. That must not be stored as a declared change. */
  #invalid(): ReadonlySet<string> {
    return new Set(this.#settings.problems().flatMap(({ kind, key }) => (kind === "collections" ? key : [])));
  }

  /** What the description would be with all declared fields; `undefined` if it has them. */
  descriptionAsDeclared(name: string): CollectionDescription | undefined {
    const [description, declared] = [this.descriptionOf(name), this.#declaredDescription(name) ?? {}];
    return overriddenFields(description, declared).length === 0 ? undefined : withDeclared(description, declared);
  }

  readonly descriptionNotes = (): readonly CollectionCause[] =>
    this.all().flatMap(({ name: collection }) => {
      const declared = this.#declaredDescription(collection);
      const fields = declared === undefined ? [] : overriddenFields(this.descriptionOf(collection), declared);
      const cause =
        `the description of the collection ${collection} was changed in the archive, and differs from the declared one in ` +
        `${fields.join(", ")}: change or remove that in the declaration, or restore it on the settings page of the collection`;
      return fields.length === 0 ? [] : { collection, cause };
    });

  /** Stores the changes of declared descriptions, so that undoing one brings no older text back. @throws {StorageError} */
  async followDeclaredDescriptions(): Promise<void> {
    const invalid = this.#invalid();
    const edits = this.#descriptions.all().flatMap((edit) => {
      const declared = invalid.has(edit.key) ? undefined : this.#declaredDescription(edit.key);
      if (!declared || !isDescription(edit.value) || isDeepStrictEqual(edit.value.declared, declared)) return [];
      const { editedAt, ...untimed } = edit;
      const value = { ...this.descriptionOf(edit.key), declared };
      // Noting the first one changes nothing, so it must not count as the later change in a merge.
      return { ...untimed, value, ...(edit.value.declared === undefined && { editedAt }) };
    });
    if (edits.length > 0) await this.#edits.write(...edits);
  }

  /** The restriction that readers are shown when a URL has no visible captures. */
  restrictionOf(names: readonly string[], url: string): Restriction | undefined {
    const urlkey = surt(url);
    const telling = this.all().filter(({ name }) => names.includes(name) && this.descriptionOf(name).isSilent !== true);
    const isExcluded = telling.some((collection) => ruleSetOf(collection, new Date()).excludes(urlkey, undefined));
    if (isExcluded) return { kind: "excluded" };
    const embargoSeconds = Math.max(0, ...telling.map((collection) => collection.embargoSeconds));
    return embargoSeconds === 0 ? undefined : { kind: "embargo", seconds: embargoSeconds };
  }

  /**
   * Creates a collection, or changes one that users own.
   *
   * @param rules - without `fullText` or `quota`, that setting stays as it is
   * @param custody - by default, it stays as it is
   * @throws {SettingsError}
   * @throws {StorageError}
   */
  async save(
    name: string,
    rules: CollectionRules & Parameters<typeof costsOf>[0],
    author: string,
    custody?: Custody,
  ): Promise<void> {
    const current = this.#settings.get("collections", name)?.value;
    const kept = {
      ...custodyOf(custody ?? (current ? this.namedCustody(current) : {})),
      ...costsOf({ ...current, ...rules }),
    };
    await this.#settings.save("collections", { name, ...rulesOf(rules), ...kept }, author);
  }

  /** @throws {StorageError} */
  async describe(name: string, description: CollectionDescription, author: string): Promise<void> {
    const declared = this.#declaredDescription(name) ?? {};
    const value = { ...description, ...(!this.#invalid().has(name) && { declared }) };
    await this.#edits.write({ kind: DESCRIPTION, key: name, value, collection: name, author });
  }
}

function trashedEntry(name: string, value: unknown): TrashedCollection | undefined {
  const trashed = decodeEntry(value);
  if (trashed.is !== "trashed") return undefined;
  const before: CollectionRules & Custody & CollectionCosts = fromStoredRules(trashed.stored) ?? CLOSED_RULES;
  const closed = { name, ...stricterRules(before, CLOSED_RULES), ...custodyOf(before), ...costsOf(before) };
  return { name, deletedAt: trashed.trashedAt, former: { ...before, name }, closed };
}
