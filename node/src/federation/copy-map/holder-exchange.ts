/**
 * Reads the lists of one peer for all collections that it holds. Each request carries the heads of this archive's lists,
 * so it also tells the peer when to read those. While nothing changes, there is one request per confirmation interval.
 */
import { isDeepStrictEqual } from "node:util";
import { isPeerError } from "../../platform/outgoing/errors.ts";
import { COPY_LISTS, type ListPage, type ListQuery, type ListResult } from "../../protocol/copy-lists.ts";
import type { Holder } from "./holder.ts";
import type { HolderClient } from "./holder-client.ts";
import type { MappedCollection } from "./mapped-collection.ts";
import type { CopyMapParts } from "./parts.ts";
import type { HolderReport } from "./store/calls.ts";

const PAGES_PER_EXCHANGE = 20;
const CONTACT_MS = 3_600_000;

export interface Holding {
  readonly collection: MappedCollection;
  readonly holder: Holder;
}

export interface ExchangeParts extends Pick<CopyMapParts, "peerOf" | "monotonicMs" | "nowMs"> {
  readonly client: Pick<HolderClient, "lists">;
}

export class HolderExchange {
  readonly #parts: ExchangeParts;
  readonly #peer: string;
  #hasFailed = false;
  #resets = 0;

  constructor(parts: ExchangeParts, peer: string) {
    this.#parts = parts;
    this.#peer = peer;
  }

  /** The input of its task. A change ends the task's backoff. */
  get resets(): number {
    return this.#resets;
  }

  /** It is worth calling the peer again. */
  resetBackoff(): void {
    if (this.#hasFailed) this.#resets += 1;
    this.#hasFailed = false;
  }

  /** The holdings to ask about now. Confirmations that are due soon are sent along, so that they share a request. */
  due(holdings: readonly Holding[], nowMs: number): readonly Holding[] {
    if (!this.#parts.peerOf(this.#peer).answers) return [];
    const isDue = ({ collection, holder }: Holding, byMs: number): boolean =>
      holder.dueMs <= byMs || (!holder.isAbsent && holder.toldHead !== collection.head);
    if (!holdings.some((one) => isDue(one, nowMs))) return [];
    const soonMs = nowMs + COPY_LISTS.confirmationMs / 2;
    return holdings.filter((one) => isDue(one, one.holder.isSettled ? soonMs : nowMs));
  }

  /** @throws {PeerError} */
  async run(holdings: readonly Holding[]): Promise<void> {
    this.#hasFailed = false;
    try {
      for (let at = 0; at < holdings.length; at += COPY_LISTS.collections)
        await this.#read(holdings.slice(at, at + COPY_LISTS.collections));
    } catch (error) {
      for (const { holder } of holdings) holder.fail(isPeerError(error, ["NOT_ADMITTED"]) ? "refused" : "unreachable");
      this.#hasFailed = true;
      throw error;
    } finally {
      for (const { collection } of holdings) collection.enqueue();
    }
  }

  /** Reads a bounded number of pages, so that a long list does not hold up the peer's other collections. */
  async #read(holdings: readonly Holding[]): Promise<void> {
    let open = holdings;
    for (let pages = 0; pages < PAGES_PER_EXCHANGE && open.length > 0; pages += 1) {
      const results = await this.#parts.client.lists(
        this.#peer,
        open.map((one) => this.#queryOf(one)),
      );
      for (const [at, holding] of open.entries()) {
        const result = results[at];
        if (result !== undefined && !holding.collection.isRemoved) await this.#apply(holding, result);
      }
      open = open.filter((_holding, at) => results[at]?.status === "held" && results[at].more);
    }
  }

  #queryOf({ collection, holder }: Holding): ListQuery {
    holder.ask(collection.head, this.#parts.monotonicMs());
    return { ...collection.refFor(holder), ...(holder.cursor && { since: holder.cursor }), head: collection.head };
  }

  async #apply({ collection, holder }: Holding, result: ListResult): Promise<void> {
    const { monotonicMs } = this.#parts;
    // It may still have the files, so it stays in the map.
    holder.isClosed = result.status === "absent" && !collection.isAdmitted(holder);
    if (holder.isClosed) return holder.fail("refused");
    if (result.status !== "pending") holder.index = result.status === "held" ? undefined : result.index;
    if (result.status !== "held") {
      holder.noList(result.status, monotonicMs());
      if (!holder.isAbsent) return;
      await collection.reportDropped(holder);
      return collection.dropList(holder);
    }
    await this.#store({ collection, holder }, result);
    if (result.more) holder.dueMs = 0;
    else holder.confirm(result, monotonicMs());
  }

  async #store({ collection, holder }: Holding, result: ListPage): Promise<void> {
    const { monotonicMs, nowMs } = this.#parts;
    const at = { collection: collection.name, peer: holder.peer };
    // A mirror withdraws only what its owner has withdrawn.
    const withdrawn = result.entries.filter(({ state }) => result.same_name && state === "withdrawn");
    await collection.reportDropped(
      holder,
      withdrawn.map(({ hash }) => hash),
    );
    const isReset = result.reset || holder.cursor === undefined;
    holder.isAbsent = false;
    if (isReset || (result.more && holder.stateAt(monotonicMs()) === "unreachable")) holder.beginReading(monotonicMs());
    if (isReset) await clearList({ collection, holder });
    const report = reportOf(result, nowMs());
    const isChanged = isReset || result.entries.length > 0;
    const isStored = storedFormOf(result.next, report) === storedFormOf(holder.cursor, holder.report);
    if (isChanged || !isStored)
      holder.slot = await collection.call("applyPage", { ...at, entries: result.entries, cursor: result.next, report });
    if (isChanged) collection.noteStored();
    holder.cursor = result.next;
    if (!isDeepStrictEqual(report.disputes, holder.report?.disputes)) collection.auditSoon(report.disputes ?? []);
    holder.report = report;
    holder.isSameName = result.same_name;
    if (!result.more) await collection.restoreFailures(holder);
  }
}

async function clearList({ collection, holder }: Holding): Promise<void> {
  while (await collection.call("reset", { collection: collection.name, peer: holder.peer }));
}

/** A confirmation that changes only the time of the contact is stored once an hour, so that an idle store's thread can end. */
function storedFormOf(cursor: string | undefined, report: HolderReport | undefined): string {
  return JSON.stringify({ ...report, cursor, contactMs: Math.floor((report?.contactMs ?? 0) / CONTACT_MS) });
}

function reportOf(page: ListPage, nowMs: number): HolderReport {
  const past = (ms: number | undefined) => (ms === undefined ? undefined : Math.min(ms, nowMs));
  return {
    name: page.name,
    isSameName: page.same_name,
    contactMs: nowMs,
    disputes: page.disputes?.map(({ holder, hashes }) => ({ holder, hashes })),
    minCopies: page.same_name ? page.min_copies : undefined,
    lastVerifiedMs: past(page.last_verified_at),
    allVerifiedSinceMs: past(page.all_verified_since),
  };
}
