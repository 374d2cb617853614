/** Decides which collections and sources an archive needs to serve a pywb installation. Nothing is changed. */
import { join } from "node:path";
import { EVERY_ADDRESS, RULE_LIMITS, rulesProblem } from "../../../contract/collections/visibility-rule.ts";
import { ALIAS, type CollectionConfig, MAX_ALIASES } from "../../../contract/settings/collections.ts";
import type { Members } from "../../../contract/settings/entry-kind.ts";
import { StartError } from "../../../platform/config/errors.ts";
import { isInside } from "../sources/folder-source.ts";
import type { PywbRule } from "./access-file.ts";
import { type TranslatedAccess, translateAccess } from "./access-rules.ts";
import { type CollectionFiles, filesOf, foldersOf } from "./collection-files.ts";
import type { Installation } from "./installation.ts";
import { chooseNames, pathOf, stemOf } from "./names.ts";
import type { Note, Unreadable } from "./notes.ts";
import { aggregateNames, collectionsRoot, generalNotes, type PywbCollection, ROOT } from "./settings.ts";
import type { UnlistedCaptures } from "./unlisted-captures.ts";

type Access = CollectionConfig["access"];

export interface PlanOptions {
  /** Default: `Public`, unless an existing collection is stricter. */
  readonly access: Access | undefined;
  /** Also publish files that pywb's indexes do not name. */
  readonly hasAllFiles: boolean;
  /** Each gets a private collection beside those that have rules for it. */
  readonly users: readonly string[];
  /** By pywb's name. Empty: all. */
  readonly only: readonly string[];
  readonly renamed: ReadonlyMap<string, string>;
  /** The collections that the archive has already. */
  readonly existing: readonly Pick<CollectionConfig, "name" | "access" | "aliases">[];
}

export interface PlannedCollection {
  readonly pywbName: string;
  readonly name: string;
  readonly access: Access;
  readonly embargoDays: number;
  readonly visibilityRules: readonly string[];
  readonly aliases: readonly string[];
  readonly description: NonNullable<CollectionConfig["description"]>;
  readonly files: Pick<CollectionFiles, "folders" | "urls">;
  /** Why the public sees nothing of it, although it does in pywb. */
  readonly closedBecause: readonly Note[];
  readonly notes: readonly Note[];
}

export interface Plan {
  readonly collections: readonly PlannedCollection[];
  /** About the installation, and about collections that are left out. */
  readonly notes: readonly Note[];
}

type Rules = readonly (readonly PywbRule[])[];

interface Found {
  readonly collection: PywbCollection;
  readonly files: CollectionFiles;
  /** Those in a folder of another collection may be under its rules. */
  readonly unindexed: { readonly all: readonly string[]; readonly shared: readonly string[] };
  readonly rules: Rules | Unreadable;
  readonly metadata: Members;
  readonly notes: readonly Note[];
}

/** A collection of this archive, before it has a name. */
interface View {
  readonly found: Found;
  readonly user?: string;
  /** Its name in pywb, for the public. */
  readonly key: string;
}

const CLOSED: TranslatedAccess = {
  visibilityRules: [`exclude ${EVERY_ADDRESS}`],
  embargoDays: 0,
  isSilent: true,
  notes: [],
};

/** @throws {StartError} `BAD_CONFIG`, `BAD_USAGE` */
export async function planImport(installation: Installation, options: PlanOptions, signal: AbortSignal): Promise<Plan> {
  const { config } = installation;
  const notes = [...installation.notes, ...generalNotes(config), ...(await installation.appearanceNotes("."))];
  const views: View[] = [];
  const all = await installation.collections();
  const served = servedOf(all, config, notes);
  const unknown = [...options.only, ...options.renamed.keys()].find((name) => !served.some((one) => one.name === name));
  if (unknown !== undefined) throw new StartError("BAD_USAGE", { reason: `pywb has no collection ${unknown}` });
  for (const collection of served.filter(({ name }) => options.only.length === 0 || options.only.includes(name))) {
    const found = await examine(installation, collection, all, signal);
    if (found.files.folders.length + found.files.urls.length > 0) views.push(...viewsOf(found, options.users));
    else notes.push({ where: collection.name, text: "has no files that can be read, and is left out" }, ...found.notes);
  }
  const names = chooseNames(
    views.map(({ key }) => key),
    options.renamed,
    options.existing,
  );
  const collections = views.map((view) => planned(view, names.get(view.key) ?? "", config, options));
  for (const where of aggregateNames(config)) {
    notes.push({
      where,
      text: "links lead to /memento/, which also has the other collections that a reader may see, and peers",
    });
  }
  return { collections, notes };
}

/** With a root collection, pywb serves no other. */
function servedOf(all: readonly PywbCollection[], config: Members, notes: Note[]): readonly PywbCollection[] {
  const isAllAtRoot = aggregateNames(config).includes(ROOT);
  if (!isAllAtRoot && !all.some(({ name }) => name === ROOT)) return all;
  const served = all.filter(({ name, isAutomatic }) => (isAllAtRoot ? isAutomatic : name === ROOT));
  for (const { name } of all.filter((one) => !served.includes(one))) {
    notes.push({ where: name, text: `pywb does not serve it beside ${ROOT}, so it is left out` });
  }
  return served;
}

async function examine(
  installation: Installation,
  collection: PywbCollection,
  all: readonly PywbCollection[],
  signal: AbortSignal,
): Promise<Found> {
  const { unreadable, name } = collection;
  const files = await filesOf(installation, collection, signal);
  const rules = unreadable === undefined ? await installation.rulesOf(collection) : { unreadable };
  const metadata = await installation.metadataOf(collection);
  const appearance = await installation.appearanceNotes(join(collectionsRoot(installation.config) ?? ".", name));
  const notes = [...collection.notes, ...files.notes, ...metadata.notes, ...appearance];
  const others = files.unindexed.length === 0 ? [] : all.filter((other) => other !== collection);
  const ofOthers = (await Promise.all(others.map((other) => foldersOf(installation, other)))).flat();
  const isShared = (path: string) => ofOthers.some((folder) => isInside(folder, path));
  const named = (paths: readonly string[]) => paths.map((path) => installation.nameOf(path));
  const unindexed = { all: named(files.unindexed), shared: named(files.unindexed.filter(isShared)) };
  return { collection, files, unindexed, rules, metadata: metadata.fields, notes };
}

function viewsOf(found: Found, users: readonly string[]): readonly View[] {
  const rules = "unreadable" in found.rules ? [] : found.rules.flat();
  const { name } = found.collection;
  const withRules = [...new Set(users)].filter((user) => rules.some((rule) => rule.user === user));
  // No name of a folder has a slash, so these keys are unique.
  return [{ found, key: name }, ...withRules.map((user) => ({ found, user, key: `${stemOf(name, "_")}/${user}` }))];
}

function planned(view: View, name: string, config: Members, options: PlanOptions): PlannedCollection {
  const { found, user } = view;
  const { collection, files, rules } = found;
  const access = "unreadable" in rules ? rules : translateAccess({ ...collection, files: rules }, user);
  const result = "unreadable" in access ? access : withUnlisted(access, files.unlisted, collection.name);
  const { visibilityRules, embargoDays, isSilent, notes } = "unreadable" in result ? CLOSED : result;
  const closedBecause = [
    ...("unreadable" in result ? [result.unreadable] : []),
    ...(user === undefined ? indexNotes(found, options) : []),
  ];
  const isPrivate = closedBecause.length > 0 || user !== undefined;
  const level = isPrivate ? { access: "Private" as const, notes: [] } : accessOf(name, options);
  return {
    pywbName: user === undefined ? collection.name : `${collection.name} for the user ${user}`,
    name,
    access: level.access,
    embargoDays,
    visibilityRules,
    // That of a user's collection only keeps its name for the next import.
    aliases: user === undefined ? aliasesOf(collection, name, config) : [pathOf(view.key)],
    description: { ...descriptionOf(found.metadata), ...(isSilent && { silent: true }) },
    files,
    closedBecause,
    notes: [...(user === undefined ? found.notes : []), ...notes, ...level.notes],
  };
}

const indexNotes = ({ unindexed, files }: Found, { hasAllFiles }: PlanOptions) => [
  ...unindexedNotes(unindexed, hasAllFiles),
  ...(hasAllFiles ? [] : uncomparedNotes(files)),
];

function withUnlisted(
  access: TranslatedAccess,
  { rules }: UnlistedCaptures,
  where: string,
): TranslatedAccess | Unreadable {
  if (rules.length === 0) return access;
  const visibilityRules = [...access.visibilityRules, ...rules];
  if (visibilityRules.length > RULE_LIMITS.rules || rulesProblem(visibilityRules) !== undefined) {
    const text = `its indexes lack captures that rules cannot hide, such as of ${rules[0]?.split(" ")[1]}; index its files again, and hide pages with pywb's access rules`;
    return { unreadable: { where, text } };
  }
  const text = `its indexes lack captures that its files have, so further rules hide them (${rules.length})`;
  return { ...access, visibilityRules, isSilent: true, notes: [...access.notes, { where, text }] };
}

function uncomparedNotes({ urls, unlisted }: CollectionFiles): readonly Note[] {
  const [first, ...others] = [...unlisted.unread, ...urls];
  if (first === undefined) return [];
  const text =
    "not read by the import, so it may have pages that were removed from the index; publish it with --all-files";
  return [{ where: others.length === 0 ? first : `${first} and ${others.length} more`, text }];
}

/** An import widens the access of an existing collection only if it is told to. */
function accessOf(name: string, { access, existing }: PlanOptions): Pick<PlannedCollection, "access" | "notes"> {
  // The import cannot see a login in a web server in front of pywb.
  const before = existing.find((collection) => collection.name === name)?.access ?? "Private";
  if (access !== undefined || before === "Public") return { access: access ?? before, notes: [] };
  return { access: before, notes: [{ where: name, text: `the collection stays ${before}; --access Public opens it` }] };
}

function unindexedNotes({ all, shared }: Found["unindexed"], hasAllFiles: boolean): readonly Note[] {
  const [first, ...others] = shared.length > 0 || hasAllFiles ? shared : all;
  if (first === undefined) return [];
  const where = others.length === 0 ? first : `${first} and ${others.length} more`;
  const text =
    shared.length > 0
      ? "in no local index of this collection, and in a folder of another one; give each collection its own folder"
      : "in no local index, so pywb may not serve it; move it away, or publish it with --all-files";
  return [{ where, text }];
}

function aliasesOf({ name: pywbName, isAutomatic }: PywbCollection, name: string, config: Members): readonly string[] {
  const paths = [pywbName, ...(isAutomatic ? aggregateNames(config) : [])].map(pathOf);
  const locales = Array.isArray(config["locales"]) ? config["locales"].map(String) : [];
  const translated = locales.flatMap((locale) => paths.map((path) => `/${locale}${path}`.replace(/\/$/, "")));
  const isValid = (path: string) => path.length <= ALIAS.maxLength && new RegExp(ALIAS.pattern).test(path);
  return [...paths, ...translated].filter((path) => path !== `/${name}` && isValid(path)).slice(0, MAX_ALIASES);
}

function descriptionOf({ title, description, desc }: Members): PlannedCollection["description"] {
  const textOf = (value: unknown, maxLength: number) =>
    typeof value === "string" || typeof value === "number"
      ? String(value).trim().slice(0, maxLength).toWellFormed()
      : "";
  const [shownTitle, text] = [textOf(title, 200), textOf(description ?? desc, 10_000)];
  return { ...(shownTitle !== "" && { title: shownTitle }), ...(text !== "" && { text }) };
}
