/**
 * The command `export` against node processes that are killed, that withdraw meanwhile, or that are of a release.
 *
 * @module-tag system
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { callStrictly } from "../../../node/src/start/control/control-client.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { PROGRAM, runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, localFiles, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SLOW = { timeout: 300_000 };
/** The rows of one page exceed a chunk, so that parts end within captures. */
const LINKS = Array.from({ length: 300 }, (_none, at) => `<a href="/${at}/${"x".repeat(200)}">Link ${at}</a>`);
const PAGES = Buffer.concat(
  Array.from({ length: 100 }, (_none, at) => pageRecord(`http://b.example/${at}`, `<html>${at}${LINKS.join("")}`)),
);
const BODY = '<html><a href="/secret">Secret</a><a href="/other">Other</a>';
const fields = { "WARC-Payload-Digest": `sha256:${sha256Of(Buffer.from(BODY))}` };
const uri = "http://a.example/";
const ORIGINAL = warcRecord({ uri, fields, date: "2020-01-01T00:00:00Z", block: httpResponse({ body: BODY }) });
const REVISIT = warcRecord({
  type: "revisit",
  uri,
  fields,
  date: "2021-01-01T00:00:00Z",
  contentType: "application/http; msgtype=response",
  block: httpResponse({ body: "" }),
});

const cleanUp = new AsyncDisposableStack();
let folder: string;
let place: { readonly dataDir: string; readonly port: number };
let node: ArchiveNodeProcess;

const onFolder = ({ dataDir }: TestNode) => ["--data", dataDir];
const onServer = (of: TestNode) => [
  "--server",
  of.url,
  "--ca-file",
  of.caFile,
  "--token-file",
  localFiles(of.dataDir).token,
];
const hashOf = (lines: string | Buffer) => sha256Of(Buffer.from(lines));

function start(...args: readonly string[]) {
  const child = spawn(process.execPath, [PROGRAM, "export", "--rows", "links", ...args]);
  cleanUp.defer(() => void child.kill("SIGKILL"));
  return { child, stderr: text(child.stderr), exitCode: once(child, "close").then(([code]) => code as number) };
}

async function uninterrupted(): Promise<string> {
  const { child, exitCode } = start(...onFolder(node));
  const lines = await text(child.stdout);
  expect(await exitCode).toBe(0);
  return lines;
}

async function withdraw(page: string): Promise<void> {
  const args = ["withdraw-page", page, "--collection", "default", "--reason", "asked", ...onFolder(node)];
  expect((await runNodeCommand(...args)).exitCode).toBe(0);
}

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("resumed-exports")).path;
  place = { dataDir: join(folder, "data"), port: await freePort() };
  node = await startArchiveNode(place);
  cleanUp.defer(() => node.kill());
  await using archive = new NodeArchive(node);
  for (const bytes of [ORIGINAL, REVISIT, PAGES]) expect((await archive.upload(bytes)).status).toBe(201);
}, 120_000);
afterAll(() => cleanUp.disposeAsync());

test("an export whose node was killed three times, and stopped once, equals an uninterrupted one", SLOW, async () => {
  const expected = await uninterrupted();
  const commands = [onFolder(node), onServer(node)].map((target) => {
    const command = start(...target);
    return { ...command, chunks: command.child.stdout.setEncoding("utf8")[Symbol.asyncIterator](), lines: "" };
  });
  // The commands wait while nobody reads their output.
  const readUpTo = async (chars: number) => {
    for (const command of commands) {
      while (command.lines.length < chars) {
        const next = await command.chunks.next();
        if (next.done === true) break;
        command.lines += String(next.value);
      }
    }
  };
  for (const fifth of [1, 2, 3, 4]) {
    await readUpTo((expected.length * fifth) / 5);
    await (fifth < 4 ? node.kill() : node.stop());
    const reading = readUpTo((expected.length * (fifth + 0.5)) / 5);
    node = await startArchiveNode(place);
    await reading;
  }
  await readUpTo(Number.POSITIVE_INFINITY);
  for (const { exitCode, stderr, lines } of commands) {
    expect((await stderr).match(/resuming/g)).toHaveLength(4);
    expect([await exitCode, hashOf(lines)]).toEqual([0, hashOf(expected)]);
  }
});

test("a file loses the rows that were withdrawn after they were written, also across a kill", SLOW, async () => {
  const file = join(folder, "links.jsonl.gz");
  const { child, exitCode } = start(...onFolder(node), "--output", file);
  const writtenBytes = async () => (await stat(`${file}.${child.pid}.partial`).catch(() => undefined))?.size ?? 0;
  await waitUntil("the first rows", async () => (await writtenBytes()) > 10_000, { deadlineMs: 60_000 });
  child.kill("SIGSTOP");
  for (const page of ["http://b.example/0", "http://b.example/99"]) await withdraw(page);
  {
    await using archive = new NodeArchive(node);
    expect((await archive.withdraw(sha256Of(ORIGINAL))).status).toBe(204);
  }
  await node.kill();
  node = await startArchiveNode(place);
  child.kill("SIGCONT");
  expect(await exitCode).toBe(0);
  const lines = gunzipSync(await readFile(file)).toString();
  expect(lines.match(/Secret|"url":"http:\/\/b.example\/(?:0|99)"|original-missing/g)).toEqual(["original-missing"]);
  expect(hashOf(lines)).toBe(hashOf(await uninterrupted()));
  expect((await readdir(folder)).sort()).toEqual(["data", "links.jsonl.gz"]);
});

test.each([
  ["ahead", "http://b.example/98", 0, false],
  ["already printed", "http://b.example/1", 1, true],
])("on standard output, a withdrawn page that is %s", SLOW, async (_case, page, code, isPrinted) => {
  const { child, exitCode } = start(...onServer(node));
  await once(child.stdout, "readable");
  await withdraw(page);
  const lines = await text(child.stdout);
  expect([await exitCode, lines.includes(`"url":"${page}"`)]).toEqual([code, isPrinted]);
  expect(lines.slice(lines.lastIndexOf('{"kind":"end"')).includes('"code":"withdrawn"')).toBe(isPrinted);
});

/** Withdraws a file of a new node while the command waits, after its first rows, for a reader of its output. */
async function withdrawnMeanwhile(files: readonly (readonly [string, Buffer])[], withdrawn: readonly [string, Buffer]) {
  await using temporary = await tempDir("withdrawn-meanwhile");
  const config = join(temporary.path, "config.json");
  const collections = ["default", "other"].map((name) => ({ name, access: "Public", embargoSeconds: 0, exclude: [] }));
  await writeFile(config, JSON.stringify({ collections }));
  await using own = await startArchiveNode({ args: ["--config", config] });
  await using archive = new NodeArchive(own);
  for (const [collection, bytes] of [...files, withdrawn])
    expect((await archive.upload(bytes, collection)).status).toBe(201);
  const { child, exitCode } = start(...onFolder(own));
  await once(child.stdout, "readable");
  expect((await archive.withdraw(sha256Of(withdrawn[1]), withdrawn[0])).status).toBe(204);
  const lines = (await text(child.stdout)).trimEnd().split("\n");
  expect([await exitCode, lines.at(-1)]).toEqual([1, expect.stringContaining('"code":"withdrawn"')]);
  return lines;
}

const LONG_PAGE = `<html>${LINKS.map((link) => link.replace("x", "x".repeat(1_500))).join("")}`;
const LATER = Buffer.concat([0, 1, 2, 3].map((at) => pageRecord(`http://b.example/${at}`, LONG_PAGE)));

test("the withdrawal of an original in another collection is noticed", SLOW, async () => {
  const lines = await withdrawnMeanwhile([["default", Buffer.concat([REVISIT, LATER])]], ["other", ORIGINAL]);
  expect(lines[0]).toContain("Secret");
});

test("so is that of an original whose place an older capture takes", SLOW, async () => {
  const older = warcRecord({ uri, date: "2019-01-01T00:00:00Z", block: httpResponse({ body: "<html>No links" }) });
  const notModified = warcRecord({
    type: "revisit",
    uri,
    date: "2021-01-01T00:00:00Z",
    contentType: "application/http; msgtype=response",
    block: httpResponse({ status: 304, body: "" }),
  });
  const files = [
    ["other", older],
    ["default", Buffer.concat([notModified, LATER])],
  ] as const;
  expect((await withdrawnMeanwhile(files, ["other", ORIGINAL]))[0]).toContain("Secret");
});

test("no row is repeated if the record of the cursor is withdrawn", SLOW, async () => {
  const long = pageRecord(`${uri}#${"x".repeat(1_900)}`, `${LONG_PAGE}${LONG_PAGE.replaceAll("xx", "yy")}`);
  const lines = await withdrawnMeanwhile([["default", pageRecord(uri, BODY)]], ["default", long]);
  expect(lines.filter((line) => line.includes("Secret"))).toHaveLength(1);
});

test("the command refuses an empty selection, and says if nothing matches", async () => {
  const empty = await runNodeCommand("export", "--site", "", ...onFolder(node));
  expect(empty).toMatchObject({ stdout: "", stderr: expect.stringContaining("--site is empty") as string });
  const none = await runNodeCommand("export", "--site", "none.example", ...onFolder(node));
  expect(none).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("no rows") as string });
});

test("the node of the last release exports a part, and refuses an option that it lacks", SLOW, async () => {
  await using released = await startArchiveNode({ program: await releasedProgram(LAST_RELEASE) });
  await using archive = new NodeArchive(released);
  await archive.upload(ORIGINAL);
  for (const target of [onFolder(released), onServer(released)]) {
    const kindsOf = async (...part: readonly string[]) =>
      (await runNodeCommand("export", ...part, ...target)).stdout.match(/"kind":"\w+"/g);
    expect(await kindsOf()).toEqual(['"kind":"capture"', '"kind":"end"']);
    expect(await kindsOf("--site", "none.example")).toEqual(['"kind":"end"']);
  }
  const later = { collection: "default", rows: "captures", later: true } as const;
  await expect(callStrictly(released.dataDir, "export-range", later)).rejects.toThrow("/later: is unknown");
});
