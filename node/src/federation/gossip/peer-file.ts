/** Saves the table of peers to disk. Writes are debounced, so that frequent changes do not keep the disk busy. */

import { readFile } from "node:fs/promises";
import Type from "typebox";
import Value from "typebox/value";
import { NodeIdSchema } from "../../contract/documents/documents.ts";
import { PeerRouteSchema, TrustLevelSchema } from "../../contract/reports/federation-reports.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { background, type Timer } from "../../platform/scheduling/background.ts";
import { checkPeerRecord, SignedPeerRecordSchema } from "../../protocol/peer-record.ts";
import type { PeerEntry, PeerTable } from "../peers/peer-table.ts";

const WRITE_AFTER_MS = 5_000;

const SavedPeer = Type.Object({
  node_id: NodeIdSchema,
  signed: Type.Optional(SignedPeerRecordSchema),
  last_worked: Type.Optional(Type.String({ maxLength: 2048 })),
  route: Type.Optional(PeerRouteSchema),
  level: TrustLevelSchema,
  source: Type.Union([Type.Literal("handshake"), Type.Literal("gossip")]),
});
const SavedPeers = Type.Object({ version: Type.Literal(1), peers: Type.Array(SavedPeer) });

/** Loads the saved peers, dropping invalid records. Returns none if the file is missing or invalid. */
export async function readSavedPeers(dataDir: string, nowMs: number): Promise<readonly PeerEntry[]> {
  const text = await readFile(dataFiles(dataDir).peers, "utf8").catch(() => "");
  let kept: unknown;
  try {
    kept = JSON.parse(text);
  } catch {
    return [];
  }
  // An invalid file does not prevent startup, because gossip restores its content.
  if (!Value.Check(SavedPeers, kept)) return [];
  return kept.peers.map(({ node_id, signed, last_worked, route, level, source }) => {
    const isGood = signed !== undefined && !("refused" in checkPeerRecord(signed, nowMs));
    return {
      nodeId: node_id,
      signed: isGood ? signed : undefined,
      lastWorked: last_worked,
      route,
      level,
      source,
      failure: undefined,
    };
  });
}

/** Removes a peer from the file of a stopped node, so that it does not come back with the next start. */
export async function removeSavedPeer(dataDir: string, nodeId: string): Promise<void> {
  const all = await readSavedPeers(dataDir, Date.now());
  const others = all.filter((entry) => entry.nodeId !== nodeId);
  if (others.length < all.length) await writeDurably(dataFiles(dataDir).peers, fileText(others));
}

/** A saved peer as shown by commands on a stopped node, whose state is unknown. */
export function toSeenPeer({ nodeId, signed, lastWorked, level }: PeerEntry) {
  const endpoints = [lastWorked, signed?.record.endpoint].filter((endpoint) => endpoint !== undefined);
  return { nodeId, endpoints: [...new Set(endpoints)], state: "unknown" as const, trust: level };
}

export class PeerFile {
  readonly #file: string;
  readonly #kept: () => readonly PeerEntry[];
  readonly #failed: (error: unknown) => void;
  #timer: Timer | undefined;
  #writing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(dataDir: string, table: PeerTable, failed: (error: unknown) => void) {
    this.#file = dataFiles(dataDir).peers;
    this.#kept = () => table.all();
    this.#failed = failed;
    table.onChange(() => this.#scheduleWrite());
  }

  /** Writes pending changes immediately. */
  async flush(): Promise<void> {
    if (this.#timer !== undefined) this.#write();
    await this.#writing;
  }

  /** Requests that are aborted later still change the table, but the file may belong to the next node by then. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.flush();
  }

  #scheduleWrite(): void {
    if (this.#isClosed || this.#timer !== undefined) return;
    this.#timer = background.after(WRITE_AFTER_MS, () => this.#write(), { ref: false });
  }

  #write(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#writing = writeDurably(this.#file, fileText(this.#kept())).catch(this.#failed);
  }
}

function fileText(entries: readonly PeerEntry[]): string {
  return `${JSON.stringify({ version: 1, peers: entries.map(kept) })}\n`;
}

function kept({ nodeId, signed, lastWorked, route, level, source }: PeerEntry) {
  return {
    node_id: nodeId,
    level,
    source,
    ...(signed === undefined ? {} : { signed }),
    ...(lastWorked === undefined ? {} : { last_worked: lastWorked }),
    ...(route === undefined ? {} : { route }),
  };
}
