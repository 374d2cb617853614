/**
 * Many nodes in one process: the real gossip code over a lossy simulated network, in virtual time.
 * Records are signed as by real nodes. Each is verified once for all nodes that receive it.
 */

import { setTimeout as delay } from "node:timers/promises";
import { SYSTEM_CLOCK } from "../../node/src/federation/gossip/clock.ts";
import { Gossip } from "../../node/src/federation/gossip/gossip.ts";
import type { OwnRecordAccess } from "../../node/src/federation/gossip/gossip-parts.ts";
import { GOSSIP_LIMITS } from "../../node/src/federation/gossip/timing.ts";
import { firstFederationDocument, firstTrustDocument } from "../../node/src/federation/identity/first-documents.ts";
import type { PeerCall } from "../../node/src/federation/peers/peer-calls.ts";
import type { PeerLinks } from "../../node/src/federation/peers/peer-links.ts";
import { type PeerEntry, PeerTable } from "../../node/src/federation/peers/peer-table.ts";
import { Revocations } from "../../node/src/federation/peers/revocations.ts";
import { createLogger } from "../../node/src/platform/observability/logging.ts";
import type { PeerRecord, SignedPeerRecord } from "../../node/src/protocol/peer-record.ts";
import type { PeersPush } from "../../node/src/protocol/peers-page.ts";
import { PROBE } from "../../node/src/protocol/probe.ts";
import { type RecordSigner, recordSigner } from "../testkit/federation/signed-records.ts";
import { randomFrom } from "../testkit/seeded-random.ts";
import { EPOCH_MS } from "../testkit/simulation/core/simulation.ts";
import { world } from "../testkit/simulation/world.ts";
import { checksForAll } from "./checked-once.ts";

const LOGGER = createLogger("error", "simulation");
const NO_PEERS = firstFederationDocument("n", new Date(EPOCH_MS));
const PUBLIC = firstTrustDocument("n", new Date(EPOCH_MS), "Public");
/** Intercontinental round trip. */
const ROUND_TRIP_MS = { least: 20, spread: 180 };
/** Created once: a stack trace for each timeout would take longer than everything else. */
const LATE = new DOMException("no answer in time", "TimeoutError");
const UNUSED = async (): Promise<never> => {
  throw new Error("not called in a simulation");
};

export interface SimulatedNode {
  readonly nodeId: string;
  readonly signer: RecordSigner;
  readonly gossip: Gossip;
  readonly table: PeerTable;
  readonly revocations: Revocations;
  /** Recreates the same node. */
  readonly begin: Begin;
  signed: SignedPeerRecord;
}

/** @param kept - its persisted peers */
type Begin = (signed: SignedPeerRecord, kept: readonly PeerEntry[]) => SimulatedNode;

export interface FederationOptions {
  readonly nodes: number;
  readonly seed: number;
  /** Fraction of calls whose request or response is lost. */
  readonly loss: number;
  /** Whether a node has reached another one before. Default: always. */
  readonly knows?: (node: number, peer: number) => boolean;
  /** Whether a node's administrator configured a peer. Default: never. */
  readonly names?: (node: number, peer: number) => boolean;
}

/** Only the network of this model reads it, so it needs no timer. */
type Deadline = AbortSignal & { readonly untilMs: number };

const deadline = (ms: number): Deadline =>
  Object.assign(new AbortController().signal, { untilMs: performance.now() + ms });

export class Federation {
  readonly nodes: SimulatedNode[];
  /** Whether a call from one node to another arrives. */
  reaches: (from: number, to: number) => boolean = () => true;
  /** Whether every node follows each peer that it reaches with a long poll, as in a group. */
  hasLongPolls = false;
  /** All that were sent. */
  calls = 0;
  readonly #byId = new Map<string, number>();
  readonly #checks = checksForAll();
  readonly #random: () => number;
  readonly #loss: number;
  /** Calls have no latency. */
  #isCalm = false;

  constructor({ nodes, seed, loss, knows = () => true, names = () => false }: FederationOptions) {
    world.reset(seed);
    this.#random = randomFrom(seed);
    this.#loss = loss;
    const signers = Array.from({ length: nodes }, () => recordSigner(EPOCH_MS));
    const entries = signers.map(reachedBefore);
    this.nodes = signers.map((signer, at) => {
      const named = signers.filter((_signer, peer) => peer !== at && names(at, peer));
      const known = entries.filter((_entry, peer) => peer !== at && knows(at, peer));
      const begin: Begin = (signed, kept) => this.#node({ signer, named, begin }, signed, kept);
      return begin((entries[at] as ReachedPeer).signed, known);
    });
    for (const [at, { nodeId }] of this.nodes.entries()) this.#byId.set(nodeId, at);
  }

  /** The steady state: each node considers all known peers alive, and no change is pending. */
  async meet(): Promise<void> {
    this.#isCalm = true;
    for (const { gossip } of this.nodes) {
      await gossip.probeOnce(this.nodes.length);
      gossip.page({}, 0);
    }
    this.#isCalm = false;
    await delay(GOSSIP_LIMITS.newsMs);
  }

  /** @param withinMs - over which they are spread */
  start(nodes: readonly SimulatedNode[] = this.nodes, withinMs = 10_000): void {
    for (const { gossip } of nodes) setTimeout(() => void gossip.start(), this.#random() * withinMs);
  }

  /** They announce their departure, which takes time. */
  async stop(nodes: readonly SimulatedNode[] = this.nodes): Promise<void> {
    await Promise.all(nodes.map(({ gossip }) => gossip.stop()));
  }

  /** Restarts a node with its persisted state. */
  async restart(node: SimulatedNode): Promise<SimulatedNode> {
    await this.stop([node]);
    this.change(node, { leaving: false });
    const again = node.begin(node.signed, node.table.all());
    this.nodes[this.nodes.indexOf(node)] = again;
    this.start([again], 0);
    return again;
  }

  /** A node issues a new record. @returns its sequence number */
  change(node: SimulatedNode, change: Partial<PeerRecord> = {}): number {
    const { seq, incarnation = 0 } = node.signed.record;
    node.signed = node.signer.record(seq + 1, { incarnation, ...change });
    return seq + 1;
  }

  /** Whether all others know a node's record of at least this sequence. */
  isKnown({ nodeId }: SimulatedNode, seq: number): boolean {
    return this.nodes.every(
      (node) => node.nodeId === nodeId || (node.table.get(nodeId)?.signed?.record.seq ?? 0) >= seq,
    );
  }

  #node(
    { signer, named, begin }: Pick<SimulatedNode, "signer" | "begin"> & { readonly named: readonly RecordSigner[] },
    signed: SignedPeerRecord,
    known: readonly PeerEntry[],
  ): SimulatedNode {
    const { nodeId } = signer;
    const peers = named.map((peer) => ({ nodeID: peer.nodeId, endpoints: [`https://${peer.nodeId}.example`] }));
    const documents = { trust: PUBLIC, federation: { ...NO_PEERS, peers } };
    const table = new PeerTable(() => false);
    table.restore(known);
    const revocations = new Revocations({
      isKnown: (id) => table.get(id) !== undefined,
      changed: () => {},
      isNamed: () => false,
    });
    const gossip: Gossip = new Gossip({
      table,
      ownNodeId: () => nodeId,
      own: this.#ownRecord(() => node),
      clock: { ...SYSTEM_CLOCK, within: deadline },
      links: this.#links(nodeId, table),
      mayDial: (id) => id !== nodeId,
      silentMs: (id) => (this.hasLongPolls && this.#reachesId(nodeId, id) ? 0 : Number.POSITIVE_INFINITY),
      seeds: [],
      logger: LOGGER,
      serviceKey: () => signer.serviceKey,
      revocations,
      ...this.#checks,
      documents: () => documents,
      failureOf: () => ({ reason: "DialFailed", message: "" }),
      random: this.#random,
    });
    const node: SimulatedNode = { nodeId, signer, gossip, table, revocations, begin, signed };
    return node;
  }

  #reachesId(from: string, to: string): boolean {
    return this.reaches(this.#byId.get(from) ?? -1, this.#byId.get(to) ?? -1);
  }

  #ownRecord(node: () => SimulatedNode): OwnRecordAccess {
    return {
      current: async () => node().signed,
      refute: async (refuted) => {
        const incarnation = refuted + 1;
        if ((node().signed.record.incarnation ?? 0) < incarnation) this.change(node(), { incarnation });
        return node().signed;
      },
      leave: async () => {
        this.change(node(), { leaving: true });
        return node().signed;
      },
    };
  }

  #links(from: string, table: PeerTable): PeerLinks {
    const connected = new Set<string>();
    return {
      json: async (nodeId, call, { signal }) => {
        const body = await this.#exchange(from, nodeId, call, signal);
        connected.add(nodeId);
        table.worked(nodeId, table.get(nodeId)?.lastWorked ?? `https://${nodeId}.example`);
        return { status: 200, headers: {}, body };
      },
      stream: UNUSED,
      connect: UNUSED,
      identify: UNUSED,
      resetBackoff: () => {},
      isConnected: (nodeId) => connected.has(nodeId),
      rttMs: () => undefined,
      withoutSession: async () => undefined,
    };
  }

  async #exchange(from: string, to: string, call: PeerCall, signal: AbortSignal): Promise<unknown> {
    const caller = this.#byId.get(from) ?? -1;
    const called = this.#byId.get(to) ?? -1;
    this.calls += 1;
    if (this.#isCalm) return answerOf(this.nodes[called] as SimulatedNode, from, call);
    const { untilMs } = signal as Deadline;
    const oneWayMs = (ROUND_TRIP_MS.least + this.#random() * ROUND_TRIP_MS.spread) / 2;
    const isLost = this.#random() < this.#loss;
    const isLostThere = isLost && this.#random() < 0.5;
    if (this.reaches(caller, called) && !isLostThere) {
      await delay(oneWayMs);
      const answer = await answerOf(this.nodes[called] as SimulatedNode, from, call);
      if (!isLost && performance.now() + oneWayMs <= untilMs) {
        await delay(oneWayMs);
        return answer;
      }
    }
    // A lost call waits for its timeout.
    await delay(untilMs - performance.now());
    throw LATE;
  }
}

type ReachedPeer = PeerEntry & { readonly signed: SignedPeerRecord };

/** As a node remembers a peer that its own handshake reached. */
function reachedBefore(signer: RecordSigner): ReachedPeer {
  const signed = signer.record(1);
  const { node_id: nodeId, endpoint: lastWorked } = signed.record;
  return { nodeId, signed, lastWorked, level: "verified", failure: undefined, source: "handshake" };
}

async function answerOf({ gossip }: SimulatedNode, caller: string, { method, path, body }: PeerCall) {
  if (method === "HEAD") return undefined;
  if (path === PROBE.path) {
    const { node_id } = body as { readonly node_id: string };
    return { node_id, reached: (await gossip.reaches(node_id)) === true };
  }
  if (method === "POST") {
    const push = body as PeersPush;
    gossip.receive(caller, push);
    const { since, changed_within_ms: withinMs, digest } = push;
    return gossip.page({ since, withinMs, digest }, GOSSIP_LIMITS.pageRecords);
  }
  const query = new URLSearchParams(path.split("?")[1]);
  return gossip.page({ since: query.get("since") ?? undefined }, Number(query.get("limit")));
}
