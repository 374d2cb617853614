/** Audits continue despite failures of this node's files and volume. Peers are simulated in-process. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { type AuditChallenge, auditDigest } from "../../../protocol/audit.ts";
import type { AuditOutcome } from "./audit-peer.ts";
import { AuditResults } from "./audit-results.ts";
import { Audits, type AuditsParts } from "./audits.ts";

const PEER = "a".repeat(64);
const LOST = "b".repeat(64);
const OTHER = "c".repeat(64);

afterEach(() => vi.restoreAllMocks());

async function* someBytes(size = 8) {
  yield Buffer.alloc(size);
}

/** Audits a peer whose files are all intact. @param change - overrides the dependencies of the audits */
function auditing(file: string, change: Partial<AuditsParts> = {}) {
  const outcomes: AuditOutcome[] = [];
  const asked: string[] = [];
  const json: AuditsParts["calls"]["json"] = async (_peer, { body }, { signal }) => {
    const challenge = body as AuditChallenge;
    asked.push(challenge.hash);
    signal.throwIfAborted();
    return { status: 200, headers: {}, body: { digest: await auditDigest(challenge, async () => someBytes()) } };
  };
  const audits = new Audits({
    calls: { json },
    contents: { whole: async () => Buffer.alloc(8), read: async () => someBytes() },
    stored: { check: async () => true },
    holdings: { sample: async () => ({ hash: OTHER, size: 8 }) },
    collections: () => ["default"],
    peers: () => [PEER],
    auditResults: new AuditResults(file, () => 0),
    random: () => 0,
    record: async () => {},
    audited: (outcome) => void outcomes.push(outcome),
    logger: { warn: () => {}, error: () => {} },
    ...change,
  });
  return { audits, outcomes, asked };
}

test("a peer passes although the volume is full", async () => {
  await using dir = await tempDir("audits");
  const { audits } = auditing(join(dir.path, "no folder", "audits.json"));
  const file = { collection: "default", hash: OTHER, size: 8 };
  expect(await audits.ask(PEER, file, new AbortController().signal)).toBe("passed");
});

test("a file that was lost here after a peer was asked for it does not end all audits", async () => {
  await using dir = await tempDir("audits");
  const files = [LOST];
  const { audits, asked, outcomes } = auditing(join(dir.path, "audits.json"), {
    holdings: { sample: async () => ({ hash: files.pop() ?? OTHER, size: 8 }) },
    contents: {
      whole: async () => Buffer.alloc(8),
      read: async (_collection, hash) => {
        if (hash === LOST) throw new Error("the file is not there");
        return someBytes();
      },
    },
  });
  // The first challenge times out.
  vi.spyOn(globalThis, "setInterval").mockImplementationOnce((tick: () => void) => {
    for (let second = 0; second < 3_600; second += 1) tick();
    return setTimeout(() => {}, 0);
  });
  const over = new AbortController();
  const running = audits.run({ restMs: 0, pauseMs: 0 }, over.signal);
  await expect.poll(() => outcomes.includes("passed"), { timeout: 10_000 }).toBe(true);
  over.abort();
  await running;
  expect(asked.slice(0, 3)).toEqual([LOST, LOST, OTHER]);
});

test("a peer that fails every audit makes this node read at most one whole file a day", async () => {
  await using dir = await tempDir("audits");
  const hash = createHash("sha256").update(Buffer.alloc(8)).digest("hex");
  let turns = 0;
  let readWhole = 0;
  const { audits, outcomes } = auditing(join(dir.path, "audits.json"), {
    holdings: { sample: async () => ({ hash, size: 8 }) },
    calls: { json: async () => ({ status: 200, headers: {}, body: { digest: OTHER } }) },
    peers: () => {
      turns += 1;
      return [PEER];
    },
    stored: {
      check: async () => {
        readWhole += 1;
        return true;
      },
    },
  });
  const over = new AbortController();
  const running = audits.run({ restMs: 0, pauseMs: 0 }, over.signal);
  await expect.poll(() => turns, { timeout: 10_000 }).toBeGreaterThan(20);
  over.abort();
  await running;
  expect([readWhole, outcomes]).toEqual([1, ["wrong"]]);
});
