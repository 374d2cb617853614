import { expect, test } from "vitest";
import { type FollowDeps, followCommits, type Progress } from "./follow-commits.ts";

const START: Progress = { epoch: "old", sent: 0, deleted: 0 };
const signal = new AbortController().signal;

/** An archive that took in files and withdrew some, and a bucket in which this node's objects are in the folder `own/`. */
function setUp({ marks = {}, lost = [] }: { marks?: Readonly<Record<string, string>>; lost?: readonly string[] } = {}) {
  const done: string[] = [];
  const kept: Progress[] = [];
  const files = ["a", "b", "c"].map((hash, at) => ({ hash, size: 1, sequence: at + 1 }));
  const withdrawn = ["b", "x"].map((hash, at) => ({ hash, sequence: at + 4 }));
  const after = <T extends { readonly sequence: number }>(all: readonly T[], sequence: number) =>
    all.filter((one) => one.sequence > sequence).slice(0, 2);
  const deps: FollowDeps = {
    offloads: {
      epoch: async () => "new",
      filesAfter: async (sequence) => after(files, sequence),
      withdrawnAfter: async (sequence) => after(withdrawn, sequence),
      markOf: async (hash) => (marks[hash] === undefined ? undefined : { key: marks[hash], size: 1, etag: "e" }),
      offload: async (hash, { key }) => done.push(`${hash} is at ${key}`) > 0,
    },
    holdings: {
      filesOf: async (hashes) =>
        files
          .filter(({ hash }) => hashes.includes(hash))
          .map((file) => ({ ...file, collection: "default", filename: undefined })),
    },
    copies: {
      keyOf: (hash) => `own/${hash}`,
      ensure: async ({ hash, size }) => {
        done.push(`sent ${hash}`);
        return { key: `own/${hash}`, sizeBytes: size, etag: "e" };
      },
      checked: async ({ hash, size }) => (lost.includes(hash) ? undefined : { key: `own/${hash}`, size, etag: "e" }),
      find: async () => undefined,
      delete: async (hash) => void done.push(`deleted ${hash}`),
    },
    running: { begin: () => new DisposableStack(), watch: (_hash, deletion) => deletion },
    remember: async (progress) => void kept.push(progress),
    isTimeUp: () => false,
  };
  return { deps, done, kept };
}

test("withdrawn files are deleted and new ones are uploaded, each once", async () => {
  const { deps, done, kept } = setUp();
  const end = await followCommits(deps, START, signal);
  expect(done).toEqual(["deleted x", "sent a", "sent b", "sent c"]);
  expect(end).toEqual({ epoch: "new", sent: 3, deleted: 5 });
  expect(kept.at(-1)).toEqual(end);
  done.length = 0;
  expect(await followCommits(deps, end, signal)).toEqual(end);
  expect(done).toEqual([]);
});

test("a failure does not advance the cursor, so that nothing is skipped", async () => {
  const { deps, done, kept } = setUp();
  const failing = { ...deps, copies: { ...deps.copies, ensure: async () => Promise.reject(new Error("away")) } };
  await expect(followCommits(failing, START, signal)).rejects.toThrow("away");
  const last = kept.at(-1) ?? START;
  expect(last).toEqual({ epoch: "new", sent: 0, deleted: 5 });
  await followCommits(deps, last, signal);
  expect(done).toEqual(["deleted x", "sent a", "sent b", "sent c"]);
});

test("a postponed deletion leaves its list only after it is stored as waiting", async () => {
  const { deps } = setUp();
  const waiting: string[] = [];
  const stored = { postponed: ["p"], waiting: [] as string[] };
  const failing: FollowDeps = {
    ...deps,
    postponements: {
      postpone: async () => new Set(),
      release: async (remove) => {
        await remove(stored.postponed);
        stored.postponed = [];
      },
    },
    waiting: {
      admit: async (hashes) => {
        waiting.push(...hashes);
        return [];
      },
      release: () => Promise.reject(new Error("away")),
      refuse: () => {},
      retry: async () => {},
    },
    remember: async () => {
      stored.waiting = [...waiting];
    },
  };
  await expect(followCommits(failing, { epoch: "new", sent: 3, deleted: 5 }, signal)).rejects.toThrow("away");
  expect(stored).toEqual({ postponed: [], waiting: ["p"] });
});

test("files not uploaded within the time limit are uploaded by the next call", async () => {
  const { deps, done } = setUp();
  const hurried = { ...deps, isTimeUp: () => true };
  let progress = START;
  for (const sent of [1, 2, 3, 3]) {
    progress = await followCommits(hurried, progress, signal);
    expect(progress).toEqual({ epoch: "new", sent, deleted: 5 });
  }
  expect(done).toEqual(["deleted x", "sent a", "sent b", "sent c"]);
});

test("files of which only another node has objects get their own", async () => {
  const { deps, done } = setUp({ marks: { a: "own/a", b: "other/b", c: "other/c" }, lost: ["c"] });
  await followCommits(deps, START, signal);
  expect(done).toEqual(["deleted x", "sent a", "b is at own/b"]);
});
