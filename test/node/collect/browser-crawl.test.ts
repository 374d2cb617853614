/**
 * Script-generated sites, crawled with Chromium and replayed while the original is offline.
 *
 * @module-tag system
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { selfSigned } from "../../../node/src/federation/identity/certificate.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT_MS = 30_000;

const json =
  (body: object): SiteHandler =>
  (_request, response) =>
    void response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(body));

/** Echoes the request in upper case. */
const shout: SiteHandler = (request, response) => {
  let text = "";
  request.setEncoding("utf8").on("data", (chunk: string) => {
    text += chunk;
  });
  request.on("end", () => response.writeHead(200, { "content-type": "text/plain" }).end(text.toUpperCase()));
};

const APP = `<!doctype html><title>Loading</title><body><div id="app"></div><script type="module" src="/app.js"></script>`;
const SCRIPT = `
const views = {
  "/": async () => {
    const plants = await (await fetch("/api/plants.json")).json();
    return "<h1>Herbarium</h1>" + plants.map(({ id, name }) => '<a href="/plants/' + id + '">' + name + "</a> ").join("");
  },
  "/plants/1": async () => {
    const answer = await fetch("/api/shout", { method: "POST", body: "spleenwort" });
    return "<h1>" + (await answer.text()) + "</h1>";
  },
};
const show = async () => {
  document.querySelector("#app").innerHTML = await views[location.pathname]();
  document.title = document.querySelector("h1").textContent;
};
addEventListener("popstate", show);
addEventListener("click", (event) => {
  const link = event.target.closest("a");
  if (link === null) return;
  event.preventDefault();
  history.pushState({}, "", link.href);
  show();
});
show();
`;

const application = () =>
  startWebsite({
    "/": APP,
    "/plants/1": APP,
    "/app.js": (_request, response) => response.writeHead(200, { "content-type": "text/javascript" }).end(SCRIPT),
    "/api/plants.json": json([{ id: 1, name: "Maidenhair" }]),
    "/api/shout": shout,
  });

describe.skipIf(!hasBrowser())("with Chromium", () => {
  let node: ArchiveNodeProcess;
  let reader: Browser;

  beforeAll(async () => {
    [node, reader] = await Promise.all([startArchiveNode(), openBrowser()]);
  });
  afterAll(async () => {
    await reader.close();
    await node.stop();
  });

  let login: ReturnType<typeof logIn> | undefined;
  /** The login link works once. */
  function staff(): ReturnType<typeof logIn> {
    login ??= logIn(node);
    return login;
  }

  /** @returns the address of the copy */
  async function crawled(url: string, ...options: readonly string[]): Promise<string> {
    const ended = await runNodeCommand("crawl", url, "--browser", ...options, "--data", node.dataDir);
    expect(ended.stderr).toContain("finished: ");
    expect(ended.exitCode).toBe(0);
    return ended.stdout.trim();
  }

  test("seeds take turns under a page limit", async () => {
    const page = (path: string) => `<p>News of ${path}</p><a href="a">a</a> <a href="b">b</a> <a href="c">c</a>`;
    await using site = await startWebsite((path) => (/^\/(choir|chess)\//.test(path) ? page(path) : undefined));
    await using folder = await tempDir("browser-seeds");
    const list = join(folder.path, "seeds.txt");
    await writeFile(list, `${site.url}/choir/\n${site.url}/chess/`);
    const options = "--browser --scope prefix --delay 0 --max-pages 4".split(" ");
    expect(await runNodeCommand("crawl", "--list", list, ...options, "--data", node.dataDir)).toMatchObject({
      exitCode: 0,
    });
    const pages = new Set(site.asked.filter((path) => path.startsWith("/ch")));
    expect(pages).toEqual(new Set(["/choir/", "/chess/", "/choir/a", "/chess/a"]));
  });

  async function opened(address: string): Promise<Page> {
    const page = await (await reader.newContext()).newPage();
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(address);
    return page;
  }

  const shows = (page: Page, text: string) => page.locator("h1").filter({ hasText: text }).waitFor();

  test("a replayed application works with its routes, data and forms", async () => {
    let address: string;
    let site: Website;
    {
      await using live = await application();
      site = live;
      address = await crawled(`${live.url}/`, "--scope", "host");
    }
    expect(site.asked).toContain("/api/shout");
    const page = await opened(address);
    await shows(page, "Herbarium");
    await page.getByText("Maidenhair").click();
    await shows(page, "SPLEENWORT");
    await page.goBack();
    await shows(page, "Herbarium");
    // The page of the route was also visited directly.
    await shows(await opened(address.replace(/\/$/, "/plants/1")), "SPLEENWORT");
    const found = await fetch(`${node.webUrl}/api/v1/search?q=maidenhair`);
    expect(await found.text()).toContain('"title":"Herbarium"');
    const picture = await fetch(`${node.webUrl}/default/2030id_/urn:view:${site.url}/`);
    expect(picture.headers.get("content-type")).toBe("image/png");
    await picture.body?.cancel();
  });

  test("the suggestions of a site's search are replayed, but not found by the archive's search", async () => {
    const twin = "<p>Sorrel";
    await using site = await startWebsite({
      "/": `<h1>Elm</h1><input name="q" oninput="fetch('/hits?q=' + this.value)"><a href="/last">1</a>`,
      "/hits?q=elm": twin,
      // It must not become a revisit of a record without text.
      "/last": twin,
    });
    await crawled(`${site.url}/`, "--scope", "host", "--delay", "0");
    expect(await (await fetch(`${node.webUrl}/default/2030id_/${site.url}/hits?q=elm`)).text()).toContain("Sorrel");
    const found = async () => (await fetch(`${node.webUrl}/api/v1/search?q=sorrel`)).text();
    await expect.poll(found).toContain("/last");
    expect(await found()).not.toMatch(/=elm/i);
  });

  test("presses obey robots.txt, except for images, and all requests name the crawler", async () => {
    const agents = new Set<string | undefined>();
    const pages: Readonly<Record<string, string>> = {
      "/robots.txt": "User-agent: *\nDisallow: /closed",
      "/": `<h1>Town</h1><button onclick="fetch('/closed/more'); this.remove()">Load more</button><iframe></iframe>
        <p role="tab" onclick="fetch('/closed/tab'); fetch('/open'); new Image().src = '/closed/image'; frames[0].location = '/closed/frame'">Events</p>
        <script>fetch("/closed/own")</script>`,
    };
    await using site = await startWebsite((path) => ({ headers }, response) => {
      agents.add(headers["user-agent"]);
      response.writeHead(200, { "content-type": path === "/" ? "text/html" : "text/plain" }).end(pages[path] ?? path);
    });
    const { stderr } = await runNodeCommand("crawl", `${site.url}/`, "--browser", "--data", node.dataDir);
    expect(site.asked.filter((path) => /closed|open/.test(path)).toSorted()).toEqual([
      "/closed/image",
      "/closed/own",
      "/open",
    ]);
    expect(stderr).toMatch(/whose requests robots.txt excludes.*closed\/tab/);
    expect([...agents]).toEqual([expect.stringMatching(/^Mozilla.*Chrome.* archive-node\/1\.0 \(web archive\)$/)]);
  });

  test("a server's search is used once, and other words lead to the search of the archive", {
    timeout: 240_000,
    tags: ["full"],
  }, async () => {
    const header = (path: string) =>
      `<header><h1>Wood</h1><form action="/find"><input name="q" placeholder="Search ${path}"></form></header>`;
    const pages: Readonly<Record<string, string>> = {
      "/": `<h1>All trees</h1><a href="/oak">1</a>`,
      "/oak": `<h1>Oak, the king</h1>Acorns`,
    };
    await using site = await startWebsite((path) =>
      pages[path] === undefined ? `<p>${path}` : `${pages[path]}${header(path)}`,
    );
    const address = await crawled(`${site.url}/`, "--scope", "host", "--delay", "0");
    expect(site.asked.filter((path) => path.startsWith("/find"))).toEqual(["/find?q=all"]);
    const search = async (within: Pick<Page, "locator">, words: string) => {
      await within.locator("[name=q]").fill(words);
      await within.locator("[name=q]").press("Enter");
    };
    const page = await opened(address);
    await search(page, "acorns");
    const offer = { name: "Search the archived pages of 127.0.0.1" };
    const [results] = await Promise.all([page.context().waitForEvent("page"), page.getByRole("link", offer).click()]);
    await results.locator("main a[href$='/oak']").first().waitFor();
    const rewritten = await opened(`${address}#rewritten`);
    await search(rewritten.frameLocator("#archived"), "acorns");
    await rewritten.locator("#bar").getByRole("link", offer).click();
    await rewritten.locator("main a[href$='/oak']").first().waitFor();
  });

  test("pages that need scripts are retried with a browser, within the limits of the command", async () => {
    await using site = await application();
    const limits = ["--scope", "host", "--depth", "0", "--delay", "0", "--max-time", "1h", "--max-host-size", "1MB"];
    const ended = await runNodeCommand("crawl", `${site.url}/`, ...limits, "--data", node.dataDir);
    expect(ended.stderr).toContain("1 × page that needs JavaScript");
    const person = await staff();
    const crawl = /\/crawl\?id=[\w-]+/.exec((await person.get("/crawls")).text)?.[0] ?? "";
    const text = async () => (await person.get(crawl)).text;
    expect(await text()).toContain("Crawl these with a browser (1 page)");
    expect(await person.send(crawl, crawl, { action: "retry-in-browser" })).toBe(303);
    await waitUntil("the retry", async () => (await text()).includes(">Finished<"), { deadlineMs: 90_000 });
    expect(await text()).not.toContain("Needs JavaScript");
    expect(site.asked).toContain("/api/plants.json");
    expect(site.asked).not.toContain("/plants/1");
  });

  test("the report says what a page lacks, and continuing gets what was cut short", { timeout: 240_000 }, async () => {
    await using site = await startWebsite((path) => {
      if (path === "/events")
        return (_request, response) =>
          response.writeHead(200, { "content-type": "text/event-stream" }).write("data: 1\n\n");
      return path !== "/"
        ? "part"
        : `<h1>Diary</h1><button>Delete</button>
        <button role="tab" onclick="fetch('/notes', { method: 'POST', body: 'all' })">Notes</button>
        <button onclick="fetch('/day-' + ++day); this.disabled = day === 53">Next</button>
        <script>let day = 0; new WebSocket("/live"); new EventSource("/events")</script>`;
    });
    const command = (...words: readonly string[]) => runNodeCommand("crawl", ...words, "--data", node.dataDir);
    const { stderr } = await command(`${site.url}/`, "--browser", "--delay", "0");
    expect(stderr).toMatch(/finished: 1 page, .*, 1 incomplete/);
    const id = /crawl continue (\S+)/.exec(stderr)?.[1] ?? "";
    const { stdout } = await command("omissions", id);
    const lacks = [/controls +"Next"/, /held-control +"Delete"/, /held-request +POST \S+\/notes/];
    for (const lack of [...lacks, /connection +ws:\S+\/live/, /endless-response +GET \S+\/events/]) {
      expect(stdout).toMatch(lack);
    }
    const { text } = await (await staff()).get(`/crawl?id=${id}`);
    for (const words of ["Archived with problems", "Continue with a larger budget", "/notes"])
      expect(text).toContain(words);
    expect(site.asked).not.toContain("/day-53");
    expect((await command("continue", id)).stdout).toMatch(/^finished: 1 page(?!.*crawl continue)/s);
    expect(site.asked).toContain("/day-53");
    expect((await command("continue", id)).stderr).toContain("nothing was cut short");
  });

  test("menus of a page without scripts are tried, and every crawl reports the forms that it skips", async () => {
    const menu = (name: string) => `<select name="${name}"><option>none<option>1998<option>1999</select>`;
    const pages: Readonly<Record<string, string>> = {
      "/": `<h1>Minutes</h1><form action="/minutes">${menu("year")}<button>Go</button></form>
        <form action="/poll">${menu("answer")}<button>Vote</button></form>
        <form action="/choose" method="post">${menu("edition")}</form><a href="/jump">Jump</a> <a href="/guests">Guests</a>`,
      "/jump": `<h1>Jump</h1><select onchange="location = '/issue-' + this.value"><option>none<option>7</select>`,
      "/guests": `<h1>Guests</h1><form method="post" action="/sign"><input name="guest"><button>Sign</button></form>`,
    };
    const command = (...words: readonly string[]) => runNodeCommand("crawl", ...words, "--data", node.dataDir);
    const crawl = async (...options: readonly string[]) => {
      await using site = await startWebsite((path) => pages[path] ?? `<p>The text of ${path}</p>`);
      const { stderr } = await command(`${site.url}/`, "--scope", "host", "--delay", "0", ...options);
      const { stdout } = await command("omissions", /crawl omissions (\S+)/.exec(stderr)?.[1] ?? "");
      const sent = site.asked.filter((path) => /^\/(?:minutes|poll|choose|issue|sign)/.test(path));
      return { sent: [...new Set(sent)].toSorted(), report: stdout.replaceAll(site.url, "") };
    };
    const neverSent = ["POST /choose (edition)", "POST /sign (guest)"];
    const explored = await crawl("--browser");
    expect(explored.sent).toEqual(expect.arrayContaining(["/issue-7", "/minutes?year=1998", "/minutes?year=1999"]));
    expect(explored.sent.filter((path) => /poll|choose|sign/.test(path))).toEqual([]);
    for (const name of [...neverSent, '"Vote"']) expect(explored.report).toContain(name);
    expect(explored.report).not.toContain("GET /minutes");
    for (const options of [[], ["--browser", "--skip-controls"]]) {
      const { sent, report } = await crawl(...options);
      expect(sent).toEqual([]);
      for (const name of [...neverSent, "GET /minutes (year)", "GET /poll (answer)", "no page is incomplete"])
        expect(report).toContain(name);
    }
  });

  test("controls send POST requests to the addresses that are allowed, and replay answers by their body", async () => {
    const tab = (word: string, path: string) =>
      `<button role="tab" onclick="fetch('${path}', { method: 'POST', body: '${word}' }).then((r) => r.text()).then((text) => document.querySelector('h1').textContent = text)">${word}</button>`;
    let address: string;
    {
      const page = `<h1>Plants</h1>${tab("ferns", "/shout")}${tab("mosses", "/shout")}${tab("lichens", "/other")}<script></script>`;
      await using site = await startWebsite({ "/": page, "/shout": shout });
      address = await crawled(`${site.url}/`, "--read-only-post", `${site.url}/shout`);
      expect(site.asked).not.toContain("/other");
    }
    const page = await opened(address);
    for (const word of ["mosses", "ferns"]) {
      await page.getByRole("tab", { name: word }).click();
      await page.getByRole("heading", { name: word.toUpperCase(), exact: true }).waitFor();
    }
  });

  test("routes in the fragment are pages, also as a seed that redirects", async () => {
    const show = `document.querySelector("h1").textContent = await (await fetch("/view" + location.hash.slice(1))).text()`;
    await using site = await startWebsite({
      "/app": (_request, response) => response.writeHead(301, { location: "/app/" }).end(),
      "/app/": `<h1></h1><a href="#/mosses">more</a><script type="module">${show}</script>`,
      "/view/ferns": "Hartstongue",
      "/view/mosses": "Sphagnum",
    });
    await crawled(`${site.url}/app#/ferns`, "--scope", "host", "--delay", "0", "--skip-controls");
    expect(site.asked.filter((path) => path.startsWith("/view"))).toEqual(["/view/ferns", "/view/mosses"]);
    for (const [word, route] of Object.entries({ hartstongue: "/app/#/ferns", sphagnum: "/app/#/mosses" })) {
      const found = async () => (await fetch(`${node.webUrl}/api/v1/search?q=${word}`)).text();
      await waitUntil(`a hit for ${word}`, async () => (await found()).includes(route), { deadlineMs: WAIT_MS });
    }
  });

  test("a link that a script adds and that is too long is reported", async () => {
    const script = `document.links[0].href = "/" + "x".repeat(3000)`;
    await using site = await startWebsite({ "/": `<h1>Ferns</h1><a href="/">more</a><script>${script}</script>` });
    const ended = await runNodeCommand("crawl", site.url, "--browser", "--scope", "host", "--data", node.dataDir);
    expect(ended.stderr).toContain("links that are too long");
  });

  test("a page cannot reach an unlisted server by any means", async () => {
    const stun = createSocket("udp4");
    const packets: Buffer[] = [];
    stun.on("message", (packet) => packets.push(packet));
    stun.bind(0, "127.0.0.1");
    await once(stun, "listening");
    const udp = `127.0.0.1:${stun.address().port}`;
    await using secret = await startWebsite({ "/": "<p>an internal service</p>" });
    const host = new URL(secret.url).host;
    const slow: SiteHandler = (_request, response) => void setTimeout(() => response.end(), 2_000);
    await using site = await startWebsite({
      "/slow": slow,
      "/": `<!doctype html><h1>Begin</h1><link rel="preconnect" href="${secret.url}"><link rel="prefetch" href="${secret.url}/"><img src="${secret.url}/">
        <iframe src="${secret.url}/"></iframe>
        <script type="module">
          const tries = [
            fetch("/slow"),
            fetch("${secret.url}/", { mode: "no-cors" }),
            new Promise((done) => { new WebSocket("ws://${host}/").onerror = done; }),
            (async () => {
              const connection = new RTCPeerConnection({ iceServers: [{ urls: "stun:${udp}" }] });
              connection.createDataChannel("data");
              await connection.setLocalDescription();
              await new Promise((done) => setTimeout(done, 1_000));
            })(),
          ];
          await Promise.allSettled(tries);
          document.querySelector("h1").textContent = "Everything was tried";
        </script>`,
    });
    const address = await crawled(`${site.url}/`);
    const text = await fetch(address.replace(/\/\d{14}\//, "/2030id_/urn:text:"));
    expect(await text.text()).toContain("Everything was tried");
    expect(secret.asked).toEqual([]);
    expect(packets).toEqual([]);
    stun.close();
  });

  test("a site with HTTPS is recorded without its banner, with what it loads on demand", async () => {
    await using site = await startSecureSite({
      "/": `<!doctype html><h1>Begin</h1><p id="list">one</p>
        <div role="dialog" style="position: fixed; inset: 0">This website uses cookies
          <button onclick="this.parentElement.remove(); document.cookie = 'consent=1; path=/'">Accept all</button></div>
        <button id="more">Load more</button>
        <script type="module">
          document.querySelector("#more").onclick = async (event) => {
            document.querySelector("#list").textContent += await (await fetch("/more.txt")).text();
            event.target.remove();
          };
        </script>`,
      "/more.txt": " and two",
    });
    const address = await crawled(`${site.url}/`);
    const text = await (await fetch(address.replace(/\/\d{14}\//, "/2030id_/urn:text:"))).text();
    expect(text).toContain("one and two");
    expect(text).not.toContain("uses cookies");
    const replayed = await (await fetch(address.replace(/\/\d{14}\//, "/2030mp_/"))).text();
    const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
    expect(replayed).toMatch(new RegExp(`timeZone\\W.{0,12}${timeZone}.{0,40}en-US`));
  });

  test("lists that load slowly are read to their end: in a scrolling element, and behind a button", async () => {
    const part: SiteHandler = (request, response) => void setTimeout(() => response.end(`part ${request.url}`), 600);
    const page = `<!doctype html><body style="margin: 0"><button>Show more</button>
      <main style="height: 90vh; overflow: auto"><div style="height: 2000px"></div><hr><button hidden>Load more</button></main>
      <script>
        const [end, more] = document.querySelectorAll("hr, main button");
        let parts = 0;
        const load = async () => {
          more.hidden = true;
          const text = await (await fetch("/" + ++parts)).text();
          end.insertAdjacentHTML("beforebegin", "<p style='height: 1000px'>" + text);
          more.hidden = parts < 2 || parts === 4;
        };
        new IntersectionObserver(([seen]) => seen.isIntersecting && parts < 2 && load()).observe(end);
        more.onclick = load;
      </script>`;
    await using site = await startWebsite((path) => (/^\/\d$/.test(path) ? part : page));
    const address = await crawled(`${site.url}/`);
    expect(await (await fetch(address.replace(/\/\d{14}\//, "/2030id_/urn:text:"))).text()).toContain("part /4");
  });
});

async function startSecureSite(pages: Readonly<Record<string, string>>) {
  const { key, certificate } = await selfSigned({
    commonName: "localhost",
    dnsNames: ["localhost"],
    ipAddresses: ["127.0.0.1"],
    notBefore: new Date(Date.now() - 60_000),
    notAfter: new Date(Date.now() + 3_600_000),
  });
  const server = createServer({ key, cert: certificate }, (request, response) => {
    const page = pages[request.url ?? ""];
    response.writeHead(page === undefined ? 404 : 200, { "content-type": "text/html" }).end(page);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, "close");
    },
  };
}
