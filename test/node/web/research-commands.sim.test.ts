/** Citations and exports on the command line, and exports of a read replica, with restrictions. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const BODY = `<html><title>Ferns & "moss"</title><p>A fern. <a href="/more">More</a></html>`;
const page = (path: string, year = 2020) =>
  warcRecord({ uri: `http://a.example/${path}`, date: `${year}-01-01T00:00:00Z`, block: httpResponse({ body: BODY }) });
const KEPT = Buffer.concat([page("kept"), page("kept", 2022), page("excluded"), page("withdrawn")]);
const REMOVED = page("in-withdrawn-file");

const cleanUp = new AsyncDisposableStack();
let primary: TestNode;
let replica: TestNode;

const command = (node: TestNode, ...args: readonly string[]) => runCommandInProcess(...args, "--data", node.dataDir);
const urlsIn = (lines: string) => [...new Set(lines.match(/(?<="url":")[^"]+/g))].join();

beforeAll(async () => {
  const collections = [
    { name: "default", access: "Public" as const, embargoSeconds: 0, exclude: ["a.example/excluded"] },
  ];
  const members = cleanUp.use(await archiveMembers(2, { collections, publicUrl: "https://archive.example" }));
  primary = await members.startNewPrimary();
  await using archive = new NodeArchive(primary);
  for (const bytes of [KEPT, REMOVED]) await archive.upload(bytes);
  await archive.searchable(sha256Of(REMOVED));
  replica = (await members.places[1]?.start()) ?? primary;
  await archive.withdraw(sha256Of(REMOVED));
  await command(primary, "withdraw-page", "http://a.example/withdrawn", "--collection", "default", "--reason", "asked");
}, 240_000);
afterAll(() => cleanUp.disposeAsync());

test("exports leave out what is excluded or withdrawn, on the primary, on a replica and in the command", async () => {
  await using ofPrimary = new NodeArchive(primary);
  await using ofReplica = new NodeArchive(replica);
  const isCurrent = async () => {
    const { text } = await ofReplica.get("/api/v1/search/export?q=fern").catch(() => ({ text: "" }));
    return urlsIn(text) === "http://a.example/kept" && text.includes('"complete":true');
  };
  await waitUntil("the replica to catch up", isCurrent, { deadlineMs: 90_000 });
  for (const rows of ["captures", "texts", "links"]) {
    for (const [path, ...args] of [
      ["collections/default/export?"],
      ["search/export?q=fern&", "--query", "fern"],
      ["search/export?q=fern&sort=oldest&", "--query", "fern", "--sort", "oldest"],
    ]) {
      const { text } = await ofPrimary.get(`/api/v1/${path}rows=${rows}`);
      expect(urlsIn(text)).toBe("http://a.example/kept");
      expect((await ofReplica.get(`/api/v1/${path}rows=${rows}`)).text).toBe(text);
      expect(await command(replica, "export", "--rows", rows, ...args)).toEqual({
        exitCode: 0,
        stdout: text,
        stderr: "",
      });
    }
  }
}, 240_000);

test("an export that cannot begin prints no rows", async () => {
  for (const args of [
    ["--collection", "none"],
    ["--query", '""'],
    ["--rows", "all"],
    ["--from", "never"],
    ["--query", "fern", "--site", "a.example"],
    ["--sort", "oldest"],
    ["--query", "fern", "--sort", "best"],
  ]) {
    const { exitCode, stdout } = await command(primary, "export", ...args);
    expect([exitCode === 0, stdout], args.join(" ")).toEqual([false, ""]);
  }
});

test("a capture is cited in each format, and its citation is verified", async () => {
  const cite = (...args: readonly string[]) => command(primary, "cite", ...args);
  const digest = `sha256:${sha256Of(Buffer.from(BODY))}`;
  const link = `https://archive.example/_cite?url=http://a.example/kept&time=20200101000000&digest=${digest}`;
  expect((await cite("a.example/kept", "--time", "2020-03")).stdout).toBe(`${link}\n`);
  expect((await cite("a.example/kept")).stdout).toContain("time=20220101000000");
  const { stdout: apa } = await cite("a.example/kept", "--time", "2020", "--format", "apa");
  expect(apa).toBe(`Ferns & "moss" [Archived web page]. (2020, January 1). a.example. ${link}\n`);
  expect((await cite("a.example/kept", "--format", "ris")).stdout).toMatch(/^TY {2}- ELEC\r\n.*ER {2}- \r\n$/s);

  expect((await cite("verify", apa.replace("archive.example", "gone.example"))).stdout).toContain(
    "at 20200101000000 UTC, held by this archive",
  );
  expect((await cite("verify", link.replace(digest, `sha256:${"0".repeat(64)}`))).stderr).toContain("does not match");
  for (const path of ["excluded", "withdrawn", "unknown"]) {
    expect((await cite(`a.example/${path}`)).stderr).toContain("shows no capture");
    expect((await cite("verify", link.replace("kept", path))).exitCode).toBe(1);
  }
});
