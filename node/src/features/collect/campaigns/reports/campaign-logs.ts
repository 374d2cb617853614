/** The logs of all members of one campaign, within their limits. A batch is stored before anyone sees it. */

import type { PresentNodeId } from "../../../../contract/identity/present-id.ts";
import { Semaphore } from "../../../../platform/limits/semaphore.ts";
import type { LogHead, LogPage } from "../../../../protocol/campaign-report-messages.ts";
import type { ReportKey, SignedBatch, SignedStatus } from "../../../../protocol/campaign-report-signatures.ts";
import { REPORT_LIMITS } from "../../../../protocol/campaign-reports.ts";
import type { SiteIndex } from "../definitions/site-index.ts";
import { type Batch, BatchLog, type EntryList, type PackedBatch, packBatch } from "./batch-log.ts";
import { type LogBudget, nearest, type Room, roomInLog, roomOfAuthor } from "./log-shares.ts";
import { PackedEntries } from "./packed-entries.ts";
import type { ReportStore } from "./report-store.ts";

interface LogsParts {
  readonly store: Pick<ReportStore, "load" | "batches" | "saveBatches" | "deleteBatches" | "deleteRun">;
  /** The present id of a node that may have moved to another identity. */
  readonly current: (nodeId: string) => string;
  readonly movesSince: (nodeId: string) => number;
  readonly nodeId: () => PresentNodeId;
  readonly budget: () => LogBudget;
  readonly sites: () => SiteIndex;
  /** @returns the revision of the change */
  readonly changed: () => number;
}

export type LogName = Pick<LogHead, "member" | "run">;

interface Joined {
  readonly parts: readonly EntryList[];
  /** The entries of all parts but the last. */
  readonly earlier: number;
  readonly entries: EntryList;
}

export class CampaignLogs {
  readonly #parts: LogsParts;
  /** By signer and run. */
  readonly #logs = new Map<string, Map<number, BatchLog>>();
  /** By run. */
  readonly #packed = new Map<number, PackedEntries>();
  readonly #revisions = new WeakMap<BatchLog, number>();
  /** By the first of the joined logs. */
  readonly #joined = new WeakMap<BatchLog, Joined>();
  readonly #writing = new Semaphore();
  #firstRun = 0;

  constructor(parts: LogsParts) {
    this.#parts = parts;
  }

  /** @returns the statuses that are stored with the logs */
  async load(): Promise<readonly SignedStatus[]> {
    // The store lists batches by their hashes, and a log is cheap to build only in their order.
    const bySigner = new Map<string, PackedBatch[]>();
    let run = 0;
    const insert = (): void => {
      for (const [member, batches] of bySigner) this.#insert({ member, run }, batches);
      bySigner.clear();
    };
    const statuses = await this.#parts.store.load((batch) => {
      const { report } = batch.signed;
      if (report.run !== run) insert();
      run = report.run;
      const batches = bySigner.get(report.member) ?? [];
      batches.push(packBatch(batch, this.#packedOf(run)));
      bySigner.set(report.member, batches);
    });
    insert();
    return statuses;
  }

  get({ member, run }: LogName): BatchLog | undefined {
    return this.#logs.get(member)?.get(run);
  }

  /** The batches after the last of the marks that the log has too. @returns `undefined` if there is no such log */
  async page(name: LogName, marks: readonly string[]): Promise<LogPage | undefined> {
    const page = this.get(name)?.pageAfter(marks);
    const batches = page && (await this.#parts.store.batches(name.run, page.keys));
    if (page === undefined || !this.isKept(name.run)) return undefined;
    // Without an error, the peer would take the statuses although it lacks results.
    return { batches: batches ?? lost(), mark: page.mark };
  }

  hasSigner(signer: string): boolean {
    return this.#logs.has(signer);
  }

  runs(): readonly number[] {
    const runs = new Set([...this.#logs.values()].flatMap((logs) => [...logs.keys()]));
    return [...runs].sort((one, other) => one - other);
  }

  /** By present node id. */
  entries(run: number): ReadonlyMap<string, EntryList> {
    const signers = [...this.#logs.keys()].filter((member) => this.get({ member, run }) !== undefined).sort();
    const { current, movesSince } = this.#parts;
    return new Map(
      Array.from(Map.groupBy(signers, current), ([present, ids]) => {
        // Later entries replace earlier ones, so the logs of former identities must be in the order of their use.
        // Versions do not give that order, because a clock may have been wrong.
        const inOrder = ids.toSorted((one, other) => movesSince(other) - movesSince(one));
        return [present, this.#join(inOrder.flatMap((member) => this.get({ member, run }) ?? []))];
      }),
    );
  }

  /** The logs that have changed after a revision; of each member the newest run first. */
  heads(after: number): readonly LogHead[] {
    return [...this.#logs].flatMap(([member, logs]) =>
      [...logs]
        .sort(([one], [other]) => other - one)
        .slice(0, REPORT_LIMITS.runs)
        .filter(([, log]) => (this.#revisions.get(log) ?? 0) > after)
        .map(([run, log]) => ({ member, run, mark: log.mark })),
    );
  }

  /**
   * No member can displace stored batches, or it could make this archive write without end.
   *
   * @returns why the log takes no more batches; `undefined` if it has room for one of any size
   */
  refusalOf(name: LogName): string | undefined {
    const { bytes, limit } = this.#roomFor(name);
    return bytes < REPORT_LIMITS.batchBytes ? limit : undefined;
  }

  /**
   * @param batches - verified, and all of this log
   * @returns how many were new and had room
   */
  async add(name: LogName, batches: readonly Batch[]): Promise<number> {
    using _locked = await this.#writing.acquire();
    if (!this.isKept(name.run)) return 0;
    const log = this.get(name);
    const taken = new Map<string, Batch>();
    let { bytes: room } = this.#roomFor(name);
    for (const batch of batches) {
      if (log?.has(batch) === true || taken.has(batch.hash) || room < REPORT_LIMITS.batchBytes) continue;
      taken.set(batch.hash, batch);
      room -= batch.bytes;
    }
    if (taken.size === 0) return 0;
    await this.#parts.store.saveBatches([...taken.values()]);
    this.#insert(
      name,
      Array.from(taken.values(), (batch) => packBatch(batch, this.#packedOf(name.run))),
    );
    return taken.size;
  }

  /**
   * Exchanges batches of this archive for others with the same entries. The new ones are stored first, so a crash loses
   * nothing.
   */
  async replace(
    name: LogName,
    old: readonly ReportKey[],
    exchange: (signed: SignedBatch, at: number) => Batch,
  ): Promise<void> {
    const { store } = this.#parts;
    using _locked = await this.#writing.acquire();
    const log = this.get(name);
    if (log === undefined) return;
    const saved: PackedBatch[] = [];
    for (const [at, key] of old.entries()) {
      const batch = exchange((await store.batches(name.run, [key]))?.[0] ?? lost(), at);
      await store.saveBatches([batch]);
      saved.push(packBatch(batch, this.#packedOf(name.run)));
    }
    // The log must never name a batch that the store lacks, even if only some of them get deleted.
    log.remove(old);
    this.#insert(name, saved);
    await store.deleteBatches(name.run, old);
  }

  isKept(run: number): boolean {
    return run >= this.#firstRun;
  }

  /** @returns whether other logs have room now */
  async keepFrom(firstRun: number): Promise<boolean> {
    if (firstRun === this.#firstRun) return false;
    this.#firstRun = firstRun;
    using _locked = await this.#writing.acquire();
    for (const run of this.runs().filter((one) => !this.isKept(one))) {
      await this.#parts.store.deleteRun(run);
      for (const [signer, logs] of this.#logs) if (logs.delete(run) && logs.size === 0) this.#logs.delete(signer);
      this.#packed.delete(run);
      this.#parts.changed();
    }
    return true;
  }

  /** Resolves when the writes that have begun have ended. */
  async settled(): Promise<void> {
    (await this.#writing.acquire()).release();
  }

  /** The logs of this archive take nothing from the others, and the others nothing from them. */
  #roomFor(name: LogName): Room {
    const { nodeId, current, budget } = this.#parts;
    const log = this.get(name);
    const inLog = roomInLog(log?.bytes ?? 0, budget().sites);
    if (name.member === nodeId()) return inLog;
    const limit = log === undefined ? this.#limitOfNewLog(name.member) : undefined;
    if (limit !== undefined) return { bytes: 0, limit };
    const sizes = new Map<string, number[]>();
    for (const [signer, logs] of this.#logs) {
      if (signer === nodeId()) continue;
      const author = current(signer);
      sizes.set(author, [...(sizes.get(author) ?? []), ...Array.from(logs.values(), ({ bytes }) => bytes)]);
    }
    return nearest(inLog, roomOfAuthor(current(name.member), sizes, budget()));
  }

  #limitOfNewLog(signer: string): string | undefined {
    const { runs, signers } = REPORT_LIMITS;
    const logs = this.#logs.get(signer);
    if (logs !== undefined) return logs.size < runs ? undefined : `it has logs of ${runs} runs already`;
    return this.#logs.size < signers ? undefined : `the campaign has logs of ${signers} archives already`;
  }

  #packedOf(run: number): PackedEntries {
    const packed = this.#packed.get(run) ?? new PackedEntries(this.#parts.sites);
    this.#packed.set(run, packed);
    return packed;
  }

  #insert(name: LogName, batches: readonly PackedBatch[]): void {
    const { member, run } = name;
    const log = this.get(name) ?? new BatchLog(this.#packedOf(run));
    log.add(batches);
    this.#logs.set(member, (this.#logs.get(member) ?? new Map<number, BatchLog>()).set(run, log));
    this.#revisions.set(log, this.#parts.changed());
  }

  /** A member that has moved to another identity during a run has several logs. */
  #join(logs: readonly BatchLog[]): EntryList {
    const parts = logs.map(({ entries }) => entries);
    const [first, last = []] = [logs[0], parts.at(-1)];
    if (first === undefined || logs.length === 1) return last;
    const earlier = parts.reduce((sum, part) => sum + part.length, 0) - last.length;
    const known = this.#joined.get(first);
    const isSame = known?.earlier === earlier && parts.every((part, at) => part === known.parts[at]);
    const joined = isSame ? known : { parts, earlier, entries: concatenated(parts) };
    this.#joined.set(first, joined);
    return joined.entries;
  }
}

/** Only the last part may grow. */
function concatenated([first = [], ...others]: readonly EntryList[]): EntryList {
  if (others.length === 0) return first;
  const [{ length }, rest] = [first, concatenated(others)];
  return {
    get length() {
      return length + rest.length;
    },
    at: (index) => (index < length ? first.at(index) : rest.at(index - length)),
  };
}

function lost(): never {
  throw new Error("a report of a campaign is no longer stored");
}
