/**
 * Visits each route for readers with the content here, only at a partner, and with that partner stopped.
 *
 * @module-tag system
 */

import { createHash } from "node:crypto";
import { expect, test, vi } from "vitest";
import { OutgoingPeers } from "../../../node/src/federation/peers/outgoing-peers.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { world } from "../../testkit/simulation/world.ts";
import { routesAddedBy } from "../operations/route-calls.ts";

const PAGE = "https://ferns.example/spores";
const [FIRST, LAST] = ["20200102030405", "20210102030405"];
const BODIES = ["<title>Ferns</title><p>Bracken grows.", "<title>Ferns</title><p>Maidenhair grows."] as const;
const version = (at: 0 | 1) =>
  gzipEach([warcRecord({ uri: PAGE, date: `202${at}-01-02T03:04:05Z`, block: httpResponse({ body: BODIES[at] }) })]);
const url = encodeURIComponent(PAGE);
const digest = createHash("sha256").update(BODIES[1]).digest("hex");

/** What a visit shows if it has found the content. */
type Visits = Readonly<Record<string, RegExp>>;

const ofView = (view: string): Visits => ({
  [`/${view}/${LAST}/${PAGE}`]: /Archived on/,
  [`/${view}/${LAST}mp_/${PAGE}`]: /Maidenhair/,
  [`/${view}/${LAST}id_/${PAGE}`]: /Maidenhair/,
  [`/${view}/${LAST}im_/${PAGE}`]: /Maidenhair/,
  [`/${view}/${PAGE}`]: /Maidenhair/,
  [`/${view}/*/${PAGE}`]: /2 captures in/,
  [`/${view}/*/${PAGE}?utm_source=letter`]: /2 captures in/,
  [`/${view}/timegate/${PAGE}`]: /Maidenhair/,
  [`/${view}/timemap/link/${PAGE}`]: new RegExp(LAST),
  [`/_compare?collection=${view}&url=${url}`]: /Maidenhair/,
  [`/_compare/phrase?collection=${view}&url=${url}&phrase=maidenhair`]: /appeared/,
  [`/_compare/step?collection=${view}&url=${url}&time=${FIRST}&to=next`]: /January 2021|January 2, 2021/,
  [`/_cite?collection=${view}&url=${url}&time=${LAST}`]: /BibTeX/,
  [`/_about?collection=${view}&url=${url}&time=${LAST}`]: /Cite/,
  [`/api/v1/collections/${view}/compare?url=${url}`]: /Maidenhair/,
  [`/api/v1/collections/${view}/text-changes?url=${url}`]: /"complete":true/,
});

const OF_ALL: Visits = {
  ...ofView("memento"),
  ...ofView("web"),
  [`/timegate/${PAGE}`]: /Maidenhair/,
  [`/timemap/json/${PAGE}`]: new RegExp(LAST),
  [`/wayback/available?url=${url}`]: new RegExp(LAST),
  [`/_cite?url=${url}&time=${LAST}&digest=sha256:${digest}`]: /BibTeX/,
  [`/search?q=${url}`]: /Captures of this URL/,
  [`/search?q=${url}%3Futm_source%3Dletter`]: /Captures of this URL/,
  [`/search?q=${url}%23top`]: /Captures of this URL/,
  "/search?q=ferns.example/spores": /Captures of this URL/,
  "/search?q=https://ferns.example/*": /class="hits"/,
  "/search?q=ferns.example/sp*": /class="hits"/,
  "/search?q=maidenhair": /class="hits"/,
  "/api/v1/search?q=maidenhair": /Maidenhair/,
  "/search.csv?q=maidenhair": /ferns\.example/,
};

const OF_THIS_ARCHIVE: Visits = {
  ...ofView("default"),
  [`/default/cdx?url=${url}`]: new RegExp(LAST),
  [`/memento/cdx?url=${url}`]: new RegExp(LAST),
  [`/cdx/search/cdx?url=${url}`]: new RegExp(LAST),
  "/default/*/ferns.example/*": /2 captures/,
  "/memento/*/ferns.example/*": /2 captures/,
  [`/_watch?url=${url}`]: /New version/,
  [`/_watch?url=${url}&collection=memento`]: /New version/,
  "/_watch?q=maidenhair": /class="findings"/,
  [`/_feed?url=${url}`]: /<entry>/,
  [`/search?q=${url}&scope=local`]: /last captured/,
  [`/cdx/search/xd?url=${url}`]: new RegExp(LAST),
  [`/_about/evidence?collection=default&url=${url}&time=${LAST}`]: /^PK/,
  [`/_thumbnails/default/${LAST}?url=${url}`]: /^/,
  "/api/v1/collections/default/sites/ferns.example": /ferns\.example/,
  "/default/": /ferns\.example/,
  "/_site?collection=default&host=ferns.example": /ferns\.example/,
};

/** They look up no address at other archives, or repeat a visit above in another format or on another host. */
const OTHER_ROUTES = `/ /.archivestream/clock /.archivestream/indexeddb.js /.archivestream/language
  /.archivestream/missing-in-source /.archivestream/probe.svg
  /.archivestream/ruffle/:name /.archivestream/site /.archivestream/worker.js /_files /_watches /_watches/edit /api/v1/collections
  /api/v1/collections/:collection/sites /api/v1/collections/:collection/sites.xml /api/v1/collections/:name/export
  /api/v1/search/export /charts /robots.txt /search.warc.gz /~:ticket/:stamp/*`.split(/\s+/);

async function visit({ node }: MirrorArchive, path: string) {
  const isPage = !/^\/(?:api|time|wayback|cdx)|\/(?:timegate|timemap|cdx)|id_|im_/.test(path);
  const response = await fetch(node.webUrl + path, { headers: { accept: isPage ? "text/html" : "*/*" } });
  const body = await response.text();
  const { status, headers } = response;
  return { path, status, headers, body, isHtml: isPage && body.startsWith("<!doctype html>") };
}

/** Sentences that deny the page, or claim to cover all archives. */
const DENIAL =
  /not in the archive|not archived|not in the collection|Not found|was not found|in <a[^>]*>all archives|No archived page matches/;

async function start(stack: AsyncDisposableStack) {
  const { here, partner } = await MirrorArchive.startAll(stack, "here", { killable: "partner", program: undefined });
  for (const archive of [here, partner]) await archive.declare({ name: "default" });
  await world.pass("30s");
  return { here, partner };
}

async function fill(archive: MirrorArchive, ...versions: (0 | 1)[]): Promise<void> {
  for (const at of versions) await archive.api.upload(version(at));
  await world.pass("2m");
}

/** @returns a function that tells whether an address or a word was sent to a peer since its last call */
function watchCalls(stack: AsyncDisposableStack): () => boolean {
  const spies = (["json", "stream"] as const).map((name) => stack.use(vi.spyOn(OutgoingPeers.prototype, name)));
  return () => {
    const sent = spies.flatMap(({ mock }) => mock.calls.map(([, call]) => JSON.stringify(call)));
    for (const spy of spies) spy.mockClear();
    return /ferns|maidenhair/i.test(sent.join());
  };
}

test("with the content here, each visit shows it, and only those of all archives ask the partner", async () => {
  await using stack = new AsyncDisposableStack();
  const { here } = await start(stack);
  await fill(here, 0, 1);
  const hasSent = watchCalls(stack);
  for (const [path, content] of Object.entries({ ...OF_ALL, ...OF_THIS_ARCHIVE })) {
    const { body } = await visit(here, path);
    expect.soft(body, path).toMatch(content);
    expect.soft(body, path).not.toContain("No answer from");
    if (hasSent()) expect.soft(Object.keys(OF_ALL)).toContain(path);
  }
});

test("with the content at a partner, all archives show it, and the other pages speak only of this archive", async () => {
  await using stack = new AsyncDisposableStack();
  const { here, partner } = await start(stack);
  await fill(partner, 0, 1);
  const hasSent = watchCalls(stack);
  for (const [path, content] of Object.entries(OF_ALL)) {
    const { body, status } = await visit(here, path);
    expect.soft([status, body], path).toEqual([200, expect.stringMatching(content)]);
  }
  expect(hasSent()).toBe(true);
  for (const path of [`/web/${LAST}/${PAGE}`, `/search?q=${url}`])
    expect((await visit(here, path)).body).toMatch(new RegExp(`held by <bdi>${partner.id.slice(0, 12)}`, "i"));
  hasSent();
  for (const path of Object.keys(OF_THIS_ARCHIVE)) {
    const { body, isHtml } = await visit(here, path);
    expect.soft(hasSent(), path).toBe(false);
    if (isHtml) expect.soft(body, path).not.toMatch(/in <a[^>]*>all archives|No changes were found\./);
  }
  for (const path of [`/_watch?url=${url}`, `/default/*/${PAGE}`])
    expect((await visit(here, path)).body).toContain(`href="/memento/*/${PAGE}"`);
  expect((await visit(here, "/web/*/ferns.example/*")).body).toContain('href="/search?q=');
});

test.for(["0s", "5m"] as const)("%s after the partner has stopped, no visit denies its page", async (pause) => {
  await using stack = new AsyncDisposableStack();
  const { here, partner } = await start(stack);
  await fill(partner, 0, 1);
  await partner.kill();
  await world.pass(pause);
  for (const path of Object.keys(OF_ALL)) {
    const { body, headers, isHtml } = await visit(here, path);
    expect.soft(body, path).not.toMatch(DENIAL);
    expect.soft(headers.get("cache-control"), path).not.toMatch(/max-age=[1-9]/);
    const told = isHtml ? body : `${body} ${[...headers].join(" ")}`;
    expect
      .soft(told, path)
      .toMatch(
        isHtml
          ? /No answer from <bdi>|not every archive could be searched/
          : /answered=1|"totalIsLowerBound":true|incomplete/,
      );
  }
});

test("a count and a comparison say that the versions of a stopped partner are missing", async () => {
  await using stack = new AsyncDisposableStack();
  const { here, partner } = await start(stack);
  await fill(here, 0);
  await fill(partner, 1);
  expect((await visit(here, `/default/*/${PAGE}`)).body).toMatch(/href="\/memento\/\*\/[^>]*>Include other archives/);
  expect((await visit(here, `/web/*/${PAGE}`)).body).toMatch(/2 captures in <a[^>]*>all archives/);
  await partner.stop();
  await world.pass("5m");
  expect((await visit(here, `/web/*/${PAGE}`)).body).toContain("1 capture in the archives that answered");
  for (const path of Object.keys(ofView("web")).filter((one) => /\*|_compare/.test(one))) {
    const { body } = await visit(here, path);
    expect.soft(body, path).toContain("No answer from <bdi>");
    expect.soft(body, path).not.toMatch(DENIAL);
  }
  expect((await visit(here, `/api/v1/collections/web/text-changes?url=${url}`)).body).toContain('"complete":false');
  const cited = await visit(here, `/web/${LAST}/${PAGE}`);
  expect([cited.body, cited.headers.get("cache-control")]).toEqual([
    expect.stringMatching(/2020.*No answer from <bdi>/s),
    expect.not.stringMatching(/max-age=[1-9]/),
  ]);
  const gate = await fetch(`${here.node.webUrl}/timegate/${PAGE}`, { redirect: "manual" });
  expect([gate.status, gate.headers.get("cache-control")]).toEqual([302, expect.not.stringMatching(/max-age=[1-9]/)]);
  const empty = await visit(here, `/web/timemap/json/${PAGE}/other`);
  expect([empty.status, empty.headers.get("asfp-archives")]).toEqual([200, "asked=1, answered=1, unasked=1"]);
});

test("each route for readers is visited", async () => {
  await using stack = new AsyncDisposableStack();
  const routes = await routesAddedBy(async () => visit((await MirrorArchive.startAll(stack, "here")).here, "/"));
  const paths = Object.keys({ ...OF_ALL, ...OF_THIS_ARCHIVE }).map((path) => path.replace(/\?.*/, ""));
  const isVisited = (route: string) => {
    const pattern = route
      .replaceAll(/\(.*\)/g, "")
      .replaceAll(/:\w+/g, "[^/]+")
      .replace(/\*$/, ".*");
    return paths.some((path) => new RegExp(`^${pattern}$`).test(path));
  };
  const ofReaders = routes.filter(({ method, file }) => method === "GET" && file.includes("/features/read/"));
  expect(ofReaders.length).toBeGreaterThan(OTHER_ROUTES.length);
  expect(ofReaders.flatMap((route) => (isVisited(route.url) ? [] : route.url)).sort()).toEqual(OTHER_ROUTES);
});
