import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { NodeState } from "../../platform/lifecycle/node-state.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { MemberConnection } from "../../platform/outgoing/member-connection.ts";
import type { FetchFile } from "../ingest/ingest-lines.ts";
import { lastLines } from "./line-groups.ts";
import { MissingFiles } from "./missing-files.ts";
import { isNameUnknown, PrimaryRecovery, type ReplicaSource } from "./primary-recovery.ts";
import { ReplicaProgress } from "./progress.ts";
import { replicaUrls } from "./replica-urls.ts";

const LINES = ["a", "b", "c"].map((digit) =>
  Buffer.from(
    `${JSON.stringify({ collection: "web", hash: digit.repeat(64), size: 1, receivedAt: "2026-01-02T03:04:05Z" })}\n`,
  ),
) as [Buffer, Buffer, Buffer];
const ALL = Buffer.concat(LINES);
const signal = new AbortController().signal;

type Replica = Partial<Pick<ReplicaSource, "page" | "file">>;

/** Has these lines. */
const having = (journal: Uint8Array): Replica => ({
  page: async ({ bytes }) =>
    bytes > journal.length ? undefined : { lines: journal.subarray(bytes), end: journal.length },
});

const silent: Replica = {
  page: async () => {
    throw new Error("nobody listens");
  },
};

/** Answers with text instead of files, for each hash. */
const giving = (bytes: string | undefined): Replica => ({
  file: async () => {
    if (bytes === undefined) return undefined;
    return (async function* () {
      yield Buffer.from(bytes);
    })();
  },
});

/** A pod that is not there. */
const absent: Replica = {
  page: async () => {
    throw Object.assign(new Error("getaddrinfo ENOTFOUND"), { code: "ENOTFOUND" });
  },
};

/** A primary whose journal only counts bytes, and that takes files with the text "good". Each look at the clock takes a second. */
async function primary(replicas: Readonly<Record<string, Replica>>, { bytes = 0, unfinished = "" } = {}) {
  const dir = await tempDir("primary-recovery");
  const unfinishedFile = join(dir.path, "taking-back");
  if (unfinished !== "") await writeFile(unfinishedFile, unfinished);
  const state = new NodeState();
  const journal = { bytes };
  const held = new Set<string>();
  const receive = async (hash: string, fetch: FetchFile) => {
    const body = held.has(hash) ? undefined : await fetch(hash, signal);
    if (body === undefined || "places" in body) return;
    if ((await text(body)) !== "good") throw new Error("these are other bytes");
    held.add(hash);
  };
  const restart = vi.fn();
  const close = async () => {};
  const memory = new ReplicaProgress(join(dir.path, "replica.json"));
  const logger = { info: () => {}, warn: () => {} };
  let atMs = 0;
  const recovery = new PrimaryRecovery({
    state,
    unfinishedFile,
    logger,
    restart,
    missing: new MissingFiles({
      state,
      logger,
      memory,
      journal: { ingestMissing: async ({ hash }, fetch) => receive(hash, fetch) },
      holdings: { heldOf: async (_collection, hashes) => new Set(hashes.filter((hash) => held.has(hash))) },
      withdrawals: { withdrawnAt: async () => undefined },
    }),
    monotonicMs: () => {
      atMs += 1_000;
      return atMs;
    },
    journal: {
      place: async () => ({ bytes: journal.bytes, mark: "" }),
      page: async () => ({ lines: Buffer.alloc(0), end: journal.bytes }),
      take: async (group, fetch) => {
        for (const { hash } of lastLines(group)) await receive(hash, fetch);
        journal.bytes += group.lines.length;
      },
    },
    replicas: Object.entries(replicas).map(([url, replica]) => ({
      ...({ url, close, ...giving("good"), ...silent, ...replica } as ReplicaSource),
    })),
  });
  const end = async () => {
    await recovery.stop();
    await dir.remove();
  };
  return { recovery, journal, held, memory, state, restart, [Symbol.asyncDispose]: end };
}

test("a fully recovered primary does not wait for unresponsive replicas", async () => {
  await using one = await primary({ full: having(ALL), silent });
  await one.recovery.start(signal);
  expect(one.journal.bytes).toBe(ALL.length);
});

test("a partial recovery is completed from the replica that has the rest, however late it responds", async () => {
  let isThere = false;
  const late: Replica = { page: (...call) => (isThere ? having(ALL) : silent).page!(...call) };
  const begun = { bytes: LINES[0].length, unfinished: `late ${ALL.length}\n` };
  await using one = await primary({ other: having(LINES[0]), late }, begun);
  const starting = one.recovery.start(signal);
  await expect.poll(() => one.state.message).toContain("is waiting for late");
  isThere = true;
  await starting;
  expect([one.journal.bytes, one.state.message]).toEqual([ALL.length, ""]);
});

test.each([
  ["does not have", undefined],
  ["has damaged", "bad"],
])("a file that one replica %s comes from another", async (_what, bytes) => {
  await using one = await primary({ full: { ...having(ALL), ...giving(bytes) }, behind: having(LINES[0]) });
  await one.recovery.start(signal);
  expect([one.held.size, one.memory.missing]).toEqual([LINES.length, []]);
});

test.each([
  ["has", undefined],
  ["can read", "bad"],
])("a file that no replica %s is reported until it is uploaded again", async (_what, bytes) => {
  await using one = await primary({ full: { ...having(ALL), ...giving(bytes) } });
  await one.recovery.start(signal);
  expect([one.journal.bytes, one.memory.missing.length]).toEqual([ALL.length, LINES.length]);
  expect(one.state.message).toContain("no read replica could serve 3 files");
  for (const { hash } of one.memory.missing) one.held.add(hash);
  await expect.poll(() => one.state.message, { timeout: 120_000 }).toBe("");
});

test.each([0, LINES[0].length])("a serving primary with %i bytes restarts when a replica has more", async (bytes) => {
  let isThere = false;
  const late: Replica = { page: (...call) => (isThere ? having(ALL) : silent).page!(...call) };
  await using one = await primary({ late });
  await one.recovery.start(signal);
  one.journal.bytes = bytes;
  one.recovery.checkReplicas();
  isThere = true;
  await expect.poll(() => one.restart.mock.calls.length).toBe(1);
});

test("a replica that copies new lines during the check causes no restart", async () => {
  const page = vi.fn(having(LINES[0]).page!);
  await using one = await primary({ current: { page } }, { bytes: LINES[0].length });
  await one.recovery.start(signal);
  page.mockClear().mockImplementation((...call) => {
    one.journal.bytes = ALL.length;
    return having(ALL).page!(...call);
  });
  one.recovery.checkReplicas();
  await expect.poll(() => page.mock.calls.length).toBeGreaterThan(1);
  expect(one.restart).not.toHaveBeenCalled();
});

test("every possible pod of an archive is queried, unless the first ones do not exist", async () => {
  const urls = replicaUrls({ name: "library-0", url: "https://library-0.pods.archive.svc:8443" });
  expect([urls.length, urls[0], urls.at(-1)]).toEqual([
    31,
    "https://library-1.pods.archive.svc:8443",
    "https://library-31.pods.archive.svc:8443",
  ]);
  await using last = await primary(Object.fromEntries(urls.map((url, at) => [url, at === 30 ? having(ALL) : silent])));
  await last.recovery.start(signal);
  expect(last.journal.bytes).toBe(ALL.length);
  const asked = vi.fn(absent.page!);
  await using alone = await primary(Object.fromEntries(urls.map((url) => [url, { page: asked }])), { bytes: 1 });
  await alone.recovery.start(signal);
  expect(asked).toHaveBeenCalledTimes(8);
});

test.each([
  [0, 31],
  [ALL.length, 8],
])("a primary with %i bytes looks up %i pods while the DNS does not respond", async (bytes, expected) => {
  const asked = new Set<number>();
  const pod = (number: number): Replica => ({
    page: (_after, _waits, within) => {
      asked.add(number);
      return unlessAborted(new Promise<never>(() => {}), within);
    },
  });
  const pods = Array.from({ length: 31 }, (_none, number) => [`pod-${number}`, pod(number)] as const);
  await using one = await primary(Object.fromEntries(pods), { bytes });
  await one.recovery.start(signal);
  expect(asked.size).toBe(expected);
});

test("a primary with a bucket queries its readers, although it is the only pod of its StatefulSet", async () => {
  const urls = replicaUrls({ name: "library-0", url: "https://library-0.pods.archive.svc:8443" }, true);
  const isReader = (url: string) => url === "https://library-reader-0.pods.archive.svc:8443";
  await using one = await primary(Object.fromEntries(urls.map((url) => [url, isReader(url) ? having(ALL) : absent])));
  await one.recovery.start(signal);
  expect(one.journal.bytes).toBe(ALL.length);
});

test("a member without a name in the DNS is recognised by the code of the failure, and not by its text", async () => {
  const connection = new MemberConnection("https://library-1.invalid:8443", () => "");
  onTestFinished(() => connection.close());
  await expect(connection.request({ method: "GET", path: "/", headers: {} }, signal)).rejects.toSatisfy(isNameUnknown);
  expect(isNameUnknown(new Error("the member reports ENOTFOUND"))).toBe(false);
});
