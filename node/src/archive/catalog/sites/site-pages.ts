/**
 * Finds the pages of sites in the catalog. It seeks from key to key, so a page with thousands of captures costs no more
 * than one with a single capture. Hidden captures do not count against the limits: otherwise `more` would reveal them.
 */

import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../../model/captures/timestamp.ts";
import { COVERAGE } from "../../../protocol/coverage-messages.ts";
import { type ClassifiedFields, isContent } from "../../captures/record-class.ts";
import type { PageCapture, SiteSummary } from "../../services/site-summaries.ts";
import { prepared } from "../../storage/database.ts";
import { ALL_TIMES } from "../../withdrawals/hidden-captures.ts";
import { type AccessScope, isVisible } from "../access.ts";
import { isUnrepeated } from "../file-copies.ts";
import type { KeyRange } from "../key-ranges.ts";
import { isPageOf, rangesOfSite, summaryOf } from "./site-keys.ts";

/** For one site in one collection. */
const MAX_PAGES = 1_000;
const MAX_READ = 10_000;
/** The size of listed captures as JSON, for one site and for one call. Escaping can double it. */
const LISTED_CHARS = { site: 512 * 1024, call: 1024 ** 2, overhead: 128 };
const CALL_MS = 1_000;
/** After this many hidden keys in a row, look for a rule that hides those that follow, too. */
const HIDDEN_RUN = 200;

const FROM = "FROM captures t INDEXED BY captures_by_key WHERE collection = ?";
const NEXT_KEY = `SELECT urlkey ${FROM} AND urlkey >= ? AND urlkey < ? ORDER BY urlkey LIMIT 1`;
const VERSIONS = `SELECT timestamp, url, mime, status, type, blob ${FROM} AND urlkey = ? AND timestamp <= ? AND method IS NULL
  AND ${isUnrepeated("blob")}`;
const ORDERED = {
  oldest: `${VERSIONS} ORDER BY timestamp, id`,
  newest: `${VERSIONS} ORDER BY timestamp DESC, id DESC`,
};

interface Version extends ClassifiedFields {
  readonly urlkey: string;
  readonly timestamp: string;
  readonly blob: number;
}

interface Source {
  readonly id: number;
  readonly scope: AccessScope;
}

export interface SitePagesInput {
  readonly scopes: readonly AccessScope[];
  readonly keys: readonly string[];
  readonly withCaptures: boolean;
}

/** See `SiteReader.of`. */
export function siteSummaries(database: DatabaseSync, { scopes, keys, withCaptures }: SitePagesInput): SiteSummary[] {
  const endMs = performance.now() + CALL_MS;
  const sources = scopes.flatMap((scope): Source[] => {
    const row = prepared(database, "SELECT id FROM collections WHERE name = ?").get(scope.name);
    return row === undefined ? [] : [{ id: Number(row["id"]), scope }];
  });
  const summaries: SiteSummary[] = [];
  let chars = 0;
  for (const key of keys) {
    const walks = sources.map((source) => new SiteWalk(database, source, key, withCaptures));
    const found = walks.flatMap((walk) => walk.run());
    const more = walks.some(({ isCut }) => isCut);
    const summary = withCaptures ? listed(database, found, more) : summaryOf(found, more);
    summaries.push(summary);
    chars += (summary.captures ?? []).reduce((sum, capture) => sum + charsOf(capture), 0);
    if (chars >= LISTED_CHARS.call || performance.now() >= endMs) break;
  }
  return summaries;
}

const charsOf = ({ urlkey }: Pick<PageCapture, "urlkey">): number => urlkey.length + LISTED_CHARS.overhead;

/** If not all captures fit, the newest are listed. */
function listed(database: DatabaseSync, found: readonly Version[], more: boolean): SiteSummary {
  const hashOf = prepared(database, "SELECT hash FROM blobs WHERE sequence = ?");
  const captures: PageCapture[] = [];
  let chars = 0;
  for (const { urlkey, timestamp, blob } of found.toSorted((a, b) => Number(b.timestamp) - Number(a.timestamp))) {
    chars += charsOf({ urlkey });
    if (captures.length >= COVERAGE.captures || chars > LISTED_CHARS.site) break;
    captures.push({ urlkey, timestamp, file: String(hashOf.get(blob)?.["hash"]) });
  }
  return { ...summaryOf(captures, more || captures.length < found.length), captures };
}

/** Reads one site in one collection. */
class SiteWalk {
  isCut = false;
  readonly #database: DatabaseSync;
  readonly #source: Source;
  readonly #site: string;
  readonly #wantsAll: boolean;
  readonly #found: Version[] = [];
  /** Visible captures. */
  #read = 0;

  /** @param wantsAll - all captures of each page, instead of its newest */
  constructor(database: DatabaseSync, source: Source, site: string, wantsAll: boolean) {
    this.#database = database;
    this.#source = source;
    this.#site = site;
    this.#wantsAll = wantsAll;
  }

  run(): readonly Version[] {
    for (const range of rangesOfSite(this.#site)) this.#walk(range);
    return this.#found;
  }

  #walk({ keyFrom, keyTo }: KeyRange): void {
    const next = prepared(this.#database, NEXT_KEY);
    for (let from = keyFrom, hidden = 0; !this.isCut;) {
      const row = next.get(this.#source.id, from, keyTo);
      if (row === undefined) return;
      const urlkey = String(row["urlkey"]);
      const before = this.#read;
      if (urlkey.length <= COVERAGE.keyChars && this.#isPage(urlkey)) this.#add(urlkey);
      hidden = this.#read === before ? hidden + 1 : 0;
      from = (hidden % HIDDEN_RUN === HIDDEN_RUN - 1 ? this.#endOfHidden(urlkey) : undefined) ?? `${urlkey} `;
    }
  }

  /** A revisit does not record the type of its content, so the first full capture decides. */
  #isPage(urlkey: string): boolean {
    for (const version of this.#successes(urlkey, "oldest")) {
      if (version.type !== "revisit") return isPageOf(this.#site, version);
    }
    return false;
  }

  #add(urlkey: string): void {
    for (const version of this.#successes(urlkey, "newest")) {
      this.isCut ||= this.#found.length >= MAX_PAGES;
      if (this.isCut) return;
      this.#found.push(version);
      if (!this.#wantsAll) return;
    }
  }

  /** The visible captures of a key that have content. */
  *#successes(urlkey: string, first: keyof typeof ORDERED): Generator<Version, void> {
    const { id, scope } = this.#source;
    const rows = prepared(this.#database, ORDERED[first]).iterate(id, urlkey, Number(scope.cutoff ?? ALL_TIMES.timeTo));
    for (const row of rows) {
      const timestamp = timestampText(Number(row["timestamp"]));
      if (!isVisible(scope, { urlkey, timestamp })) continue;
      this.#read += 1;
      this.isCut ||= this.#read > MAX_READ;
      if (this.isCut) return;
      const version = {
        urlkey,
        timestamp,
        type: String(row["type"]),
        url: String(row["url"]),
        mime: String(row["mime"]),
        status: Number(row["status"] ?? 200),
        blob: Number(row["blob"]),
      };
      if (isContent(version)) yield version;
    }
  }

  #endOfHidden(urlkey: string): string | undefined {
    return this.#source.scope.hidings
      ?.flatMap((hiding) => hiding.ranges())
      .find(
        ({ keyFrom, keyTo, timeFrom, timeTo }) =>
          keyFrom <= urlkey && urlkey < keyTo && timeFrom === ALL_TIMES.timeFrom && timeTo === ALL_TIMES.timeTo,
      )?.keyTo;
  }
}
