/**
 * Bans a peer from file transfers for a day when it sends bad data for two files within a day. Other features are
 * unaffected. Faults are persisted across restarts.
 */

import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { Sha256Hex } from "../../contract/cryptography/sha256.ts";
import { NodeIdSchema } from "../../contract/documents/documents.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";

const FaultSchema = Type.Object({
  peer: NodeIdSchema,
  /** The affected file. */
  hash: Sha256Hex,
  /** The kind of fault. */
  fault: Type.String({ maxLength: 16 }),
  /** Epoch milliseconds. */
  atMs: Type.Number(),
});
export type PeerFault = Static<typeof FaultSchema>;

export interface Ban {
  /** Epoch milliseconds. */
  readonly untilMs: number;
  /** The faults that caused the ban, oldest first. */
  readonly faults: readonly PeerFault[];
}

const MAX_FAULTS = 1_000;

export interface BansParts {
  readonly nowMs: () => number;
  /** Persists the faults. */
  readonly keep: (faults: readonly PeerFault[]) => void;
}

export class Bans {
  readonly #parts: BansParts;
  /** Oldest first. */
  #faults: readonly PeerFault[] = [];

  constructor(parts: BansParts) {
    this.#parts = parts;
  }

  restore(faults: readonly PeerFault[]): void {
    this.#faults = faults;
  }

  /**
   * Records a fault. One damaged file never causes a ban, however often it is sent, because an honest peer may not know
   * yet that its copy is damaged.
   *
   * @returns the ban, if it starts now
   */
  note(fault: Omit<PeerFault, "atMs">): Ban | undefined {
    const nowMs = this.#parts.nowMs();
    const recent = this.#faults.filter(({ atMs }) => nowMs - atMs <= 2 * DAY_MS);
    const isKnown = recent.some(
      ({ peer, hash, atMs }) => peer === fault.peer && hash === fault.hash && nowMs - atMs <= DAY_MS,
    );
    if (isKnown || this.of(fault.peer) !== undefined) return undefined;
    this.#faults = [...recent, { ...fault, atMs: nowMs }].slice(-MAX_FAULTS);
    this.#parts.keep(this.#faults);
    return this.of(fault.peer);
  }

  /** `undefined` when files may be fetched from the peer. */
  of(peer: string): Ban | undefined {
    if (this.#faults.length === 0) return undefined;
    const own = this.#faults.filter((fault) => fault.peer === peer);
    const last = own.at(-1);
    if (last === undefined) return undefined;
    const faults = own.filter(({ atMs }) => last.atMs - atMs <= DAY_MS);
    const untilMs = last.atMs + DAY_MS;
    return faults.length > 1 && this.#parts.nowMs() < untilMs ? { untilMs, faults } : undefined;
  }

  /** Node ids of the banned peers. */
  get peers(): readonly string[] {
    return [...new Set(this.#faults.map(({ peer }) => peer))].filter((peer) => this.of(peer) !== undefined);
  }
}

/** A damaged file is treated as missing. */
export async function readFaults(file: string): Promise<readonly PeerFault[]> {
  try {
    const kept: unknown = JSON.parse((await readIfExists(file)) ?? "[]");
    return Value.Check(Type.Array(FaultSchema), kept) ? kept : [];
  } catch {
    return [];
  }
}

export async function writeFaults(file: string, faults: readonly PeerFault[]): Promise<void> {
  await writeDurably(file, `${JSON.stringify(faults)}\n`);
}
