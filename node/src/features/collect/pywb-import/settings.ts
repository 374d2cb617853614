/** Finds the collections that pywb's `config.yaml` describes, with the paths of their files, indexes and rules. Pure. */
import { join } from "node:path";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import type { Members } from "../../../contract/settings/entry-kind.ts";
import type { Note } from "./notes.ts";

export interface AclPath {
  readonly path: string;
  /** If this folder has entries, a missing path means that there are no rules. Otherwise it may just not be mounted. */
  readonly optionalIn?: string;
}

/** Paths are as pywb sees them: relative to its folder, absolute, or URLs. */
export interface PywbCollection {
  readonly name: string;
  /** In the folder `collections`. pywb's `$all` has only these. */
  readonly isAutomatic: boolean;
  readonly archivePaths: readonly string[];
  readonly indexPaths: readonly string[];
  readonly aclPaths: readonly AclPath[];
  readonly defaultAccess: unknown;
  readonly embargo: unknown;
  /** As far as `config.yaml` has any. */
  readonly metadata: unknown;
  readonly notes: readonly Note[];
  /** Why nobody can tell what the collection hides. */
  readonly unreadable?: Note;
}

export const ROOT = "$root";
const ALL = "$all";
const ACCESS_SETTINGS = ["acl_paths", "default_access", "embargo"];
const DEFAULTS = {
  collections_root: "collections",
  archive_paths: "archive",
  index_paths: "indexes",
  acl_paths: "acl",
  default_access: "allow",
};

/** Settings that readers would miss, and what replaces them. */
const WITHOUT_EQUIVALENT: Readonly<Record<string, string>> = {
  recorder: "recording is not taken over; archive pages with archive-node crawl. Files that pywb records are found",
  proxy: "the archive is no HTTP proxy for browsers",
  cdx_api_endpoint: "the CDX API is always at /COLLECTION/cdx",
  ui: "logos and colours are not taken over",
  rules_file: "rules for rewriting and fuzzy matching are not taken over",
  inject_scripts: "scripts are not added to archived pages",
  query_limit: "a CDX response has at most 100,000 lines here",
};

export const withDefaults = (written: Members): Members => ({ ...DEFAULTS, ...written });

/** The folder of the automatic collections, if pywb serves them. */
export function collectionsRoot({
  collections_root: root,
  enable_auto_colls: isOn = true,
}: Members): string | undefined {
  return isOn && typeof root === "string" && root !== "" ? root : undefined;
}

export function generalNotes(config: Members): readonly Note[] {
  return Object.entries(WITHOUT_EQUIVALENT).flatMap(([where, text]) => (config[where] ? { where, text } : []));
}

/** The names of pywb's collections of all automatic collections. */
export function aggregateNames(config: Members): readonly string[] {
  return Object.entries(membersOf(config["collections"])).flatMap(([name, value]) => (value === ALL ? name : []));
}

export function automaticCollection(config: Members, root: string, name: string): PywbCollection {
  const placeOf = (path: string) => {
    const filled = path.replaceAll("{coll}", () => name);
    return filled.includes("://") || filled.startsWith("/") ? filled : join(root, name, filled);
  };
  const below = (setting: string) => listOf(config[setting]).map(placeOf);
  const aclPathOf = (written: string): AclPath => {
    const path = placeOf(written);
    if (path.startsWith(join(root, name, "/"))) return { path, optionalIn: join(root, name) };
    const common = /^(.*\/)[^/]*\{coll\}/.exec(written)?.[1];
    return { path, ...(common !== undefined && { optionalIn: placeOf(common) }) };
  };
  return {
    name,
    isAutomatic: true,
    archivePaths: below("archive_paths"),
    indexPaths: below("index_paths"),
    aclPaths: listOf(config["acl_paths"]).map(aclPathOf),
    ...accessOf(config, {}, name),
    metadata: undefined,
    ...malformedPaths(config),
  };
}

export function declaredCollections(config: Members): readonly PywbCollection[] {
  return Object.entries(membersOf(config["collections"])).flatMap(([name, value]) =>
    value === ALL
      ? []
      : declaredCollection(config, name, typeof value === "string" ? { index: value } : membersOf(value)),
  );
}

function declaredCollection(config: Members, name: string, own: Members): PywbCollection {
  const steps = Array.isArray(own["sequence"]) && indexesOf(own).length === 0 ? own["sequence"].map(membersOf) : [own];
  const withFiles = steps.filter((step) => filesOf(step).length > 0 || indexesOf(step).some(isLocal));
  // Each step of a sequence has its own rules, which one collection can have only if they are equal.
  const rules = withFiles.map((step) => accessSettingsOf(step, own));
  const [access = {}] = rules;
  const text = sequenceProblem(rules, withFiles);
  const general = listOf(config["archive_paths"]);
  return {
    name,
    isAutomatic: false,
    archivePaths: [...new Set(withFiles.flatMap((step) => (filesOf(step).length > 0 ? filesOf(step) : general)))],
    indexPaths: steps.flatMap(indexesOf),
    aclPaths: listOf(access["acl_paths"]).map((path) => ({ path })),
    ...accessOf(config, { acl_paths: undefined, ...access }, name),
    metadata: own["metadata"] ?? own,
    ...malformedPaths(access),
    ...(text !== undefined && { unreadable: { where: `collections.${name}.sequence`, text } }),
  };
}

/** Of each setting, the first that is written. */
function accessSettingsOf(...places: readonly Members[]): Members {
  const written = ACCESS_SETTINGS.filter((name) => places.some((place) => name in place));
  return Object.fromEntries(written.map((name) => [name, places.find((place) => name in place)?.[name]] as const));
}

/**
 * pywb ignores the settings beside a sequence. They can only hide more as long as the steps have no restrictions that
 * they could lift.
 *
 * @param rules - of each step, completed with those settings
 */
function sequenceProblem(rules: readonly Members[], steps: readonly Members[]): string | undefined {
  const texts = rules.map((one) => JSON.stringify(one));
  if (new Set(texts).size > 1) return "its steps have different access rules; make a collection of each";
  const isChanged = (step: Members, at: number) =>
    Boolean(step["acl_paths"] || step["embargo"]) && JSON.stringify(accessSettingsOf(step)) !== texts[at];
  return steps.some(isChanged) ? "pywb ignores the access settings beside it; move them into its steps" : undefined;
}

function accessOf(
  config: Members,
  own: Members,
  name: string,
): Pick<PywbCollection, "defaultAccess" | "embargo" | "notes"> {
  const { default_access: written } = accessSettingsOf(own, config);
  // Without rules, pywb lifts no embargo.
  const defaultAccess = written === "allow_ignore_embargo" && !own["acl_paths"] ? "allow" : written;
  const notes: Note[] = [];
  if (config["embargo"] && !own["embargo"]) {
    notes.push({ where: "embargo", text: "pywb ignores an embargo outside a collection; here it applies" });
  }
  if ("acl_paths" in own && !own["acl_paths"] && !own["embargo"] && defaultAccess !== "allow") {
    const text = "pywb ignores default_access in a collection without acl_paths; here it applies";
    notes.push({ where: `collections.${name}`, text });
  }
  return { defaultAccess, embargo: own["embargo"] || config["embargo"], notes };
}

function malformedPaths({ acl_paths: paths }: Members): Pick<PywbCollection, "unreadable"> {
  const isValid = !paths || [paths].flat().every((path) => typeof path === "string");
  return isValid ? {} : { unreadable: { where: "acl_paths", text: "write a path or a list of paths" } };
}

/** pywb's manual also calls them `resource`. */
const filesOf = (step: Members): readonly string[] => listOf(step["archive_paths"] ?? step["resource"]);

function indexesOf(step: Members): readonly string[] {
  const indexes = step["index"] ?? step["index_paths"] ?? Object.values(membersOf(step["index_group"]));
  return [indexes].flat().map((index) => (typeof index === "string" ? index : longFormOf(membersOf(index))));
}

/** An index with a `type`, in its short form. */
function longFormOf({ type, path, api_url: api, timegate_url: gate, redis_url: redis }: Members): string {
  if (type === "live") return "$live";
  if (typeof path === "string") return path;
  const url = [api, gate, redis].find((one) => typeof one === "string") ?? "unknown://";
  return `${String(type)}+${url.replace(/[?{].*/s, "")}`;
}

export const isLocal = (path: string): boolean => !/^\$live|^live$|:\/\//.test(path) || path.startsWith("file://");

function listOf(value: unknown): readonly string[] {
  return [value].flat().filter((path) => typeof path === "string");
}
