/** Stores the lists of the other holders. */
import type { ListEntry } from "../../../protocol/copy-lists.ts";
import { MARKS, type Mark, OWN_SLOT, withMark } from "../counting.ts";
import type { AuditRecords } from "./audit-records.ts";
import type { AtHolder, CopyMapCalls, HolderReport, StoredHolder } from "./calls.ts";
import type { Tables } from "./tables.ts";

/** Files that one holder can add to a collection's map, so that an endless list cannot fill the volume. */
const MAX_ADDED = 5_000_000;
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

export class HolderLists {
  readonly #tables: Tables;
  readonly #audits: AuditRecords;

  constructor(tables: Tables, audits: AuditRecords) {
    this.#audits = audits;
    this.#tables = tables;
  }

  holders(id: number): readonly StoredHolder[] {
    const sql = "SELECT peer, slot, cursor, report FROM holders WHERE collection = :id";
    return this.#tables
      .all<{ peer: string; slot: number; cursor: string | null; report: string | null }>(sql, { id })
      .map(({ peer, slot, cursor, report }) => ({
        peer,
        slot,
        cursor: cursor ?? undefined,
        report: report === null ? undefined : (JSON.parse(report) as HolderReport),
      }));
  }

  apply({ entries, cursor, report, ...at }: Input<"applyPage">): number {
    return this.#tables.transaction(() => {
      const holder = this.find(at) ?? this.#add(at);
      let { added } = holder;
      for (const entry of entries) if (this.#applyEntry(holder, entry, added < MAX_ADDED)) added += 1;
      if (entries.length > 0) this.#audits.keepFailures(holder);
      this.#tables.run(
        "UPDATE holders SET cursor = :cursor, report = :report, added = :added WHERE collection = :id AND peer = :peer",
        { id: holder.id, peer: at.peer, cursor, report: JSON.stringify(report), added },
      );
      return holder.slot;
    });
  }

  /** Replaces one batch of a holder's marks. With `none`, it finally deletes the holder. @returns false when done */
  clear(at: AtHolder, mark: typeof MARKS.gone | typeof MARKS.none): boolean {
    const holder = this.find(at);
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

  /** The size that is known first stays, so that a holder cannot change it. @returns whether the file was added */
  #applyEntry({ id, slot }: HolderRow, { hash, size, state }: ListEntry, mayAdd: boolean): boolean {
    const mark = LISTED.get(state) ?? MARKS.gone;
    const row = this.#tables.file(id, hash);
    if (row !== undefined) this.#tables.setMark(id, row, slot, mark, row.size === 0 ? size : row.size);
    else if (mayAdd) this.#tables.insert(id, hash, size, withMark("", slot, mark));
    return row === undefined && mayAdd;
  }

  find({ collection, peer }: AtHolder): HolderRow | undefined {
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
