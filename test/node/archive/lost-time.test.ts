/**
 * Release 9619e632 loses captures and texts when it is paused. The current version repairs that by itself, although it
 * is paused in the same way.
 *
 * @module-tag system
 */
import { cp, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { NodeArchive, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { pdfFile } from "../../testkit/samples/document-builder.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const PRELOAD = new URL("../../testkit/clocks/lost-time.mjs", import.meta.url).href;
const PATIENTLY = { timeout: 120_000, interval: 250 };
const PAGES = sampleFile({ name: "long", pages: 1_000 });
const REPORT_URL = "https://town.example/report.pdf";
const REPORT = warcRecord({
  uri: REPORT_URL,
  block: httpResponse({ headers: { "Content-Type": "application/pdf" }, body: pdfFile({ pages: [["spleenwort"]] }) }),
});

async function expectLosses(archive: NodeArchive): Promise<void> {
  await archive.searchable(sha256Of(REPORT));
  expect(await archive.search("spleenwort")).toEqual([]);
  expect((await archive.get(`/api/v1/collections/default/warcs/${PAGES.sha256}`)).text).toContain("took longer");
}

async function expectRepair(archive: NodeArchive): Promise<void> {
  await archive.searchable(PAGES.sha256);
  const { json } = await archive.get(`/api/v1/collections/default/warcs/${PAGES.sha256}`);
  expect(json).toMatchObject({ captures: PAGES.urls.length, damaged: [] });
  expect(await archive.cdx(PAGES.urls[0] ?? "")).toHaveLength(1);
  await expect.poll(() => archive.search("spleenwort"), PATIENTLY).toEqual([REPORT_URL]);
}

test("a primary, its replica and a restored volume get back their captures and texts", {
  timeout: 600_000,
}, async () => {
  await using members = await archiveMembers(2);
  await using snapshot = await tempDir("snapshot");
  const [primaryDir = "", replicaDir = ""] = members.places.map(({ dataDir }) => dataDir);
  const config = JSON.parse(await readFile(members.configFile, "utf8")) as NodeConfig;
  const urls = [config.primary?.url, ...(config.primary?.replicas ?? [])];
  const start = async (
    running: AsyncDisposableStack,
    number: number,
    options: { dataDir: string; program?: string },
  ) => {
    const env = { ARCHIVE_MEMBER: `library-${number}`, NODE_OPTIONS: `--import=${PRELOAD}` };
    const port = Number(new URL(urls[number] ?? "").port);
    const node = running.use(await startArchiveNode({ ...options, env, port, args: ["--config", members.configFile] }));
    return running.use(new NodeArchive(node));
  };
  {
    await using running = new AsyncDisposableStack();
    const program = await releasedProgram("9619e632");
    const primary = await start(running, 0, { dataDir: primaryDir, program });
    const replica = await start(running, 1, { dataDir: replicaDir, program });
    for (const file of [PAGES.bytes, REPORT]) {
      await expect.poll(async () => (await primary.upload(file)).status, PATIENTLY).toBeLessThan(300);
    }
    await expectLosses(primary);
    await expectLosses(replica);
  }
  const restoredDir = join(snapshot.path, "data");
  await cp(primaryDir, restoredDir, { recursive: true });
  {
    await using running = new AsyncDisposableStack();
    await expectRepair(await start(running, 0, { dataDir: primaryDir }));
    await expectRepair(await start(running, 1, { dataDir: replicaDir }));
    const journalOf = (dataDir: string) => readFile(dataFiles(dataDir).journal, "utf8");
    await expect
      .poll(async () => (await journalOf(replicaDir)) === (await journalOf(primaryDir)), PATIENTLY)
      .toBe(true);
  }
  await using running = new AsyncDisposableStack();
  await expectRepair(await start(running, 0, { dataDir: restoredDir }));
});

test("an index-only mirror gets the lost captures and texts when it and its owner are upgraded", {
  timeout: 600_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("9619e632");
  const { owner, index } = await MirrorArchive.startAll(
    cleanUp,
    killable("owner", program),
    killable("index", program),
  );
  vi.stubEnv("NODE_OPTIONS", `--import=${PRELOAD}`);
  await owner.restart().finally(() => vi.unstubAllEnvs());
  for (const file of [PAGES.bytes, REPORT]) await owner.api.upload(file);
  await expectLosses(owner.api);
  await index.addMirror("news", owner, { collection: "default", indexOnly: true });
  const indexNames = async () =>
    (await index.api.get("/api/v1/collections/news/warcs")).text.match(/[\w-]+(?=\.warc\.gz")/g);
  await expect.poll(indexNames, PATIENTLY).toEqual(["index", "index"]);
  expect(await index.shows("news", PAGES.urls.at(-1))).toBe(false);

  // An index that is fetched during the repair is partial, and would be renewed only after a day.
  await index.restart(async () => {
    for (const { place } of [owner, index]) place.program = undefined;
    await owner.restart();
    await expectRepair(owner.api);
  });
  await index.untilShown("news", PAGES.urls.at(-1));
  await expect.poll(() => index.api.search("spleenwort", "news"), PATIENTLY).toEqual([REPORT_URL]);
  await expect.poll(indexNames, PATIENTLY).toEqual(["index-2", "index-2"]);
});
