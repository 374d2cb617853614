/** Decides what a list of changes does to the records of a collection's sites. Pure. */
import { isDeepStrictEqual } from "node:util";
import { entryProblem } from "../../contract/settings/accept-entries.ts";
import type { FieldProblem } from "../../contract/settings/entry-kind.ts";
import type { SiteCareSetting } from "../../contract/settings/site-care.ts";
import type { SiteSetting } from "../../contract/settings/sites.ts";
import { addressOfSite, type Site } from "../../contract/site-address.ts";
import {
  needsAdministrator,
  PRIVATE_SITE_FIELDS,
  PUBLIC_SITE_FIELDS,
  SITE_CRAWL_FIELDS,
  type SiteField,
  type SitePatch,
  type SiteRecord,
  startUrlOf,
} from "../../contract/site-record.ts";

/** A change of one site's record. It adds the site if the collection does not have it. */
export interface SiteChange {
  readonly site: Site;
  readonly set: SitePatch;
}

export interface SiteEffect {
  /** Absent for a new site. */
  readonly before: SiteRecord | undefined;
  readonly after: SiteRecord;
  /** The fields that get another value. */
  readonly changed: readonly SiteField[];
}

/** A record's size is limited because all records are kept in memory, and each part must fit a line of the journal. */
const MAX_RECORD_BYTES = 64 * 1024;
const CARE_MEMBERS = [...PRIVATE_SITE_FIELDS, "addedAt", "contact", "delayMs"] as const;
const FIELDS = [...PUBLIC_SITE_FIELDS, ...PRIVATE_SITE_FIELDS];

export function effectOf(
  collection: string,
  { site, set }: SiteChange,
  before: SiteRecord | undefined,
  now: Date,
): SiteEffect {
  const { host, path } = site;
  const base = before ?? {
    collection,
    host,
    ...(path && { path }),
    address: addressOfSite(site),
    addedAt: now.toISOString(),
  };
  const defaults: SitePatch = { frequency: "never", networks: "public", url: startUrlOf({ ...site, host: base.host }) };
  const storedAs = (field: SiteField, value: unknown) => {
    const tidy = field === "steps" && Array.isArray(value) && value.length > 0 ? value : tidied(value);
    return tidy === defaults[field] ? undefined : tidy;
  };
  const wanted = { ...set, limits: set.limits && { ...before?.limits, ...defined(set.limits) } };
  const values = FIELDS.filter((field) => wanted[field] !== undefined)
    .map((field) => [field, storedAs(field, wanted[field])] as const)
    .filter(([field, value]) => !isDeepStrictEqual(value, storedAs(field, before?.[field])));
  return {
    before,
    after: defined({ ...base, ...Object.fromEntries(values) }),
    changed: values.map(([field]) => field),
  };
}

/** Trims texts, and drops empty members and repeated items. @returns `undefined` for an empty value, which is not stored */
function tidied(value: unknown): unknown {
  if (value === null || value === false) return undefined;
  if (typeof value === "string") return value.replaceAll("\r\n", "\n").trim() || undefined;
  if (typeof value !== "object") return value;
  const members = Object.entries(value)
    .map(([name, member]) => [name, tidied(member)] as const)
    .filter(([, member]) => member !== undefined);
  if (members.length === 0) return undefined;
  return Array.isArray(value) ? [...new Set(members.map(([, member]) => member))] : Object.fromEntries(members);
}

function defined<T extends object>(value: T): T {
  return Object.fromEntries(Object.entries(value).filter(([, member]) => member !== undefined)) as T;
}

type Entry = SiteSetting & SiteCareSetting;

function partOf(entry: Entry, fields: readonly (keyof Entry)[]): Entry {
  const part: Record<string, unknown> = { collection: entry.collection, host: entry.host };
  if (entry.path !== undefined) part["path"] = entry.path;
  for (const field of fields) if (entry[field] !== undefined) part[field] = entry[field];
  return part as Entry;
}

/**
 * Joins the public note and the private part of a site. Each contributes only its own fields. Otherwise a note with a
 * `frequency`, even one from a peer, would start crawls.
 */
export function joinedRecord(note: SiteSetting | undefined, care: SiteCareSetting | undefined): SiteRecord | undefined {
  const site = care ?? note;
  if (site === undefined) return undefined;
  const record = Object.assign(partOf(site, []), { address: addressOfSite(site) });
  return Object.assign(record, note && partOf(note, PUBLIC_SITE_FIELDS), care && partOf(care, CARE_MEMBERS));
}

export interface SitePart {
  readonly kind: "sites" | "siteCare";
  readonly value: Entry;
}

/** The entries that have to be written. */
export function changedParts({ before, after, changed }: SiteEffect): readonly SitePart[] {
  const touches = (fields: readonly SiteField[]) => before === undefined || changed.some((one) => fields.includes(one));
  const parts: SitePart[] = [];
  if (touches(PUBLIC_SITE_FIELDS)) parts.push({ kind: "sites", value: partOf(after, PUBLIC_SITE_FIELDS) });
  if (touches(PRIVATE_SITE_FIELDS)) parts.push({ kind: "siteCare", value: partOf(after, CARE_MEMBERS) });
  return parts;
}

export function partProblem({ kind, value }: SitePart): FieldProblem | undefined {
  if (Buffer.byteLength(JSON.stringify(value)) <= MAX_RECORD_BYTES) return entryProblem(kind, value);
  return {
    path: "",
    problem: `a record may have ${MAX_RECORD_BYTES / 1024} KiB: shorten its texts, exclusions or steps`,
  };
}

/**
 * Whether the change needs an administrator. It does if it changes a crawl that only an administrator may create, except
 * that every contributor may stop such a crawl.
 */
export function isForAdministrators({ before, after, changed }: SiteEffect): boolean {
  const isStop = (field: SiteField) => field === "frequency" && after.frequency === undefined;
  const changesCrawl = changed.some((field) => SITE_CRAWL_FIELDS.includes(field) && !isStop(field));
  return changesCrawl && (needsAdministrator(after) || needsAdministrator(before ?? {}));
}
