/** Stores the lists of the other holders, and the results of their audits. */
import { randomBytes } from "node:crypto";
import type { ListEntry } from "../../../protocol/copy-lists.ts";
import type { AuditDoubts } from "../audit-standing.ts";
import { MARKS, type Mark, markAt, OWN_SLOT, withMark } from "../counting.ts";
import type { AtHolder, AuditCounts, CopyMapCalls, HolderReport, SizedFile, StoredHolder } from "./calls.ts";
import type { Tables } from "./tables.ts";

/** Files that one holder can add to a collection's map, so that an endless list cannot fill the volume. */
const MAX_ADDED = 5_000_000;
/** Files that are examined to find one that both archives have. */
const SAMPLE_SCAN = 200;
const LISTED: ReadonlyMap<string, Mark> = new Map([
  ["verified", MARKS.verified],
  ["held", MARKS.held],
  ["damaged", MARKS.damaged],
  ["withdrawn", MARKS.withdrawn],
]);

type Input<N extends keyof CopyMapCalls> = Parameters<CopyMapCalls[N]>[0];
interface HolderRow {
  readonly id: number;
  readonly slot: number;
  readonly added: number;
}

const isClaim = (mark: Mark): boolean => mark === MARKS.verified || mark === MARKS.held;

export class HolderLists {
  readonly #tables: Tables;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  holders(id: number): readonly StoredHolder[] {
    const sql = `SELECT peer, slot, cursor, report, audit_failures AS failures, inconclusive_rounds AS inconclusiveRounds
       FROM holders WHERE collection = :id`;
    return this.#tables
      .all<{ peer: string; slot: number; cursor: string | null; report: string | null } & AuditDoubts>(sql, { id })
      .map(({ peer, slot, cursor, report, ...doubts }) => ({
        peer,
        slot,
        cursor: cursor ?? undefined,
        report: report === null ? undefined : (JSON.parse(report) as HolderReport),
        doubts,
      }));
  }

  apply({ entries, cursor, report, ...at }: Input<"applyPage">): number {
    return this.#tables.transaction(() => {
      const holder = this.#find(at) ?? this.#add(at);
      let { added } = holder;
      for (const entry of entries) if (this.#applyEntry(holder, entry, added < MAX_ADDED)) added += 1;
      this.#tables.run(
        "UPDATE holders SET cursor = :cursor, report = :report, added = :added WHERE collection = :id AND peer = :peer",
        { id: holder.id, peer: at.peer, cursor, report: JSON.stringify(report), added },
      );
      return holder.slot;
    });
  }

  /** Replaces one batch of a holder's marks. With `none`, it finally deletes the holder. @returns false when done */
  clear(at: AtHolder, mark: typeof MARKS.gone | typeof MARKS.none): boolean {
    const holder = this.#find(at);
    if (holder === undefined) return false;
    const { id, slot } = holder;
    return this.#tables.transaction(() => {
      this.#tables.run("UPDATE holders SET cursor = NULL WHERE collection = :id AND slot = :slot", { id, slot });
      const rows = this.#tables.marked(id, slot, mark === MARKS.none ? [] : [mark, MARKS.withdrawn]);
      for (const row of rows) this.#tables.setMark(id, row, slot, mark);
      if (rows.length > 0 || mark !== MARKS.none) return rows.length > 0;
      this.#tables.run("DELETE FROM audits WHERE collection = :id AND slot = :slot", { id, slot });
      this.#tables.run("DELETE FROM holders WHERE collection = :id AND slot = :slot", { id, slot });
      return false;
    });
  }

  sample({ limit, ...at }: Input<"auditSample">): readonly SizedFile[] {
    const holder = this.#find(at);
    if (holder === undefined) return [];
    const { id, slot } = holder;
    const columns = "lower(hex(hash)) AS hash, size, pattern";
    type Found = SizedFile & { readonly pattern: string };
    const failed = this.#tables.all<Found>(
      `SELECT ${columns} FROM audits a JOIN files f ON f.id = a.file
       WHERE a.collection = :id AND a.slot = :slot AND NOT a.passed ORDER BY a.at_ms`,
      { id, slot },
    );
    const from = `SELECT ${columns} FROM files WHERE collection = :id AND hash >= :hash ORDER BY files.hash LIMIT ${SAMPLE_SCAN}`;
    const random = [randomBytes(32), Buffer.alloc(0)].flatMap((hash) => this.#tables.all<Found>(from, { id, hash }));
    const isShared = ({ pattern, size }: Found) =>
      size > 0 && isClaim(markAt(pattern, OWN_SLOT)) && /[vcx]/.test(markAt(pattern, slot));
    const files = new Map([...failed, ...random].filter(isShared).map(({ hash, size }) => [hash, { hash, size }]));
    return [...files.values()].slice(0, limit);
  }

  recordAudit({ hash, isPassed, atMs, validSinceMs, ...at }: Input<"recordAudit">): void {
    const holder = this.#find(at);
    const row = holder && this.#tables.file(holder.id, hash);
    if (holder === undefined || row === undefined) return;
    const { id, slot } = holder;
    const mark = markAt(row.pattern, slot);
    const key = { id, slot, file: row.id };
    const earlier = "SELECT claim FROM audits WHERE collection = :id AND slot = :slot AND file = :file";
    const claimed = isClaim(mark) ? mark : (this.#tables.all<{ claim: Mark }>(earlier, key)[0]?.claim ?? MARKS.held);
    this.#tables.transaction(() => {
      const expired = "DELETE FROM audits WHERE collection = :id AND at_ms < :validSinceMs";
      this.#tables.run(expired, { id, validSinceMs });
      const audit = { ...key, passed: Number(isPassed), atMs, claimed };
      this.#tables.run("INSERT OR REPLACE INTO audits VALUES (:id, :slot, :file, :passed, :atMs, :claimed)", audit);
      if (!isPassed && isClaim(mark)) this.#tables.setMark(id, row, slot, MARKS.disproved);
      if (isPassed && mark === MARKS.disproved) this.#tables.setMark(id, row, slot, claimed);
    });
  }

  setDoubts({ collection, peer, failures, inconclusiveRounds }: Input<"setDoubts">): void {
    this.#tables.run(
      `UPDATE holders SET audit_failures = :failures, inconclusive_rounds = :inconclusiveRounds
       WHERE collection = :id AND peer = :peer`,
      { id: this.#tables.idOf(collection), peer, failures, inconclusiveRounds },
    );
  }

  audits(id: number, validSinceMs: number): readonly AuditCounts[] {
    const confirmed = "a.passed AND substr(f.pattern, a.slot + 1, 1) IN ('v', 'c')";
    return this.#tables
      .all<{ slot: number; files: number; bytes: number; lastMs: number }>(
        `SELECT a.slot, total(${confirmed}) AS files, total(f.size * (${confirmed})) AS bytes, max(a.at_ms) AS lastMs
         FROM audits a JOIN files f ON f.id = a.file WHERE a.collection = :id AND a.at_ms >= :validSinceMs GROUP BY a.slot`,
        { id, validSinceMs },
      )
      .map(({ slot, files, bytes, lastMs }) => ({ slot, confirmed: { files, bytes }, lastMs }));
  }

  /** The size that is known first stays, so that a holder cannot change it. @returns whether the file was added */
  #applyEntry({ id, slot }: HolderRow, { hash, size, state }: ListEntry, mayAdd: boolean): boolean {
    const mark = LISTED.get(state) ?? MARKS.gone;
    const row = this.#tables.file(id, hash);
    if (row !== undefined) this.#tables.setMark(id, row, slot, mark, row.size === 0 ? size : row.size);
    else if (mayAdd) this.#tables.insert(id, hash, size, withMark("", slot, mark));
    return row === undefined && mayAdd;
  }

  #find({ collection, peer }: AtHolder): HolderRow | undefined {
    const sql = "SELECT collection AS id, slot, added FROM holders WHERE collection = :id AND peer = :peer";
    return this.#tables.all<HolderRow>(sql, { id: this.#tables.idOf(collection), peer })[0];
  }

  #add({ collection, peer }: AtHolder): HolderRow {
    const id = this.#tables.idOf(collection);
    const taken = new Set(this.holders(id).map(({ slot }) => slot));
    let slot = OWN_SLOT + 1;
    while (taken.has(slot)) slot += 1;
    this.#tables.run("INSERT INTO holders (collection, peer, slot) VALUES (:id, :peer, :slot)", { id, peer, slot });
    return { id, slot, added: 0 };
  }
}
