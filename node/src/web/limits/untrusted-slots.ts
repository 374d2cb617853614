/**
 * Limits how many files untrusted callers read at once, per address group and in total. A slow reader keeps its slot
 * until another caller needs it; its connection is then closed, and it can resume with a range request.
 */

import { Semaphore } from "../../platform/limits/semaphore.ts";
import { addressGroup } from "../../protocol/address-group.ts";
import { FairShare, type ShareLimits } from "./fair-share.ts";
import { RequestCounts, type SharedCounter } from "./request-counts.ts";
import { onSpareCapacity } from "./spare-capacity.ts";
import { WaitingResponses } from "./waiting-responses.ts";

export interface SlotLimits {
  readonly perGroup: number;
  readonly total: number;
}

/** The connection that files are sent over. */
export interface SlotConnection {
  /** Total since it was opened, including buffered bytes. */
  readonly bytesWritten: number;
  destroy(): unknown;
}

interface Slot {
  readonly group: string;
  readonly connection: SlotConnection;
  readonly release: () => void;
  /** When its transfer rate was last checked. */
  since: { readonly atMs: number; readonly bytes: number };
}

/** The limits for untrusted callers, across all listeners. */
export interface UntrustedLimits {
  /** A request holds its slots until its response starts. */
  readonly queues: {
    readonly costly: FairShare;
    /** Cheap requests without a body. */
    readonly reads: FairShare;
    /** Cheap requests with a body. They are separate, because the client decides how long the body takes. */
    readonly bodies: FairShare;
  };
  /** Expensive requests, by address. */
  readonly counts: RequestCounts;
  readonly files: UntrustedSlots;
  /** Exports of whole collections: each takes about 2 KB of memory per file until it is sent. */
  readonly packages: UntrustedSlots;
  /** Captures being relayed from peers. */
  readonly peerCaptures: UntrustedSlots;
  /** Captures that are in memory until they are sent. */
  readonly longPages: UntrustedSlots;
  /** All other captures. */
  readonly waiting: WaitingResponses;
}

/** Enough to use the disk while some wait for peers. A browser with an old HTTP version requests six files at once. */
const SHARE: ShareLimits = { total: 64, perGroup: 48, waiting: 4_000 };
/** Less than half of the searches that the node accepts at once, because a page of results can need two. */
const COSTLY: ShareLimits = { total: 30, perGroup: 24, waiting: 128, waitMs: 20_000 };
/** Staff and peers wait for a thread behind about this many requests. */
const COMPUTING = 4;
const FILES: SlotLimits = { perGroup: 16, total: 64 };
const PACKAGES: SlotLimits = { perGroup: 2, total: 8 };
/** Fewer than `peer-capture.ts` relays at once, so that the next one can be opened and displace a slow reader. */
const PEER_CAPTURES: SlotLimits = { perGroup: 32, total: 48 };
/** Each slot covers 16 MB. A browser requests six files at once. */
const LONG_PAGES: SlotLimits = { perGroup: 8, total: 24 };

/** The transfer rate is evaluated only after this long, because the first bytes just fill buffers. */
const RATE_WINDOW_MS = 60_000;
const MIN_BYTES_PER_SECOND = 32 * 1024;

export class UntrustedSlots {
  readonly #limits: SlotLimits;
  readonly #monotonicMs: () => number;
  readonly #permits = new Semaphore();
  readonly #slots = new Set<Slot>();

  constructor(limits: SlotLimits, monotonicMs: () => number) {
    this.#limits = limits;
    this.#monotonicMs = monotonicMs;
  }

  /** @returns a function to call when the response ends; `undefined` if all slots are taken */
  tryTake(address: string, connection: SlotConnection): (() => void) | undefined {
    const group = addressGroup(address);
    const { perGroup, total } = this.#limits;
    const quotas = [
      { key: `group ${group}`, limit: perGroup },
      { key: "all", limit: total },
    ];
    const permit =
      this.#permits.tryAcquire(quotas) ?? (this.#evictSlow(group) ? this.#permits.tryAcquire(quotas) : undefined);
    if (permit === undefined) return undefined;
    const release = (): void => {
      this.#slots.delete(slot);
      permit.release();
    };
    const slot: Slot = {
      group,
      connection,
      release,
      since: { atMs: this.#monotonicMs(), bytes: connection.bytesWritten },
    };
    this.#slots.add(slot);
    return release;
  }

  /** Evicts one of the group's own readers if the group is at its limit. @returns whether a slot is free now */
  #evictSlow(group: string): boolean {
    const all = [...this.#slots];
    const ofGroup = all.filter((slot) => slot.group === group);
    const slow = (ofGroup.length >= this.#limits.perGroup ? ofGroup : all).find((slot) => this.#isSlow(slot));
    slow?.release();
    slow?.connection.destroy();
    return slow !== undefined;
  }

  #isSlow(slot: Slot): boolean {
    const now = { atMs: this.#monotonicMs(), bytes: slot.connection.bytesWritten };
    const passedMs = now.atMs - slot.since.atMs;
    if (passedMs < RATE_WINDOW_MS) return false;
    const perSecond = (1000 * (now.bytes - slot.since.bytes)) / passedMs;
    slot.since = now;
    return perSecond < MIN_BYTES_PER_SECOND;
  }
}

/** @param counter - shared by all pods of the archive */
export function createUntrustedLimits(monotonicMs: () => number, counter?: SharedCounter): UntrustedLimits {
  return {
    counts: new RequestCounts(() => Date.now(), counter),
    queues: {
      costly: new FairShare({
        ...COSTLY,
        computing: { total: COMPUTING, onSpareCapacity: (callback) => onSpareCapacity(monotonicMs, callback) },
      }),
      reads: new FairShare(SHARE),
      bodies: new FairShare(SHARE),
    },
    files: new UntrustedSlots(FILES, monotonicMs),
    packages: new UntrustedSlots(PACKAGES, monotonicMs),
    peerCaptures: new UntrustedSlots(PEER_CAPTURES, monotonicMs),
    waiting: new WaitingResponses(monotonicMs),
    longPages: new UntrustedSlots(LONG_PAGES, monotonicMs),
  };
}
