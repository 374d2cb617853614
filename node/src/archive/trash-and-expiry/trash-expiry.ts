/**
 * Erases what has been in the trash for 30 days, on the primary. A wrong clock cannot be told from a long pause, so after
 * either, nothing is erased for a week. That leaves time to correct the clock, or to restore what nobody could meanwhile.
 *
 * The same goes for entries that may have come back with an old date, after they were restored in a history that is lost.
 */
import { messageOf } from "../../contract/coded-error.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import type { RemovedCopies } from "../../model/collections/effects.ts";
import { filesText } from "../../model/files/files-text.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import type { ArchiveServices } from "../archive.ts";
import { journalIdentity } from "../catalog/journal-identity.ts";
import type { AuditLogService } from "../edits/audit-log.ts";
import { type EditService, internalEdit } from "../edits/edits.ts";
import { TRASH_DAYS } from "../lifecycle/describe-collection.ts";
import { expiryOf, type TrashItem } from "./trash.ts";

const TRASH_CLOCK = "trash-clock";
const CHECK_MS = DAY_MS / 24;
/** A start after a longer pause looks the same as one from a snapshot of the volume. */
const RESTART_MS = 2 * CHECK_MS;
/** Longer than a weekend, and than the age of the time in a daily backup. */
const LONG_PAUSE_MS = 3 * DAY_MS;
const HOLD_MS = 7 * DAY_MS;

/** In epoch milliseconds. It is in the journal, so it survives restarts, promotions and restores. */
interface TrashClock {
  readonly checkedMs: number;
  readonly heldUntilMs: number;
  /** Until then, users are asked to look for entries that have come back. */
  readonly reviewUntilMs: number;
  /** Of the catalog and the journal. It is another one after a rebuild, and in any other data folder. */
  readonly epoch: string;
}

interface ExpiryParts {
  readonly dataDir: string;
  /** The successor of an unconfirmed primary may have restored what expires here. */
  readonly fence: WriteFence;
  /** A lossless promotion changes the data folder, but brings no entries back. */
  readonly isLosslessPromotion?: boolean | undefined;
  readonly services: Pick<ArchiveServices, "trash" | "edits" | "offloads" | "collectionList">;
  readonly changes: Pick<AuditLogService, "record">;
  /** Signs what the mirrors of a collection must learn before it is erased. */
  readonly prepareDeletion: (collection: string) => Promise<void>;
  /** Finds the promised and the last copies in an entry. Other copies may have gone since its deletion. */
  readonly copiesIn: (item: TrashItem, signal: AbortSignal) => Promise<RemovedCopies | undefined>;
  readonly logger: Logger;
  readonly report: (problem: string | undefined) => void;
}

export async function trashClock(edits: Pick<EditService, "get">): Promise<TrashClock> {
  const { checkedMs, heldUntilMs, reviewUntilMs, epoch } = membersOf((await edits.get(TRASH_CLOCK, "primary"))?.value);
  return {
    checkedMs: Number(checkedMs) || 0,
    heldUntilMs: Number(heldUntilMs) || 0,
    reviewUntilMs: Number(reviewUntilMs) || 0,
    epoch: typeof epoch === "string" ? epoch : "",
  };
}

/** In epoch milliseconds. */
export const erasureOf = (item: TrashItem, { heldUntilMs }: TrashClock): number =>
  Math.max(expiryOf(item), heldUntilMs);

/** Changes only when the time is set, or the machine is suspended. */
const clockOffsetMs = (): number => Date.now() - performance.now();

const keyOf = ({ collection, hash, deletedAt }: TrashItem): string => `${collection} ${hash} ${deletedAt}`;

/** Nothing in a volume shows that it was rolled back. A start does not renew a hold, or daily ones would keep everything. */
function afterStart(before: TrashClock, items: readonly TrashItem[], nowMs: number): TrashClock {
  const ranMs = items.reduce((ms, { deletedAt }) => Math.max(ms, Date.parse(deletedAt) || 0), before.checkedMs);
  if (nowMs - ranMs > RESTART_MS) {
    // Nobody could review the trash while the archive was stopped.
    const heldUntilMs = nowMs + (before.reviewUntilMs > ranMs ? before.heldUntilMs - ranMs : HOLD_MS);
    return { ...before, heldUntilMs, reviewUntilMs: heldUntilMs };
  }
  const isAnyNear = items.some((item) => expiryOf(item) < nowMs + LONG_PAUSE_MS);
  return isAnyNear && before.heldUntilMs <= nowMs ? { ...before, heldUntilMs: nowMs + HOLD_MS } : before;
}

function warningsOf({ promised, last, isCut, files }: RemovedCopies): readonly string[] {
  const listOf = (count: number, named: typeof files) =>
    `${filesText(count)}: ${named.map(({ hash }) => hash).join(", ")}${count > named.length ? " and more" : ""}`;
  const lastFiles = files.filter(({ isLast }) => isLast);
  const promisedFiles = files.filter(({ promisedUntil }) => promisedUntil !== undefined);
  return [
    last > 0 && `No other archive is known to have ${listOf(last, lastFiles)}`,
    promised > 0 && `This archive had promised to keep ${listOf(promised, promisedFiles)}`,
    isCut && "Not all files were checked for promised and last copies",
  ].filter((warning) => warning !== false);
}

export class TrashExpiry extends BackgroundTask implements Component {
  readonly name = "trash expiry";
  readonly #parts: ExpiryParts;
  #offsetMs = clockOffsetMs();
  /** The entries at the last check of this run. */
  #seen: { readonly keys: ReadonlySet<string>; readonly atMs: number } | undefined;

  constructor(parts: ExpiryParts) {
    super();
    this.#parts = parts;
  }

  protected async run(signal: AbortSignal): Promise<void> {
    const { fence } = this.#parts;
    while (!signal.aborted) {
      try {
        await fence.whenWritable(signal);
      } catch {
        // The node is stopping.
        return;
      }
      const problem = await this.#pass(signal).catch((error: unknown) => `cannot empty the trash: ${messageOf(error)}`);
      if (!fence.mayWrite()) continue;
      if (!signal.aborted) this.#parts.report(problem);
      await this.pause(CHECK_MS);
    }
  }

  /** @returns why something is kept for longer */
  async #pass(signal: AbortSignal): Promise<string | undefined> {
    const { services } = this.#parts;
    const { trash } = services;
    await trash.dropReturned(signal);
    const atMs = Date.now();
    const items = await trash.list(signal);
    const clock = items.length === 0 ? undefined : await this.#checkClock(items, signal);
    this.#seen = { keys: new Set(items.map(keyOf)), atMs };
    if (clock === undefined) return undefined;
    const { checkedMs, heldUntilMs, reviewUntilMs } = clock;
    const due = items.filter((item) => expiryOf(item) <= checkedMs);
    const held = `nothing is erased from the trash before ${wholeSeconds(new Date(heldUntilMs))}`;
    if (checkedMs < reviewUntilMs)
      return `the archive was stopped for hours, restored, promoted or rebuilt, and its trash may have entries again that users had restored, so ${held}: restore what you want to keep`;
    if (due.length > 0 && checkedMs < heldUntilMs)
      return `the archive was stopped or restarted, or its clock has jumped, so ${held}: check the clock, and restore or erase the overdue entries`;
    // The later record that such a collection waits for may have taken the entry out of the trash.
    const undecided = new Set(due.filter(({ collection }) => services.collectionList.isInDoubt(collection)));
    for (const item of due.filter((one) => !undecided.has(one))) await this.#erase(item, signal);
    const [{ collection } = {}] = undecided;
    return (
      collection &&
      `the trash of ${collection} is kept, because its holders may have later changes: restore or erase it`
    );
  }

  async #erase(item: TrashItem, signal: AbortSignal): Promise<void> {
    const { services, changes, prepareDeletion, copiesIn, logger } = this.#parts;
    const { collection } = item;
    const copies = await copiesIn(item, signal);
    signal.throwIfAborted();
    if (item.hash === undefined) await prepareDeletion(collection);
    if (!(await services.trash.expire(item))) return;
    const warnings = copies === undefined ? [] : warningsOf(copies);
    if (warnings.length > 0) logger.warn({ collection, warnings }, "erased files from the trash that peers may need");
    const subject = [`${item.filename ?? item.hash ?? collection} (after ${TRASH_DAYS} days)`, ...warnings].join(". ");
    await changes.record("", { action: "erase", collection, subject });
  }

  async #checkClock(items: readonly TrashItem[], signal: AbortSignal): Promise<TrashClock> {
    const { edits, offloads } = this.#parts.services;
    const seen = this.#seen;
    const before = await trashClock(edits);
    const epoch = `${await offloads.epoch(signal)} ${await journalIdentity(this.#parts.dataDir)}`;
    const [checkedMs, offsetMs] = [Date.now(), clockOffsetMs()];
    const gapMs = Math.abs(checkedMs - before.checkedMs);
    const hasJumped = gapMs > LONG_PAUSE_MS || Math.abs(offsetMs - this.#offsetMs) > CHECK_MS;
    const haveReturned =
      seen === undefined
        ? before.epoch !== "" && before.epoch !== epoch && this.#parts.isLosslessPromotion !== true
        : items.some((item) => !seen.keys.has(keyOf(item)) && Date.parse(item.deletedAt) < seen.atMs - CHECK_MS);
    const start = seen === undefined ? afterStart(before, items, checkedMs) : before;
    const heldUntilMs = hasJumped || haveReturned ? checkedMs + HOLD_MS : start.heldUntilMs;
    const isReviewed = haveReturned || start.reviewUntilMs > checkedMs;
    const clock = { checkedMs, heldUntilMs, reviewUntilMs: isReviewed ? heldUntilMs : start.reviewUntilMs, epoch };
    await edits.write(internalEdit(TRASH_CLOCK, "primary", clock));
    this.#offsetMs = offsetMs;
    return clock;
  }
}
