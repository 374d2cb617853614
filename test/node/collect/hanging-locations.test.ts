/**
 * A location that hangs fails by itself, loses nothing and recovers, while the rest of the archive works.
 *
 * @module-tag system
 */

import { expect, test } from "vitest";
import { hangingFoldersNote } from "../../../node/src/archive/locations/folders/folder-access.ts";
import { openFolderFile } from "../../../node/src/archive/locations/folders/folder-file.ts";
import type { SourceConfig } from "../../../node/src/contract/settings/sources.ts";
import type { SourceView } from "../../../node/src/model/files/source-view.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { sourceFolder } from "../../testkit/samples/source-folder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { fileServer } from "../../testkit/volumes/file-server.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 90_000 };
const TEST_MS = 300_000;
const fileOf = (name: string) => sampleFile({ name, pages: 1 });

async function nodeWith(sources: readonly Omit<SourceConfig, "collection">[], cleanUp: AsyncDisposableStack) {
  const dataDir = cleanUp.use(await tempDir("hanging")).path;
  const config = cleanUp.use(
    await configuredNode({ dataDir, sources: sources.map((source) => ({ ...source, collection: "default" })) }),
  );
  const start = async () => {
    const node = cleanUp.use(await startArchiveNode({ dataDir, args: ["--config", config.configFile], metrics: true }));
    const archive = cleanUp.use(new NodeArchive(node));
    const replay = ({ urls }: SampleFile) => archive.get(`/default/2020id_/${urls[0]}`);
    const source = (name: string, state: SourceView["state"]) => {
      const reached = async () => {
        const view = (await archive.get(`/api/v1/sources/${name}`)).json as SourceView;
        return view.state === state && view;
      };
      return waitUntil(`${name} to be ${state}`, reached, SOON);
    };
    return { node, archive, replay, source };
  };
  return { dataDir, start, message: async () => (await config.status()).message ?? "" };
}

test("a paused file server stops only its own sources, also across a restart", { timeout: TEST_MS }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const files = ["one", "two", "three", "four", "five", "six"].map(fileOf);
  const [local, uploaded, late] = [fileOf("local"), fileOf("uploaded"), fileOf("late")];
  const [kept, offered] = [cleanUp.use(await sourceFolder(...files)), cleanUp.use(await sourceFolder())];
  const [nas, inbox] = [cleanUp.use(await fileServer(kept.path)), cleanUp.use(await fileServer(offered.path))];
  const sources = [
    { name: "nas", inPlace: true, from: { folder: nas.path } },
    { name: "inbox", from: { folder: inbox.path } },
    { name: "disk", inPlace: true, from: { folder: cleanUp.use(await sourceFolder(local)).path } },
  ];
  const { dataDir, start, message } = await nodeWith(sources, cleanUp);
  const first = await start();
  for (const { name } of sources) await first.source(name, "current");
  for (const file of files) await first.archive.searchable(file.sha256);

  using paused = new DisposableStack();
  paused.use(nas.pause());
  paused.use(inbox.pause());
  await offered.put(late);
  for (const { name } of sources) await first.archive.send("POST", `/api/v1/sources/${name}/check`);
  const reads = Promise.all(files.flatMap((file) => [first.replay(file), first.archive.content(file.sha256)]));
  expect((await first.archive.upload(uploaded.bytes)).status).toBe(201);
  for (const { status, text } of await reads) {
    expect(status).toBe(503);
    expect(text).toMatch(/nas.+does not respond/);
  }
  expect((await fetch(`${first.node.metricsUrl}/metrics`)).status).toBe(200);
  await first.archive.searchable(uploaded.sha256);
  for (const file of [local, uploaded]) expect((await first.replay(file)).status).toBe(200);
  expect((await first.source("inbox", "failed")).problems.join()).toContain(inbox.path);
  expect((await first.source("nas", "failed")).inPlace?.unreachable).toContain(nas.path);
  await runCommandInProcess("verify", "--data", dataDir);
  expect(await message()).toContain("check the file server");
  expect(await message()).not.toMatch(/damaged|missing/);
  expect(await first.node.stop()).toBe(0);

  const second = await start();
  expect((await second.replay(local)).status).toBe(200);
  for (const name of ["nas", "inbox"]) await second.source(name, "failed");
  paused.dispose();
  expect((await second.source("nas", "current")).inPlace).toMatchObject({ files: files.length, missingFiles: 0 });
  await second.source("inbox", "current");
  for (const file of [...files, late]) expect((await second.replay(file)).status).toBe(200);
  expect(await message()).toBe("");
});

test("a web server that hangs is not asked again for each of its files", { timeout: TEST_MS }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const file = fileOf("remote");
  let isHanging = false;
  let unanswered = 0;
  await using site = await startWebsite(() => (request, response) => {
    const [start = 0, end = 0] = (request.headers.range?.match(/\d+/g) ?? []).map(Number);
    const headers = { etag: '"1"', "content-range": `bytes ${start}-${end}/${file.bytes.length}` };
    if (!isHanging) response.writeHead(206, headers).end(file.bytes.subarray(start, end + 1));
    else if (end > 0) unanswered += 1;
  });
  const { start } = await nodeWith(
    [{ name: "web", inPlace: true, from: { urls: [`${site.url}/a.warc.gz`] } }],
    cleanUp,
  );
  const before = await start();
  await before.source("web", "current");
  await before.archive.searchable(file.sha256);
  await before.node.stop();

  isHanging = true;
  const { archive, replay, source } = await start();
  const reading = replay(file);
  expect((await archive.upload(fileOf("uploaded").bytes)).status).toBe(201);
  expect(await reading).toMatchObject({ status: 503, text: expect.stringMatching(/web.+does not/) as string });
  const asked = unanswered;
  expect((await replay(file)).text).toContain("does not respond");
  expect(unanswered).toBe(asked);
  isHanging = false;
  await waitUntil("the file to be served", async () => (await replay(file)).status === 200, SOON);
  await archive.send("POST", "/api/v1/sources/web/check");
  expect((await source("web", "current")).inPlace).toMatchObject({ files: 1, missingFiles: 0 });
});

test("reads of an open file fail while its server is paused, and later return the right bytes", async () => {
  const file = fileOf("open");
  await using folder = await sourceFolder(file);
  await using server = await fileServer(folder.path);
  const path = folder.pathOf(file).replace(folder.path, server.path);
  await using source = (await openFolderFile({ root: server.path, path, isConfined: true })).source;
  const readAll = () => Array.from({ length: 20 }, (_none, position) => source.read(position, file.bytes.length));
  {
    using _paused = server.pause();
    await Promise.all(readAll().map((reading) => expect(reading).rejects.toThrow("does not respond")));
  }
  await waitUntil("the folder to recover", () => hangingFoldersNote() === undefined, SOON);
  for (const [position, bytes] of (await Promise.all(readAll())).entries())
    expect(bytes).toEqual(file.bytes.subarray(position));
});
