/** Follows every count on pages of results, and the filters of watches. For the embedded index and for OpenSearch. */
import { join } from "node:path";
import { expect } from "vitest";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { PATIENTLY, startWebhook } from "./forms-upgrade.ts";
import { type Crawled, warcOf } from "./reference/crawls.ts";

const ENGLISH = "The choir of the town meets every week in the old church, and everybody who likes to sing is welcome.";
const GERMAN =
  "Der Chor der Stadt trifft sich jede Woche in der alten Kirche, und alle, die gern singen, sind willkommen.";

function page(address: string, words: string, year = 2014, mime = "text/html", text = ENGLISH): Crawled {
  const body = `${mime === "text/html" ? "<html><p>" : ""}${words} ${text}`;
  return { url: `https://${address}`, mime, body, timestamp: `${year}0601000000`, holders: [] };
}

const times = (length: number, make: (at: number) => Crawled): Crawled[] =>
  Array.from({ length }, (_none, at) => make(at));

const PAGES = [
  // A host with subdomains, a second spelling, and a page that moved from one spelling to the other.
  page("uni.example/", "fern moss ivy"),
  page("uni.example/moved", "fern old", 2015),
  page("www.uni.example/moved", "fern new", 2016),
  page("www.uni.example/choir/a", "fern moss", 2016),
  page("uni.example/choir/b", "fern", 2015, "text/plain"),
  page("physics.uni.example/", "fern moss", 2015),
  page("physics.uni.example/choir/", "moss"),
  page("law.uni.example/", "fern ivy", 2016),
  // The type and the language of this page changed.
  page("town.example/news", "fern", 2014, "text/plain", GERMAN),
  page("town.example/news", "fern", 2016),
  ...times(12, (at) => page(`town.example/choir/${at}`, "fern moss", 2014 + (at % 2))),
  // More hosts than are counted, with a rare subdomain and a rare spelling of the commonest.
  ...times(60, (at) => page(`club${at}.example/`, "oak")),
  ...times(30, (at) => page(`club${at}.example/more`, "oak", 2015)),
  ...times(3, (at) => page(`zoo.example/${at}`, "oak")),
  ...["www.zoo", "zebra.zoo"].map((name) => page(`${name}.example/rare`, "oak")),
];
const OTHER_COLLECTION = [page("uni.example/report", "fern moss"), page("uni.example/notes", "moss")];

const QUERIES = [
  ...["fern", "oak", "-fern", "site:uni.example", "fern site:uni.example", "fern type:text", "fern lang:en lang:de"],
  ...["fern site:uni.example/choir/ site:town.example/choir/", "fern site:uni.example/choir/ site:town.example"],
  ...["fern year:2014 year:2016", "fern -year:2015", "fern NOT moss", "(fern AND ivy) OR site:town.example"],
  // Enough pages have all words, all but one, and any.
  ...["fern moss", "fern moss year:2014", "fern moss ivy", "moss ivy"],
];

async function store({ api }: MirrorArchive, pages: readonly Crawled[], collection = "default"): Promise<void> {
  const file = warcOf(pages);
  expect((await api.upload(file, collection)).status).toBe(201);
  await api.searchable(sha256Of(file), collection);
}

/** @param peer - gets every third capture */
export async function storeCountedPages(archive: MirrorArchive, peer = archive): Promise<void> {
  await archive.declare({ name: "reports" });
  await store(archive, OTHER_COLLECTION, "reports");
  await store(
    archive,
    PAGES.filter((_page, at) => at % 3 !== 2),
  );
  await store(
    peer,
    PAGES.filter((_page, at) => at % 3 === 2),
  );
}

const FACET = /<a href="([^"]+)"[^>]*><bdi>[^<]*<\/bdi> <span class="count">([^<]+)/g;
/** The bar of the chosen year removes its filter. */
const YEAR = /<a href="([^"]+)" title="\d{4}: ([^"]+)" rel="nofollow">/g;

/** @returns the counts that are marked as estimates, and may differ */
export async function expectCountsOfClicks(archive: MirrorArchive): Promise<readonly string[]> {
  // A peer refuses queries that follow each other too fast.
  const textOf = (path: string) =>
    archive.until("all archives to answer", async () => {
      const { status, text } = await archive.api.get(path.replaceAll("&amp;", "&"));
      return status === 200 && !text.includes('<li class="away">') && text;
    });
  const clicks: { readonly text: string; readonly isRight: boolean }[] = [];
  for (const q of QUERIES) {
    const text = await textOf(`/search?q=${encodeURIComponent(q)}`);
    const links = [...text.matchAll(FACET), ...text.matchAll(YEAR)];
    expect(links.length, q).toBeGreaterThan(1);
    for (const [, path = "", label = ""] of links) {
      const shown = Number(/<summary><strong>\D*(\d+)/.exec(await textOf(path))?.[1]);
      const count = Number(/\d+/.exec(label)?.[0]);
      const isRight = /≥|At least/.test(label) ? q === "fern moss ivy" && shown >= count : shown === count;
      clicks.push({ text: `${q}: ${label} leads to ${shown} at ${decodeURIComponent(path)}`, isRight });
    }
  }
  const estimates = clicks.filter(({ text }) => text.includes(": about"));
  expect(clicks.filter((click) => !click.isRight && !estimates.includes(click))).toEqual([]);
  return estimates.map(({ text }) => text);
}

const WATCHED = {
  "bells site:town.example/choir/": ["choir/new", "choir/old"],
  "bells -site:town.example/choir/": ["chess", "choirs"],
  "bells year:2014 year:2016": ["chess", "choir/new", "choir/old"],
  "bells -communism": ["chess", "choir/new", "choirs"],
};

export async function expectWatchedFilters(archive: MirrorArchive): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const webhookFile = join(cleanUp.use(await tempDir("webhook")).path, "url");
  const notifications = await startWebhook(cleanUp, webhookFile);
  await archive.restart(() => archive.configure({ notifications: { webhookFile } }));
  const check = (name: string) => sendNodeCommand(dataDir, "watch-check", { name });
  const { dataDir } = archive.place;
  const watches = Object.entries(WATCHED).map(([query, paths], at) => ({ name: `watch${at}`, query, paths }));
  for (const { name, query } of watches) {
    await sendNodeCommand(dataDir, "watch-add", { name, query, pauseMinutes: 0 });
    await expect.poll(() => check(name), PATIENTLY).toMatchObject({ problems: [] });
  }
  await store(archive, [
    page("town.example/choir/old", "bells communism", 2014),
    page("town.example/choir/new", "bells community", 2016),
    page("town.example/choirs", "bells", 2015),
    page("town.example/chess", "bells", 2016),
  ]);
  for (const { name, query, paths } of watches) {
    const { text } = await archive.api.get(`/_feed?q=${encodeURIComponent(query)}`);
    const inFeed = Array.from(
      text.matchAll(/rel="alternate"[^>]*\/\/town\.example\/([^"]+)/g),
      ([, path = ""]) => path,
    );
    expect(inFeed.toSorted(), query).toEqual(paths);
    await check(name);
    const reported = () => notifications.filter((one) => one.includes(name)).map((one) => Number.parseInt(one, 10));
    await expect.poll(reported, PATIENTLY).toEqual([paths.length]);
  }
}
