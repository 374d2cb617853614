/**
 * Keeps the counts of sites current page by page, so that the work follows a change and not the size of a site.
 *
 * - `pages` has a row for each key with a page or a redirect: its captures, hidden ones too, and its share of its site.
 * - `sites.counts` is the sum of these shares.
 * - `page_order` sorts the pages of each site by rank and by time, because a best page or a last capture cannot be subtracted.
 *
 * An update replaces the stored share with the present one, so it can be repeated at any time.
 */
import type { DatabaseSync } from "node:sqlite";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { packed, unpacked } from "./packed.ts";
import { AXIS, type CountingRules, evaluate, type Place, type Share } from "./page-share.ts";
import type { CaptureMark, KeptCapture } from "./page-tally.ts";
import { DUE } from "./schema.ts";
import { hostPart } from "./site-layout.ts";
import { IS_SITE, markHost, type SiteId } from "./site-rows.ts";

export interface SiteCounts {
  pages: number;
  captures: number;
  /** Those that show the site. */
  readonly good: { pages: number; captures: number };
  readonly years: Record<string, number>;
}

export interface PlacedPage extends Pick<KeptCapture, "urlkey" | "file" | "id"> {
  readonly value: number;
  readonly captures: number;
}

/** Gives the captures that a key has from now on, in any order. */
type Change = (stored: readonly KeptCapture[], urlkey: string) => readonly KeptCapture[];

/** `url` is empty if it is that of the capture before. */
type PackedCapture = readonly [
  time: number,
  file: number,
  id: number,
  kind: KeptCapture["kind"],
  digest: string,
  url: string,
  redirect?: string,
];

const NO_SHARE: Share = ["", 0, 0, [], []];
const IS_PAGE = "collection = ? AND urlkey = ?";
const STORE = `INSERT INTO pages VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE
  SET hidden = excluded.hidden, embargoed = excluded.embargoed, share = excluded.share, captures = excluded.captures`;
const ON_AXIS = `SELECT value, path, file, capture, captures FROM page_order WHERE ${IS_SITE} AND axis = :axis`;

/** Revisits alone count for nothing, and most of them repeat images. */
export const needsRow = ({ kind, redirect }: KeptCapture): boolean =>
  kind === "html" || kind === "pdf" || typeof redirect === "string";

export class PageStore {
  /** The files that only repeat others. Their captures are kept, but do not count. */
  repeated: ReadonlySet<number> = new Set();
  readonly #database: DatabaseSync;

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  /** Counts these keys under the rules, after an optional change of their captures, and marks the hosts that are affected. */
  update(rules: CountingRules, keys: Iterable<string>, change?: Change): void {
    const collection = rules.scope.name;
    inTransaction(this.#database, () => {
      const sites = new Map<string, SiteCounts>();
      const countsOf = (site: string): SiteCounts => {
        const counts = sites.get(site) ?? this.countsOf({ collection, site });
        sites.set(site, counts);
        return counts;
      };
      for (const urlkey of keys) {
        const [before, after] = this.#updateRow(rules, urlkey, change) ?? [];
        if (before === undefined || after === undefined) continue;
        const host = hostPart(urlkey);
        add(countsOf(host + before[0]), before, -1);
        add(countsOf(host + after[0]), after, 1);
        this.#move(collection, urlkey, before, after);
      }
      for (const [site, counts] of sites) {
        const sql = `INSERT INTO sites (collection, site, due, counts) VALUES (?, ?, ${DUE.no}, ?)
          ON CONFLICT DO UPDATE SET counts = excluded.counts`;
        prepared(this.#database, sql).run(collection, site, counts.pages === 0 ? null : JSON.stringify(counts));
        markHost(this.#database, { collection, site });
      }
    });
  }

  /** @returns the shares before and after, if they differ */
  #updateRow(rules: CountingRules, urlkey: string, change: Change | undefined): readonly [Share, Share] | undefined {
    const database = this.#database;
    const collection = rules.scope.name;
    const row = prepared(database, `SELECT * FROM pages WHERE ${IS_PAGE}`).get(collection, urlkey);
    const stored = row === undefined ? [] : capturesIn(urlkey, row["captures"]);
    const changed = change?.(stored, urlkey).toSorted((a, b) => a.time - b.time || a.id - b.id) ?? stored;
    const captures = changed.some(needsRow) ? changed : [];
    if (row === undefined && captures.length === 0) return undefined;
    const { share, hidden, embargoed } = evaluate(this.#unrepeated(captures), rules);
    const [before, after] = [String(row?.["share"] ?? JSON.stringify(NO_SHARE)), JSON.stringify(share)];
    if (captures.length === 0) prepared(database, `DELETE FROM pages WHERE ${IS_PAGE}`).run(collection, urlkey);
    else if (change !== undefined || before !== after || hidden !== row?.["hidden"] || embargoed !== row["embargoed"])
      prepared(database, STORE).run(collection, urlkey, hidden, embargoed, after, packedCaptures(captures));
    return before === after ? undefined : [JSON.parse(before) as Share, share];
  }

  #move(collection: string, urlkey: string, before: Share, after: Share): void {
    const host = hostPart(urlkey);
    const path = urlkey.slice(host.length);
    const only = (one: Share, other: Share): readonly Place[] =>
      one[4].filter((place) => one[0] !== other[0] || !other[4].some((kept) => kept.join() === place.join()));
    const remove = "DELETE FROM page_order WHERE (collection, site, axis, value, path) = (?, ?, ?, ?, ?)";
    for (const [axis, value] of only(before, after))
      prepared(this.#database, remove).run(collection, host + before[0], axis, value, path);
    const insert = prepared(this.#database, "INSERT INTO page_order VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
    for (const [axis, value, ...capture] of only(after, before))
      insert.run(collection, host + after[0], axis, value, path, ...capture);
  }

  #unrepeated(captures: readonly KeptCapture[]): readonly KeptCapture[] {
    return this.repeated.size === 0 ? captures : captures.filter(({ file }) => !this.repeated.has(file));
  }

  /** Oldest first, with hidden ones. */
  capturesAt(collection: string, urlkey: string): readonly KeptCapture[] {
    const row = prepared(this.#database, `SELECT captures FROM pages WHERE ${IS_PAGE}`).get(collection, urlkey);
    return row === undefined ? [] : this.#unrepeated(capturesIn(urlkey, row["captures"]));
  }

  countsOf(id: SiteId): SiteCounts {
    const json = prepared(this.#database, `SELECT counts FROM sites WHERE ${IS_SITE}`).get(id)?.["counts"];
    if (typeof json === "string") return JSON.parse(json) as SiteCounts;
    return { pages: 0, captures: 0, good: { pages: 0, captures: 0 }, years: {} };
  }

  /** The best first. */
  ranked(id: SiteId, limit: number): readonly PlacedPage[] {
    return this.#placed(id, AXIS.rank, "value, path", limit);
  }

  end(id: SiteId, which: "first" | "last"): CaptureMark | undefined {
    const [page] = this.#placed(id, AXIS.time, which === "first" ? "value, path" : "value DESC, path DESC", 1);
    return page && { urlkey: page.urlkey, time: page.value, file: page.file };
  }

  #placed(id: SiteId, axis: number, order: string, limit: number): readonly PlacedPage[] {
    return prepared(this.#database, `${ON_AXIS} ORDER BY ${order} LIMIT :limit`)
      .all({ ...id, axis, limit })
      .map(({ value, path, file, capture, captures }) => ({
        urlkey: hostPart(id.site) + String(path),
        value: Number(value),
        file: Number(file),
        id: Number(capture),
        captures: Number(captures),
      }));
  }
}

function add(counts: SiteCounts, [, , good, years]: Share, sign: 1 | -1): void {
  counts.pages += sign * Math.sign(years.length);
  counts.good.pages += sign * Math.sign(good);
  counts.good.captures += sign * good;
  for (const [year, captures] of years) {
    counts.captures += sign * captures;
    counts.years[year] = (counts.years[year] ?? 0) + sign * captures;
    if (counts.years[year] === 0) Reflect.deleteProperty(counts.years, year);
  }
}

function packedCaptures(captures: readonly KeptCapture[]): string | Uint8Array {
  return packed(
    captures.map(({ time, file, id, kind, digest, url, redirect }, at): PackedCapture => {
      const fields = [time, file, id, kind, digest, url === captures[at - 1]?.url ? "" : url] as const;
      return typeof redirect === "string" ? [...fields, redirect] : fields;
    }),
  );
}

function capturesIn(urlkey: string, stored: unknown): readonly KeptCapture[] {
  let url = "";
  return (unpacked(stored) as readonly PackedCapture[]).map(([time, file, id, kind, digest, own, redirect]) => {
    url = own || url;
    return { urlkey, url, time, file, id, kind, digest, ...(redirect !== undefined && { redirect }) };
  });
}
