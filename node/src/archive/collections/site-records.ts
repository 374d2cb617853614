/**
 * Reads and changes site records: what a collection stores about each of its websites. A record joins two settings. The one of
 * kind `sites` has the public fields, such as the title. The one of kind `siteCare` has the private fields, such as the crawl
 * frequency. Either can be missing, and they can have different origins, such as a manifest and a user. Code that serves
 * readers or peers reads only the kind `sites`.
 */

import { addressOfSite, type Site } from "../../contract/collections/site-address.ts";
import {
  chainFrom,
  refKey,
  type SiteRef,
  targetOf,
  usualContinuation,
} from "../../contract/collections/site-continuation.ts";
import {
  MAX_SITES,
  needsAdministrator,
  PRIVATE_SITE_FIELDS,
  type SiteRecord,
} from "../../contract/collections/site-record.ts";
import type { FieldProblem } from "../../contract/settings/entry-kind.ts";
import { type Continuation, siteEntryKey } from "../../contract/settings/sites.ts";
import { AccessPolicy, requireRole } from "../access.ts";
import { type Caller, hasRole } from "../caller.ts";
import type { AuditLogService, ChangeAction } from "../edits/audit-log.ts";
import { SettingsError } from "../errors.ts";
import type { Settings } from "../settings/settings.ts";
import {
  changedParts,
  effectOf,
  isForAdministrators,
  joinedRecord,
  partProblem,
  type SiteChange,
  type SiteEffect,
  type SitePart,
} from "./site-changes.ts";

export interface Curator {
  readonly author: string;
  /**
   * Who makes the change. The calling code must have checked that this caller may write to the collection. `SiteRecords` checks
   * only whether a change needs an administrator.
   */
  readonly caller: Caller;
  readonly changes: Pick<AuditLogService, "record">;
}

export interface PlannedSite extends SiteEffect {
  /** Why the change would be refused. */
  readonly problem: FieldProblem | undefined;
}

const KINDS = ["sites", "siteCare"] as const;
type SiteEntry = { readonly kind: SitePart["kind"]; readonly key: string; readonly value: SitePart["value"] | null };
/** The limit for the total size of one collection's site records, as JSON. It is needed because they are all kept in memory. */
const MAX_LIST_BYTES = 32 * 1024 ** 2;
const sizeOf = (value: object = {}): number => Buffer.byteLength(JSON.stringify(value));
const NONE: readonly SiteRecord[] = [];

/** The methods that write throw `SettingsError`, `AccessError` and `StorageError`, and then have changed nothing. */
export class SiteRecords {
  readonly #settings: Settings;
  readonly #now: () => Date;
  readonly #access: AccessPolicy;
  #joined: { readonly of: readonly unknown[]; readonly lists: ReadonlyMap<string, readonly SiteRecord[]> } | undefined;
  #writing: Promise<unknown> = Promise.resolve();

  constructor(settings: Settings, now: () => Date) {
    this.#settings = settings;
    this.#now = now;
    this.#access = new AccessPolicy(() => settings.list("collections"));
    // A manifest has no field for "continues at", so a site that one begins to declare keeps what its users had set.
    settings.derive("sites", (entries) =>
      entries.map((entry) => {
        const continuesAt = entry.owner === "operator" && settings.of("user", "sites")?.get(entry.key)?.continuesAt;
        return continuesAt ? { ...entry, value: { continuesAt, ...entry.value } } : entry;
      }),
    );
  }

  get(collection: string, site: Site): SiteRecord | undefined {
    return this.#recordAt(siteEntryKey(collection, site.host, site.path));
  }

  #recordAt(key: string): SiteRecord | undefined {
    const [note, care] = KINDS.map((kind) => this.#settings.get(kind, key)?.value);
    const record = joinedRecord(note, care);
    // When a manifest begins to declare a site that users had added, the site keeps the date on which they added it.
    const addedAt = record?.addedAt ?? this.#settings.of("user", "siteCare")?.get(key)?.addedAt;
    return record && addedAt !== undefined ? Object.assign(record, { addedAt }) : record;
  }

  /** The collection's site records, sorted by address. Returns the same array until a site record of any collection changes. */
  list(collection: string): readonly SiteRecord[] {
    const of = KINDS.map((kind) => this.#settings.entries(kind));
    if (this.#joined === undefined || this.#joined.of.some((entries, at) => entries !== of[at])) {
      const keys = [...new Set(of.flat().map(({ key }) => key))].sort();
      const records = keys.flatMap((key) => this.#recordAt(key) ?? []);
      this.#joined = { of, lists: Map.groupBy(records, (record) => record.collection) };
    }
    return this.#joined.lists.get(collection) ?? NONE;
  }

  /** The record without its relation to a collection that the caller may not read. Use it for every record that is shown. */
  shownTo(caller: Caller, record: SiteRecord): SiteRecord {
    const { continuesAt, ...rest } = record;
    return this.#maySee(caller, continuesAt) ? record : rest;
  }

  #maySee(caller: Caller, next: Continuation | undefined): boolean {
    return next?.collection === undefined || this.#access.isReadable(caller, next.collection);
  }

  mayCrawl(record: SiteRecord, caller: Caller): boolean {
    return !needsAdministrator(record) || hasRole(caller, "administrator");
  }

  /** Whether one site continues at the other, directly or through further sites. */
  leadsTo(from: SiteRef, to: SiteRef): boolean {
    const nextOf = (site: SiteRef) => targetOf(site.collection, this.#recordAt(refKey(site))?.continuesAt);
    return chainFrom(from, nextOf).later.some((site) => refKey(site) === refKey(to));
  }

  /** Whether a site continues at this one whose record `replace` cannot change: it is declared, or in another collection. */
  isFixedTarget(site: SiteRef): boolean {
    return this.#settings.entries("sites").some(({ value: { collection, continuesAt }, owner }) => {
      const target = targetOf(collection, continuesAt);
      return target && refKey(target) === refKey(site) && (owner !== "user" || collection !== site.collection);
    });
  }

  onChange(listener: () => void): void {
    for (const kind of KINDS) this.#settings.onChange(kind, listener);
  }

  /** Previews the method `change` without storing anything: returns the effect of each change, and why it would be refused. */
  plan(collection: string, changes: readonly SiteChange[], caller: Caller): readonly PlannedSite[] {
    const [seen, now] = [new Set<string>(), this.#now()];
    let count = this.list(collection).length;
    let bytes = sizeOf(this.list(collection));
    const effects = changes.map((change) => this.#effectFor(caller, collection, change, now));
    const planned = new Map(effects.map(({ after }) => [refKey(after), after]));
    return effects.map((effect) => {
      const refused = (problem: string): PlannedSite => ({ ...effect, problem: { path: "", problem } });
      if (seen.has(effect.after.address)) return refused("the site is listed twice");
      seen.add(effect.after.address);
      const problem = this.#problemOf(effect, caller) ?? this.#relationProblem(effect, planned, caller);
      if (problem !== undefined) return { ...effect, problem };
      const growth = sizeOf(effect.after) - sizeOf(effect.before);
      bytes += growth;
      if (growth > 0 && bytes > MAX_LIST_BYTES)
        return refused(`the records of a collection may have ${MAX_LIST_BYTES / 1024 ** 2} MiB together`);
      if (effect.before === undefined && ++count > MAX_SITES)
        return refused(`a collection has at most ${MAX_SITES.toLocaleString("en")} sites: use another collection`);
      return { ...effect, problem };
    });
  }

  /**
   * A relation that is hidden from the caller counts as absent. So clearing it does nothing, and naming its target is a
   * change, which is refused like any other guess.
   */
  #effectFor(caller: Caller, collection: string, change: SiteChange, now: Date): SiteEffect {
    const before = this.get(collection, change.site);
    const { continuesAt, ...others } = change.set;
    if (this.#maySee(caller, before?.continuesAt)) return effectOf(collection, change, before, now);
    if (!continuesAt) return effectOf(collection, { ...change, set: others }, before, now);
    return effectOf(collection, change, before && this.shownTo(caller, before), now);
  }

  /** The result of `plan`, as the caller may see it. */
  preview(collection: string, changes: readonly SiteChange[], caller: Caller): readonly PlannedSite[] {
    return this.plan(collection, changes, caller).map(({ before, after, ...rest }) => ({
      ...rest,
      before: before && this.shownTo(caller, before),
      after: this.shownTo(caller, after),
    }));
  }

  #problemOf(effect: SiteEffect, caller: Caller): FieldProblem | undefined {
    const key = recordKey(effect.after);
    for (const part of changedParts(effect)) {
      const owner = this.#settings.get(part.kind, key)?.owner ?? "user";
      if (owner !== "user")
        return { path: "", problem: new SettingsError("OTHER_OWNER", { kind: part.kind, key, owner }).message };
      const problem = partProblem(part);
      if (problem !== undefined) return problem;
    }
    if (!isForAdministrators(effect) || hasRole(caller, "administrator")) return undefined;
    return { path: "", problem: "a crawl with private networks, steps or ignoreRobots needs an administrator" };
  }

  /** @param planned - the records that are changed together with this one, by `refKey` */
  #relationProblem({ after, changed }: SiteEffect, planned: ReadonlyMap<string, SiteRecord>, caller: Caller) {
    if (!changed.includes("continuesAt")) return undefined;
    const path = "/continuesAt";
    if (!this.#maySee(caller, after.continuesAt)) return { path, problem: "use a collection that you may read" };
    const target = targetOf(after.collection, after.continuesAt);
    const seesTrials = target !== undefined && hasRole(caller, "contributor", target.collection);
    if (seesTrials && this.#recordAt(refKey(target))?.isOnTrial && !after.isOnTrial)
      return { path, problem: `${target.address} is on trial: keep its trial or remove it first` };
    const { isLoop } = chainFrom(after, (site) => {
      const next = (planned.get(refKey(site)) ?? this.#recordAt(refKey(site)))?.continuesAt;
      return this.#maySee(caller, next) ? targetOf(site.collection, next) : undefined;
    });
    return isLoop ? { path, problem: "this leads back to the site itself: use a site that does not" } : undefined;
  }

  /** Stores all changes to sites in one write. If any is refused, none is stored. Changes without an effect write nothing. */
  change(collection: string, changes: readonly SiteChange[], curator: Curator): Promise<readonly SiteEffect[]> {
    return this.#inTurn(() => this.#store(collection, changes, curator, []));
  }

  /** Removes a site and stores its successor in one write. Sites that continued at it then continue at the successor. */
  async replace(old: SiteRecord, next: SiteChange, curator: Curator): Promise<void> {
    const successor = addressOfSite(next.site);
    await this.#inTurn(async () => {
      const forwarded = { ...old, continuesAt: { address: successor } };
      const bridges = this.#bridgesOver([forwarded]).filter(({ value }) => addressOfSite(value) !== successor);
      await this.#store(old.collection, [next], curator, [...removals([old], KINDS), ...bridges]);
      await log(curator, "remove-site", [old]);
    });
  }

  /** The notes that keep a chain whole when these sites of one collection are removed from its middle. */
  #bridgesOver(removed: readonly SiteRecord[]) {
    const gone = new Map(removed.map((record) => [refKey(record), record]));
    const collection = removed[0]?.collection ?? "";
    return this.#settings.entries("sites").flatMap(({ key, value, owner }) => {
      if (value.collection !== collection || !value.continuesAt || owner !== "user" || gone.has(key)) return [];
      const start = { collection, address: addressOfSite(value) };
      const nextOf = (site: SiteRef) =>
        targetOf(collection, (site === start ? value : gone.get(refKey(site)))?.continuesAt);
      const [, ...beyond] = chainFrom(start, nextOf).later;
      const end = beyond.at(-1);
      return end
        ? { kind: "sites" as const, key, value: { ...value, continuesAt: usualContinuation(collection, end) } }
        : [];
    });
  }

  async #store(collection: string, changes: readonly SiteChange[], curator: Curator, further: readonly SiteEntry[]) {
    const planned = this.plan(collection, changes, curator.caller);
    const refused = planned.find(({ problem }) => problem !== undefined);
    if (refused?.problem !== undefined) {
      for (const { kind } of changedParts(refused)) this.#settings.checkOwner(kind, recordKey(refused.after));
      if (isForAdministrators(refused)) requireRole(curator.caller, "administrator");
      const { path, problem } = refused.problem;
      const where = changes.length > 1 ? ` (${refused.after.address})` : "";
      throw new SettingsError("INVALID", { kind: "sites", path, problem: problem + where });
    }
    const effective = planned.filter((effect) => changedParts(effect).length > 0);
    const entries = effective.flatMap((one) =>
      changedParts(one).map((part) => ({ ...part, key: recordKey(one.after) })),
    );
    await this.#settings.write([...further, ...entries], curator.author);
    await log(
      curator,
      "describe-site",
      effective.map(({ after }) => after),
    );
    return planned;
  }

  /** Ends the time on trial of those of the sites that are on trial. A public part that is declared elsewhere stays as it is. */
  publish(collection: string, sites: readonly Site[]): Promise<void> {
    return this.#inTurn(async () => {
      const entries = sites.flatMap((site) => {
        const before = this.get(collection, site);
        if (before?.isOnTrial !== true) return [];
        const key = recordKey(before);
        return changedParts(effectOf(collection, { site, set: {}, isOnTrial: false }, before, this.#now()))
          .filter(({ kind }) => (this.#settings.get(kind, key)?.owner ?? "user") === "user")
          .map((part) => ({ ...part, key }));
      });
      if (entries.length > 0) await this.#settings.write(entries, "");
    });
  }

  /** Removes the records of the sites, and keeps their captures. @returns the records that existed */
  remove(collection: string, sites: readonly Site[], curator: Curator): Promise<readonly SiteRecord[]> {
    return this.#inTurn(async () => {
      const distinct = new Map(sites.map((site) => [addressOfSite(site), site]));
      const records = [...distinct.values()].flatMap((site) => this.get(collection, site) ?? []);
      await this.#settings.write([...removals(records, KINDS), ...this.#bridgesOver(records)], curator.author);
      await log(curator, "remove-site", records);
      return records;
    });
  }

  /**
   * Removes a site's public fields, such as its title and description. The site stays in the collection's list only if it has
   * private fields, such as a crawl frequency, or its private part is declared elsewhere, as in a manifest.
   *
   * @returns false if the site had no public part to remove
   */
  removeNote(collection: string, site: Site, curator: Curator): Promise<boolean> {
    return this.#inTurn(async () => {
      const record = this.get(collection, site);
      if (record === undefined || this.#settings.get("sites", recordKey(record)) === undefined) return false;
      const isDeclared = (this.#settings.get("siteCare", recordKey(record))?.owner ?? "user") !== "user";
      const stays = isDeclared || PRIVATE_SITE_FIELDS.some((field) => field in record);
      await this.#settings.write(removals([record], stays ? ["sites"] : KINDS), curator.author);
      await log(curator, "reset-site", [record]);
      return true;
    });
  }

  /** Runs writes one after another, because each builds on the record that the previous one has stored. */
  #inTurn<T>(write: () => Promise<T>): Promise<T> {
    const result = this.#writing.then(write, write);
    this.#writing = result.then(
      () => undefined,
      () => undefined,
    );
    return result;
  }
}

const recordKey = ({ collection, host, path }: SiteRecord): string => siteEntryKey(collection, host, path);

const removals = (records: readonly SiteRecord[], kinds: readonly (typeof KINDS)[number][]): readonly SiteEntry[] =>
  records.flatMap((record) => kinds.map((kind) => ({ kind, key: recordKey(record), value: null })));

async function log({ author, changes }: Curator, action: ChangeAction, records: readonly SiteRecord[]): Promise<void> {
  const [first] = records;
  if (first === undefined) return;
  const subject = `${first.host}${first.path ?? ""}${records.length > 1 ? ` (+${records.length - 1})` : ""}`;
  await changes.record(author, { action, collection: first.collection, subject });
}
