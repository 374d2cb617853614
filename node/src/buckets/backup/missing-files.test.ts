/** A long list of missing files is neither written for each that comes, nor lost. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { FileEvents } from "../../archive/storage/file-events.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { createMissingFileCheck, recordMissingFiles } from "./missing-files.ts";

const HASHES = Array.from({ length: 8 }, (_none, at) => String(at).repeat(64));
const signal = new AbortController().signal;
const SOON = { timeout: 30_000 };

/** An archive into which files come one by one. */
function archive(held: readonly string[]) {
  const files = [...held];
  const commits = new FileEvents();
  const all = () => files.map((hash, at) => ({ hash, sequence: at + 1, size: 1 }));
  return {
    come: (hash: string | undefined) => {
      files.push(hash ?? "");
      commits.notify();
    },
    holdings: {
      filesOf: async (asked: readonly string[]) =>
        all().flatMap((file) => (asked.includes(file.hash) ? { ...file, collection: "", filename: undefined } : [])),
      lastSequence: async () => files.length,
      nextChange: () => commits.next,
    },
    offloads: { filesAfter: async (after: number, limit: number) => all().slice(after, after + limit) },
  };
}

test("the list is saved when half of its files have arrived, and when the node stops", async () => {
  await using folder = await tempDir("lacking");
  const file = join(folder.path, "lacking-files.txt");
  const listed = async () => (await readFile(file, "utf8")).trimEnd().split("\n");
  await recordMissingFiles(folder.path, HASHES);
  const { come, ...parts } = archive(HASHES.slice(0, 1));
  const begin = async () => {
    const state = new NodeState();
    const component = createMissingFileCheck({
      ...parts,
      state,
      config: { dataDir: folder.path },
      logger: { error: () => expect.unreachable() },
    });
    await component.start(signal);
    const reports = (count: number) => expect.poll(() => state.message, SOON).toContain(`lacks ${count} files`);
    return { ...component, state, reports };
  };
  const first = await begin();
  await first.reports(7);
  come(HASHES[1]);
  await first.reports(6);
  expect(await listed()).toEqual(HASHES);
  come(HASHES[2]);
  come(HASHES[3]);
  await first.reports(4);
  expect(await listed()).toEqual(HASHES.slice(4));
  come(HASHES[4]);
  await first.reports(3);
  await first.stop(signal);
  expect(await listed()).toEqual(HASHES.slice(5));
  const second = await begin();
  await second.reports(3);
  for (const hash of HASHES.slice(5)) come(hash);
  await expect.poll(() => second.state.message, SOON).toBe("");
  await second.stop(signal);
  await expect(readFile(file)).rejects.toThrow("ENOENT");
});
