/**
 * Removes hidden and withdrawn captures from stored cards, without waiting for their sites to be counted. A trimmed card keeps
 * its totals and its place in the list. If it loses its front page, another visible page stands in, without a title.
 *
 * It relies only on the catalog, so it also works while the pages have not been read into `sites.db` yet.
 */
import type { DatabaseSync } from "node:sqlite";
import { keysBeginning } from "../../archive/catalog/key-ranges.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import { notePosition } from "./catalog-follower.ts";
import type { CatalogReads, IndexEntry } from "./catalog-reads.ts";
import { goodUntilOf } from "./page-share.ts";
import type { PageStore } from "./page-store.ts";
import { type CaptureMark, isFullPage, isShownIn, type KeptCapture } from "./page-tally.ts";
import { DUE } from "./schema.ts";
import type { SiteCard } from "./site-card.ts";
import { hasRecord, hostPart, type KeyedSite, siteOf, sitesOn } from "./site-layout.ts";
import { cardOf, markInFile, type SiteId, storeCard } from "./site-rows.ts";
import type { SiteView, SiteViews } from "./site-view.ts";

/** Cards that are checked without a break. */
const STEP = 100;
/** Bounds the search for a page that stands in. A site in which it finds none is not listed until it has been counted. */
const SEARCH = { rankedPages: 100, entries: 5_000, captures: 500 };
const IN_RANGE = `SELECT site FROM sites WHERE collection = :collection AND site >= :keyFrom AND site < :keyTo
  AND +first <= :timeTo AND +last >= :timeFrom ORDER BY site LIMIT ${STEP}`;
const AFTER_CUTOFF = `SELECT site FROM sites INDEXED BY sites_by_newest WHERE collection = ? AND listed = 1 AND last > ?
  LIMIT ${STEP}`;
const HOSTS_OF_FILE = `SELECT collection, site FROM file_sites WHERE file = ? AND site > ? ORDER BY site LIMIT ${STEP}`;

export interface TrimmerParts {
  readonly database: DatabaseSync;
  readonly catalog: CatalogReads;
  readonly pages: PageStore;
  readonly views: SiteViews;
}

export class CardTrimmer {
  /** The last withdrawal that no card names any more. */
  withdrawal: number;
  /** How far the hosts of the next one have been checked. */
  #host = "";
  readonly #parts: TrimmerParts;

  constructor(parts: TrimmerParts, withdrawal: number) {
    this.#parts = parts;
    this.withdrawal = withdrawal;
  }

  get hasWithdrawals(): boolean {
    return this.#parts.catalog.withdrawalAfter(this.withdrawal) !== undefined;
  }

  /** Whether stored cards of the collection may name captures that readers must not see. */
  isBehind(view: SiteView): boolean {
    return this.hasWithdrawals || view.tasks.next("trim") !== undefined || this.#afterCutoff(view).length > 0;
  }

  /** Works for a short time. */
  step(): void {
    if (this.hasWithdrawals) this.#followWithdrawals();
    const { views } = this.#parts;
    for (const view of new Set([...views.current(), ...views.untrimmed()])) this.#followRules(view);
  }

  #followWithdrawals(): void {
    const { database, catalog, views } = this.#parts;
    for (let left = STEP; left > 0; left -= 1) {
      const next = catalog.withdrawalAfter(this.withdrawal);
      if (next === undefined) return;
      const hosts = prepared(database, HOSTS_OF_FILE).all(next.file, this.#host) as SiteId[];
      inTransaction(database, () => {
        for (const { collection, site } of hosts) {
          const view = views.of(collection);
          for (const { key } of sitesOn(view.layout, site)) this.trim(view, key);
        }
      });
      this.#host = hosts[STEP - 1]?.site ?? "";
      if (this.#host === "") this.withdrawal = next.sequence;
      left -= hosts.length;
    }
  }

  #followRules(view: SiteView): void {
    const { database } = this.#parts;
    const { collection, tasks } = view;
    for (let left = STEP; left > 0; left -= 1) {
      const task = tasks.next("trim");
      if (task === undefined) {
        // An embargo covers more only if it was extended, or if the clock was set back.
        for (const host of new Set(this.#afterCutoff(view).map(hostPart)))
          view.hideAfter(keysBeginning(host), Number(view.scope.cutoff));
        return;
      }
      const { id: _id, ...extent } = task;
      const sites = prepared(database, IN_RANGE).all({ collection, ...extent }) as Pick<SiteId, "site">[];
      inTransaction(database, () => {
        for (const { site } of sites) this.trim(view, site);
        const last = sites[STEP - 1];
        tasks.advance(task, last && { keyFrom: `${last.site} ` });
      });
      left -= sites.length;
    }
  }

  #afterCutoff({ collection, scope: { cutoff } }: SiteView): readonly string[] {
    const rows =
      cutoff === undefined ? [] : prepared(this.#parts.database, AFTER_CUTOFF).all(collection, Number(cutoff));
    return rows.map((row) => String(row["site"]));
  }

  /** Changes nothing if all captures of the card are visible. */
  trim(view: SiteView, site: string): void {
    const { database, catalog } = this.#parts;
    const id = { collection: view.collection, site };
    const card = cardOf(database, id);
    if (card === undefined) return;
    const isShown = (mark: CaptureMark): boolean =>
      isShownIn(view.scope, mark) && catalog.hashOf(mark.file) !== undefined;
    if (marksOf(card).every(isShown)) return;
    const keyed = sitesOn(view.layout, hostPart(site)).find(({ key }) => key === site) ?? { key: site };
    const front = isShown(card.front) ? card.front : this.#standIn(view, keyed, card);
    inTransaction(database, () => {
      const ends = { first: this.#located(view, card.first), last: this.#located(view, card.last) };
      const rest = front && trimmed({ ...card, ...ends }, front, isShown, goodUntilOf(keyed));
      for (const { file } of rest ? [rest.front, rest.first, rest.last] : []) {
        markInFile(database, id, file);
        notePosition(database, catalog, file);
      }
      storeCard(database, id, rest, view.notes.get(site), DUE.trimmed);
    });
  }

  /** Looks for the file of a capture if the card does not have it. */
  #located({ collection }: SiteView, mark: CaptureMark): CaptureMark {
    const { catalog } = this.#parts;
    const [entry] = mark.file === 0 ? catalog.latestEntries(collection, mark.urlkey, mark.time, 1) : [];
    const capture = entry?.time === mark.time ? catalog.captureOf(entry) : undefined;
    return capture === undefined ? mark : { ...mark, file: capture.file };
  }

  #standIn(view: SiteView, site: KeyedSite, card: SiteCard): KeptCapture | undefined {
    const canStandIn = (capture: KeptCapture): boolean =>
      isFullPage(capture) &&
      siteOf(view.layout, capture).key === site.key &&
      (capture.kind === "html" || hasRecord(site));
    let [entries, captures] = [0, 0];
    for (const entry of this.#entriesOf(view, site, card)) {
      entries += 1;
      if (entries > SEARCH.entries || captures === SEARCH.captures) break;
      if (!isShownIn(view.scope, entry)) continue;
      captures += 1;
      const capture = this.#parts.catalog.captureOf(entry);
      if (capture === undefined || !canStandIn(capture)) continue;
      const { bytes: _bytes, redirect: _redirect, ...page } = capture;
      return page;
    }
    return undefined;
  }

  /** The most suitable first. */
  *#entriesOf({ collection, scope }: SiteView, site: KeyedSite, card: SiteCard): Generator<IndexEntry, void> {
    const { catalog, pages } = this.#parts;
    const cutoff = Number(scope.cutoff ?? Number.MAX_SAFE_INTEGER);
    const seen = new Set<string>();
    function* latestAt(marks: readonly { readonly urlkey: string }[]): Generator<IndexEntry, void> {
      for (const { urlkey } of marks) {
        if (seen.has(urlkey)) continue;
        seen.add(urlkey);
        for (const until of new Set([Math.min(cutoff, goodUntilOf(site)), cutoff]))
          yield* catalog.latestEntries(collection, urlkey, until, SEARCH.captures);
      }
    }
    yield* latestAt([card.front, ...card.mainPages.map(({ latest }) => latest), card.first, card.last]);
    yield* latestAt(pages.ranked({ collection, site: site.key }, SEARCH.rankedPages));
    yield* catalog.entriesIn(collection, keysBeginning(hostPart(site.key)));
  }
}

function marksOf({ first, last, front, versions, mainPages }: SiteCard): readonly CaptureMark[] {
  const ofFront = versions.map((version) => ({ ...version, urlkey: front.urlkey }));
  return [first, last, front, ...ofFront, ...mainPages.map(({ latest }) => latest)];
}

/** The period shrinks to the captures that are known to be visible. */
function trimmed(
  card: SiteCard,
  front: KeptCapture,
  isShown: (mark: CaptureMark) => boolean,
  goodUntil: number,
): SiteCard {
  const marks = [front, ...marksOf(card).filter(isShown)].sort((a, b) => a.time - b.time);
  const [first = front, last = front] = [marks[0], marks.at(-1)];
  const isSamePage = front.urlkey === card.front.urlkey;
  const isSameText = front === card.front || (isSamePage && front.digest !== "-" && front.digest === card.front.digest);
  const isDoubtful = front.time > goodUntil;
  const others = card.mainPages.filter(({ latest }) => isShown(latest));
  const hasFront = others.some(({ latest }) => latest.urlkey === front.urlkey);
  return {
    ...card,
    ...(isDoubtful && { frontState: "doubtful" }),
    host: URL.parse(front.url)?.host ?? card.host,
    years: card.years.filter(({ year }) => year >= Math.floor(first.time / 1e10) && year * 1e10 <= last.time),
    first,
    last,
    front,
    frontPage: { ...card.frontPage, ...(!isSameText && { title: "" }), ...(front !== card.front && { basis: "" }) },
    versions: isSamePage ? card.versions.filter((version) => isShown({ ...version, urlkey: front.urlkey })) : [],
    mainPages: isDoubtful ? [] : [...(hasFront ? [] : [{ latest: front, captures: 1 }]), ...others],
    refreshes: [],
  };
}
