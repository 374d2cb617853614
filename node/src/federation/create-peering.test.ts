/** Admission after identity changes and revocations, combining documents, statements and persisted state. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Registry } from "prom-client";
import { expect, test, vi } from "vitest";
import { configOf } from "../../../test/testkit/components/archive-in-process.ts";
import { recordSigner } from "../../../test/testkit/federation/signed-records.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../test/testkit/wait-until.ts";
import { signSuccession } from "../contract/identity/succession.ts";
import { NodeState } from "../platform/lifecycle/node-state.ts";
import { createLogger } from "../platform/observability/logging.ts";
import { signRevocation } from "../protocol/revocation.ts";
import { openArchive } from "../start/archive/open-archive.ts";
import { createGossip } from "./create-gossip.ts";
import { createPeering, type PeeringParts, recordFoundPeer } from "./create-peering.ts";
import { readSavedPeers, removeSavedPeer } from "./gossip/peer-file.ts";
import { firstFederationDocument, firstTrustDocument } from "./identity/first-documents.ts";
import { PeerTable } from "./peers/peer-table.ts";

const NOW = new Date();
const DAY_MS = 24 * 3_600_000;
const SELF = recordSigner(NOW.getTime());
const OWNER = recordSigner(NOW.getTime());
const MOVED = recordSigner(NOW.getTime());

/** The components of a node whose trust document names `OWNER`, with the state persisted in its folder. */
async function startedIn(dataDir: string) {
  const entries = [{ nodeID: OWNER.nodeId, pins: [], source: "FederationPeer/x" }];
  const documents = {
    trust: { ...firstTrustDocument("n", NOW), entries },
    federation: firstFederationDocument("n", NOW),
  };
  const archive = openArchive({
    config: configOf(dataDir, []),
    entries: {},
    logger: createLogger("error", "test"),
    registry: new Registry(),
    state: new NodeState(),
    isCommand: true,
  });
  const shared = {
    edits: archive.services.edits,
    settings: { current: () => documents, onChange: () => {}, followMoves: () => {}, ownName: {} },
    identity: {
      keys: () => ({ nodeId: SELF.nodeId, serviceKey: SELF.serviceKey, moves: [] }),
    },
    loaded: { config: { dataDir, capabilities: [] }, embedded: true, federation: { allowNets: [], seeds: [] } },
    logger: createLogger("error", "test"),
    registry: new Registry(),
    boundTo: () => "127.0.0.1:1",
  } as unknown as PeeringParts;
  const peers = createPeering(shared);
  const { memory, forget } = createGossip({ ...shared, peers, state: new NodeState() });
  const signal = new AbortController().signal;
  const components = [archive, peers.component, memory, peers.identityJournal];
  for (const component of components) await component.start(signal);
  const admitted = () => [OWNER, MOVED].map(({ nodeId }) => peers.trust.admits(nodeId).kind);
  const stop = async () => {
    for (const component of components.toReversed()) await component.stop(signal);
  };
  return { ...peers, edits: archive.services.edits, admitted, forget, stop };
}

test("trust moves with a node over restarts, and ends for its new identity too when the owner revokes the old one", {
  tags: "system",
}, async () => {
  const folder = await mkdtemp(join(tmpdir(), "federation-"));
  try {
    const first = await startedIn(folder);
    expect(first.admitted()).toEqual(["trusted", "pending"]);
    const succession = signSuccession(OWNER.identityKey, MOVED.identityKey, NOW.getTime());
    first.table.learn(MOVED.record(1, { succession }), "proven", "gossip");
    expect(first.admitted()).toEqual(["refused", "trusted"]);
    await first.stop();
    // Records expire after 30 days. A formerly trusted key, which may have been stolen since, is still not admitted.
    vi.useFakeTimers({ toFake: ["Date"], now: NOW.getTime() + 400 * DAY_MS });
    const second = await startedIn(folder);
    expect(second.table.get(MOVED.nodeId)?.signed).toBeUndefined();
    expect(second.admitted()).toEqual(["refused", "trusted"]);
    expect(second.revocations.take(signRevocation(OWNER.identityKey, NOW.getTime()))).toBe(true);
    expect(second.admitted()).toEqual(["refused", "pending"]);
    await second.stop();
    const third = await startedIn(folder);
    expect(third.admitted()).toEqual(["refused", "pending"]);
    await third.stop();
  } finally {
    vi.useRealTimers();
    await rm(folder, { recursive: true });
  }
});

test("a move and a revocation apply at once when they arrive from another history", { tags: "system" }, async () => {
  await using one = await tempDir("federation");
  await using other = await tempDir("federation");
  await using running = new AsyncDisposableStack();
  const start = async (folder: string) => running.adopt(await startedIn(folder), ({ stop }) => stop());
  const [former, promoted] = [await start(one.path), await start(other.path)];
  const handOver = async (kind: string) => {
    const saved = await waitUntil(kind, () => former.edits.get(kind, OWNER.nodeId), { deadlineMs: 60_000 });
    await promoted.edits.writeReturned([saved]);
  };
  const succession = signSuccession(OWNER.identityKey, MOVED.identityKey, NOW.getTime());
  former.successions.learn(MOVED.record(1, { succession }).record);
  await handOver("identity-move");
  expect(promoted.admitted()).toEqual(["refused", "trusted"]);
  former.revocations.take(signRevocation(OWNER.identityKey, NOW.getTime()));
  await handOver("identity-revocation");
  expect(promoted.admitted()).toEqual(["refused", "pending"]);
});

test("a removed peer does not return after a crash, nor if it was removed while the node was stopped", {
  tags: "system",
}, async () => {
  const folder = await mkdtemp(join(tmpdir(), "federation-"));
  const kept = async () => (await readSavedPeers(folder, NOW.getTime())).map(({ nodeId }) => nodeId);
  try {
    const first = await startedIn(folder);
    for (const peer of [OWNER, MOVED]) first.table.learn(peer.record(1), "proven", "gossip");
    await first.stop();
    expect(await kept()).toEqual([OWNER.nodeId, MOVED.nodeId]);
    const second = await startedIn(folder);
    await second.forget(OWNER.nodeId);
    expect(await kept()).toEqual([MOVED.nodeId]);
    await second.stop();
    await removeSavedPeer(folder, MOVED.nodeId);
    expect(await kept()).toEqual([]);
  } finally {
    await rm(folder, { recursive: true });
  }
});

test("a node is not called by a host name that another node pointed at its address", () => {
  const table = new PeerTable(() => false);
  const found = OWNER.record(1, { endpoint: "https://owner.example/api" });
  recordFoundPeer(table, found, "https://forger.example/api");
  expect(table.get(OWNER.nodeId)?.lastWorked).toBeUndefined();
  recordFoundPeer(table, found, "https://owner.example:443/other");
  expect(table.get(OWNER.nodeId)?.lastWorked).toBe("https://owner.example/api");
});
