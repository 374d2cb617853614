/**
 * Decides when the members are told that this archive's status has changed. Each change makes all of them fetch it, so
 * numbers of bytes, which change with every file, are announced only now and then.
 */

import { hash } from "node:crypto";
import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import { ReconcileQueue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import type { Memberships } from "../interfaces.ts";

export interface StatusSource {
  readonly memberships: Memberships;
  /** @param member - who is told; this archive's own id for everything */
  readonly statusFor: (group: string, member: string) => MemberStatus | undefined;
}

interface OwnStatusParts {
  readonly nodeId: () => PresentNodeId;
  /** Called when a revision has changed. */
  readonly announce: () => void;
  readonly failed: (error: unknown) => void;
}

interface Announced {
  /** Hashes of the status with its numbers of bytes, and without. */
  readonly whole: string;
  readonly outline: string;
  readonly atMs: number;
  readonly revision: number;
}

const ALL = "statuses";
/** Changes within this time are announced together. */
const PAUSE_MS = 500;
/** Also how often changes without an event are looked for, such as that of the free space. */
const BYTES_MS = 30_000;
const BYTE_COUNTS = new Set(["bytes", "used", "available", "missing_bytes"]);

export class OwnStatuses {
  readonly #parts: OwnStatusParts;
  readonly #announced = new Map<string, Announced>();
  readonly #queue = new ReconcileQueue({
    keys: () => [ALL],
    reconcile: async () => {
      if (this.#source !== undefined) this.#compare(this.#source);
      return BYTES_MS;
    },
    onError: (error) => this.#parts.failed(error),
  });
  /** Monotonic. */
  #comparedMs = 0;
  #source: StatusSource | undefined;
  #revision = 0;

  constructor(parts: OwnStatusParts) {
    this.#parts = parts;
  }

  /** Call it when the status may have changed, as often as you like. */
  readonly changed = (): void => this.#queue.add(ALL, this.#comparedMs + PAUSE_MS - performance.now());

  revisionOf(group: string): number | undefined {
    return this.#announced.get(group)?.revision;
  }

  /** There is none unless `run` runs, because parts that have not started would report that they have nothing. */
  statusFor(group: string, member: string): MemberStatus | undefined {
    return this.#announced.has(group) ? this.#source?.statusFor(group, member) : undefined;
  }

  async run(source: StatusSource, signal: AbortSignal): Promise<void> {
    this.#source = source;
    await this.#queue.runUntil(signal);
    this.#source = undefined;
  }

  #compare({ memberships, statusFor }: StatusSource): void {
    this.#comparedMs = performance.now();
    const before = new Map(this.#announced);
    const revision = this.#revision;
    this.#announced.clear();
    for (const { setting, id, members } of memberships.all()) {
      const status = id === undefined ? undefined : statusFor(setting.name, this.#parts.nodeId());
      if (status === undefined) continue;
      // What each member is told depends on the others.
      const told = [id, members, status];
      const whole = hash("sha256", JSON.stringify(told));
      const outline = hash("sha256", JSON.stringify(told, withoutBytes));
      const last = before.get(setting.name);
      const atMs = performance.now();
      const stays = last?.outline === outline && (last.whole === whole || atMs - last.atMs < BYTES_MS);
      this.#announced.set(setting.name, stays ? last : { whole, outline, atMs, revision: ++this.#revision });
    }
    if (this.#revision !== revision || this.#announced.size !== before.size) this.#parts.announce();
  }
}

/** Whether there are any still counts. */
const withoutBytes = (key: string, value: unknown): unknown => (BYTE_COUNTS.has(key) ? value !== 0 : value);
