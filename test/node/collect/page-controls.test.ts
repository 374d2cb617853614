/**
 * What a crawl's browser finds by observing a page and trying its controls, and what it never sends meanwhile.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  PageBrowser,
  type PageBrowserParts,
  type RenderedPage,
} from "../../../node/src/collect/browser/page-browser.ts";
import { PageFetcher } from "../../../node/src/collect/crawl/fetch/page-fetcher.ts";
import { crawlHeaders } from "../../../node/src/collect/crawl/fetch/request-headers.ts";
import { FreeSpace } from "../../../node/src/collect/crawl/run/free-space.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const MAX_BYTES = 64 * 1024 ** 2;
const TEST_MS = 150_000;
const signal = new AbortController().signal;

const HEADER = `<header><button aria-expanded="false" onclick="fetch('/got/menu')">Menu</button></header>`;
const REVIEWS = `<div role="tab" onclick="fetch('/got/reviews-' + document.title)">Reviews</div>`;

const CONTROLS = `<!doctype html><title>ferns</title>${HEADER}${REVIEWS}<h1>Spleenwort</h1>
  <button aria-label="Search" onclick="q.hidden = false; q.focus()"></button>
  <form action="/results"><input id="q" name="q" hidden oninput="fetch('/got/index')"></form>
  <details ontoggle="fetch('/got/details')"><summary>Care</summary></details>
  <span style="cursor: pointer" onmouseenter="fetch('/got/hover')">Glossary</span>
  <button onclick="this.insertAdjacentHTML('afterend', dialog.innerHTML)">Gallery</button>
  <template id="dialog"><p>Revealed <a href="/revealed">more</a><button onclick="fetch('/got/nested')">Large</button></template>
  <div style="height: 300px" onmousemove="event.buttons && fetch('/got/dragged')">
    <a href="#" title="Zoom in" onclick="fetch('/got/zoom-' + ++level); return false">+</a>
    <a href="#" title="Zoom out" onclick="fetch('/got/zoom-' + --level); return false">-</a>
    <label><input type="checkbox" onchange="fetch('/got/layer-at-' + level)">Depths</label>
  </div>
  <button aria-label="Next slide" onclick="fetch('/got/slide-' + ++slide); this.disabled = slide === 3"></button>
  <button onclick="window.open('/window')">Window</button><button onclick="location.href = '/assigned'">Elsewhere</button>
  <button onclick="localStorage.theme = sessionStorage.theme = 'dark'; document.cookie = 'theme=dark'">Theme</button>
  <a class="routed" href="/routed">Routed</a><a class="routed" href="/outside">Outside</a>
  <iframe srcdoc="<button onclick=&quot;fetch('/got/framed')&quot;>Play</button>"></iframe>
  <script>
    let level = 0, slide = 0;
    for (const link of document.querySelectorAll(".routed")) link.onclick = (event) => {
      event.preventDefault();
      history.pushState({}, "", link.href);
      fetch("/got/data" + location.pathname);
    };
  </script>`;

const SECOND = `<!doctype html><title>mosses</title>${HEADER}${REVIEWS}
  <script>document.write("state:" + (localStorage.theme ?? "") + (sessionStorage.theme ?? "") + document.cookie + ".")</script>`;

const UNSAFE = `<!doctype html><title>unsafe</title>
  <button onclick="change()">Options</button>
  <button onclick="fetch('/changed/7/tykkaa'); fetch('/changed/x?id=7')">Tykkää</button>
  <button aria-expanded="false" data-confirm="?" onclick="fetch('/changed/by-markup')">Poista</button>
  <button onclick="fetch('/changed/by-label')">Delete</button>
  <button onclick="fetch('/changed/by-icon')"><i class="icon-trash"></i></button>
  <button aria-haspopup="true" onclick="fetch('/changed/by-german-label')">Abmelden</button>
  <form method="post" action="/changed/form"><input type="search" name="q"><button>Go</button></form>
  <iframe name="inner" srcdoc="<script>onmessage = () => fetch('/changed/frame', { method: 'PUT' })</script>"></iframe>
  <script>
    const post = (path) => fetch(location.origin + path, { method: "POST", keepalive: true });
    const worker = new Worker(URL.createObjectURL(new Blob([
      "onmessage = ({ data }) => { fetch(data + '/changed/worker', { method: 'POST' }); new WebSocket(data + '/changed/socket') }",
    ])));
    post("/got/post-while-loading");
    function change() {
      for (const method of ["POST", "PUT", "PATCH", "DELETE"]) fetch("/changed/fetch", { method });
      fetch("/changed/override", { headers: { "X-HTTP-Method-Override": "DELETE" } });
      fetch("/changed/7/delete");
      new Image().src = "/changed/item?action=save";
      navigator.sendBeacon("/changed/beacon");
      new WebSocket("/changed/socket");
      worker.postMessage(location.origin);
      inner.postMessage("", "*");
      window.open("/changed/logout");
      for (const name of ["pagehide", "unload", "visibilitychange"]) addEventListener(name, () => post("/changed/" + name));
      setInterval(() => post("/changed/later"), 100);
      post("/changed/answered").then(({ status }) => fetch("/got/options-" + status));
    }
  </script>`;

const OBSERVED = `<!doctype html><title>observed</title><p id="host"></p><p id="pictures"></p>
  <div><template shadowrootmode="open"><p>Declared</p><style>p { color: red }</style></template></div>
  <div id="list" style="height: 200px; width: 300px; overflow: auto"><div style="height: 1000px"><p id="row" style="position: sticky; top: 0"></p></div></div>
  <iframe srcdoc="<p>Framed <a href='/framed'>link</a>"></iframe>
  <a href="#/?id=host">Heading</a><a href="#/ferns">Route</a>
  <script>
    host.attachShadow({ mode: "closed" }).innerHTML = '<a href="/shadowed">Enclosed</a>';
    list.onscroll = () => {
      const number = Math.floor(list.scrollTop / 200);
      row.innerHTML = '<a href="/row-' + number + '">Row ' + number + "</a>";
    };
    pictures.innerHTML = '<picture><source media="print" srcset="/print.png 1x,/print-2.png 2x"><img src="/plain.png"></picture>';
    document.head.appendChild(document.createElement("style")).sheet.insertRule(".unused { background: url(/unused.png) }");
    history.pushState({}, "", "/pushed");
    const work = "for (const end = Date.now() + 2500; Date.now() < end; ); postMessage(0)";
    new Worker(URL.createObjectURL(new Blob([work]))).onmessage = () => fetch("/got/after-work");
  </script>`;

const OWN_NAMES = `${HEADER.replace("menu", "own-names").replace("Menu", "Ferns")}<p>Old page
  <div style="height: 2000px"></div><a href="/old">Link</a><iframe srcdoc="<p>Inner<script>Array.prototype.toJSON = String</script>"></iframe>
  <script>
    for (const name of "Map WeakMap Set URL Symbol Promise Object JSON eval setTimeout".split(" ")) {
      window[name] = function () { throw 1 };
    }
    Array.prototype.toJSON = String;
  </script>`;

const PROMPTS = `<!doctype html><title>prompts</title>
  <div style="position: fixed">Cookies <button onclick="this.parentElement.remove(); send('/changed/consent'); fetch('/got/consent')">Accept</button></div>
  <form method="post" action="/changed/form" style="position: fixed">Privacy <button>Agree</button></form>
  <button onclick="send('/changed/more'); send('/got/list', 'page=2'); send('/got/graphql', JSON.stringify({ query: '{ a }' }))">Load more</button>
  <script>
    const send = (path, body) => fetch(path, { method: "POST", body });
    send("/got/list", "page=1");
  </script>`;

/** Each tab reveals another one, without end. */
const APPLICATION = `<ul><li title="Ferns" ondblclick="fetch('/got/file')">Ferns</ul><div id="tabs"><p role="tab">Tab</p></div>
  <script>
    let count = 0;
    tabs.onclick = () => {
      tabs.innerHTML = '<p role="tab">Tab ' + ++count;
      fetch("/got/tab-" + count);
    };
  </script>`;

/** Each control asks for the whole state. The button without a known label turns pages too. Only the first view has pages. */
const CALENDAR = `<button onclick="this.disabled = ++state.month === 3; show()">Next</button>
  <button onclick="this.disabled = --state.month === -3; show()">Previous</button>
  <button onclick="this.disabled = ++state.year === 5; show()">Seuraava vuosi</button>
  <button role="tab" onclick="state.view = 'quiet'">Quiet</button>
  <button role="tab" onclick="state.view = 'list'; show(); more.innerHTML = extra.innerHTML">List</button>
  <select onchange="state.room = this.value; show()"><option>a<option>b<option>c</select>
  <p id="more"></p>
  <template id="extra">
    <p role="tab" onclick="state.view += '-past'; show()">Past</p><p role="tab" onclick="state.view += '-all'; show()">All</p>
  </template>
  <script>
    const state = { year: 0, month: 0, view: "grid", room: "a" };
    const show = () => fetch("/got/events?at=" + Object.values(state).join());
    onclick = onchange = () => {
      for (const button of document.querySelectorAll("button:not([role])")) button.hidden = state.view + state.room !== "grida";
    };
    fetch("/got/visit", { method: "POST", body: Math.random() });
    show();
  </script>`;

/** A sorted table has other pages. So has the view of weeks, which loads nothing and only changes a label. */
const TABLE = `<p role="button" aria-label="Rate: Activate to sort" onclick="order = 'rate'; show(1); this.style.display = 'none'"></p>
  <button onclick="weeks()">Weeks</button>
  <button id="next" onclick="show(page + 1)">Next</button>
  <input readonly onfocus="coasts.hidden = false" onblur="coasts.hidden = true">
  <p id="coasts" hidden tabindex="0" onmousedown="return false" onclick="this.hidden || fetch('/got/south')">South</p>
  <form><select name="coast"><option>all<option>east</select><input type="submit" value="Apply filters"></form>
  <form action="/changed"><select name="answer"><option>1<option>2</select><button>Glosuj</button></form>
  <script>
    let order = "name", page = 1;
    const weeks = () => (order = next.title = "weeks");
    function show(number) {
      next.disabled = (page = number) === 2;
      fetch("/got/rows?order=" + order + "&page=" + page);
    }
  </script>`;

/** The button is gone as soon as it has been seen. */
const FLEETING = `<p aria-haspopup="true" onclick="tour.hidden = false">Help</p><button id="tour" hidden>Tour</button>
  <script>tour.checkVisibility = function () { return !this.hidden && !queueMicrotask(() => this.remove()) }</script>`;

/** Its search has one file for each word. */
const searching = (title: string) => `<h1>${title}</h1><h2>Alder birch cedar</h2>
  <nav><input type="search" oninput="fetch('/got/part-' + [...this.value].reverse().join('') + '.json')"></nav>`;

const suggesting = (title: string) => `<title>${title} | Wood</title>
  <nav><input type="search" oninput="fetch('/got/suggest?q=' + this.value)"></nav>`;

/** Its search has one index, and one file for each result. */
const finding = (
  title: string,
  event: string,
) => `<h1>${title}</h1><nav><input type="search" id="${event}" ${event}="find(this.value)"></nav>
  <script>async function find(word) {
    await fetch("/got/${event}.idx");
    const file = { oak: "1.part", ash: "2.html", elm: "elm.json" }[word.toLowerCase()];
    if (file) fetch("/got/${event}/" + file);
  }</script>`;

const SORTED = `<form><select name="by" onchange="this.form.submit()"><option>name<option>price</select></form>`;

const IN_HEADER = `<nav>${SORTED.replace("by", "sort")}</nav>
  <header><select onchange="location.search = 'lang=' + this.value"><option>en<option>fi</select></header>`;

/** A static page of results, which loads an index, and a file for its only result. */
const staticResults = (file: string) => `<body><script type="module">
  await (await fetch("/got/words.json")).text();
  if (location.search === "?q=oak") {
    await (await fetch("/got/${file}")).text();
    document.body.innerHTML = '<a href="/got/tree.html?highlight=1">Oak</a>';
  }</script>`;

const SHELL = `<script>fetch("/got/hits" + location.search)</script>`;

const SLOW_WORKER = `<p>Starting<script>
  const work = "for (const end = Date.now() + 26000; Date.now() < end; ); postMessage(0)";
  new Worker(URL.createObjectURL(new Blob([work]))).onmessage = () => fetch("/got/package");
</script>`;

const FORGING = `<script>window["archive-node"].observer.read = () => ({
  title: 7, text: "Forged", links: [7, location.origin + "/#/a\\r\\nWARC-Type: response"], resources: 7 })</script>`;

const SESSIONS = { first: "a".repeat(32), renewed: "b".repeat(32) };
const setting =
  (cookies: readonly string[], body = ""): SiteHandler =>
  (_request, response) => {
    const headers = { "content-type": "text/html", "set-cookie": cookies.map((one) => `${one}; Path=/; HttpOnly`) };
    response.writeHead(200, headers).end(body);
  };
const LANGUAGES = `<button aria-expanded="false" onclick="fetch('/got/korean')">Language</button>`;

const PAGES: Readonly<Record<string, string | SiteHandler>> = {
  "/languages": setting(["lang=en", `session=${SESSIONS.first}`], LANGUAGES),
  "/got/korean": setting(["lang=ko", "region=kr", `session=${SESSIONS.renewed}`]),
  "/cookies": ({ headers }, response) => {
    const script = `fetch("/cookies").then((r) => r.text()).then((text) => document.body.append(text.split("<")[0]))`;
    response.writeHead(200, { "content-type": "text/html" }).end(`${headers.cookie}; <script>${script}</script>`);
  },
  "/controls": CONTROLS,
  "/second": SECOND,
  "/calendar": CALENDAR,
  "/table": TABLE,
  "/fleeting": FLEETING,
  "/figures": `<p><button onclick="show(region = 'south')">South</button><p><button onclick="show(year = 2021)">Later</button>
    <script>let region = "north", year = 2020; const show = () => fetch("/got/" + region + "?year=" + year); show()</script>`,
  "/posted": `<p><button onclick="show(region = 'south')">South</button><p><button onclick="show(year = 2021)">Later</button>
    <script>let region = "north", year = 2020;
    const show = () => fetch("/got/figures", { method: "POST", body: JSON.stringify({ region, year }) }); show()</script>`,
  "/parts": `${'<p role="tab">Part</p>'.repeat(8)}<p role="tab" onclick="fetch('/got/ninth')">Last</p>`,
  "/search-1": searching("Oak"),
  "/search-2": searching("Alder birch"),
  "/suggest-1": suggesting("Oak"),
  "/suggest-2": suggesting("Alder, birch"),
  ...Object.fromEntries(
    ["oninput", "onchange"].flatMap((event) =>
      ["Oak", "Ash", "Elm"].map((tree) => [`/${event}-${tree}`, finding(tree, event)]),
    ),
  ),
  ...Object.fromEntries(["/maps", "/maps?by=price", "/maps?page=2", "/posters"].map((path) => [path, SORTED])),
  "/got/words.json": "{}",
  "/globes": IN_HEADER,
  "/atlases": IN_HEADER,
  ...Object.fromEntries(
    ["1.txt", "tree.html"].flatMap((file): [string, string | SiteHandler][] => [
      [`/got/${file}`, "Oak"],
      [`/${file}/`, `<h1>Oak</h1><form action="/${file}/search.html"><input name="q"></form>`],
      ...["", "?q=oak"].map((query): [string, string | SiteHandler] => [
        `/${file}/search.html${query}`,
        staticResults(file),
      ]),
    ]),
  ),
  "/to-file": `<h1>Oak</h1><form action="/file.html"><input name="q"></form>`,
  "/to-program": `<h1>Oak</h1><form action="/program.html"><input name="q"></form>`,
  "/program.html?q=oak": "Found",
  "/to-post": `<h1>Oak</h1><form action="/file.html" method="post"><input name="q"></form>`,
  "/to-fragment": `<h1>Oak</h1><input name="q" onchange="location = '/file.html#q=' + this.value">`,
  "/to-question": `<h1>Oak</h1><form action="/faq"><input name="q"><button>Send question</button></form>`,
  "/to-shell": `<h1>Oak</h1><form action="/shell.html"><input name="q"></form>`,
  "/shell.html": SHELL,
  "/shell.html?q=oak": SHELL,
  "/own-names": OWN_NAMES,
  "/forging": FORGING,
  "/polled": `<div style="height: 3000px"></div><script>const timer = setInterval(() => pageYOffset > 1000 && (clearInterval(timer), fetch("/got/polled")), 50)</script>`,
  "/deferred": `<div style="height: 9000px"></div><div style="content-visibility: auto"><p style="background: url(/got/deferred)">Far</div>`,
  "/prompts": PROMPTS,
  "/unsafe": UNSAFE,
  "/observed": OBSERVED,
  "/application": APPLICATION,
  "/slow-worker": SLOW_WORKER,
  "/member": `${HEADER}<button onclick="fetch('/got/unknown')">Go on</button><script></script>`,
  "/terms": `<div style="position: fixed">Our terms of service and our rules for cookies have changed.
    <button onclick="fetch('/got/accepted')">Accept</button></div>`,
  "/blocking": `<h1>Shown</h1><button onclick="for (;;);">Calculate</button>`,
};

describe.skipIf(!hasBrowser())("with Chromium", () => {
  const headersFor = crawlHeaders({}, []);
  let folder: TempDir;
  let site: Website;
  let pages: PageFetcher;
  let browser: PageBrowser;
  /** The pages name no other hosts, so these are requests of Chromium itself. They are not sent. */
  const foreign: string[] = [];
  const isExcluded = (url: string) => new URL(url).hostname !== "127.0.0.1" && foreign.push(url) > 0;

  function browserWith(settings: Partial<PageBrowserParts>, hangingMs?: number): PageBrowser {
    const { clientFor, cookies } = pages;
    const requests = { clientFor, headersFor, isExcluded, cookies, budget: () => pages.budget(MAX_BYTES) };
    const parts = { ...requests, folder: folder.path, nowMs: Date.now, record: async () => {} };
    return new PageBrowser({ ...parts, ...settings }, hangingMs);
  }

  beforeAll(async () => {
    folder = await tempDir("page-controls");
    site = await startWebsite(PAGES);
    const limits = { room: new FreeSpace(folder.path, 0), leftBytes: () => MAX_BYTES };
    pages = new PageFetcher({ ...limits, folder: folder.path, nowMs: Date.now, isNamed: () => true, headersFor });
    browser = browserWith({});
  });
  afterAll(async () => {
    await browser.close();
    await pages.close();
    await site[Symbol.asyncDispose]();
    await folder.remove();
  });

  async function open(path: string, using = browser): Promise<RenderedPage> {
    site.asked.length = 0;
    await using page = await pages.get(`${site.url}${path}`, MAX_BYTES, signal);
    return await using.open(page, signal, { mayFollow: (url) => !url.endsWith("/outside") });
  }

  async function openOnce(path: string, other: PageBrowser): Promise<RenderedPage> {
    await using _closing = { [Symbol.asyncDispose]: () => other.close() };
    return await open(path, other);
  }

  const got = () => site.asked.flatMap((path) => (path.startsWith("/got/") ? path.slice("/got/".length) : []));
  const paths = (urls: readonly string[]) => urls.map((url) => url.slice(site.url.length));

  test("controls are tried, shared ones once, and leave no trace in any page", { timeout: TEST_MS }, async () => {
    const first = await open("/controls");
    const loaded = ["menu", "reviews-ferns", "index", "details", "hover", "nested", "zoom-2", "slide-3", "framed"];
    expect(got()).toEqual(expect.arrayContaining([...loaded, "zoom--2", "dragged", "layer-at-0", "data/routed"]));
    expect(got()).not.toContain("data/outside");
    expect(paths(first.links)).toEqual(expect.arrayContaining(["/revealed", "/window", "/assigned"]));
    expect(paths(first.links).filter((path) => path.startsWith("/results?q="))).toHaveLength(1);
    expect(site.asked).not.toContain("/assigned");
    expect(first.text).not.toContain("Revealed");
    expect((await open("/second")).text).toContain("state:.");
    expect(got()).toEqual(["reviews-mosses"]);
    expect(foreign).toEqual([]);
  });

  test("each control is tried from the first state, and the site sees each request once", {
    timeout: TEST_MS,
  }, async () => {
    const { gaps } = await open("/calendar");
    const months = [1, 2, 3, -1, -2, -3].map((month) => `0,${month},grid,a`);
    const years = [1, 2, 3, 4, 5].map((year) => `${year},0,grid,a`);
    const views = ["grid,b", "grid,c", "list,a", "list-past,a", "list-all,a"].map((view) => `0,0,${view}`);
    expect(got()).toEqual(expect.arrayContaining([...months, ...years, ...views].map((state) => `events?at=${state}`)));
    expect(site.asked).toEqual([...new Set(site.asked)]);
    expect(gaps.omissions()).toMatchObject([{ kind: "combinations" }]);
  });

  test("pages are also turned in other views, and lists and filters are used", { timeout: TEST_MS }, async () => {
    const { links, gaps } = await openOnce("/table", browserWith({}));
    const rows = ["name", "rate", "weeks"].map((order) => `rows?order=${order}&page=2`);
    expect(got()).toEqual(expect.arrayContaining([...rows, "south"]));
    expect(paths(links).toSorted()).toEqual(["/table?coast=all", "/table?coast=east"]);
    expect(gaps.omissions()).toMatchObject([{ kind: "held-control", detail: '"Glosuj"' }, { kind: "combinations" }]);
  });

  test("a control that appears and disappears is reported", { timeout: TEST_MS }, async () => {
    const { gaps } = await openOnce("/fleeting", browserWith({}));
    expect(gaps.omissions()).toEqual([{ kind: "controls", links: 0, detail: '"Tour", which had disappeared' }]);
  });

  test("a banner that is left open because of a login is reported", { timeout: TEST_MS, tags: ["full"] }, async () => {
    const { gaps } = await openOnce("/terms", browserWith({ login: { cookies: [], origins: [] }, interact: false }));
    expect([gaps.omissions(), got()]).toEqual([[{ kind: "consent-banner", links: 0, detail: '"Accept"' }], []]);
  });

  test.for(["/figures", "/posted"])(
    "plain buttons that vary one request are reported: %s",
    { timeout: TEST_MS, tags: ["full"] },
    async (path) => {
      const { gaps } = await openOnce(path, browserWith({ readOnlyPosts: [`${site.url}/got/figures`] }));
      expect(gaps.omissions()).toEqual([{ kind: "combinations", links: 0, detail: '"South" with "Later"' }]);
    },
  );

  test("a control that is skipped after similar ones is reported", { timeout: TEST_MS, tags: ["full"] }, async () => {
    const { gaps } = await openOnce("/parts", browserWith({}));
    expect([gaps.omissions(), got()]).toEqual([[{ kind: "similar-controls", links: 0, detail: '"Last"' }], []]);
  });

  test("a search with a divided index is reported, and asked for each page", {
    timeout: TEST_MS,
    tags: ["full"],
  }, async () => {
    expect((await open("/search-1")).gaps.omissions()).toMatchObject([{ kind: "search" }]);
    await open("/search-2");
    expect(got()).toContain("part-hcrib%20redlA.json");
  });

  test.for(["oninput", "onchange"])(
    "a search loads the file of each page's result: %s",
    { timeout: TEST_MS, tags: ["full"] },
    async (event) => {
      const [files, kinds]: [string[], string[]] = [[], []];
      for (const tree of ["Oak", "Ash", "Elm"]) {
        kinds.push(...(await open(`/${event}-${tree}`)).gaps.omissions().map(({ kind }) => kind));
        files.push(...got());
      }
      expect(files).toEqual(expect.arrayContaining(["1.part", "2.html", "elm.json"].map((file) => `${event}/${file}`)));
      expect(kinds).toEqual(["search"]);
    },
  );

  test("a sort menu is used on each list, but not on the sorted ones", { timeout: TEST_MS }, async () => {
    expect(paths((await open("/maps")).links)).toContain("/maps?by=price");
    expect((await open("/maps?by=price")).links).toEqual([]);
    await open("/maps?page=2");
    expect(paths((await open("/posters")).links)).toContain("/posters?by=price");
  });

  test("in a header, a sort menu is used on each list, and another menu is reported", {
    timeout: TEST_MS,
  }, async () => {
    const own = browserWith({});
    const [first, second] = [await open("/globes", own), await openOnce("/atlases", own)];
    expect(first.gaps.omissions()).toMatchObject([
      { detail: expect.stringContaining('"fi" on other pages') as string },
    ]);
    expect(paths(second.links)).toContain("/atlases?sort=price");
    expect(paths(second.links)).not.toContain("/atlases?lang=fi");
  });

  test.for([
    ["1.txt", [{ kind: "search", detail: expect.stringContaining("/got/1.txt") as string }]],
    ["tree.html", []],
  ] as const)(
    "static results are reported if a result has a file other than its page: %s",
    { timeout: TEST_MS, tags: ["full"] },
    async ([file, expected]) => {
      const own = browserWith({});
      await open(`/${file}/`, own);
      expect((await openOnce(`/${file}/search.html?q=oak`, own)).gaps.omissions()).toMatchObject(expected);
    },
  );

  test("a server that answers while a reader types is asked on the first page only", {
    timeout: TEST_MS,
    tags: ["full"],
  }, async () => {
    const own = browserWith({});
    const first = await open("/suggest-1", own);
    const second = await openOnce("/suggest-2", own);
    expect([first.gaps.omissions(), second.gaps.omissions()]).toMatchObject([[{ kind: "search" }], []]);
    expect(got()).toEqual([]);
  });

  test.for([
    ["/to-file", []],
    ["/to-post", [{ kind: "search" }]],
    ["/to-fragment", [{ kind: "search" }]],
    ["/to-program", [{ kind: "search" }]],
  ] as const)(
    "results at the path of a file are told apart by their content: %s",
    { timeout: TEST_MS, tags: ["full"] },
    async ([path, expected]) => {
      const { gaps } = await openOnce(path, browserWith({}));
      expect(gaps.omissions()).toMatchObject(expected);
    },
  );

  test("static results that ask a server are reported", { timeout: TEST_MS, tags: ["full"] }, async () => {
    const own = browserWith({});
    const { links } = await open("/to-shell", own);
    const { gaps } = await openOnce("/shell.html?q=oak", own);
    expect([paths(links), gaps.omissions()]).toMatchObject([["/shell.html?q=oak"], [{ kind: "search" }]]);
  });

  test("a form that only resembles a search is not sent", { timeout: TEST_MS, tags: ["full"] }, async () => {
    const { links } = await openOnce("/to-question", browserWith({}));
    expect(links).toEqual([]);
  });

  test("a control whose time a pause has used up is tried again, despite the cache", { timeout: TEST_MS }, async () => {
    let pauseMs = 4_500;
    await using paused = await startWebsite({
      "/": HEADER,
      "/got/menu": (_request, response) => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
        pauseMs = 0;
        response.writeHead(200, { "cache-control": "max-age=3600" }).end("menu");
      },
    });
    await using page = await pages.get(`${paused.url}/`, MAX_BYTES, signal);
    await browser.open(page, signal);
    expect(paused.asked.filter((path) => path === "/got/menu").length).toBeGreaterThan(1);
  });

  test("of the cookies that a server sets for a control, only a renewed session is kept", {
    timeout: TEST_MS,
  }, async () => {
    await open("/languages");
    expect(got()).toEqual(["korean"]);
    // Those that the crawl sent, and those that the browser sent.
    const sent = (await open("/cookies")).text.match(/\w+=\w+/g)?.sort();
    expect(sent).toEqual(["lang=en", `session=${SESSIONS.renewed}`].flatMap((one) => [one, one]));
  });

  test("nothing that could change the site is sent while controls are tried", { timeout: TEST_MS }, async () => {
    const { links } = await open("/unsafe");
    const asked = [...site.asked];
    expect(got()).toEqual(["post-while-loading", "options-404"]);
    await open("/unsafe");
    expect(got()).toContain("post-while-loading");
    expect([...asked, ...site.asked, ...links].filter((path) => path.includes("/changed/"))).toEqual([]);
  });

  test("nor by a press on a cookie banner or on “load more”", { timeout: TEST_MS }, async () => {
    expect((await open("/prompts")).title).toBe("prompts");
    expect(got().slice(0, 4).toSorted()).toEqual(["consent", "graphql", "list", "list"]);
    expect(site.asked.filter((path) => path.includes("/changed/"))).toEqual([]);
  });

  test("a page is observed for the whole visit", { timeout: TEST_MS }, async () => {
    const { text, links, resources } = await open("/observed");
    for (const words of ["Enclosed", "Declared", "Framed", "Row 2"]) expect(text).toContain(words);
    expect(text).not.toContain("color");
    expect(paths(links)).toEqual(
      expect.arrayContaining(["/shadowed", "/row-2", "/framed", "/pushed", "/pushed#/ferns"]),
    );
    expect(links.join()).not.toContain("?id=");
    expect(paths(resources)).toEqual(expect.arrayContaining(["/print.png", "/print-2.png", "/unused.png"]));
    expect(got()).toContain("after-work");
  });

  test.for(["polled", "deferred"])(
    "a page without listeners is scrolled for what is %s",
    { timeout: TEST_MS },
    async (name) => {
      await open(`/${name}`);
      expect(got()).toContain(name);
    },
  );

  test("a page may use the names of built-in classes", { timeout: TEST_MS }, async () => {
    const { text, links } = await open("/own-names");
    expect([text, paths(links)]).toEqual([expect.stringMatching(/Old page.*Inner/s), ["/old"]]);
    expect(got()).toEqual(["own-names"]);
  });

  test("what a page reports about itself is validated", { timeout: TEST_MS }, async () => {
    const links = [`${site.url}/#/aWARC-Type:%20response`];
    expect(await open("/forging")).toMatchObject({ title: "", text: "Forged", links, resources: [] });
  });

  test.for([
    ["with a login, only controls of a known purpose", { login: { cookies: [], origins: [] } }, ["menu"]],
    [
      "with a secret header, only controls of a known purpose",
      { headersFor: (...given: Parameters<typeof headersFor>) => ({ ...headersFor(...given), isSecret: true }) },
      ["menu"],
    ],
    ["without `interact`, no controls", { interact: false }, []],
  ] as const)("%s are tried", { timeout: TEST_MS, tags: ["full"] }, async ([_name, settings, expected]) => {
    await openOnce("/member", browserWith(settings as Partial<PageBrowserParts>));
    expect(got()).toEqual(expected);
  });

  test("without the cache, each page loads what it needs", { timeout: TEST_MS, tags: ["full"] }, async () => {
    await using cached = await startWebsite({
      "/": `<script src="/shared.js"></script>`,
      "/shared.js": (_request, response) => response.writeHead(200, { "cache-control": "max-age=600" }).end("0"),
    });
    const uncached = browserWith({ hasCache: false });
    await using _closing = { [Symbol.asyncDispose]: () => uncached.close() };
    for (let visits = 0; visits < 2; visits += 1) {
      await using page = await pages.get(`${cached.url}/`, MAX_BYTES, signal);
      await uncached.open(page, signal);
    }
    expect(cached.asked.filter((path) => path === "/shared.js")).toHaveLength(2);
  });

  test.for([
    ["the items of a list are opened although other controls use up their time", "/application", "file"],
    ["a worker that outlasts the reading of its page is waited for", "/slow-worker", "package"],
  ] as const)("%s", { timeout: TEST_MS, tags: ["full"] }, async ([_name, path, expected]) => {
    await openOnce(path, browserWith({}));
    expect(got()).toContain(expected);
  });

  test("a control that blocks its page does not cost the page", { timeout: TEST_MS, tags: ["full"] }, async () => {
    expect((await openOnce("/blocking", browserWith({}, 4_000))).text).toContain("Shown");
  });
});
