/**
 * A release writes each of its stored formats, and the current version continues on that folder. Its partner is
 * upgraded too, unless it runs the last release.
 *
 * @module-tag system
 * @module-tag gate
 */
import { once } from "node:events";
import { globSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { json } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE, releasesSince } from "../../../tools/cluster/releases.mjs";
import { addPeer, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { sourceFolder } from "../../testkit/samples/source-folder.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { copyingSource, expectGroupToCopy, formGroup, storedGroup, storedSecrets } from "./released-features.ts";

/** Each database with a table that this scenario fills, and the query for its format if that is not `user_version`. */
const STORES = {
  catalog: { file: "catalog.db", table: "captures" },
  fullText: { file: "fulltext.db", table: "pages", version: "SELECT value FROM meta WHERE key = 'version'" },
  textExtraction: { file: "fulltext.db", table: "pages", version: "SELECT value FROM meta WHERE key = 'documents'" },
  sync: { file: "sync.db", table: "pairs" },
  frontier: { file: "crawls/walls/**/frontier.db", table: "urls" },
  copyMap: { file: "copies.db", table: "holders" },
  inPlace: { file: "in-place.db", table: "places" },
  sites: { file: "sites.db", table: "sites" },
  watches: { file: "watches.db", table: "items" },
  sourceContents: { file: "sources/copying+contents.db", table: "contents" },
};
const UNCHANGED = { catalog: 11, fullText: 8, sync: 6, frontier: 12, inPlace: 2, sites: 1, watches: 1 };
const FORMATS: Readonly<Record<string, Partial<Record<keyof typeof STORES, number>>>> = {
  "9619e632": { ...UNCHANGED, copyMap: 2, textExtraction: 3 },
  "39c6209b": { ...UNCHANGED, copyMap: 3, textExtraction: 7, sourceContents: 1 },
  f827afeb: { ...UNCHANGED, copyMap: 3, textExtraction: 7, sourceContents: 1 },
  "8c160acfa": { ...UNCHANGED, copyMap: 3, textExtraction: 8, sourceContents: 1, fullText: 9, sites: 4 },
  "52d0ad522": { ...UNCHANGED, copyMap: 3, textExtraction: 8, sourceContents: 1, fullText: 9, sites: 8 },
};
const PATIENTLY = { timeout: 120_000, interval: 200 };
const fileOf = (name: string) => sampleFile({ name, pages: 2 });
const [kept, gone, placed, copied] = [fileOf("kept"), fileOf("gone"), fileOf("placed"), fileOf("copied")];
const SITE_PATH = "/api/v1/collections/default/sites/kept.example.org";
/** The upgrade may add fields to their responses, and change nothing else. */
const REQUESTS = [
  `/api/v1/collections/default/warcs/${kept.sha256}`,
  `/default/cdx?url=kept.example.org&matchType=host`,
  `/cdx/search/cdx?url=${copied.urls[0]}&output=json`,
  `/wayback/available?url=${kept.urls[0]}`,
  `/default/timemap/link/${kept.urls[0]}`,
  ...[kept, placed, copied].map(({ urls }) => `/default/20260102030405id_/${urls[0]}`),
  SITE_PATH,
];

/** Keeps sending, because the crawler gives up on a silent page, and would do so before the upgrade on a slow machine. */
const neverEnding: SiteHandler = (_request, response) => {
  response.writeHead(200, { "content-type": "text/html" });
  const timer = setInterval(() => response.write(" ".repeat(4096)), 1_000);
  response.once("close", () => clearInterval(timer));
};

describe.each(releasesSince("9619e632"))("the data of %s", (commit) => {
  const hasLaterFeatures = releasesSince("39c6209b").includes(commit);
  const hasDigests = releasesSince("8c160acfa").includes(commit);
  const cleanUp = new AsyncDisposableStack();
  const pages: Record<string, string | SiteHandler> = {
    "/": '<title>Start</title><a href="/slow">slow</a><a href="/last">last</a>',
    "/slow": neverEnding,
    "/last": "<title>Ferns</title><p>Ferns grow on walls.</p>",
  };
  const notifications: string[] = [];
  let isWebhookUp = false;
  let site: Awaited<ReturnType<typeof startWebsite>>;
  let dataDir: string;
  let partner: ArchiveNodeProcess;
  let startPartner: () => Promise<ArchiveNodeProcess>;
  let archive: NodeArchive;
  let before: Awaited<ReturnType<typeof observe>>;
  let after: typeof before;
  let written: object;
  let upgraded: ArchiveNodeProcess;
  let secrets: Awaited<ReturnType<typeof storedSecrets>>;
  let copying: Awaited<ReturnType<typeof copyingSource>>;
  let group: object;

  const copyMap = () => sendNodeCommand(dataDir, "copies-show", { collection: "default" });
  const checkWatch = () => sendNodeCommand(dataDir, "watch-check", { name: "news" });
  const VERIFIED_AT_PARTNER = { holders: [{}, { verified: { files: 1 } }] };

  async function startWebhook(): Promise<string> {
    const webhook = createServer((request, response) => {
      void json(request).then((body) => {
        if (isWebhookUp) notifications.push((body as { text: string }).text);
        response.writeHead(isWebhookUp ? 204 : 500).end();
      });
    }).listen(0, "127.0.0.1");
    await once(cleanUp.use(webhook), "listening");
    return `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
  }

  async function writeConfig(folder: string): Promise<string> {
    const [configFile, webhookFile] = [join(folder, "config.json"), join(folder, "webhook")];
    await writeFile(webhookFile, await startWebhook());
    const { files: _own, ...defaults } = embeddedConfig(dataDir);
    const settings = {
      capabilities: ["store", "search", "crawl"],
      notifications: { webhookFile },
      sources: [cleanUp.use(await sourceFolder(placed)).source, ...(hasLaterFeatures ? [copying.source] : [])],
      ...(hasLaterFeatures && { allowInBrowser: secrets.allowInBrowser }),
      crawls: [
        { name: "walls", collection: "default", seeds: [`${site.url}/`], scope: "Host", delayMs: 0, perHost: 1 },
      ],
    };
    await writeFile(configFile, JSON.stringify({ ...defaults, ...settings }));
    return configFile;
  }

  async function fill(node: ArchiveNodeProcess): Promise<void> {
    await using api = new NodeArchive(node);
    await using ofPartner = new NodeArchive(partner);
    await ofPartner.upload(copied.bytes);
    await Promise.all([addPeer(node, partner), addPeer(partner, node)]);
    await sendNodeCommand(dataDir, "policy-add", { name: "two", intervalSeconds: 1, replication: { minCopies: 2 } });
    await sendNodeCommand(dataDir, "watch-add", { name: "news", query: kept.word, pauseMinutes: 0 });
    for (const { bytes } of [kept, gone]) await api.upload(bytes);
    for (const { sha256 } of [kept, gone, placed, copied]) await api.searchable(sha256);
    expect((await api.withdraw(gone.sha256)).status).toBe(204);
    expect(await checkWatch()).toMatchObject({ isWaiting: true });
    await vi.waitFor(async () => expect(await copyMap()).toMatchObject(VERIFIED_AT_PARTNER), PATIENTLY);
    await vi.waitFor(() => expect(site.asked).toContain("/slow"), PATIENTLY);
    if (!hasLaterFeatures) return;
    await api.searchable(copying.file.sha256);
    await secrets.fill(node);
    await formGroup(node, partner);
    group = await storedGroup(node);
  }

  /** What clients see. */
  async function observe(node: ArchiveNodeProcess) {
    await using api = new NodeArchive(node);
    await vi.waitFor(async () => expect((await api.get(SITE_PATH)).status).toBe(200), PATIENTLY);
    const responses: Record<string, unknown> = {};
    for (const path of REQUESTS) {
      const { status, headers, json: parsed, text } = await api.get(path);
      expect(status, path).toBe(200);
      responses[path] = { type: headers["content-type"], body: parsed ?? text };
    }
    type Operations = Record<string, { parameters?: { name: string }[] }>;
    const { paths } = (await api.get("/api/v1/openapi.json")).json as { paths: Record<string, Operations> };
    const routes = Object.entries(paths).flatMap(([path, operations]) =>
      Object.entries(operations).flatMap(([method, { parameters = [] }]) =>
        ["", ...parameters.map(({ name }) => name)].map((name) => `${method} ${path} ${name}`),
      ),
    );
    const metrics =
      (await (await fetch(`${node.metricsUrl}/metrics`)).text()).match(/^# TYPE archivestream_.*/gm) ?? [];
    return { nodeId: node.nodeId, responses, routes, metrics: [...metrics] };
  }

  function formatOf(name: string): number | "no rows" {
    const { file, table, version } = { version: "PRAGMA user_version", ...STORES[name as keyof typeof STORES] };
    using database = new DatabaseSync(join(dataDir, globSync(file, { cwd: dataDir })[0] ?? file), { readOnly: true });
    const numberOf = (sql: string) => Number.parseInt(String(Object.values(database.prepare(sql).get() ?? {})[0]), 10);
    return numberOf(`SELECT count(*) FROM ${table}`) > 0 ? numberOf(version) : "no rows";
  }

  beforeAll(async () => {
    const program = await releasedProgram(commit);
    const folder = cleanUp.use(await tempDir("released-data")).path;
    dataDir = join(folder, "data");
    site = cleanUp.use(await startWebsite(pages));
    secrets = await storedSecrets(cleanUp);
    copying = await copyingSource(cleanUp);
    const ofPartner = { dataDir: join(folder, "partner"), port: await freePort() };
    partner = cleanUp.use(await startArchiveNode({ ...ofPartner, program }));
    startPartner = async () =>
      cleanUp.use(await startArchiveNode({ ...ofPartner, ...(commit === LAST_RELEASE && { program }) }));
    const place = { dataDir, port: await freePort(), args: ["--config", await writeConfig(folder)], metrics: true };
    {
      await using former = await startArchiveNode({ ...place, program });
      await fill(former);
      before = await observe(former);
    }
    // What the upgraded node knows about its partner must come from its folder.
    await partner.stop();
    written = Object.fromEntries(Object.keys(FORMATS[commit] ?? STORES).map((name) => [name, formatOf(name)]));
    site.asked.length = 0;
    pages["/slow"] = "<title>Moss</title><p>Moss grows slowly.</p>";
    isWebhookUp = true;
    upgraded = cleanUp.use(await startArchiveNode(place));
    archive = cleanUp.use(new NodeArchive(upgraded));
    after = await observe(upgraded);
  });
  afterAll(() => cleanUp.disposeAsync());

  test("the release has written rows in each of its formats", () => {
    expect(written).toEqual(FORMATS[commit]);
  });

  test("the identity stays, and requests for files, captures and sites get the same responses", () => {
    expect(after).toMatchObject({ nodeId: before.nodeId, responses: before.responses });
  });

  test.each(commit === LAST_RELEASE ? (["routes", "metrics"] as const) : [])(
    "all %s of the release still exist",
    (kind) => {
      expect(before[kind].length).toBeGreaterThan(50);
      expect(before[kind].filter((name) => !after[kind].includes(name))).toEqual([]);
    },
  );

  test("stored text is found, and a withdrawn file stays withdrawn", async () => {
    for (const { word } of [kept, placed, copied])
      await expect.poll(() => archive.search(word), PATIENTLY).toHaveLength(2);
    expect([await archive.search(gone.word), await archive.cdx(gone.urls[0] ?? "")]).toEqual([[], []]);
    expect((await archive.upload(gone.bytes)).status).toBe(409);
  });

  test(`the journal is ${hasDigests ? "verified" : "unverified"}, and agrees with the catalog`, async () => {
    const { json } = await archive.send("POST", "/api/v1/journal/check", {});
    expect(json).toEqual({
      bytes: expect.any(Number) as number,
      unverifiedBytes: expect.any(Number) as number,
      catalogFaults: 0,
    });
    expect((json as { unverifiedBytes: number }).unverifiedBytes === 0).toBe(hasDigests);
  });

  test("a file in place is served without a copy", async () => {
    expect((await archive.content(placed.sha256)).status).toBe(200);
    const copiesOf = (hash: string) => globSync(`blobs/**/${hash}`, { cwd: dataDir }).length;
    expect([copiesOf(kept.sha256), copiesOf(placed.sha256)]).toEqual([1, 0]);
  });

  test("the crawl continues, and fetches no stored page again", async () => {
    for (const path of Object.keys(pages))
      await expect.poll(() => archive.cdx(`${site.url}${path}`), PATIENTLY).toHaveLength(1);
    expect(site.asked.filter((path) => path === "/" || path === "/slow")).toEqual(["/slow"]);
  });

  test("the watch sends what it could not send before, once", async () => {
    await expect.poll(checkWatch, PATIENTLY).toMatchObject({ isWaiting: false });
    await checkWatch();
    expect(notifications.filter((text) => text.includes("watch news"))).toEqual([
      expect.stringMatching(/^2 new pages/),
    ]);
  });

  if (hasLaterFeatures) {
    test("secrets of each kind can be used", () => secrets.expectUsable(upgraded));

    test("a source replaces a file that it has imported when that grows", () =>
      copying.expectToReplaceGrownFile(upgraded));

    test("the group keeps its settings, members and copies", async () => {
      await expect.poll(() => storedGroup(upgraded), PATIENTLY).toMatchObject(group);
    });
  }

  test("the copy map remembers the partner, and files are copied in both directions when it is back", async () => {
    await expect.poll(copyMap, PATIENTLY).toMatchObject(VERIFIED_AT_PARTNER);
    partner = await startPartner();
    await using ofPartner = new NodeArchive(partner);
    const later = fileOf("later");
    await ofPartner.upload(later.bytes);
    await sendNodeCommand(partner.dataDir, "policy-add", { name: "all", intervalSeconds: 1 });
    await expect.poll(() => archive.hashes(), PATIENTLY).toContain(later.sha256);
    await expect.poll(() => ofPartner.hashes(), PATIENTLY).toContain(kept.sha256);
    if (hasLaterFeatures) await expectGroupToCopy(upgraded, partner, "second");
  });
});
