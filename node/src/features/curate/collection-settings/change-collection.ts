/** Checks and stores a change of a collection's settings, and writes its entries to the audit log. */

import { isDeepStrictEqual } from "node:util";
import { requireRole } from "../../../archive/access.ts";
import type { NameConflict } from "../../../archive/collections/new-collection.ts";
import {
  type HasFiles,
  PUBLIC_NAME_REFUSALS,
  type PublicNameRefusal,
} from "../../../archive/collections/public-names.ts";
import { type CollectionCosts, costsOf } from "../../../contract/collections/collection-costs.ts";
import { type CollectionRules, rulesOf } from "../../../contract/collections/collection-rules.ts";
import {
  type CollectionDescription,
  type CollectionProblem,
  collectionProblem,
} from "../../../contract/collections/collection-settings.ts";
import { type Custody, MAX_HOLDERS } from "../../../contract/collections/custody.ts";
import { sizeText } from "../../../contract/input/size-input.ts";
import { type CollectionConfig, publicNameOf } from "../../../contract/settings/collections.ts";
import { DAY_SECONDS } from "../../../contract/time-units.ts";
import {
  COPY_FIELDS,
  type CustodyFields,
  type CustodyProblem,
  custodyText,
  withCustodyFields,
} from "../../../model/input/custody-fields.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Call, Previewed } from "../../../operations/operation.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { changeEffects, creationEffects } from "./effects.ts";
import type { FeatureNeeds } from "./needs.ts";
import type { CollectionChange, DescriptionChange } from "./schemas.ts";
import { custodianTest } from "./trusted-peers.ts";

type Rules = CollectionRules & CollectionCosts;

export const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };

const PROBLEMS: Readonly<Record<CustodyProblem | NameConflict | PublicNameRefusal, string>> = {
  ...PUBLIC_NAME_REFUSALS,
  "unknown-group": "this archive is in no group of this name; see archive-node group list",
  untrusted: "a custodian must be a trusted peer whose release is not too old; see archive-node peer list",
  "too-many": `name at most ${MAX_HOLDERS} custodians and as many holders`,
  "not-a-number": "a number of copies is a whole number from 1 to 100",
  decreasing: "the minimum, target and maximum number of copies must not decrease",
  "name-taken": "a collection with this name exists already",
  "name-deleted": "a deleted collection had this name; choose another one",
  "name-has-files":
    "files of an earlier collection with this name are still stored, and may be restricted; choose another name, " +
    "or make it Private and review them",
};

export const refusedChange = (problem: string): OperationError =>
  new OperationError("BAD_COLLECTION_CHANGE", { problem });

/**
 * Creates the collection if it does not exist. Members that are left out stay as they are. Stores nothing if a part is
 * invalid, or if it is already so.
 *
 * @param fields - the custody as typed, in place of the members of `change`
 */
export async function changeCollection(
  needs: FeatureNeeds,
  change: CollectionChange,
  call: Call,
  fields?: CustodyFields,
): Promise<void> {
  const { collectionList, changes } = needs;
  const { name } = change;
  const { entry, written, rules, custody, description, publicName } = await checkedChange(needs, change, call, fields);

  const hasNewRules = written === undefined || !isDeepStrictEqual(storedOf(rules), storedOf(written));
  // The rules come first, so that a new description is not shown to readers who are about to lose access.
  if (hasNewRules || custody !== undefined) {
    await collectionList.save(name, { ...rules, quota: rules.quota }, call.author, custody);
    const parts = [...(hasNewRules ? [textOf(rules)] : []), ...(custody ? [custodyText(custody)] : [])];
    const action = entry === undefined ? "make-collection" : "change-collection";
    await changes.record(call.author, { action, collection: name, subject: `${name}: ${parts.join("; ")}` });
  }
  if (publicName !== undefined) await setPublicName(needs, name, publicName, call);
  if (description === undefined) return;
  await collectionList.describe(name, description, call.author);
  await changes.record(call.author, {
    action: "change-collection",
    collection: name,
    subject: `description of ${name}`,
  });
}

async function setPublicName(needs: FeatureNeeds, collection: string, name: string, call: Call): Promise<void> {
  const { author, signal } = call;
  const refusal = await needs.collectionList.publicNames.set(collection, name, hasFilesIn(needs, signal), author);
  if (refusal !== undefined) throw refusedChange(PROBLEMS[refusal]);
  const subject = `${collection}: public name ${name === collection ? "removed" : name}`;
  await needs.changes.record(author, { action: "change-collection", collection, subject });
}

export function hasFilesIn({ nameConflictOf }: FeatureNeeds, signal: AbortSignal): HasFiles {
  return async (name) => (await nameConflictOf(name, OPEN, signal)) === "name-has-files";
}

/** What `changeCollection` would take away or make visible. */
export async function previewChange(
  needs: FeatureNeeds,
  change: CollectionChange,
  call: Call,
  fields?: CustodyFields,
): Promise<Previewed> {
  const { entry, written, rules, custody } = await checkedChange(needs, change, call, fields);
  if (entry === undefined || written === undefined)
    return creationEffects(needs, { name: change.name, ...rules }, call.signal);
  if (isDeepStrictEqual(storedOf(rules), storedOf(written)) && custody === undefined) return { canUndo: true };
  const { name } = entry;
  needs.settings.checkOwner("collections", name);
  const { collectionList } = needs;
  const after = { name, ...rules, ...(custody ?? collectionList.namedCustody(entry)) };
  return changeEffects(needs, entry, after, call.signal);
}

async function checkedChange(
  needs: FeatureNeeds,
  change: CollectionChange,
  call: Call,
  fields: CustodyFields = custodyFieldsOf(change),
) {
  const { name } = change;
  const entry = needs.settings.get("collections", name)?.value;
  const written = entry && needs.collectionList.asWritten(entry);
  const rules = await checkedRules(needs, written, change, call.signal);
  // The space belongs to the whole archive.
  if ((rules.quota ?? Infinity) > (written?.quota ?? Infinity)) requireRole(call.caller, "administrator");
  const custody = checkedCustody(needs, [entry && needs.collectionList.namedCustody(entry), written], fields, call);
  const description = checkedDescription(needs, name, change.description, call);
  return { entry, written, rules, custody, description, publicName: await checkedName(needs, entry, change, call) };
}

/** @returns the name for readers, which may be the collection's own; `undefined` if it stays as it is */
async function checkedName(
  needs: FeatureNeeds,
  entry: CollectionConfig | undefined,
  { name, publicName }: CollectionChange,
  { caller, signal }: Call,
): Promise<string | undefined> {
  const wanted = publicName || name;
  if (publicName === undefined || wanted === (entry ? publicNameOf(entry) : name)) return undefined;
  // Names belong to the whole archive.
  requireRole(caller, "administrator");
  needs.settings.checkOwner("collections", name);
  const refusal = await needs.collectionList.publicNames.refusalOf(name, wanted, hasFilesIn(needs, signal));
  if (refusal !== undefined) throw refusedChange(PROBLEMS[refusal]);
  return wanted;
}

/** Refuses an existing name, unless that collection has the rules that a new one would get. */
export function checkUnused({ settings, collectionList }: FeatureNeeds, change: CollectionChange): void {
  const entry = settings.get("collections", change.name)?.value;
  if (entry === undefined) return;
  const isSame = isDeepStrictEqual(storedOf(collectionList.asWritten(entry)), storedOf(rulesAfter(OPEN, change)));
  if (!isSame || entry.mirror !== undefined) throw refusedChange(PROBLEMS["name-taken"]);
}

async function checkedRules(
  { nameConflictOf }: FeatureNeeds,
  before: Rules | undefined,
  change: CollectionChange,
  signal: AbortSignal,
): Promise<Rules> {
  const { name, access, exclude, visibilityRules, networks } = change;
  const isNew = before === undefined;
  if (isNew && access === undefined)
    throw new OperationError("BAD_PARAMETERS", { field: "/access", problem: "is needed for a new collection" });
  const rules = rulesAfter(before ?? OPEN, change);
  // A rule that only earlier releases accepted must not keep anyone from making the collection private.
  const isChecked = isNew || (exclude ?? visibilityRules ?? networks) !== undefined;
  const problem = isChecked ? collectionProblem(isNew ? name : undefined, rules) : undefined;
  if (problem !== undefined) throw errorOf(problem, rules);
  const conflict = isNew ? await nameConflictOf(name, rules, signal) : undefined;
  if (conflict !== undefined) throw refusedChange(PROBLEMS[conflict]);
  return rules;
}

function errorOf({ kind, value }: CollectionProblem, { exclude }: Rules): OperationError {
  if (kind === "name-invalid" || kind === "name-reserved") return refusedChange(PROBLEMS[kind]);
  const { en } = catalog("collectionSettings");
  const isExclusion = !kind.startsWith("rule-") && exclude.some((line) => line.startsWith(value));
  const field = kind.includes("network") ? "/networks" : isExclusion ? "/exclude" : "/visibilityRules";
  return new OperationError("BAD_PARAMETERS", { field, problem: en.errors[kind](value) });
}

function rulesAfter(before: Rules, change: CollectionChange): Rules {
  const fullText = change.fullText ?? before.fullText ?? true;
  return { ...rulesOf({ ...before, ...change }), ...costsOf({ quota: change.quota ?? before.quota }), fullText };
}

function storedOf(rules: Rules): Rules {
  return { ...rulesOf(rules), ...costsOf(rules) };
}

/**
 * @param before - as it applies, and as it is written
 * @returns `undefined` if it stays as it is
 */
function checkedCustody(
  needs: FeatureNeeds,
  before: readonly (Custody | undefined)[],
  fields: CustodyFields,
  { isLocal }: Call,
): Custody | undefined {
  if (Object.keys(fields).length === 0) return undefined;
  // The browser does not offer the peers that are trusted only through a CA.
  const mayKeep = custodianTest(needs, isLocal ? needs.isTrusted : undefined);
  const custody = withCustodyFields(before[0] ?? {}, fields, mayKeep, needs.settings.list("groups"));
  if (typeof custody === "string") throw refusedChange(PROBLEMS[custody]);
  return before.every((one = {}) => custodyText(one) === custodyText(custody)) ? undefined : custody;
}

function custodyFieldsOf({ group, custodians, holders, copies }: CollectionChange): CustodyFields {
  const numbers = copies && Object.fromEntries(COPY_FIELDS.map((field) => [field, String(copies[field] ?? "")]));
  return {
    ...(group !== undefined && { group }),
    ...(custodians && { custodians }),
    ...(holders && { holders }),
    ...numbers,
  };
}

/** @returns `undefined` if it stays as it is */
function checkedDescription(
  { collectionList }: FeatureNeeds,
  name: string,
  change: DescriptionChange | undefined,
  { caller }: Call,
): CollectionDescription | undefined {
  const before = normalised(collectionList.descriptionOf(name));
  const after = normalised({ ...before, ...change });
  // It decides whether readers learn what administrators have hidden.
  if (after.isSilent !== before.isSilent) requireRole(caller, "administrator", name);
  // The home page belongs to the whole archive.
  if (after.isFeatured !== before.isFeatured) requireRole(caller, "administrator");
  return isDeepStrictEqual(after, before) ? undefined : after;
}

function normalised({ licence, isFeatured, isSilent, ...texts }: CollectionDescription): CollectionDescription {
  return { ...texts, ...(licence && { licence }), ...(isFeatured && { isFeatured }), isSilent: isSilent === true };
}

/** For the audit log. */
function textOf(collection: Rules): string {
  const { access, embargoSeconds, exclude, visibilityRules = [], networks = [] } = collection;
  const text = collection.fullText === false ? ", full text off" : "";
  const quota = collection.quota === undefined ? "" : `, quota ${sizeText(collection.quota)}`;
  const rules = visibilityRules.length === 0 ? "" : `, rules: ${visibilityRules.join("; ").slice(0, 300)}`;
  const rooms = networks.length === 0 ? "" : `, readable from ${networks.join(", ").slice(0, 300)}`;
  const embargo = embargoSeconds === 0 ? "" : `, embargo of ${embargoSeconds / DAY_SECONDS} days`;
  return `${access}${text}${quota}${rooms}${embargo}${exclude.length === 0 ? "" : `, without ${exclude.join(", ").slice(0, 300)}`}${rules}`;
}
