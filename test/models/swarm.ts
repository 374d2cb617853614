/**
 * Nodes that fetch one file from each other concurrently: the real piece scheduler in virtual time, over links that
 * carry a fixed number of pieces per second in each direction.
 */
import { hash } from "node:crypto";
import { SYSTEM_CLOCK } from "../../node/src/federation/gossip/clock.ts";
import { PieceDownload, type PieceSource } from "../../node/src/federation/sync/pieces/piece-download.ts";
import { PiecePlan, type PieceSet, type Run } from "../../node/src/federation/sync/pieces/piece-plan.ts";
import { shareOf } from "../../node/src/federation/sync/pieces/share.ts";
import { randomFrom } from "../testkit/seeded-random.ts";
import { world } from "../testkit/simulation/world.ts";

export interface SwarmOptions {
  /** Nodes that start without the file. One additional node has it. */
  readonly nodes: number;
  readonly pieces: number;
  /** Pieces per second that a node can send, and also receive. */
  readonly piecesPerSecond: number;
  readonly seed: number;
}

export interface SwarmOutcome {
  /** When the last node had all of it, milliseconds. */
  readonly tookMs: number;
  /** Duplicate pieces received, as a fraction of all that were needed. */
  readonly duplicates: number;
}

const MAX_PER_RUN = 16;
const LATENCY_MS = 30;
const SEED = "seed";
const LATEST_MS = 3_600_000;

/** When a link is free again, milliseconds, by node. */
type Links = Map<string, number>;

export async function swarm({ nodes, pieces, piecesPerSecond, seed }: SwarmOptions): Promise<SwarmOutcome> {
  world.reset(seed);
  const random = randomFrom(seed);
  const pieceMs = 1_000 / piecesPerSecond;
  const up = new Map();
  const down = new Map();
  const held = new Map(
    Array.from({ length: nodes }, (_, at) => [hash("sha256", `node ${at}`), new Uint8Array(pieces)] as const),
  );
  let arrived = 0;

  /** Sends pieces sequentially, in the order in which they reach the link. */
  const pass = (links: Links, node: string, signal: AbortSignal): Promise<void> => {
    const endMs = Math.max(performance.now(), links.get(node) ?? 0) + pieceMs;
    links.set(node, endMs);
    return SYSTEM_CLOCK.sleep(endMs - performance.now(), signal);
  };
  const send = async (from: string, to: string, signal: AbortSignal): Promise<void> => {
    await pass(up, from, signal);
    await pass(down, to, signal);
    arrived += 1;
  };
  const source = (peer: string, to: string): PieceSource<number> => ({
    peer,
    requests: 2,
    ...(peer === SEED ? {} : { partial: async () => held.get(peer)?.slice() }),
    fetch: async function* ({ first, count }: Run, signal) {
      await SYSTEM_CLOCK.sleep(LATENCY_MS, signal);
      for (let piece = first; piece < first + count; piece += 1) {
        await send(peer, to, signal);
        yield piece;
      }
    },
  });
  const fetchAll = async (node: string, here: PieceSet): Promise<number> => {
    const others = [...held.keys()].filter((peer) => peer !== node).sort(() => random() - 0.5);
    const sources = [SEED, ...others].map((peer) => source(peer, node));
    const download = new PieceDownload<number>({
      plan: new PiecePlan({ count: pieces, maxPerRun: MAX_PER_RUN, random }),
      sources: async () => sources,
      shareAmong: (peers) => shareOf(node, peers, pieces),
      keep: async (piece) => {
        here[piece] = 1;
        return true;
      },
      sleep: SYSTEM_CLOCK.sleep,
      monotonicMs: SYSTEM_CLOCK.nowMs,
      retryMs: () => undefined,
      left: () => ({ isFinal: true }),
    });
    await download.run(AbortSignal.timeout(LATEST_MS));
    return performance.now();
  };

  const ended = await Promise.all([...held].map(([node, here]) => fetchAll(node, here)));
  return { tookMs: Math.max(...ended), duplicates: arrived / (nodes * pieces) - 1 };
}
