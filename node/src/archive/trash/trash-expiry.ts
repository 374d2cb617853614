/**
 * Erases what has been in the trash for 30 days, on the primary. A wrong clock cannot be told from a long pause, so after
 * either, nothing is erased for a week. That leaves time to correct the clock, or to restore what nobody could meanwhile.
 */
import { messageOf } from "../../contract/coded-error.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { background } from "../../platform/scheduling/background.ts";
import type { AuditLogService } from "../edits/audit-log.ts";
import { type EditService, internalEdit } from "../edits/edits.ts";
import { expiryOf, TRASH_DAYS, type Trash, type TrashItem } from "./trash.ts";

const TRASH_CLOCK = "trash-clock";
const CHECK_MS = DAY_MS / 24;
const RECORD_MS = DAY_MS / 2;
/** Longer than a weekend, and than the age of the time in a daily backup. */
const LONG_PAUSE_MS = 3 * DAY_MS;
const HOLD_MS = 7 * DAY_MS;

/** In epoch milliseconds. It is in the journal, so it survives restarts, promotions and restores. */
interface TrashClock {
  readonly checkedMs: number;
  readonly heldUntilMs: number;
}

interface ExpiryParts {
  readonly services: { readonly trash: Trash; readonly edits: Pick<EditService, "get" | "write"> };
  readonly changes: Pick<AuditLogService, "record">;
  readonly report: (problem: string | undefined) => void;
}

export async function trashClock(edits: Pick<EditService, "get">): Promise<TrashClock> {
  const { checkedMs, heldUntilMs } = membersOf((await edits.get(TRASH_CLOCK, "primary"))?.value);
  return { checkedMs: Number(checkedMs) || 0, heldUntilMs: Number(heldUntilMs) || 0 };
}

/** In epoch milliseconds. */
export const erasureOf = (item: TrashItem, { heldUntilMs }: TrashClock): number =>
  Math.max(expiryOf(item), heldUntilMs);

/** Changes only when the time is set, or the machine is suspended. */
const clockOffsetMs = (): number => Date.now() - performance.now();

export class TrashExpiry implements Component {
  readonly name = "trash expiry";
  readonly #parts: ExpiryParts;
  readonly #lifetime = new AbortController();
  #offsetMs = clockOffsetMs();
  #running: Promise<void> = Promise.resolve();

  constructor(parts: ExpiryParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#running = this.#run(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await this.#running;
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const problem = await this.#pass(signal).catch((error: unknown) => `cannot empty the trash: ${messageOf(error)}`);
      if (!signal.aborted) this.#parts.report(problem);
      await background.pause(CHECK_MS, { signal, ref: false }).catch(() => undefined);
    }
  }

  /** @returns why something is kept for longer */
  async #pass(signal: AbortSignal): Promise<string | undefined> {
    const { services, changes } = this.#parts;
    const { trash } = services;
    await trash.dropReturned(signal);
    const items = await trash.list(signal);
    if (items.length === 0) return undefined;
    const { checkedMs, heldUntilMs } = await this.#checkClock();
    const due = items.filter((item) => expiryOf(item) <= checkedMs);
    if (due.length > 0 && checkedMs < heldUntilMs) {
      const until = wholeSeconds(new Date(heldUntilMs));
      return `the archive was stopped for days, or its clock has jumped, so nothing is erased from the trash before ${until}: check the clock, and restore or erase the overdue entries`;
    }
    for (const item of due) {
      signal.throwIfAborted();
      if (!(await trash.expire(item))) continue;
      const subject = `${item.filename ?? item.hash ?? item.collection} (after ${TRASH_DAYS} days)`;
      await changes.record("", { action: "erase", collection: item.collection, subject });
    }
    return undefined;
  }

  async #checkClock(): Promise<TrashClock> {
    const { edits } = this.#parts.services;
    const before = await trashClock(edits);
    const [checkedMs, offsetMs] = [Date.now(), clockOffsetMs()];
    const gapMs = Math.abs(checkedMs - before.checkedMs);
    const hasJumped = gapMs > LONG_PAUSE_MS || Math.abs(offsetMs - this.#offsetMs) > CHECK_MS;
    const clock = { checkedMs, heldUntilMs: hasJumped ? checkedMs + HOLD_MS : before.heldUntilMs };
    if (hasJumped || gapMs > RECORD_MS) await edits.write(internalEdit(TRASH_CLOCK, "primary", clock));
    this.#offsetMs = offsetMs;
    return clock;
  }
}
