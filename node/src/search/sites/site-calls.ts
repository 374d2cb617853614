/** Answers the calls of `site-list.ts` from `sites.db`. */
import type { DatabaseSync } from "node:sqlite";
import { setTimeout as pause } from "node:timers/promises";
import { Scrubber } from "../index/scrubber.ts";
import { CardTrimmer } from "./card-trimmer.ts";
import { CatalogFollower } from "./catalog-follower.ts";
import type { CatalogReads } from "./catalog-reads.ts";
import type { PageFiles } from "./page-starts.ts";
import { PageStore } from "./page-store.ts";
import { PageTitles } from "./page-titles.ts";
import { SiteBuilder } from "./site-builder.ts";
import { listedSite, sitePageOf } from "./site-card.ts";
import { rowKeyOf } from "./site-layout.ts";
import type { SiteListCalls } from "./site-list.ts";
import { type ListSource, listedCard, listSites, pickSites } from "./site-queries.ts";
import { usageIn } from "./site-usage.ts";
import { type SiteView, SiteViews, type ViewInput } from "./site-view.ts";

/** A query that finds changes waits this long for them, which is enough for a few sites. */
const WAIT_MS = 40;

export function siteCalls(database: DatabaseSync, catalog: CatalogReads, files: PageFiles): SiteListCalls {
  const views = new SiteViews(database);
  const parts = { database, catalog, views, pages: new PageStore(database) };
  const follower = new CatalogFollower(parts);
  const trimmer = new CardTrimmer(parts, follower.withdrawal);
  const builder = new SiteBuilder({ ...parts, follower, trimmer, files, afterRound: () => scrubIfWanted() });
  const pageTitles = new PageTitles(files);
  const scrubber = new Scrubber(database);
  const nowMs = (): number => performance.now();
  /** Those of the last update. */
  let collections: ReadonlySet<string> | undefined;
  const isErased = (name: string): boolean =>
    collections?.has(name) === false && catalog.fileFrom(name, 0) === undefined && !follower.hasChangedFiles;
  /** Only after an update, because the builder does not know all collections before. */
  let isScrubWanted = false;
  let isRewriteWanted = false;
  const scrubIfWanted = (): void => {
    isRewriteWanted &&= !scrubber.rewrite(follower.withdrawal);
    if (!isScrubWanted) return;
    views.forget(isErased);
    if (scrubber.isDue(follower.withdrawal, nowMs)) scrubber.step(follower.withdrawal, nowMs);
    isScrubWanted = !scrubber.isDone(follower.withdrawal);
  };

  const applied = (input: ViewInput): SiteView => {
    const view = views.of(input.collection);
    view.apply(input, new Date());
    return view;
  };
  const current = async (input: ViewInput): Promise<SiteView> => {
    const view = applied(input);
    if (builder.running !== undefined || !builder.hasWork(view)) return view;
    await Promise.race([builder.start(), pause(WAIT_MS)]);
    return applied(input);
  };
  /** Use it without a break, during which the builder could store a card. */
  const sourceOf = (view: SiteView): ListSource => {
    const trim = trimmer.isBehind(view) ? (site: string) => trimmer.trim(view, site) : undefined;
    return { database, collection: view.collection, notes: view.notes, trim };
  };
  return {
    list: async ({ view: input, query }) => {
      const view = await current(input);
      return { ...listSites(sourceOf(view), query), isUpdating: builder.hasWork(view) };
    },
    find: async ({ view: input, wanted }) => {
      const view = await current(input);
      const key = rowKeyOf(wanted);
      const card = listedCard(sourceOf(view), key);
      const [isDue, isUpdating] = [builder.prefer(view, key), builder.hasWork(view)];
      if (card === undefined) return { site: undefined, isUpdating, isPending: isDue };
      const titles = pageTitles.of(card.mainPages.map(({ latest }) => catalog.placeOf(latest)));
      const mainPages = card.mainPages.map(({ latest, captures }, at) => ({
        ...sitePageOf(latest),
        captures,
        title: titles[at] ?? "",
      }));
      const details = { years: card.years, versions: card.versions.map(sitePageOf), mainPages };
      const isPending = titles.includes(undefined) || (isDue && card.frontPage.basis === "");
      return { site: { ...listedSite(card, view.notes.get(key)), ...details }, isUpdating, isPending };
    },
    pick: async ({ view: input, wanted, limit }) => {
      const view = await current(input);
      const sites = pickSites(sourceOf(view), { wanted, limit });
      if (sites.length === limit || !builder.hasWork(view)) return { sites, isPending: false };
      const picked = new Set(sites.map(({ at }) => at));
      const hosts = new Set(wanted.flatMap(({ host }, at) => (picked.has(at) ? [] : host)));
      return { sites, isPending: [...hosts].some((host) => builder.prefer(view, rowKeyOf({ host }))) };
    },
    described: async (input) => {
      const view = await current(input);
      const wanted = [...view.layout.values()].flat().filter(({ lacksRecord }) => !lacksRecord);
      const sites = pickSites(sourceOf(view), { wanted }).map(({ site }) => site);
      return sites.length < wanted.length && builder.hasWork(view) ? undefined : sites;
    },
    usage: async ({ view: input, days }) => {
      const view = await current(input);
      const total = days && catalog.arrivedIn(view.collection, days);
      return { sites: usageIn(database, view.collection, days), total, isUpdating: builder.hasWork(view) };
    },
    update: (inputs) => {
      collections = new Set(inputs.map((input) => applied(input).collection));
      isScrubWanted = true;
      if (builder.running === undefined) builder.retryUnread();
      void builder.start();
    },
    scrub: () => {
      if (collections === undefined) return undefined;
      // The last withdrawal leaves the database only with the cards that are made after it.
      if (builder.running === undefined && builder.failure === undefined) scrubIfWanted();
      return !isScrubWanted;
    },
    rewrite: () => {
      isRewriteWanted = scrubber.rewrittenUpTo < follower.withdrawal;
      if (builder.running === undefined) scrubIfWanted();
      return !isRewriteWanted;
    },
    isRunning: () => {
      if (builder.failure !== undefined) throw builder.failure;
      return builder.running !== undefined;
    },
  };
}
