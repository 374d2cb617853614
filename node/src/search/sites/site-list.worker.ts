/** The thread of `site-list.ts`, the only one that opens `sites.db`. */
import { setTimeout as pause } from "node:timers/promises";
import { FileLocations } from "../../archive/locations/file-locations.ts";
import { openForReading } from "../../archive/storage/database.ts";
import { storageErrorOf } from "../../archive/storage/errors.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { Scrubber } from "../index/scrubber.ts";
import { CatalogFollower, followsCatalog } from "./catalog-follower.ts";
import { PageTitles } from "./page-titles.ts";
import { openSiteDatabase } from "./schema.ts";
import { SiteBuilder } from "./site-builder.ts";
import { rowKeyOf } from "./site-layout.ts";
import type { SiteListCalls, SiteListFiles } from "./site-list.ts";
import { listedSummary, listSites, pickSites } from "./site-queries.ts";
import { listedSite } from "./site-rows.ts";
import { usageIn } from "./site-usage.ts";
import { SiteView, type ViewInput } from "./site-view.ts";

/** A query that finds changes waits this long for them, which is enough for a few sites. */
const WAIT_MS = 40;

export const main = await threadMain((paths: SiteListFiles) => {
  let calls: SiteListCalls | undefined;

  function open(): SiteListCalls {
    const catalog = openForReading(paths.catalog);
    const database = openSiteDatabase(paths.sites, (opened) => followsCatalog(opened, catalog));
    const follower = new CatalogFollower(database, catalog);
    const views = new Map<string, SiteView>();
    const files = new FileLocations(paths.locations);
    const builder = new SiteBuilder({ database, follower, views, files });
    const pageTitles = new PageTitles(files);
    const scrubber = new Scrubber(database);
    const nowMs = (): number => performance.now();

    const restricted = (input: ViewInput): SiteView => {
      const view = views.get(input.collection) ?? new SiteView(database, input.collection);
      view.apply(input, new Date());
      views.set(input.collection, view);
      follower.applyWithdrawals();
      return view;
    };
    const current = async (input: ViewInput): Promise<SiteView> => {
      const view = restricted(input);
      if (builder.running !== undefined || !builder.hasWork(input.collection)) return view;
      await Promise.race([builder.start(), pause(WAIT_MS)]);
      return restricted(input);
    };
    return {
      list: async ({ view, query }) => {
        const { notes, isClearing } = await current(view);
        if (isClearing) return { sites: [], total: 0, period: undefined, isUpdating: true };
        return { ...listSites(database, view.collection, query, notes), isUpdating: builder.hasWork(view.collection) };
      },
      find: async ({ view, wanted }) => {
        const { notes, isClearing } = await current(view);
        if (isClearing) return { site: undefined, isUpdating: true, isPending: true };
        const id = { collection: view.collection, site: rowKeyOf(wanted) };
        const [isDue, isUpdating] = [builder.prefer(id), builder.hasWork(view.collection)];
        const summary = listedSummary(database, id);
        if (summary === undefined) return { site: undefined, isUpdating, isPending: isDue };
        const titles = pageTitles.of(summary.mainPages.map((page) => follower.placeOf(page)));
        const mainPages = summary.mainPages.map(({ id: _id, ...page }, at) => ({ ...page, title: titles[at] ?? "" }));
        const site = { ...listedSite(summary, notes.get(id.site)), ...summary.details, mainPages };
        return { site, isUpdating, isPending: titles.includes(undefined) };
      },
      pick: async ({ view, wanted, limit }) => {
        const { notes, isClearing } = await current(view);
        if (isClearing) return { sites: [], isPending: true };
        const { collection } = view;
        const sites = pickSites(database, collection, { wanted, limit }, notes);
        if (sites.length === limit || !builder.hasWork(collection)) return { sites, isPending: false };
        const picked = new Set(sites.map(({ at }) => at));
        const hosts = new Set(wanted.flatMap(({ host }, at) => (picked.has(at) ? [] : host)));
        return {
          sites,
          isPending: [...hosts].some((host) => builder.prefer({ collection, site: rowKeyOf({ host }) })),
        };
      },
      described: async (view) => {
        const { notes, layout, isClearing } = await current(view);
        if (isClearing) return undefined;
        const wanted = [...layout.values()].flat().filter(({ lacksRecord }) => !lacksRecord);
        const sites = pickSites(database, view.collection, { wanted }, notes).map(({ site }) => site);
        return sites.length < wanted.length && builder.hasWork(view.collection) ? undefined : sites;
      },
      usage: async ({ view, days }) => {
        await current(view);
        const { collection } = view;
        const total = days && follower.arrivedIn(collection, days);
        return { sites: usageIn(database, collection, days), total, isUpdating: builder.hasWork(collection) };
      },
      update: (inputs) => {
        for (const input of inputs) restricted(input);
        if (builder.running === undefined) builder.retryUnread();
        void builder.start();
      },
      scrub: () => {
        follower.applyWithdrawals();
        if (scrubber.isDue(follower.withdrawal, nowMs)) scrubber.step(follower.withdrawal, nowMs);
        return scrubber.isDone(follower.withdrawal);
      },
      isRunning: () => {
        if (builder.failure !== undefined) throw builder.failure;
        return builder.running !== undefined;
      },
    };
  }

  handleCalls(
    () => {
      calls ??= open();
      return calls;
    },
    { name: "site list", errorOf: (error) => storageErrorOf(error, paths.sites) },
  );
});
