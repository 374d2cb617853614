/**
 * Lets the primary wait until its read replicas have a restriction. A replica asks for the journal from the end of the lines
 * that it has flushed and applied, so each request confirms all earlier lines. What counts as a restriction is read from the
 * journal, by the same rule that closes a replica which lacks one (`pending-restrictions.ts`).
 */
import { REPLICA_WAIT_MS } from "../../model/replicas/lacking-replicas.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { JournalService } from "../archive.ts";
import { JournalCursor } from "../catalog/journal-page.ts";
import { expectedReplicas, type ReplicaFacts } from "./expected-replicas.ts";
import { restrictingLength } from "./pending-restrictions.ts";

interface Parts {
  readonly journal: Pick<JournalService, "place" | "page">;
  readonly journalFile: string;
  readonly facts: () => ReplicaFacts;
}

/** A longer backlog is taken to contain a restriction. */
const MAX_READ_BYTES = 1024 ** 2;

export class ReplicaWait {
  readonly #parts: Parts;
  /** By replica: the length of its journal, as it last reported it. */
  readonly #confirmed = new Map<string, number>();
  /** By replica: the length that it failed to reach in time. Nothing waits for it until it has, so a series of takedowns waits once. */
  readonly #missed = new Map<string, number>();
  #nextConfirmation = Promise.withResolvers<void>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Call it when a replica asks for the lines after a position that this journal has. */
  confirm(replica: string, bytes: number): void {
    this.#confirmed.set(replica, bytes);
    this.#nextConfirmation.resolve();
    this.#nextConfirmation = Promise.withResolvers();
  }

  /** The length of the journal that a replica has applied. 0 until it has asked for lines since the primary's start. */
  bytesOf(replica: string): number {
    return this.#confirmed.get(replica) ?? 0;
  }

  /** The least that one of the expected replicas has applied, infinite without one. @param counts - leaves out the others */
  leastBytes(counts: (replica: string) => boolean): number {
    // Those that are left out must not stand in for a configured address either.
    const expected = expectedReplicas(this.#parts.facts(), [...this.#confirmed.keys()].filter(counts));
    return Math.min(...expected.filter(counts).map((replica) => this.bytesOf(replica)));
  }

  /** Whether a replica has asked for lines since the primary's start. */
  hasHeard(replica: string): boolean {
    return this.#confirmed.has(replica);
  }

  get unheard(): readonly string[] {
    return this.expected.filter((replica) => !this.hasHeard(replica));
  }

  /**
   * Waits for at most five seconds until all replicas have all restrictions so far. Earlier ones count, because a repeated
   * takedown stores nothing new.
   *
   * @returns the replicas that may lack one
   */
  async lacking(): Promise<readonly string[]> {
    if (this.expected.length === 0) return [];
    const deadline = AbortSignal.timeout(REPLICA_WAIT_MS);
    const needed = await this.#neededBytes(deadline).catch(() => undefined);
    if (needed === undefined) return this.expected;
    for (;;) {
      const lacking = this.expected.filter((replica) => !this.#has(replica, needed));
      const awaited = lacking.filter((replica) => !this.#isOverdue(replica));
      if (awaited.length === 0 || deadline.aborted) {
        for (const replica of awaited) this.#missed.set(replica, needed);
        return lacking;
      }
      await untilAborted(this.#nextConfirmation.promise, deadline);
    }
  }

  get expected(): readonly string[] {
    return expectedReplicas(this.#parts.facts(), [...this.#confirmed.keys()]);
  }

  #has(replica: string, bytes: number): boolean {
    return (this.#confirmed.get(replica) ?? -1) >= bytes;
  }

  #isOverdue(replica: string): boolean {
    const missed = this.#missed.get(replica);
    return missed !== undefined && !this.#has(replica, missed);
  }

  /** A length of the journal after which it has no restriction. Only lines that a replica lacks are read. */
  async #neededBytes(signal: AbortSignal): Promise<number> {
    const { journal, journalFile } = this.#parts;
    const { bytes: end } = await journal.place(signal);
    const common = Math.min(end, ...this.expected.map((replica) => this.#confirmed.get(replica) ?? end));
    if (end - common > MAX_READ_BYTES) return end;
    for (const cursor = new JournalCursor(journalFile, common); cursor.bytes < end;) {
      const page = await journal.page(cursor.position, signal);
      if (page === undefined || restrictingLength(Buffer.from(page.lines)) > 0) return end;
      cursor.advance(page.lines);
    }
    return common;
  }
}
