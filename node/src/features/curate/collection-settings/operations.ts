/** The operations that create, change and delete collections. */

import Type from "typebox";
import type { CollectionList } from "../../../archive/collections/collection-list.ts";
import { CollectionRulesSchema } from "../../../contract/collections/collection-rules.ts";
import { CollectionDescriptionSchema } from "../../../contract/collections/collection-settings.ts";
import { withoutMetadata } from "../../../contract/collections/image-metadata.ts";
import { checkImage, IMAGE_LIMITS } from "../../../contract/collections/raster-image.ts";
import { type CollectionConfig, publicNameOf } from "../../../contract/settings/collections.ts";
import { pageNameWarning } from "../../../model/collections/page-names.ts";
import { CustodyFieldsSchema } from "../../../model/input/custody-fields.ts";
import { OperationError } from "../../../operations/errors.ts";
import { adminOf, type Call, contributorOf, operationsWith } from "../../../operations/operation.ts";
import { entryRemoved } from "../../../operations/preview.ts";
import { entryOf } from "../../../operations/setting-operations.ts";
import { intoTrash, REMOVAL_FIELDS, withTrash } from "../trash/deletions.ts";
import { changeCollection, checkUnused, previewChange, refusedChange } from "./change-collection.ts";
import { deletionEffects, openingEffects } from "./effects.ts";
import type { FeatureNeeds } from "./needs.ts";
import {
  type CollectionChange,
  CollectionChangeSchema,
  CollectionEntrySchema,
  type CollectionView,
  CollectionViewSchema,
  DescriptionChangeSchema,
  TypedName,
} from "./schemas.ts";

const operation = operationsWith<FeatureNeeds>();

const PATH = "/api/v1/collections/:name";
const OfCollection = Type.Object({ name: TypedName });
const { access: Access, fullText: FullText, quota: Quota, publicName: PublicName } = CollectionChangeSchema.properties;
const OBSTACLES = {
  declared: "this collection can be removed only where it is declared",
  last: "the last collection cannot be deleted",
};
const IMAGE_RULE = `must be a PNG, JPEG or WebP image of at most ${IMAGE_LIMITS.bytes} bytes and ${IMAGE_LIMITS.sidePixels} pixels on each side`;

function viewOf(needs: FeatureNeeds, name: string): CollectionView {
  const { collectionList } = needs;
  const { value, owner } = entryOf(
    needs,
    { kind: "collections", noun: "collection", listedBy: "collection list" },
    name,
  );
  const written = collectionList.asWritten(value);
  const { access, embargoSeconds, exclude, visibilityRules = [], networks = [], fullText = true } = written;
  const { group, custodians = [], holders = "all", copies = {} } = collectionList.namedCustody(value);
  const nameWarning = pageNameWarning(publicNameOf(value));
  return {
    ...{ name, access, embargoSeconds, exclude, visibilityRules, networks, fullText, custodians, holders, copies },
    ...namesOf(value),
    ...(nameWarning !== undefined && { nameWarning }),
    ...(written.quota !== undefined && { quota: written.quota }),
    ...(group !== undefined && { group }),
    description: collectionList.descriptionOf(name),
    owner,
    isClosed: collectionList.isInDoubt(name),
  };
}

export function namesOf(collection: CollectionConfig): Pick<CollectionView, "publicName" | "formerNames"> {
  const publicName = publicNameOf(collection);
  const formerNames = (collection.publicNames ?? []).filter((name) => name !== publicName);
  return { ...(publicName !== collection.name && { publicName }), ...(formerNames.length > 0 && { formerNames }) };
}

/** @returns the collection that had the name; `undefined` if none had it @throws {OperationError} if it is in use */
function formerlyNamed({ collectionList, settings }: FeatureNeeds, publicName: string): string | undefined {
  const collection = collectionList.publicNames.collectionOf(publicName);
  if (settings.get("collections", collection ?? "")?.value.publicName !== publicName) return collection;
  throw refusedChange(`it is the present public name of ${collection}: change or remove that first`);
}

const version = {
  key: "name",
  read: (needs: FeatureNeeds, { name }: { readonly name: string }): CollectionView | undefined =>
    needs.access.has(name) ? viewOf(needs, name) : undefined,
} as const;

/** The rules of a mirror name addresses that its owner hides, and a dark copy's description is shown to nobody. */
function withoutOwnersRules(collection: CollectionConfig): CollectionConfig {
  if (collection.mirror === undefined) return collection;
  const { visibilityRules: _rules, description: _description, ...rest } = collection;
  const { layers: _layers, ...mirror } = collection.mirror;
  return { ...rest, exclude: [], mirror };
}

/** Why a collection cannot be deleted; `undefined` if it can. */
export function deletionObstacle(collectionList: CollectionList, name: string): keyof typeof OBSTACLES | undefined {
  if (collectionList.isDeclared(name)) return "declared";
  return collectionList.all().length === 1 ? "last" : undefined;
}

function changeIn({
  name,
  access,
  fullText,
  quota,
  featured,
  publicName,
}: CollectionChange & { featured?: boolean }): CollectionChange {
  return {
    name,
    ...(access !== undefined && { access }),
    ...(fullText !== undefined && { fullText }),
    ...(quota !== undefined && { quota }),
    ...(publicName !== undefined && { publicName }),
    ...(featured !== undefined && { description: { isFeatured: featured } }),
  };
}

/** A collection in the trash can still be erased. @throws {OperationError} if an erased one is to go into the trash */
function isDone({ collectionList }: FeatureNeeds, name: string, trash: boolean): boolean {
  if (collectionList.isTrashed(name)) return trash;
  const isErased = collectionList.isErased(name);
  if (isErased && trash)
    throw refusedChange("the collection was erased before, so only backups or mirrors can give it back");
  return isErased;
}

function checkDeletable({ access, collectionList }: FeatureNeeds, name: string, { caller }: Call): void {
  const obstacle = deletionObstacle(collectionList, access.manageable(caller, name).name);
  if (obstacle !== undefined) throw refusedChange(OBSTACLES[obstacle]);
}

export const COLLECTION_OPERATIONS = {
  "collection-list": operation.readOnly({
    summary: "All collections and mirrors, with the settings that apply to them",
    description: "Over HTTP, the exclusions and visibility rules of mirrors are left out.",
    output: Type.Array(CollectionEntrySchema),
    run: async ({ settings }, _input, { isLocal }) =>
      settings.entries("collections").map((one) => (isLocal ? one : { ...one, value: withoutOwnersRules(one.value) })),
  }),
  "collection-list-readable": operation.readOnly({
    summary: "The collections that the caller may read",
    output: Type.Array(Type.Pick(CollectionViewSchema, ["name", "access"])),
    role: "reader",
    in: "any-collection",
    run: async (needs, _input, { caller }) =>
      needs.access.allListed(caller).map(({ name, access }) => ({ name, access })),
  }),
  "collection-show": operation.readOnly({
    summary: "The settings of a collection",
    input: OfCollection,
    output: CollectionViewSchema,
    ...adminOf("name"),
    version,
    run: async (needs, { name }) => viewOf(needs, name),
    http: `GET ${PATH}`,
  }),
  "collection-save": operation({
    summary: "Create a collection, or change its settings",
    description:
      "A field that is left out keeps its value, so no restriction is lifted by omission. To lift one, send `[]`, " +
      '`0`, `""`, `"none"` or `"all"`. A new collection needs `access`. Only an administrator of the whole archive creates or ' +
      "features a collection.",
    input: CollectionChangeSchema,
    output: CollectionViewSchema,
    ...adminOf("name"),
    allowsUnknown: "new",
    version,
    run: async (needs, change, call) => {
      await changeCollection(needs, change, call);
      return viewOf(needs, change.name);
    },
    preview: previewChange,
    audit: "by-service",
    http: `PUT ${PATH}`,
  }),
  "collection-add": operation({
    summary: "Create a collection",
    description: "Fails if a collection with other rules has the name.",
    input: CollectionChangeSchema,
    output: Type.Object({
      ...CollectionViewSchema.properties,
      existed: Type.Optional(Type.Boolean({ description: "It was there before, with the same rules" })),
    }),
    version,
    run: async (needs, change, call) => {
      checkUnused(needs, change);
      const existed = needs.access.has(change.name);
      await changeCollection(needs, change, call);
      return { ...viewOf(needs, change.name), ...(existed && { existed }) };
    },
    audit: "by-service",
  }),
  "collection-set": operation({
    summary: "Change some settings of an existing collection",
    input: Type.Object({
      name: TypedName,
      access: Access,
      fields: Type.Optional(CustodyFieldsSchema),
      featured: CollectionDescriptionSchema.properties.isFeatured,
      fullText: FullText,
      quota: Quota,
      publicName: PublicName,
    }),
    output: CollectionViewSchema,
    ...adminOf("name"),
    version,
    run: async (needs, input, call) => {
      await changeCollection(needs, changeIn(input), call, input.fields);
      return viewOf(needs, input.name);
    },
    preview: (needs, input, call) => previewChange(needs, changeIn(input), call, input.fields),
    audit: "by-service",
  }),
  "collection-inherited": operation.readOnly({
    summary: "The rules in force, if a collection keeps restrictions of a backup or of an earlier collection",
    input: OfCollection,
    output: Type.Object({ rules: Type.Optional(CollectionRulesSchema) }),
    run: async (needs, { name }) => {
      const inheritance = needs.services.inheritedRules.of(viewOf(needs, name).name);
      return inheritance === undefined ? {} : { rules: inheritance.rules };
    },
    http: `GET ${PATH}/inherited-rules`,
  }),
  "collection-lift": operation({
    summary: "Lift the restrictions that a collection has inherited from a backup or an earlier collection",
    description: "Its own settings then apply as they are written. Withdrawals stay.",
    input: OfCollection,
    output: Type.Object({ lifted: Type.Optional(Type.String({ description: "Absent if it kept none" })) }),
    run: async (needs, { name }) => {
      const inheritance = needs.services.inheritedRules.of(viewOf(needs, name).name);
      await needs.services.inheritedRules.lift(name);
      return inheritance === undefined ? {} : { lifted: inheritance.summary };
    },
    preview: async (needs, { name }, { caller, signal }) => {
      const { access, collectionList, inheritedRules } = needs;
      if (inheritedRules.of(viewOf(needs, name).name) === undefined) return { canUndo: true };
      const before = access.manageable(caller, name);
      const after = collectionList.overrides.adjusted(collectionList.asWritten(before));
      return openingEffects(needs, before, after, signal);
    },
    audit: ({ name }, { lifted }) =>
      lifted === undefined
        ? undefined
        : {
            action: "change-collection",
            collection: name,
            subject: `inherited restrictions of ${name} lifted: ${lifted}`,
          },
    http: `POST ${PATH}/inherited-rules/lift`,
  }),
  "collection-release-name": operation({
    summary: "Free a former public name of a collection",
    description: "Links with this name stop working, and lead to another collection if one gets the name.",
    input: Type.Object({ name: Type.String({ minLength: 1, maxLength: 63, description: "The former name" }) }),
    output: Type.Boolean({ description: "Whether a collection had it" }),
    run: async (needs, { name }, { author }) => {
      const collection = formerlyNamed(needs, name);
      if (collection !== undefined) await needs.collectionList.publicNames.release(name, collection, author);
      return collection !== undefined;
    },
    preview: async (needs, { name }) =>
      formerlyNamed(needs, name) === undefined ? { canUndo: true } : entryRemoved(`the public name ${name}`),
    audit: ({ name }, hadIt) =>
      hadIt ? { action: "change-collection", collection: "", subject: `public name ${name} released` } : undefined,
    http: { route: "DELETE /api/v1/public-names/:name", status: 204 },
  }),
  "collection-describe": operation({
    summary: "Change the description of a collection",
    description:
      "A field that is left out keeps its value. Only an administrator changes `isSilent`, and only one of the " +
      "whole archive `isFeatured`.",
    input: Type.Object({ name: TypedName, ...DescriptionChangeSchema.properties }),
    output: CollectionDescriptionSchema,
    ...contributorOf("name"),
    version,
    run: async (needs, { name, title, text, language, contact, licence, isFeatured, isSilent }, call) => {
      const given = Object.entries({ title, text, language, contact, licence, isFeatured, isSilent });
      const description = Object.fromEntries(given.filter(([, value]) => value !== undefined));
      await changeCollection(needs, { name, description }, call);
      return needs.collectionList.descriptionOf(name);
    },
    audit: "by-service",
    http: `PATCH ${PATH}/description`,
  }),
  "collection-remove": operation({
    summary: "Delete a collection, with its files, tags and description",
    description:
      "It goes into the trash, unless `erase` is set. The name cannot be used again. The last collection cannot be deleted.",
    input: Type.Object({ name: TypedName, ...REMOVAL_FIELDS }),
    output: Type.Boolean({ description: "`false`: it had been deleted before" }),
    version,
    run: async (needs, { name, ...removal }, call) => {
      const { collectionList } = needs;
      const trash = intoTrash(removal);
      if (isDone(needs, name, trash)) return false;
      if (!collectionList.isTrashedOrErased(name)) checkDeletable(needs, name, call);
      await needs.recovery.prepareDeletion(name);
      if (trash) await collectionList.moveToTrash(needs.access.manageable(call.caller, name), call.author);
      else await collectionList.erase(name, call.author);
      return true;
    },
    preview: async (needs, { name, ...removal }, call) => {
      const trash = intoTrash(removal);
      if (isDone(needs, name, trash)) return { canUndo: needs.collectionList.isTrashed(name) };
      if (!needs.collectionList.isTrashedOrErased(name)) checkDeletable(needs, name, call);
      return withTrash(await deletionEffects(needs, name, call.signal), trash);
    },
    removes: (needs, { name, ...removal }) =>
      isDone(needs, name, intoTrash(removal)) ? [] : [{ collection: name, files: "all" }],
    audit: ({ name, erase }, isDeleted) =>
      isDeleted
        ? { action: erase === true ? "delete-collection" : "trash", collection: name, subject: name }
        : undefined,
    http: { route: `DELETE ${PATH}`, status: 204 },
  }),
  "collection-image-save": operation({
    summary: "Replace the image of a collection",
    input: Type.Object({ name: TypedName, image: Type.String({ description: `In base64. It ${IMAGE_RULE}` }) }),
    ...contributorOf("name"),
    run: async ({ collectionList }, { name, image }, { author }) => {
      const bytes = Buffer.from(image, "base64");
      const checked = checkImage(bytes);
      if ("problem" in checked) throw new OperationError("BAD_PARAMETERS", { field: "/image", problem: IMAGE_RULE });
      await collectionList.images.save(
        name,
        { type: checked.type, bytes: withoutMetadata(checked.type, bytes) },
        author,
      );
    },
    audit: ({ name }) => ({ action: "change-collection", collection: name, subject: `image of ${name}` }),
    http: `PUT ${PATH}/image`,
  }),
  "collection-image-remove": operation({
    summary: "Remove the image of a collection",
    input: OfCollection,
    output: Type.Boolean({ description: "Whether it had one" }),
    ...contributorOf("name"),
    run: async ({ collectionList: { images } }, { name }, { author }) => {
      if (images.hashOf(name) === undefined) return false;
      await images.remove(name, author);
      return true;
    },
    preview: async ({ collectionList: { images } }, { name }) =>
      images.hashOf(name) === undefined ? { canUndo: true } : entryRemoved(`the image of ${name}`),
    audit: ({ name }, hadOne) =>
      hadOne ? { action: "change-collection", collection: name, subject: `image of ${name} removed` } : undefined,
    http: { route: `DELETE ${PATH}/image`, status: 204 },
  }),
  "collection-copy": operation({
    summary: "Copy the files of a collection that stay in place into the archive, or stop that",
    input: Type.Object({ name: TypedName, copy: Type.Boolean({ description: "`false` stops copying" }) }),
    output: Type.Array(Type.String(), { description: "The sources whose files stay in place" }),
    // It changes sources without the limits that the configuration sets for the browser.
    localOnly: true,
    run: async ({ access, settings, changes }, { name, copy }, { caller, author }) => {
      access.overseeable(caller, name);
      const sources = settings
        .entries("sources")
        .filter(({ value }) => value.collection === name && value.inPlace === true);
      if (sources.length === 0) throw refusedChange(`"${name}" has no source whose files stay in place`);
      const changing = sources.filter(({ value }) => (value.copy === true) !== copy);
      const declared = changing.find(({ owner }) => owner !== "user");
      if (declared !== undefined) {
        const where = declared.owner === "operator" ? "spec.ingest of the ArchiveNode" : "the configuration file";
        throw refusedChange(`source ${declared.key} is managed in ${where}: set copy: ${copy} there`);
      }
      for (const { key, value } of changing) {
        await settings.save("sources", { ...value, copy }, author);
        const subject = `${key}: ${copy ? "in place until copied" : "in place"}`;
        await changes.record(author, { action: "save-source", collection: name, subject });
      }
      return sources.map(({ key }) => key);
    },
    audit: "by-service",
  }),
};
