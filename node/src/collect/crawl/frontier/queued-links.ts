/** Adds the links and redirects that a crawl finds to its queue. The caller provides the transaction. */
import { hash } from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { prepared } from "../../../archive/storage/database.ts";
import { seemsDownload } from "../links/downloads.ts";
import type { ImportMap } from "../links/import-map.ts";
import { omitted } from "../report/omissions.ts";
import type { Findings } from "./findings.ts";
import { HINTS, type LinkSource, MAX_REPEATS, type Redirected, type Settled, type Target } from "./targets.ts";

/**
 * Limit for all URLs of a run: about ten million typical ones. Otherwise small compressed sitemaps could fill the
 * volume.
 */
const MAX_URL_CHARS = 1024 ** 3;

const DETACH = "UPDATE urls SET url = coalesce(url, key), key = key || ' ' || id WHERE key = :key";

/** What one call has stored so far. */
interface StoredSources {
  readonly ids: Map<LinkSource, number>;
  readonly digests: Map<ImportMap, string>;
}

export class QueuedLinks {
  readonly #database: DatabaseSync;
  readonly #findings: Findings;
  readonly #maxUrlChars: number;

  constructor(database: DatabaseSync, findings: Findings, maxUrlChars = MAX_URL_CHARS) {
    this.#database = database;
    this.#findings = findings;
    this.#maxUrlChars = maxUrlChars;
  }

  addLinks({ target, links, omissions = [], tooDeep = [], steps }: Settled, chain: number): void {
    const row = prepared(this.#database, "SELECT url_chars FROM run").get();
    const hasRoom = Number(row?.["url_chars"] ?? 0) < this.#maxUrlChars;
    if (hasRoom) this.add(links, chain, target);
    this.#findings.omissions.record(target, [
      ...omissions,
      ...this.#findings.steps.record(target.id, steps),
      ...omitted("depth", this.#countUnknown(tooDeep)),
      ...omitted("queue-full", hasRoom ? 0 : this.#countUnknown(links.map(({ url }) => url))),
    ]);
  }

  #countUnknown(urls: readonly string[]): number {
    const known = prepared(this.#database, "SELECT 1 FROM urls WHERE key = ?");
    return urls.filter((url) => known.get(withoutSession(url)) === undefined).length;
  }

  addSeed(seed: Target): void {
    this.#detachFromOtherSite(seed);
    this.add([seed]);
    prepared(this.#database, "UPDATE urls SET seed = id WHERE key = ?").run(withoutSession(seed.url));
  }

  /**
   * A resource that is held for a site which was taken away goes to the next site that needs it.
   *
   * @param chain - number of consecutive duplicate pages, up to the one with these links
   * @param from - that page
   */
  add(targets: readonly Target[], chain = 0, from?: Target): void {
    const add = prepared(
      this.#database,
      `INSERT INTO urls (key, host, depth, level, hops, origin, chain, listed, site, seed, browser, hint, via)
       VALUES (:key, :host, :depth, :level, :hops, :origin, :chain, :listed, :site, :seed, :browser, :hint, :via)
       ON CONFLICT DO UPDATE SET site = excluded.site, seed = excluded.seed, state = 'waiting'
       WHERE state = 'held' AND level > 0`,
    );
    let chars = 0;
    const stored: StoredSources = { ids: new Map(), digests: new Map() };
    for (const target of targets.filter((one) => this.#isWanted(one, chain))) {
      const { url, depth, level, hops } = target;
      const key = withoutSession(url);
      const { host } = new URL(url);
      this.#supersede(key, target);
      const { changes } = add.run({ key, host, depth, level, hops, chain, ...optionalColumns(target, from ?? target) });
      if (changes > 0) chars += key.length + this.#keepSource(key, target, stored);
      else this.#findings.groups.foundAgain(key, target);
      if (key !== url) this.#findings.recordTrap("session-ids", host, url, changes === 0 ? 1 : 0);
    }
    if (chars > 0) prepared(this.#database, "UPDATE run SET url_chars = url_chars + ?").run(chars);
  }

  /**
   * Makes way for a URL that the pages in the scope need, if a later stage has it. A linked page that has come into the scope is
   * fetched again, so that its links are followed. Its first result stays under another key.
   */
  #supersede(key: string, { level, origin }: Target): void {
    if (origin !== undefined && origin !== "entry") return;
    const known = prepared(
      this.#database,
      "SELECT state, origin FROM urls WHERE key = ? AND origin IN ('linked', 'unused', 'iiif')",
    ).get(key);
    if (known?.["state"] === "waiting") prepared(this.#database, "DELETE FROM urls WHERE key = ?").run(key);
    else if (known?.["origin"] === "linked" && level === 0) prepared(this.#database, DETACH).run({ key });
  }

  /** @param id - the column `source` of a URL */
  sourceOf(id: unknown): LinkSource | undefined {
    if (id === null) return undefined;
    const row = prepared(
      this.#database,
      `SELECT sources.json, import_maps.json AS map FROM sources LEFT JOIN import_maps ON digest = import_map
       WHERE id = ?`,
    ).get(Number(id));
    if (row === undefined) return undefined;
    const source = JSON.parse(String(row["json"])) as LinkSource;
    return row["map"] === null ? source : { ...source, importMap: JSON.parse(String(row["map"])) as ImportMap };
  }

  /** A source is stored with the first new URL that has it. @returns the number of characters that were stored */
  #keepSource(key: string, { source }: Target, stored: StoredSources): number {
    if (source === undefined) return 0;
    let chars = 0;
    if (!stored.ids.has(source)) {
      const { importMap, ...others } = source;
      const json = JSON.stringify(others);
      chars = json.length + (importMap === undefined ? 0 : this.#keepImportMap(importMap, stored));
      const digest = importMap === undefined ? null : (stored.digests.get(importMap) ?? null);
      const insert = prepared(this.#database, "INSERT INTO sources (json, import_map) VALUES (:json, :digest)");
      stored.ids.set(source, Number(insert.run({ json, digest }).lastInsertRowid));
    }
    const id = stored.ids.get(source) ?? null;
    prepared(this.#database, "UPDATE urls SET source = :id WHERE key = :key").run({ id, key });
    return chars;
  }

  /** All pages and scripts of a site may have the same large one. @returns the number of characters that were stored */
  #keepImportMap(map: ImportMap, { digests }: StoredSources): number {
    if (digests.has(map)) return 0;
    const json = JSON.stringify(map);
    const digest = hash("sha256", json, "base64");
    digests.set(map, digest);
    const insert = prepared(this.#database, "INSERT OR IGNORE INTO import_maps VALUES (:digest, :json)");
    return insert.run({ digest, json }).changes > 0 ? json.length : 0;
  }

  /** Each site needs its own start page. Another site that has the same URL keeps its result under another key. */
  #detachFromOtherSite({ url, site }: Target): void {
    if (site === undefined) return;
    prepared(this.#database, `${DETACH} AND site <> :site`).run({ key: withoutSession(url), site });
  }

  #isWanted({ url, level, origin, isListed }: Target, chain: number): boolean {
    if (level === 0 && isListed !== true && this.#findings.isEndless(url, chain)) return false;
    const captured = "SELECT 1 FROM entries WHERE key = ?";
    return origin !== "entry" || prepared(this.#database, captured).get(withoutSession(url)) === undefined;
  }

  /**
   * Sites redirect clients without a cookie in a loop, or to the same URL with a session id. A URL that redirected is
   * therefore requested again when there is a new cookie or id to send.
   */
  follow({ url: from, seed }: Target, { target, nextCookies }: Redirected): "loop" | undefined {
    if (target === undefined) return undefined;
    const key = withoutSession(target.url);
    const url = key === target.url ? null : target.url;
    if (target.depth === 0 && target.level === 0) this.#detachFromOtherSite(target);
    this.add([target]);
    if (target.depth === 0 && target.level === 0 && target.origin === undefined) {
      // Another seed may have linked to this seed's start page, which must not wait among those links.
      prepared(
        this.#database,
        "UPDATE urls SET depth = 0, chain = 0, hops = :hops, seed = :seed WHERE key = :key AND state = 'waiting' AND level = 0 AND depth > 0",
      ).run({ key, hops: target.hops, seed: seed ?? null });
    }
    const { changes } = prepared(
      this.#database,
      `UPDATE urls SET state = 'waiting', repeats = repeats + 1, attempts = 0, url = :url
       WHERE key = :key AND state = 'fetched' AND repeats < :maxRepeats
       AND sent IS NOT NULL AND (sent <> :sent OR url IS NOT :url)`,
    ).run({ url, key, maxRepeats: MAX_REPEATS, sent: cookiesDigest(nextCookies) });
    return changes === 0 && key === withoutSession(from) ? "loop" : undefined;
  }
}

function optionalColumns(target: Target, { site, seed, isInBrowser }: Target) {
  const { origin, isListed, hint = HINTS.ordinary, via } = target;
  return {
    hint: seemsDownload(target) ? HINTS.download : hint,
    via: via ?? null,
    origin: origin ?? null,
    listed: isListed === true ? 1 : null,
    site: site ?? null,
    seed: seed ?? null,
    browser: isInBrowser === true ? 1 : null,
  };
}

export const cookiesDigest = (cookies: string): string => hash("sha256", cookies);
