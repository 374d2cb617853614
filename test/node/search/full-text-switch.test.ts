/**
 * The full text of a collection is switched off and on again, in the browser and with commands.
 *
 * @module-tag system
 */
import { afterAll, expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startSyncProcess, stopNodes } from "../../testkit/federation/sync-nodes.ts";

afterAll(stopNodes);

test("a collection without full text is found by URL, searches say so, and its text is indexed later", async () => {
  const place = await startSyncProcess();
  const command = (...args: string[]) => runCommandInProcess("collection", ...args, "--data", place.dataDir);
  const file = (name: string) => sampleFile({ name, pages: 2 });
  const [before, during, withdrawn, other] = [file("before"), file("during"), file("withdrawn"), file("other")];
  expect((await command("add", "large", "--full-text", "maybe")).stderr).toContain("expected on or off");
  await command("add", "large");
  {
    await using archive = new NodeArchive(place.node);
    await archive.upload(before.bytes, "large");
    await archive.searchable(before.sha256, "large");
    const user = await logIn(place.node);
    expect(await user.send("/collection?name=large", "/collection", { name: "large", fullText: "off" })).toBe(303);
    for (const { bytes } of [withdrawn, during]) await archive.upload(bytes, "large");
    await archive.upload(other.bytes);
    await archive.searchable(other.sha256);
    await archive.withdraw(withdrawn.sha256, "large");

    expect(await archive.cdx(during.urls[0] ?? "", "large")).toHaveLength(1);
    expect((await archive.get(`/api/v1/collections/large/warcs/${during.sha256}`)).json).toMatchObject({
      state: "captured",
      reason: "full text is switched off for this collection",
    });
    expect((await archive.get(`/api/v1/search?q=${before.word}`)).json).toMatchObject({
      hits: [],
      withoutFullText: ["large"],
      notice: 'full text is switched off in this archive for "large"',
    });
    expect((await user.get(`/search?q=${other.word}`)).text).toContain("Full-text search is switched off for large.");
    const metrics = await (await fetch(`${place.node.metricsUrl}/metrics`)).text();
    expect(metrics).toContain("archivestream_index_pending_files 0");
  }

  // Neither other changes nor a crash switch it on.
  await command("set", "large", "--min-copies", "1");
  await place.kill();
  await using archive = new NodeArchive(await place.start());
  expect((await command("list")).stdout).toMatch(/^large .* off$/m);

  await command("set", "large", "--full-text", "on");
  await archive.searchable(during.sha256, "large");
  for (const { word, urls } of [before, during]) expect((await archive.search(word, "large")).toSorted()).toEqual(urls);
  expect(await archive.search(withdrawn.word, "large")).toEqual([]);
  expect((await archive.get(`/api/v1/search?q=${during.word}`)).json).not.toHaveProperty("withoutFullText");

  const search = (...args: string[]) => runCommandInProcess("search", during.word, ...args, "--data", place.dataDir);
  const { stdout, stderr } = await search("--sort", "oldest", "--collection", "large");
  for (const url of during.urls) expect(stdout).toContain(url);
  expect(stderr).toMatch(/^pages: 2 \(\d{4}: 2\)/);
  expect(JSON.parse((await search("--to", "1995", "--json")).stdout)).toMatchObject({ total: 0, hits: [] });
  expect((await search("--sort", "best")).stderr).toContain("--sort is one of relevance, newest, oldest");
});
