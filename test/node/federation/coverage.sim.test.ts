/** Coverage checks between real nodes: what counts, what restrictions hide, and what is unknown. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { COVERAGE } from "../../../node/src/protocol/coverage-messages.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { COVERAGE_RULES } from "../../conformance/coverage-rules.ts";
import { Visit } from "../../conformance/rule.ts";
import { callCoverage, checkCoverage, type SiteMessage } from "../../testkit/clients/coverage-checks.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { isSimulated } from "../../testkit/simulation/core/simulation.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const WITHDRAWAL = { collection: "default", reason: "asked for", tellReaders: false };
const cleanUp = new AsyncDisposableStack();
let here: MirrorArchive;
let there: MirrorArchive;

function capture(address: string, year: number, { status = 200, mime = "text/html", type = "response" } = {}) {
  const block = httpResponse({ status, headers: { "Content-Type": mime }, ...(type === "revisit" && { body: "" }) });
  return warcRecord({ type, uri: `https://${address}`, date: `${year}-01-02T03:04:05Z`, block });
}
const manyPages = (host: string, length: number) =>
  Array.from({ length }, (_none, at) => capture(`${host}/${at}`, 2020, { mime: "application/pdf" }));

async function store(archive: MirrorArchive, collection: string, ...records: readonly Buffer[]): Promise<string> {
  const file = gzipEach(records);
  expect((await archive.api.upload(file, collection)).status).toBe(201);
  return sha256Of(file);
}

/** For each site: its state, and the pages and the year of each holder. */
function brief(sites: readonly SiteMessage[]): Record<string, string> {
  const holder = ({ node_id, pages, newest, at_least }: SiteMessage["held_by"][number]) =>
    `${node_id === here.id ? "here" : "peer"} ${pages}${at_least ? "+" : ""} ${newest.slice(0, 4)}`;
  return Object.fromEntries(
    sites.map(({ site, state, held_by }) => [site, [state, ...held_by.map(holder)].join(", ")]),
  );
}

async function expectResults(expected: Readonly<Record<string, string>>, node = here.node) {
  const check = await checkCoverage(node, Object.keys(expected).join("\n"));
  expect(brief(await check.sites())).toEqual(expected);
  return check;
}

beforeAll(async () => {
  ({ here, there } = await MirrorArchive.startAll(cleanUp, "here", killable("there")));
  await here.declare(
    { name: "second" },
    { name: "staff", access: "Private" },
    { name: "strict", exclude: ["banned.org"] },
  );
  await there.declare(
    { name: "members", access: "Federation" },
    { name: "private", access: "Private" },
    { name: "ruled", exclude: ["excluded.org", "partly.org/secret"], embargoSeconds: 20 * 365 * 86_400 },
  );
  await store(here, "default", capture("town.org/", 2010), capture("town.org/blog/one", 2011));
  await store(here, "second", capture("town.org/", 2012));
  await store(
    there,
    "default",
    ...["www.town.org/", "town.org/blog", "town.org/blogroll", "shop.town.org/"].map((one) => capture(one, 2015)),
    capture("town.org/blog", 2021, { type: "revisit" }),
    capture("town.org/", 2024, { status: 404 }),
    capture("moved.org/", 2020, { status: 301 }),
    capture("cdn.org/logo.png", 2020, { mime: "image/png" }),
    capture("cdn.org/robots.txt", 2020),
    ...manyPages("huge.org", 1_001),
  );
});
afterAll(() => cleanUp.disposeAsync());

test("each site has the pages of its host or path, at each archive", async () => {
  const { sites } = await expectResults({
    "town.org": "held, peer 3 2021, here 2 2012",
    "http://town.org/blog/index.html": "held, peer 1 2021, here 1 2011",
    "shop.town.org": "held, peer 1 2015",
    "moved.org": "missing",
    "cdn.org": "missing",
    "cdn.org/logo.png": "held, peer 1 2020",
    "huge.org": "held, peer 1000+ 2020",
    "nobody.org": "missing",
  });
  expect(brief(await sites("since=2021&show=gaps&text=TOWN"))).toEqual({ "shop.town.org": "old, peer 1 2015" });
  // The pages that were not counted may be newer.
  expect(brief(await sites("since=2021&show=unknown"))).toEqual({ "huge.org": "unknown, peer 1000+ 2020" });
  expect(Object.keys(brief(await sites("offset=3&limit=2")))).toEqual(["moved.org", "cdn.org"]);
  const local = await checkCoverage(here.node, "shop.town.org", "local");
  expect(local.status).toMatchObject({ other_peers: 1, archives: [{ trust: "self" }], totals: { missing: 1 } });
});

test("a peer counts only what it shows to the audience, and users see only their own checks", async () => {
  await store(there, "members", capture("members.org/", 2020));
  await store(there, "private", capture("private.org/", 2020));
  const partly = [capture("partly.org/", 2001), capture("partly.org/", 2025), capture("partly.org/secret", 2002)];
  const excluded = Array.from({ length: 450 }, (_none, at) => capture(`excluded.org/${at}`, 2001));
  await store(there, "ruled", ...partly, ...excluded, capture("embargo.org/", 2025));
  await store(there, "default", capture("gone.org/", 2020));
  await there.place.ask("withdraw-page", { ...WITHDRAWAL, address: "https://gone.org/" });
  const common = {
    "private.org": "missing",
    "excluded.org": "missing",
    "embargo.org": "missing",
    "gone.org": "missing",
    "partly.org": "held, peer 1 2001",
  };
  // A copy at the peer of a file that is not public here.
  await Promise.all([
    store(here, "staff", capture("staff.org/", 2020)),
    store(there, "default", capture("staff.org/", 2020)),
  ]);
  const { id } = await expectResults({
    ...common,
    "members.org": "held, peer 1 2020",
    "staff.org": "held, here 1 2020, peer 1 2020",
  });
  const grant = { name: "Intern", collection: "default", days: 1 };
  const intern = { ...here.node, token: await here.place.ask("token-create", { ...grant, role: "contributor" }) };
  await expectResults({ ...common, "members.org": "missing", "staff.org": "missing" }, intern);
  expect((await callCoverage(intern, `/${id}`)).status).toBe(404);
  const reader = { ...here.node, token: await here.place.ask("token-create", { ...grant, role: "reader" }) };
  expect((await callCoverage(reader, "", "town.org")).status).toBe(403);
});

test("what this archive restricts is not counted at peers, also not in an earlier check", async () => {
  const file = [capture("copied.org/", 2022), capture("copied.org/a", 2022)];
  const [hash] = await Promise.all([store(here, "default", ...file), store(there, "default", ...file)]);
  const others = [capture("copied.org/", 2005), capture("banned.org/", 2020), capture("people.org/", 2003)];
  await store(there, "default", ...others, capture("people.org/jane", 2020));
  const { id } = await expectResults({ "banned.org": "missing", "people.org": "held, peer 2 2020" });
  await here.api.withdraw(hash);
  await here.place.ask("withdraw-page", { ...WITHDRAWAL, address: "https://people.org/jane" });
  expect(await (await callCoverage(here.node, `/${id}`)).json()).toMatchObject({ state: "outdated", archives: [] });
  expect((await callCoverage(here.node, `/${id}/sites.csv`)).status).toBe(410);
  await expectResults({ "copied.org": "held, peer 1 2005", "people.org": "held, peer 1 2003" });
});

test("the pages take a spreadsheet, and hand its gaps to the form for a campaign", async () => {
  const user = await here.user();
  const post = async (path: string, fields: Readonly<Record<string, string | Blob>>) => {
    const body = new FormData();
    body.set("form", /name="form" value="([^"]+)"/.exec((await user.get("/coverage")).text)?.[1] ?? "");
    for (const [name, value] of Object.entries(fields)) body.set(name, value);
    const headers = { cookie: user.cookie, "sec-fetch-site": "same-origin", origin: here.node.webUrl ?? "" };
    return fetch(`${here.node.webUrl}${path}`, { method: "POST", headers, body });
  };
  const table = "\ufeffName\tURL\r\nTown\ttown.org\r\nShop\tshop.town.org\r\nMuseum\tnobody.org\r\nOdd\t<b>none\r\n";
  const { url } = await post("/coverage", { file: new Blob([Buffer.from(table, "utf16le")]), encoding: "utf-16le" });
  const id = new URL(url).searchParams.get("id") ?? "";
  const shows = async () => (await user.get(`/coverage/results?id=${id}&since=2020`)).text;
  await here.until("the results", async () => (await shows()).includes("Make a campaign of 2 gaps"));
  expect(await shows()).toContain("1 entry of the list could not be used");
  expect(await shows()).not.toContain("<b>none");
  const draft = await post("/campaigns/draft", { coverage: id, since: "20200101000000", show: "gaps" });
  expect(await draft.text()).toMatch(/>\s*shop\.town\.org\nnobody\.org\n<\/textarea>/);
  expect((await user.get(`/coverage/results.csv?id=${id}&show=missing`)).text).toContain('"nobody.org","missing","0"');
  expect((await user.get(`/coverage/results?id=${id}&since=01/02/2020`)).status).toBe(400);
  expect(await (await post("/coverage", { sites: "no address here" })).text()).toContain("The list has no web address");
});

test("the command takes a list that is longer than one command", async () => {
  await using folder = await tempDir("coverage");
  const file = join(folder.path, "list.txt");
  const gaps = Array.from({ length: 1_200 }, (_none, at) => `https://nobody.org/${"a,b;".repeat(200)}${at}`);
  await writeFile(file, ["https://town.org/", ...gaps, "https://www.town.org/", "https://huge.org/"].join("\n"));
  const { stdout, stderr } = await runNodeCommand("coverage", file, "--data", here.node.dataDir, "--seeds");
  expect(stderr).toBe("archives: 2, sites: 1202, held: 2, old: 0, missing: 1200, unknown: 0\n");
  expect(stdout).toBe(`${gaps.join("\n")}\n`);
});

test("lists without sites and beyond the limits are refused", async () => {
  expect((await callCoverage(here.node, "", "")).status).toBe(400);
  expect((await callCoverage(here.node, "", gzipSync(Buffer.alloc(17 * 1024 ** 2, "a.org\n")))).status).toBe(400);
  const tooMany = Array.from({ length: 100_001 }, (_none, at) => `https://a${at}.org/`).join("\n");
  expect((await callCoverage(here.node, "", tooMany)).status).toBe(413);
});

test("a peer with an invalid answer, or without the feature, leaves sites unknown", async () => {
  await using surplus = await scriptedPeer({
    features: [COVERAGE.feature],
    answer: (_request, response) => {
      const sites = Array.from({ length: 3 }, () => ({ pages: 9, newest: "20250101000000" }));
      response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ sites }));
    },
  });
  await using earlier = await scriptedPeer({
    answer: (request, response) => {
      const url = new URLSearchParams(request.url?.split("?")[1]).get("url");
      const found = {
        collection: "web",
        timestamp: "20190101000000",
        url,
        mime: "text/html",
        status: 200,
        digest: "-",
      };
      const captures = url === "https://moved.org" ? [found] : [];
      response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ captures }));
    },
  });
  for (const { endpoint, nodeId } of [surplus, earlier]) await addPeer(here.place, { url: endpoint, nodeId });
  const { status } = await expectResults({ "moved.org": "held, peer 1+ 2019", "nobody.org": "unknown" });
  expect(Object.fromEntries(status.archives.map((one) => [one.node_id, one.problem ?? one.state]))).toEqual({
    [here.id]: "answered",
    [there.id]: "answered",
    [surplus.nodeId]: "it answered with an invalid response",
    [earlier.nodeId]: "start-pages",
  });
  const visit = new Visit({ url: here.node.url, nodeId: here.id }, earlier, async () => undefined);
  for (const rule of COVERAGE_RULES) await rule.check(visit);
  for (const { nodeId } of [surplus, earlier]) await here.place.command("peer", "remove", nodeId);
});

if (!isSimulated())
  test("a peer of an earlier release is asked by CDX, under the same restrictions", { tags: "full" }, async () => {
    await using folder = await tempDir("coverage");
    const config = join(folder.path, "config.json");
    const collections = [
      { name: "default", access: "Public" },
      { name: "members", access: "Federation" },
      { name: "dark", access: "Private" },
    ].map((collection) => ({ ...collection, embargoSeconds: 0, exclude: [] }));
    const dataDir = join(folder.path, "data");
    const { files: _own, ...defaults } = embeddedConfig(dataDir);
    await writeFile(config, JSON.stringify({ ...defaults, collections }));
    await using released = await startArchiveNode({
      dataDir,
      program: await releasedProgram("d9011c4e"),
      args: ["--config", config],
    });
    await using api = new NodeArchive(released);
    const upload = async (collection: string, ...records: readonly Buffer[]) =>
      expect((await api.upload(gzipEach(records), collection)).status).toBe(201);
    await upload(
      "default",
      ...["www.old.org/about", "old.org/blog", "old.org/blogroll", "old.org/view?id=7"].map((one) =>
        capture(one, 2015),
      ),
      capture("old.org/blog", 2021, { type: "revisit" }),
      capture("old.org/", 2024, { status: 404 }),
      capture("images.org/logo.png", 2020, { mime: "image/png" }),
      ...["banned.org/", "taken.org/kept"].map((one) => capture(one, 2001)),
      ...manyPages("vast.org", 2_001),
    );
    await upload("members", capture("club.org/", 2020));
    await upload("dark", capture("dark.org/", 2020));
    const copy = capture("taken.org/", 2022);
    await upload("default", copy);
    await here.api.withdraw(await store(here, "default", copy));
    await addPeer(released, here.node);
    await addPeer(here.place, released);
    await using _removal = { [Symbol.asyncDispose]: () => here.place.command("peer", "remove", released.nodeId) };
    await expectResults({
      "old.org": "held, peer 4 2021",
      "https://old.org/blog/": "held, peer 1 2021",
      "old.org/view?id=7": "held, peer 1 2015",
      "vast.org": "held, peer 2000+ 2020",
      "club.org": "held, peer 1 2020",
      "taken.org": "held, peer 1 2001",
      ...Object.fromEntries(["images.org", "banned.org", "dark.org", "nobody.org"].map((site) => [site, "missing"])),
    });
    const grant = { name: "Guest", collection: "default", days: 1, role: "contributor" } as const;
    const guest = { ...here.node, token: await here.place.ask("token-create", grant) };
    await expectResults({ "club.org": "missing", "old.org": "held, peer 4 2021" }, guest);
  });

test("a peer that is down leaves sites unknown", async () => {
  await expectResults({ "nobody.org": "missing" });
  await there.kill();
  await expectResults({ "town.org": "held, here 2 2012", "nobody.org": "unknown" });
});
