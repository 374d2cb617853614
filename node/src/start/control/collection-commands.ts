/** The commands that create collections, set who may keep them, and restore them from their mirrors. */

import Type, { type Static } from "typebox";
import type { CollectionList } from "../../archive/collections/collection-list.ts";
import type { NameCheck, NameConflict } from "../../archive/collections/new-collection.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { Entry, Settings } from "../../archive/settings/settings.ts";
import { ADMISSION_PROBLEMS, type CollectionHolders } from "../../contract/collection-holders.ts";
import { rulesOf } from "../../contract/collection-rules.ts";
import { collectionProblem } from "../../contract/collection-settings.ts";
import { MAX_HOLDERS } from "../../contract/custody.ts";
import { IndexingSchema, indexingOf } from "../../contract/indexing.ts";
import type { RestoreStatus } from "../../contract/restore-status.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import {
  CustodyFieldsSchema,
  type CustodyProblem,
  custodyText,
  withCustodyFields,
} from "../../contract/settings/custody-fields.ts";
import { Sha256Hex } from "../../contract/sha256.ts";
import type { Holders } from "../../federation/mirrors/owner/holders.ts";
import type { Recovery } from "../../federation/mirrors/recovery/recovery.ts";
import { ControlError } from "../../operations/errors.ts";

export interface OwnCollections {
  readonly settings: Pick<Settings, "entries" | "get" | "save">;
  readonly collectionList: Pick<CollectionList, "descriptionOf" | "describe" | "checkOwn" | "asWritten">;
  readonly nameConflictOf: NameCheck;
  readonly recovery: Pick<Recovery, "restoreFrom" | "status" | "end" | "reopen">;
  readonly holders: Pick<Holders, "report" | "admit">;
  readonly isTrusted: (nodeId: string) => boolean;
  readonly changes: Pick<AuditLogService, "record">;
}

export interface CollectionContext {
  /** Throws if no node runs. */
  readonly ownCollections: () => OwnCollections;
}

const Name = Type.String({ minLength: 1, maxLength: 63 });

export const COLLECTION_SCHEMAS = {
  "collection-list": Type.Object({}),
  "collection-add": Type.Object({
    name: Name,
    access: Type.Enum(["Public", "Federation", "Private"]),
    ...IndexingSchema.properties,
  }),
  "collection-set": Type.Object({
    name: Name,
    fields: CustodyFieldsSchema,
    featured: Type.Optional(Type.Boolean()),
    ...IndexingSchema.properties,
  }),
  "collection-copy": Type.Object({ name: Name, copy: Type.Boolean() }),
  "collection-restore": Type.Object({ address: Type.String({ maxLength: 2048 }), nodeId: Type.Optional(Sha256Hex) }),
  "collection-holders": Type.Object({ name: Name }),
  "collection-admit": Type.Object({ name: Name, peer: Sha256Hex }),
  "collection-reopen": Type.Object({ name: Name }),
  "collection-restores": Type.Object({}),
  "collection-end-restore": Type.Object({ name: Name }),
} as const;

export interface CollectionResults {
  readonly "collection-list": readonly Entry<CollectionConfig>[];
  readonly "collection-add": null;
  readonly "collection-set": null;
  /** The sources that were changed. */
  readonly "collection-copy": readonly string[];
  /** The collections that the mirrors keep. */
  readonly "collection-restore": readonly string[];
  readonly "collection-restores": readonly RestoreStatus[];
  readonly "collection-end-restore": null;
  readonly "collection-holders": CollectionHolders;
  readonly "collection-admit": null;
  readonly "collection-reopen": null;
}

type Run<C extends keyof CollectionResults> = (
  context: CollectionContext,
  params: Static<(typeof COLLECTION_SCHEMAS)[C]>,
  signal: AbortSignal,
) => Promise<CollectionResults[C]>;

const PROBLEMS: Readonly<Record<CustodyProblem, string>> = {
  untrusted: "a custodian must be a trusted peer; see archive-node peer list",
  "too-many": `name at most ${MAX_HOLDERS} custodians and as many holders`,
  "not-a-number": "a number of copies is a whole number from 1 to 100",
  decreasing: "the minimum, target and maximum number of copies must not decrease",
};

const NAME_PROBLEMS: Readonly<Record<NameConflict | "name-invalid" | "name-reserved", string>> = {
  "name-invalid": "a name has lowercase letters, digits, - and _, and starts and ends with a letter or digit",
  "name-reserved": "this name is reserved; choose another one",
  "name-taken": "a collection with this name exists already",
  "name-deleted": "a deleted collection had this name; choose another one",
  "name-has-files":
    "files of an earlier collection with this name are still stored, and may be restricted; choose another name, " +
    "or add --access Private and review them",
};

export const COLLECTION_COMMANDS: { readonly [C in keyof CollectionResults]: Run<C> } = {
  "collection-list": async ({ ownCollections }) => ownCollections().settings.entries("collections"),
  "collection-add": async ({ ownCollections }, { name, access, ...indexing }, signal) => {
    const { settings, nameConflictOf, changes } = ownCollections();
    const rules = { access, embargoSeconds: 0, exclude: [] };
    const kind = collectionProblem(name, rules)?.kind ?? (await nameConflictOf(name, rules, signal));
    if (kind !== undefined) {
      const known: Readonly<Record<string, string>> = NAME_PROBLEMS;
      throw new ControlError("BAD_COLLECTION_CHANGE", { problem: known[kind] ?? kind });
    }
    await settings.save("collections", { name, ...rules, ...indexingOf(indexing) }, "");
    await changes.record("", { action: "make-collection", collection: name, subject: `${name}: ${access}` });
    return null;
  },
  "collection-set": async ({ ownCollections }, { name, fields, fullText, featured }) => {
    const { settings, isTrusted, changes } = ownCollections();
    const entry = settings.get("collections", name)?.value;
    if (entry === undefined) throw new ControlError("COLLECTION_UNKNOWN", { collection: name });
    const custody = withCustodyFields(entry, fields, isTrusted);
    if (typeof custody === "string") throw new ControlError("BAD_COLLECTION_CHANGE", { problem: PROBLEMS[custody] });
    // A description can also be changed for a collection of the configuration file, which the rest cannot.
    if (featured !== undefined && fullText === undefined && Object.keys(fields).length === 0)
      return feature(ownCollections(), name, featured);
    const indexing = indexingOf({ fullText: fullText ?? entry.fullText });
    const rules = rulesOf(ownCollections().collectionList.asWritten(entry));
    await settings.save("collections", { name, ...rules, ...custody, ...indexing }, "");
    const switched = fullText === undefined ? "" : `, full text ${fullText ? "on" : "off"}`;
    const subject = `${name}: ${custodyText(custody)}${switched}`;
    await changes.record("", { action: "change-collection", collection: name, subject });
    return featured === undefined ? null : feature(ownCollections(), name, featured);
  },
  "collection-copy": async ({ ownCollections }, { name, copy }) => {
    const { settings, changes } = ownCollections();
    if (settings.get("collections", name) === undefined)
      throw new ControlError("COLLECTION_UNKNOWN", { collection: name });
    const sources = settings
      .entries("sources")
      .filter(({ value }) => value.collection === name && value.inPlace === true);
    const changing = sources.filter(({ value }) => (value.copy === true) !== copy);
    const declared = changing.find(({ owner }) => owner !== "user");
    if (sources.length === 0)
      throw new ControlError("BAD_COLLECTION_CHANGE", { problem: `"${name}" has no source whose files stay in place` });
    if (declared !== undefined) {
      const where = declared.owner === "operator" ? "spec.ingest of the ArchiveNode" : "the configuration file";
      throw new ControlError("BAD_COLLECTION_CHANGE", {
        problem: `source ${declared.key} is managed in ${where}: set copy: ${copy} there`,
      });
    }
    for (const { key, value } of changing) {
      await settings.save("sources", { ...value, copy }, "");
      const subject = `${key}: ${copy ? "in place until copied" : "in place"}`;
      await changes.record("", { action: "save-source", collection: name, subject });
    }
    return sources.map(({ key }) => key);
  },
  "collection-restore": async ({ ownCollections }, mirror, signal) =>
    ownCollections().recovery.restoreFrom(mirror, "", signal),
  "collection-restores": async ({ ownCollections }, _params, signal) => ownCollections().recovery.status(signal),
  "collection-holders": async ({ ownCollections }, { name }, signal) =>
    ownCollections().holders.report(ownEntry(ownCollections(), name), signal),
  "collection-admit": async ({ ownCollections }, { name, peer }) => {
    const problem = await ownCollections().holders.admit(ownEntry(ownCollections(), name), peer, "");
    if (problem === undefined) return null;
    throw new ControlError("BAD_COLLECTION_CHANGE", { problem: ADMISSION_PROBLEMS[problem] });
  },
  "collection-reopen": async ({ ownCollections }, { name }) => {
    if (await ownCollections().recovery.reopen(name, "")) return null;
    throw new ControlError("BAD_COLLECTION_CHANGE", { problem: `"${name}" is not waiting for a lost record` });
  },
  "collection-end-restore": async ({ ownCollections }, { name }) => {
    if (await ownCollections().recovery.end(name)) return null;
    throw new ControlError("BAD_COLLECTION_CHANGE", { problem: `no restore of "${name}" is waiting for files` });
  },
};

function ownEntry({ settings, collectionList }: OwnCollections, name: string): CollectionConfig {
  const entry = settings.get("collections", name)?.value;
  if (entry === undefined) throw new ControlError("COLLECTION_UNKNOWN", { collection: name });
  collectionList.checkOwn(name);
  return entry;
}

async function feature({ collectionList, changes }: OwnCollections, name: string, isOn: boolean): Promise<null> {
  collectionList.checkOwn(name);
  const { isFeatured: _isFeatured, ...description } = collectionList.descriptionOf(name);
  await collectionList.describe(name, { ...description, ...(isOn && { isFeatured: true }) }, "");
  const subject = `${name}: ${isOn ? "featured" : "not featured"}`;
  await changes.record("", { action: "change-collection", collection: name, subject });
  return null;
}
