/** The export of a search names the archives whose hits it leaves out. */
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { pageRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

test("a peer with hits is named in the last line, on the page and by the command", { timeout: 240_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { here, peer } = await MirrorArchive.startAll(cleanUp, "here", "peer");
  for (const [archive, word] of [
    [here, "moss"],
    [peer, "fern"],
  ] as const) {
    const bytes = pageRecord(`http://${word}.example/`, `<html><p>${word}`);
    await archive.api.upload(bytes);
    await archive.api.searchable(sha256Of(bytes));
  }
  const page = async (q: string) => (await here.api.get(`/search?q=${q}`, { accept: "text/html" })).text;
  await waitUntil("the peer's hit", async () => (await page("fern")).includes("fern.example"), { deadlineMs: 90_000 });
  const endOf = async (q: string): Promise<unknown> =>
    JSON.parse((await here.api.get(`/api/v1/search/export?q=${q}`)).text.trimEnd().split("\n").at(-1) ?? "");

  const name = /leave out the results of (.+?)\. Export/.exec(await page("fern"))?.[1] ?? "no name";
  const omittedArchives = [{ nodeId: peer.node.nodeId, name, hasMatches: true }];
  expect(await endOf("fern")).toEqual({ kind: "end", complete: true, rows: 0, problems: [], omittedArchives });
  const { exitCode, stderr } = await runCommandInProcess("export", "--query", "fern", "--data", here.node.dataDir);
  expect([exitCode, stderr]).toEqual([0, `the export has no rows\nwithout the hits of: ${name}\n`]);

  expect(await endOf("moss")).toEqual({ kind: "end", complete: true, rows: 1, problems: [] });
  expect(await page("moss")).not.toContain("leave out the results");
  expect(await endOf("fern&scope=local")).toEqual({ kind: "end", complete: true, rows: 0, problems: [] });
  expect(await page("moss&scope=local")).toContain("/api/v1/search/export?q=moss&amp;scope=local");
  const local = await runCommandInProcess("export", "--query", "fern", "--local", "--data", here.node.dataDir);
  expect([local.exitCode, local.stderr]).toEqual([0, "the export has no rows\n"]);
  await peer.node.stop();
  expect(await endOf("fern")).toMatchObject({ complete: true, omittedArchives: [{ hasMatches: null }] });
});
