/** The checks before a node releases a copy, and the files it offers to peers, which are simulated in-process. */

import { createHash, generateKeyPairSync } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import { noEvidence } from "../../../../../test/testkit/components/no-evidence.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { type AuditChallenge, auditDigest } from "../../../protocol/audit.ts";
import { signReceipt } from "../../../protocol/receipt.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { type CopiesParts, createCopies } from "./create-copies.ts";

const BYTES = Buffer.from("a stored file");
const HASH = createHash("sha256").update(BYTES).digest("hex");
const SELF = "a".repeat(64);
const B = "b".repeat(64);
const C = "c".repeat(64);
const { privateKey, publicKey } = generateKeyPairSync("ed25519");
const DAYS_MS = 30 * 24 * 3_600_000;

const ended: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ended.splice(0).reverse()) await end();
});

async function* bytesBetween({ start, end } = { start: 0, end: BYTES.length - 1 }) {
  yield BYTES.subarray(start, end + 1);
}

/** Two peers that have the file and promise to keep it. */
const json: PeerCalls["json"] = async (peer, { path, body }) => {
  const answer = async () => {
    if (path === "/audit")
      return { digest: await auditDigest(body as AuditChallenge, async (range) => bytesBetween(range)) };
    const at = Date.now();
    return signReceipt({ hash: HASH, holder: peer, for: SELF, at, until: at + DAYS_MS }, privateKey);
  };
  return { status: 200, headers: {}, body: await answer() };
};

/** A node that has not begun to copy anything. */
async function node({ minCopies = 2, withdraw = async (): Promise<unknown> => undefined } = {}) {
  const journal = new Map<string, NewEdit>();
  const dir = await tempDir("copies");
  const sampled: string[] = [];
  const replication = { minCopies, targetCopies: 9, maxCopies: 9 };
  const federation = {
    peers: [B, C].map((nodeID) => ({ nodeID, endpoints: [] })),
    policies: [{ name: "counting", intervalSeconds: 60, replication }],
  };
  const archive = {
    holdings: {
      holders: async () => [{ collection: "default", blob: { size: BYTES.length } }],
      sample: async (collection: string) => void sampled.push(collection),
      withdrawnOf: async () => new Set([HASH]),
    },
    contents: {
      read: async (_collection: string, _hash: string, range: { start: number; end: number }) => bytesBetween(range),
    },
    stored: { check: async () => true, sourceOf: async () => undefined },
    withdrawals: { withdraw },
    edits: {
      get: async (_kind: string, key: string) => journal.get(key),
      write: async (edit: NewEdit) => void journal.set(edit.key, edit),
    },
  };
  const parts = {
    config: { dataDir: dir.path },
    evidence: noEvidence,
    hasMirrors: () => false,
    mirrorOf: () => undefined,
    collections: () => [{ name: "default" }, { name: "diary" }],
    archive,
    calls: { json },
    shared: () => ["default"],
    federation: () => federation,
    signer: () => ({ nodeId: SELF, serviceKey: privateKey }),
    serviceKeyOf: () => publicKey,
    sites: { of: (nodeId: string) => ({ nodeId, answers: true, isTrusted: true }) },
    metrics: { audited: () => {} },
    logger: { warn: () => {}, error: () => {} },
  } as unknown as CopiesParts;
  const copying = { targets: [], wake: () => {} };
  const { keeping, store } = createCopies(parts, () => copying);
  ended.push(
    () => dir.remove(),
    () => store.close(),
  );
  return { keeping, sampled };
}

const signal = new AbortController().signal;

test("minCopies applies even before the policy has copied anything", async () => {
  const { keeping } = await node({ minCopies: 3 });
  const freeing = keeping.free("default", HASH, signal);
  await expect(freeing).rejects.toMatchObject({ code: "TOO_FEW_COPIES", details: { needed: 3, found: 2 } });
});

test("the holders of a file are recorded even if the node crashes while freeing the copy", async () => {
  const { keeping } = await node({ withdraw: () => Promise.reject(new Error("the node ended")) });
  await expect(keeping.free("default", HASH, signal)).rejects.toThrow("the node ended");
  const [freed] = await keeping.freed(signal);
  expect([...(freed?.holders ?? [])].sort()).toEqual([B, C]);
});

test("peers are never asked about files of a collection that they may not copy", async () => {
  const { keeping, sampled } = await node();
  const over = new AbortController();
  const auditing = keeping.run({ restMs: 0, pauseMs: 0 }, over.signal);
  await expect.poll(() => sampled.length, { timeout: 10_000 }).toBeGreaterThan(100);
  over.abort();
  await auditing;
  expect(new Set(sampled)).toEqual(new Set(["default"]));
});
