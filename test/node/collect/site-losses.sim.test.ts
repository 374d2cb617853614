/** Ways in which a site is lost, and harmless changes, as the real crawler finds them. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import {
  type Answer,
  answer,
  framed,
  links,
  type Pages,
  prose,
  SECTIONS,
  type Society,
  society,
  TITLE,
} from "../../testkit/servers/society-site.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";

const SYSTEM = { tags: "system", timeout: 300_000 };
const cleanUp = new AsyncDisposableStack();
let archive: MirrorArchive;
let hosts = 0;
beforeAll(async () => {
  ({ archive } = await MirrorArchive.startAll(cleanUp, "archive"));
});
afterAll(() => cleanUp.disposeAsync());

const run = (typed: string) => runCommandInProcess(...typed.split(" "), "--data", archive.place.dataDir);
const stateOf = (address: string) => archive.place.ask("site-state", { collection: "default", address });

async function start(pages: Pages, path = "/") {
  hosts += 1;
  const site = { pages, url: "", origin: "" };
  site.origin = cleanUp.use(await startWebsite((asked) => site.pages(asked), `127.0.9.${hosts}`)).url;
  site.url = site.origin + path;
  await run(`site save ${site.url} --private-networks true`);
  return site;
}

async function crawl(...sites: readonly { url: string }[]) {
  await run(`site crawl ${sites.map(({ url }) => url).join(" ")}`);
  for (const { url } of sites) {
    while (((await stateOf(url)).nextCrawlMs ?? Number.POSITIVE_INFINITY) <= Date.now()) await world.pass("5s");
  }
  return Promise.all(sites.map(({ url }) => stateOf(url)));
}

const WHOLE = society();
const isPage = (path: string) => !path.includes(".");
const everywhere =
  (page: (path: string) => Answer): Pages =>
  (path) =>
    isPage(path) ? page(path) : WHOLE(path);
const inner = (page: (path: string) => Answer): Pages =>
  everywhere((path) => (path === "/" ? WHOLE(path) : page(path)));
const front =
  (page: string): Pages =>
  (path) =>
    path === "/" ? page : undefined;
const named = (text: string) => `<title>${TITLE}</title><h1>${TITLE}</h1>${text}`;
const withText = (text: (section: string) => string) => society({ text: (section) => `<p>${text(section)}</p>` });
const files =
  (ending: string, file: Answer): Pages =>
  (path) =>
    path.endsWith(ending) ? file : WHOLE(path);
const first = (sections: number) => society({ sections: SECTIONS.slice(0, sections), documents: 0, pictures: 0 });
const SPAM = "Best online casino with free spins, a welcome bonus and fast payouts.";
const LOGIN =
  '<form><label>Email <input></label><label>Password <input type="password"></label><button>Sign in</button></form>';
const LOREM = "Amet lorem elit adipiscing sed ipsum tempor eiusmod ut incididunt.";
const withBox = (box: string, changes: Partial<Society> = {}) =>
  society({ ...changes, text: (section) => `<p>${prose(section)}</p>${box}` });
const withNews = (news: string) => withText((section) => `${section === "" ? news : ""} ${prose(section)}`);

/** The expected cause and its main reason, the site after the change, and before it. */
type Change = readonly [cause: string | undefined, after: Pages, before?: Pages];

const LOSSES: Record<string, Change> = {
  "a closing notice": ["notice", front(named("<p>This website has closed. Thank you all.</p>"))],
  "a farewell in unforeseen words": ["fewer-pages", front(named(`<p>Kiitos kaikille. ${prose("bye", 8)}</p>`))],
  "a start page that was not found": [
    "not-found-page",
    (path) => (path === "/" ? framed("Oops", "<p>Sorry, we could not find that page.</p>") : WHOLE(path)),
  ],
  "the same in German": [
    "not-found-page",
    everywhere(() => framed("Fehler", "<p>Die Seite wurde leider nicht gefunden.</p>")),
  ],
  "a suspension": ["notice", everywhere(() => named("<p>This account has been suspended.</p>"))],
  "a database error": ["notice", everywhere(() => framed("Error", "<p>Error establishing a database connection</p>"))],
  "a server's default page": ["other-content", front("<title>Welcome to nginx!</title><p>It is installed.</p>")],
  "soft errors that name their address": [
    "fewer-pages",
    inner((path) => framed("Oops", `<p>The page ${path} does not exist.</p>`)),
  ],
  "the same in unforeseen words": ["less-text", inner((path) => framed("Villa", `<p>${path} fannst ekki.</p>`))],
  "redirects to one login": [
    "fewer-pages login",
    inner((path) => (path === "/login" ? framed("Members", LOGIN) : answer(302, { location: "/login" }))),
  ],
  "a menu that leads nowhere": ["fewer-pages not-found", inner(() => undefined)],
  "placeholder words": ["spam", withText((section) => `${LOREM} ${prose(section)}`)],
  "one long excuse in place of most articles": [
    "less-text",
    withText((section) => prose(/^(?:|lakes)$/.test(section) ? section : "excuse")),
  ],
  "spam on the front page": ["spam", withNews(`${SPAM} No deposit, no wagering.`)],
  "a redirect to a page that cannot be fetched": [
    "redirect",
    everywhere(() => '<script>location.replace("http://127.0.9.250:9/win")</script>'),
  ],
  "the documents that were most of a site": [
    "fewer-documents not-found",
    (path) => (path.endsWith(".pdf") ? undefined : society({ documents: 9 })(path)),
    society({ documents: 9 }),
  ],
  "logins on inner pages": ["fewer-pages login", inner(() => framed("Log in", '<input type="password">'))],
  "a paywall": [
    "fewer-pages",
    inner((path) => framed(path, `<p>${prose(path, 3)}</p><p>Subscribe to continue reading.</p>`)),
  ],
  teasers: ["less-text", withText((section) => `${prose(section, 1)} Join us for the rest.`)],
  "redirects to the front page": ["fewer-pages", inner(() => answer(302, { location: "/" }))],
  "redirects to another host": ["fewer-pages", inner(() => answer(302, { location: "http://127.0.9.250:9/" }))],
  "the front page at every address": ["fewer-pages", everywhere(() => WHOLE("/"))],
  "emptied articles": ["less-text", society({ text: () => "" })],
  "refused inner pages": ["fewer-pages", inner(() => answer(403))],
  "four dead sections": [
    "dead-pages not-found",
    (path) => (/^\/(?:lakes|permits|matches|minutes)$/.test(path) ? undefined : WHOLE(path)),
  ],
  "robots.txt closing inner pages": [
    "fewer-pages robots",
    (path) => (path === "/robots.txt" ? "User-agent: *\nAllow: /$\nDisallow: /" : WHOLE(path)),
  ],
  "a menu that only scripts build": ["fewer-pages", society({ menu: '<div id="menu"></div><script>menu()</script>' })],
  "articles that only scripts load": ["less-text", society({ text: () => "<div></div><script>load()</script>" })],
  "spam in place of the articles": ["spam", withText((section) => `${SPAM} ${prose(`${section}!`)}`)],
  "injected links": [
    "spam",
    society({
      text: (section) => `<p>${prose(section)}</p>${links(["viagra", "cialis", "payday"], "http://127.0.9.250:9/")}`,
    }),
  ],
  "documents gone": ["fewer-documents not-found", files(".pdf", undefined)],
  "documents unlinked": ["fewer-documents", society({ documents: 0 })],
  "one placeholder for all pictures": [
    "fewer-pictures",
    files(".png", answer(200, { "content-type": "image/png" }, "x")),
  ],
  "one page that is cut to a line": [
    "less-text",
    front(named("<p>Goodbye.</p>")),
    front(named(`<p>${prose("a", 9)}</p>`)),
  ],
};

const HARMLESS: Record<string, Change> = {
  "no change": [undefined, WHOLE],
  "all texts rewritten": [undefined, withText((section) => prose(`new ${section}`, 4))],
  "a redesign": [
    undefined,
    society({
      frame: (menu, heading, text) =>
        `<title>${TITLE}</title><nav>${menu}</nav><main><h2>${heading}</h2>${text}</main>`,
    }),
  ],
  "new addresses": [
    undefined,
    society({ sections: SECTIONS.map((one) => (/gallery|minutes/.test(one) ? one : `about/${one}`)) }),
  ],
  "three sections removed": [undefined, society({ sections: SECTIONS.slice(3) })],
  "one dead section": [undefined, (path) => (path === "/lakes" ? undefined : WHOLE(path))],
  "all pages merged into one": [
    undefined,
    front(named(["", ...SECTIONS.slice(0, 5)].map((one) => `<p>${prose(one)}</p>`).join(""))),
    first(5),
  ],
  "articles split into more pages": [
    undefined,
    society({ sections: [...SECTIONS, ...SECTIONS.map((one) => `${one}-more`)], text: (one) => prose(one, 2) }),
  ],
  "a shorter front page": [undefined, withText((section) => prose(section, section === "" ? 1 : 5))],
  "a banner about maintenance": [
    undefined,
    withText((section) => `This site is under maintenance on Sunday. ${prose(section)}`),
  ],
  "a closed clubhouse": [
    undefined,
    withText((section) => (section === "" ? "The lakes are closed for maintenance. We have moved." : prose(section))),
  ],
  "an article about errors": [
    undefined,
    withText((section) => `${section === "" ? "Page not found? " : ""}${prose(section)}`),
  ],
  "a casino night": [
    undefined,
    withText((section) => `Casino night with poker, roulette and a jackpot! ${prose(section)}`),
  ],
  "a login for members": [
    undefined,
    (path) => (path === "/committee" ? framed("Log in", '<input type="password">') : WHOLE(path)),
  ],
  "a login in a sidebar": [undefined, withBox(`<aside><h3>Members: please log in</h3>${LOGIN}</aside>`)],
  "a login below each article": [undefined, withBox(LOGIN)],
  "a cookie banner on a small site": [
    undefined,
    withBox("<div>We and our partners use cookies. Read our cookie and privacy policy. <button>Accept</button></div>", {
      sections: SECTIONS.slice(0, 2),
    }),
    first(2),
  ],
  "forms for a newsletter and a search": [
    undefined,
    withBox('<form>Subscribe to our newsletter <input type="email"></form><form><input type="search"></form>'),
  ],
  "a contact form with a captcha": [
    undefined,
    withBox("<form><input><textarea></textarea>I am not a robot</form><script>grecaptcha.render()</script>"),
  ],
  "an article about a closing": [undefined, withNews("The tackle store has closed, and its website is offline.")],
  "an article about a casino": [undefined, withNews("We oppose the casino, with its betting and slot machines.")],
  "pages that share most of their sentences": [
    undefined,
    withText((section) =>
      [0, 1, 2, 3, 4, 5, 6].map((at) => prose(`shared ${(SECTIONS.indexOf(section) + 1 + at) % 10}`, 1)).join(" "),
    ),
  ],
  "a calendar removed": [
    undefined,
    first(2),
    (path) =>
      path.startsWith("/calendar")
        ? framed(path, `<p>No events in month ${path.slice(10)}</p>`)
        : society({
            sections: SECTIONS.slice(0, 2),
            menu: links([...SECTIONS.slice(0, 2), ...[1, 2, 3, 4, 5, 6, 7].map((month) => `calendar/${month}`)]),
          })(path),
  ],
  "copies for printing removed": [
    undefined,
    first(3),
    (path) =>
      society({
        sections: SECTIONS.slice(0, 3),
        menu: links(SECTIONS.slice(0, 3).flatMap((one) => [one, `${one}?print`, `${one}?mobile`])),
      })(path.replace(/\?.*/, "")),
  ],
  "older documents and pictures removed": [undefined, society({ documents: 2, pictures: 2 })],
};

const withoutBrowser = (reason: string) => ({
  evidence: `Pages with real content fell from 10 to 1. ${reason}`,
  remedies: ["accept", "stop"],
});
const ADVICE: Record<string, object> = {
  "redirects to one login": withoutBrowser("Most of the missing ones ask for a login."),
  "a menu that leads nowhere": withoutBrowser("Most of the missing ones answer “not found”."),
  "robots.txt closing inner pages": withoutBrowser(
    "The site’s robots.txt, its rules for crawls, excludes most of the missing ones.",
  ),
  "a menu that only scripts build": { remedies: ["accept", "stop", "browser"] },
  "the documents that were most of a site": {
    evidence: "Documents fell from 9 to 0. Most of the missing ones answer “not found”.",
  },
  "a redirect to a page that cannot be fetched": {
    evidence: expect.stringContaining("check it before you follow") as unknown,
    remedies: ["stop", "follow", "accept"],
  },
};

async function weekly(...sites: readonly { url: string }[]) {
  await run(`site save ${sites.map(({ url }) => url).join(" ")} --frequency weekly`);
  return crawl(...sites);
}

test.for([
  ["each loss needs a person after two runs", LOSSES],
  ["no harmless change raises an alarm", HARMLESS],
] as const)("%s", SYSTEM, async ([, table]) => {
  const changes = Object.entries(table);
  const sites = [];
  for (const [, [, after, before = WHOLE]] of changes) sites.push(Object.assign(await start(before), { after }));
  expect((await weekly(...sites)).map(({ state }) => state)).toEqual(sites.map(() => "fine"));
  for (const site of sites) site.pages = site.after;
  expect((await crawl(...sites)).filter(({ needsPerson }) => needsPerson)).toEqual([]);
  const found = await crawl(...sites);
  const causes = found.map(({ cause, lastRun }) => cause && `${cause} ${lastRun?.loss?.reason ?? ""}`.trim());
  expect(changes.map(([name], at) => `${name}: ${causes[at]} ${found[at]?.needsPerson}`)).toEqual(
    changes.map(([name, [cause]]) => `${name}: ${cause} ${cause !== undefined}`),
  );
  for (const [at, [name]] of changes.entries()) expect(found[at]).toMatchObject(ADVICE[name] ?? {});
});

test("a first run can be bad", SYSTEM, async () => {
  const sites = [
    await start(front(`<title>Apache2 Ubuntu Default Page</title><p>${prose("apache", 20)}</p>`)),
    await start(front("<title>Erreur</title><p>Cette page est introuvable.</p>")),
    await start(inner(() => undefined)),
    await start(everywhere(() => WHOLE("/"))),
    await start(front(`<title>Slots</title><p>${SPAM}</p>`)),
    await start(front(named("<p>We meet on Fridays.</p>"))),
  ];
  const causes = ["notice", "not-found-page", "dead-pages", "dead-pages", "spam", undefined];
  expect((await crawl(...sites)).map(({ cause }) => cause)).toEqual(causes);
});

test("a slow decline adds up, and stays a loss until it is accepted", SYSTEM, async () => {
  const site = await start(first(9));
  await weekly(site);
  const after = async (sections: number) => {
    site.pages = first(sections);
    return (await crawl(site))[0];
  };
  for (const sections of [7, 5]) expect(await after(sections)).toMatchObject({ state: "fine" });
  const evidence = "Pages with real content fell from 10 to 4.";
  expect(await after(3)).toMatchObject({ evidence, lastRun: { contentPages: 4, contentPagesBefore: 6 } });
  await run(`site save ${site.url} --exclude juniors|matches`);
  await archive.restart();
  expect(await after(3)).toMatchObject({ needsPerson: true });
  expect(await after(9)).toMatchObject({ state: "fine" });
  await after(4);
  await run(`site accept ${site.url}`);
  expect(await stateOf(site.url)).toMatchObject({ state: "fine", needsPerson: false });
  expect(await after(4)).toMatchObject({ state: "fine", lastRun: { contentPagesBefore: 3 } });
  expect(await after(0)).toMatchObject({ cause: "fewer-pages", needsPerson: false });
});

test("asking for less of a site is no loss, and a later loss is still found", SYSTEM, async () => {
  const options = ["--max-pages 4", "--exclude lakes|permits|matches|juniors|history|minutes", "--depth 0"];
  const sites = [await start(WHOLE), await start(WHOLE), await start(WHOLE)];
  await weekly(...sites);
  for (const [at, { url }] of sites.entries()) await run(`site save ${url} ${options[at]}`);
  expect((await crawl(...sites)).map(({ cause }) => cause)).toEqual(["limit", undefined, undefined]);
  for (const site of sites) site.pages = inner(() => WHOLE("/"));
  expect((await crawl(...sites)).map(({ cause }) => cause)).toEqual(["fewer-pages", "fewer-pages", undefined]);
});

test("a run that leaves out the site's own menu proposes the wider address", SYSTEM, async () => {
  const town = links(["", "council", "bins", "parking"]);
  const page =
    (menu: string): Pages =>
    (path) =>
      isPage(path) ? `<title>Club</title>${menu}<p>${prose(path)}</p>` : undefined;
  const cases = [
    ["/home", links(["shows", "classes", "join"]), "/"],
    ["/shows", links(["", "shows", "classes", "join"]), "/"],
    ["/view/Club/home", links(["shows", "classes", "join"], "/view/Club/") + links(["terms"]), "/view/Club/"],
    ["/?page=start", links(["shows", "classes"], "/?page="), "/"],
    ["/chess/", town, undefined],
    ["/chess/", town + links(["", "results"], "/chess/"), undefined],
  ] as const;
  const sites = [];
  for (const [path, menu] of cases) sites.push(await start(page(menu), path));
  const found = await weekly(...sites);
  expect(
    found.map(({ cause, lastRun }) => cause && [cause, lastRun?.widerAddress?.replace(/^http:..[^/]+/, "")]),
  ).toEqual(cases.map(([, , wider]) => wider && ["menu-left-out", wider]));
  const copied = sites.slice(0, 1);
  expect(await crawl(...copied)).toMatchObject([{ needsPerson: true, lastRun: { pages: 1 } }]);
  await run(`site accept ${copied[0]?.url}`);
  expect(await crawl(...copied)).toMatchObject([{ needsPerson: false }]);
});
