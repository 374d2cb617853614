/** The logs of all members of one campaign, within their limits. A batch is stored before anyone sees it. */
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { LogHead } from "../../../protocol/campaign-report-messages.ts";
import { type LogEntry, REPORT_LIMITS } from "../../../protocol/campaign-reports.ts";
import { type Batch, BatchLog } from "./batch-log.ts";
import { type LogBudget, nearest, type Room, roomInLog, roomOfAuthor } from "./log-shares.ts";
import type { ReportStore } from "./report-store.ts";

interface LogsParts {
  readonly store: Pick<ReportStore, "saveBatches" | "deleteBatches" | "deleteRun">;
  /** The present id of a node that may have moved to another identity. */
  readonly current: (nodeId: string) => string;
  readonly nodeId: () => string;
  readonly budget: () => LogBudget;
  /** @returns the revision of the change */
  readonly changed: () => number;
}

export type LogName = Pick<LogHead, "member" | "run">;

interface Joined {
  readonly parts: readonly (readonly LogEntry[])[];
  /** The entries of all parts but the last. */
  readonly earlier: number;
  readonly entries: LogEntry[];
}

export class CampaignLogs {
  readonly #parts: LogsParts;
  /** By signer and run. */
  readonly #logs = new Map<string, Map<number, BatchLog>>();
  readonly #revisions = new WeakMap<BatchLog, number>();
  /** By the first of the joined logs. */
  readonly #joined = new WeakMap<BatchLog, Joined>();
  readonly #writing = new Semaphore();
  #firstRun = 0;

  constructor(parts: LogsParts) {
    this.#parts = parts;
  }

  restore(batches: readonly Batch[]): void {
    for (const some of Map.groupBy(batches, ({ signed: { report } }) => `${report.member} ${report.run}`).values())
      this.#insert(some);
  }

  get({ member, run }: LogName): BatchLog | undefined {
    return this.#logs.get(member)?.get(run);
  }

  hasSigner(signer: string): boolean {
    return this.#logs.has(signer);
  }

  runs(): readonly number[] {
    const runs = new Set([...this.#logs.values()].flatMap((logs) => [...logs.keys()]));
    return [...runs].sort((one, other) => one - other);
  }

  /** By present node id. */
  entries(run: number): ReadonlyMap<string, readonly LogEntry[]> {
    const signers = [...this.#logs.keys()].filter((member) => this.get({ member, run }) !== undefined).sort();
    const beginOf = (member: string): number => this.get({ member, run })?.batches[0]?.signed.report.version ?? 0;
    return new Map(
      Array.from(Map.groupBy(signers, this.#parts.current), ([present, ids]) => {
        // Later entries replace earlier ones, so the logs of former identities must be in the order of their use.
        const former = ids.filter((id) => id !== present).sort((one, other) => beginOf(one) - beginOf(other));
        const inOrder = [...former, ...ids.filter((id) => id === present)];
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
      if (log?.has(batch.hash) === true || taken.has(batch.hash) || room < REPORT_LIMITS.batchBytes) continue;
      taken.set(batch.hash, batch);
      room -= batch.bytes;
    }
    if (taken.size > 0) this.#insert(await this.#parts.store.saveBatches([...taken.values()]));
    return taken.size;
  }

  /**
   * Exchanges batches of this archive for others with the same entries. The new ones are stored first, so a crash loses
   * nothing.
   */
  async replace(name: LogName, old: readonly Batch[], batches: readonly Batch[]): Promise<void> {
    using _locked = await this.#writing.acquire();
    const log = this.get(name);
    if (log === undefined) return;
    const saved: Batch[] = [];
    for (const batch of batches) saved.push(...(await this.#parts.store.saveBatches([batch])));
    await this.#parts.store.deleteBatches(old);
    const gone = new Set(old);
    this.#logs.get(name.member)?.delete(name.run);
    this.#insert([...log.batches.filter((batch) => !gone.has(batch)), ...saved]);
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

  #insert(batches: readonly Batch[]): void {
    const report = batches[0]?.signed.report;
    if (report === undefined) return;
    const log = this.get(report) ?? new BatchLog();
    log.add(batches);
    this.#logs.set(report.member, (this.#logs.get(report.member) ?? new Map<number, BatchLog>()).set(report.run, log));
    this.#revisions.set(log, this.#parts.changed());
  }

  /** A member that has moved to another identity during a run has several logs. */
  #join(logs: readonly BatchLog[]): readonly LogEntry[] {
    const parts = logs.map(({ entries }) => entries);
    const [first, last = []] = [logs[0], parts.at(-1)];
    if (first === undefined || logs.length === 1) return last;
    const earlier = parts.reduce((sum, part) => sum + part.length, 0) - last.length;
    const known = this.#joined.get(first);
    const isSame = known?.earlier === earlier && parts.every((part, at) => part === known.parts[at]);
    const joined = isSame ? known : { parts, earlier, entries: parts.flat() };
    for (const entry of last.slice(joined.entries.length - earlier)) joined.entries.push(entry);
    this.#joined.set(first, joined);
    return joined.entries;
  }
}
