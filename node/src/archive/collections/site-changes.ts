/**
 * Computes how a change affects the record of a site: what a collection stores about one website, such as its title and how
 * often it is crawled. Pure.
 */

import { isDeepStrictEqual } from "node:util";
import { addressOfSite, type Site } from "../../contract/collections/site-address.ts";
import { usualContinuation } from "../../contract/collections/site-continuation.ts";
import {
  needsAdministrator,
  PRIVATE_SITE_FIELDS,
  PUBLIC_SITE_FIELDS,
  SITE_CRAWL_FIELDS,
  type SiteField,
  type SitePatch,
  type SiteRecord,
  startUrlOf,
} from "../../contract/collections/site-record.ts";
import { entryProblem } from "../../contract/settings/accept-entries.ts";
import type { FieldProblem } from "../../contract/settings/entry-kind.ts";
import type { SiteCareSetting } from "../../contract/settings/site-care.ts";
import type { SiteSetting } from "../../contract/settings/sites.ts";

/** A change of one site's record. It adds the site if the collection does not have it. */
export interface SiteChange {
  readonly site: Site;
  readonly set: SitePatch;
  /** `true` adds a new site as a trial, and does nothing to a listed one. `false` publishes a site that is on trial. */
  readonly isOnTrial?: boolean | undefined;
  /** Applies to a site that is on trial afterwards. */
  readonly isHeld?: boolean | undefined;
}

export interface SiteEffect {
  /** Absent for a new site. */
  readonly before: SiteRecord | undefined;
  readonly after: SiteRecord;
  /** The fields that get another value. */
  readonly changed: readonly SiteField[];
}

/**
 * The size limit for the public fields of a site, and again for its private fields. The limit is needed because all sites are
 * kept in memory, and each of the two parts is stored as one line of the journal.
 */
const MAX_RECORD_BYTES = 64 * 1024;
const CARE_MEMBERS = [...PRIVATE_SITE_FIELDS, "addedAt", "contact", "delayMs"] as const;
const FIELDS = [...PUBLIC_SITE_FIELDS, ...PRIVATE_SITE_FIELDS];

export function effectOf(
  collection: string,
  { site, set, isOnTrial, isHeld }: SiteChange,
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
  const wanted = {
    ...set,
    limits: set.limits && { ...before?.limits, ...defined(set.limits) },
    continuesAt: set.continuesAt && usualContinuation(collection, set.continuesAt),
  };
  const values = FIELDS.filter((field) => wanted[field] !== undefined)
    .map((field) => [field, storedAs(field, wanted[field])] as const)
    .filter(([field, value]) => !isDeepStrictEqual(value, storedAs(field, before?.[field])));
  const staysOnTrial = before === undefined ? isOnTrial === true : before.isOnTrial === true && isOnTrial !== false;
  const trial = { isOnTrial: staysOnTrial || undefined, isHeld: staysOnTrial ? (isHeld ?? before?.isHeld) : undefined };
  return {
    before,
    after: defined({ ...base, ...Object.fromEntries(values), ...trial }) as SiteRecord,
    changed: values.map(([field]) => field),
  };
}

/**
 * Normalises a field's value before it is stored: trims texts, and drops empty members of objects and empty or repeated items
 * of lists.
 *
 * @returns `undefined` if nothing is left, or for `null` and `false`. Such a value is not stored.
 */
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
 * Joins the two settings that describe a site: `note` has the public fields, such as the title, and `care` the private ones,
 * such as the crawl frequency. Only the fields that belong in each are taken from it. Otherwise a `frequency` in a public note,
 * which may come from a peer, would start crawls.
 */
export function joinedRecord(note: SiteSetting | undefined, care: SiteCareSetting | undefined): SiteRecord | undefined {
  const site = care ?? note;
  if (site === undefined) return undefined;
  const record = Object.assign(partOf(site, []), { address: addressOfSite(site) });
  Object.assign(record, note && partOf(note, PUBLIC_SITE_FIELDS), care && partOf(care, CARE_MEMBERS));
  if (care?.draft === undefined) return record;
  return Object.assign(record, partOf({ ...care.draft, ...partOf(site, []) }, PUBLIC_SITE_FIELDS), {
    isOnTrial: true as const,
    ...(care.isHeld === true && { isHeld: true }),
  });
}

export interface SitePart {
  readonly kind: "sites" | "siteCare";
  readonly value: Entry;
}

/**
 * The settings that must be written for a change of a site: `sites` if a public field has changed, `siteCare` if a private one
 * has, and both for a new site. A site on trial has its public fields in `siteCare` too, so that nothing that serves readers or
 * peers can find it.
 */
export function changedParts({ before, after, changed }: SiteEffect): readonly SitePart[] {
  const isNew = before === undefined || before.isOnTrial !== after.isOnTrial || before.isHeld !== after.isHeld;
  const touches = (fields: readonly SiteField[]) => isNew || changed.some((one) => fields.includes(one));
  if (after.isOnTrial === true) {
    const { collection: _collection, host: _host, path: _path, ...draft } = partOf(after, PUBLIC_SITE_FIELDS);
    return touches(FIELDS)
      ? [{ kind: "siteCare", value: { ...partOf(after, [...CARE_MEMBERS, "isHeld"]), draft } }]
      : [];
  }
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
 * Whether only an administrator may make this change to a site. That is so if it changes a crawl setting, and the crawl, before
 * or after, ignores robots.txt, uses private networks or has scripted steps. As an exception, every contributor may stop such a
 * crawl by removing its frequency.
 */
export function isForAdministrators({ before, after, changed }: SiteEffect): boolean {
  const isStop = (field: SiteField) => field === "frequency" && after.frequency === undefined;
  const changesCrawl = changed.some((field) => SITE_CRAWL_FIELDS.includes(field) && !isStop(field));
  return changesCrawl && (needsAdministrator(after) || needsAdministrator(before ?? {}));
}
