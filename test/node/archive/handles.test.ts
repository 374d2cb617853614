/**
 * A process without free file descriptors rejects requests with a reason, marks no file as damaged, and recovers.
 *
 * @module-tag system
 */
import { execFileSync } from "node:child_process";
import { readdir } from "node:fs/promises";
import { expect, test } from "vitest";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { runsWithoutError } from "../../testkit/volumes/no-hard-links.ts";

const withPrlimit = test.skipIf(!runsWithoutError(() => execFileSync("prlimit", ["--version"], { stdio: "pipe" })));

/** @param files - how many more may be opened; absent: the original limit */
async function limitHandles(pid: number, files: number | undefined, before: string): Promise<void> {
  const open = (await readdir(`/proc/${pid}/fd`)).length;
  const limit = files === undefined ? before : `${open + files}`;
  execFileSync("prlimit", ["--pid", String(pid), `--nofile=${limit}:`], { stdio: "pipe" });
}

withPrlimit("out of file handles, uploads are rejected as a server error, and accepted afterwards", async () => {
  await using node = await startArchiveNode();
  await using archive = new NodeArchive(node);
  const held = sampleFile({ name: "held", pages: 2 });
  expect((await archive.upload(held.bytes)).status).toBe(201);
  await archive.searchable(held.sha256);
  const before = execFileSync("prlimit", ["--pid", String(node.pid), "--nofile", "-o", "SOFT", "--noheadings"], {
    encoding: "utf8",
  }).trim();
  const file = sampleFile({ name: "later", pages: 3 });
  // From zero to one fewer than needed, so that each step of storing hits the limit once.
  for (let files = 0; files < 4; files += 1) {
    await limitHandles(node.pid, files, before);
    const answer = await archive.upload(file.bytes);
    if (answer.status === 201) break;
    expect(answer, `${files} handles`).toMatchObject({ status: 503, json: { code: "storage-unavailable" } });
    expect(answer.text).toContain("too many files are open");
  }
  await limitHandles(node.pid, undefined, before);
  expect([200, 201]).toContain((await archive.upload(file.bytes)).status);
  await archive.searchable(file.sha256);
  expect(await archive.search(file.word)).toHaveLength(3);
  expect(await archive.search(held.word)).toHaveLength(2);
});
