/** The rate limit of anonymous readers, and the count of the pages that they open. */
import { expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const FILE = sampleFile({ name: "news", pages: 1 });
const PAGE = FILE.urls[0] ?? "";
const SOON = { deadlineMs: 60_000 };
const collections = [{ name: "news", access: "Public" }];

test("the rate limit follows the command, the form and the file", async () => {
  await using node = await startWithConfig({ collections });
  await using web = nodeClient(node.webUrl ?? "");
  const list = `/news/cdx?url=${PAGE}`;
  const status = async (path = list) => (await web.call(path)).status;
  const save = (rateLimit: string) => node.person.send("/_appearance", "/_appearance", { rateLimit });
  expect(new Set(await Promise.all(Array.from({ length: 30 }, () => status())))).toEqual(new Set([200]));

  await runCommandInProcess("appearance", "set", "--rate-limit", "31", "--data", node.dataDir);
  expect([await status(), await status(), await status("/news/")]).toEqual([200, 429, 200]);
  expect((await node.person.get(list)).status).toBe(200);
  for (const typed of ["0", "1.5", "many"]) expect(await save(typed)).toBe(400);
  await save("");
  expect(await status()).toBe(200);
  await node.configure({ collections, appearance: { rateLimit: 7 } });
  await waitUntil("the limit", async () => (await web.call(list)).headers["x-ratelimit-limit"] === "7", SOON);
});

test("page views are counted in both replay modes, and name only public collections", async () => {
  await using node = await startWithConfig({ collections }, { metrics: true });
  await node.archive.upload(FILE.bytes, "news");
  await using web = nodeClient(node.webUrl ?? "");
  await using probes = nodeClient(node.metricsUrl ?? "");
  const views = async () => (await probes.call("/metrics")).text.match(/(?<=^archivestream_page_views_total).*/gm);
  for (const stamp of ["mp_", "if_", "im_", "id_"]) await web.call(`/news/2030${stamp}/${PAGE}`);
  await web.call(`/news/2030mp_/${PAGE}/missing`);
  const label = /data-site="([^"]+)"/.exec((await node.person.get(`/news/2030/${PAGE}`)).text)?.[1];
  const headers = { host: `${label}.localhost:${new URL(node.webUrl ?? "").port}` };
  for (const use of ["page", "part", "page&parent="])
    await web.call(`/.archivestream/capture?for=${use}&url=${PAGE}`, { headers });
  expect(await views()).toEqual(['{collection="(others)"} 0', '{collection="news"} 2']);

  await node.configure({ collections: [{ name: "news", access: "Private" }] });
  await waitUntil("the restriction", async () => !(await node.shows("news", PAGE)), SOON);
  expect(await views()).toEqual(['{collection="(others)"} 0']);
});
