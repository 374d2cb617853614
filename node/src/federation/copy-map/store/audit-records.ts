/** Stores the last audit of each file of each holder, and chooses the files of the next ones. */
import { randomBytes } from "node:crypto";
import { isClaim, MARKS, type Mark, markAt, OWN_SLOT } from "../counting.ts";
import type { AuditCounts, CopyMapCalls, PatternFile, SizedFile } from "./calls.ts";
import type { FileRow, Tables } from "./tables.ts";

const RANDOM_FILES = 3;
const MAX_FILES = 6;
/** Files that are examined to find some that both archives have. */
const SAMPLE_SCAN = 200;
/** A file fails after this many audits in a row without a usable answer. */
const MAX_UNANSWERED = 5;
const OF_HOLDER = "collection = :id AND slot = :slot";

type Input<N extends keyof CopyMapCalls> = Parameters<CopyMapCalls[N]>[0];
type Slot = { readonly id: number; readonly slot: number };

/** An audit that has not passed. */
interface OpenAudit extends FileRow, PatternFile {
  readonly slot: number;
  readonly claim: Mark;
  readonly unanswered: number;
  readonly conclusive: number;
  readonly atMs: number;
}

const isListed = (mark: Mark): boolean => isClaim(mark) || mark === MARKS.disproved;

function isAuditable({ pattern, size }: PatternFile, slot: number): boolean {
  return size > 0 && isClaim(markAt(pattern, OWN_SLOT)) && isListed(markAt(pattern, slot));
}

export class AuditRecords {
  readonly #tables: Tables;

  constructor(tables: Tables) {
    this.#tables = tables;
  }

  sample({ id, slot }: Slot, { disputed, validSinceMs }: Input<"auditSample">): readonly SizedFile[] {
    const open = this.#openAt({ id, slot });
    this.#expire({ id, slot }, validSinceMs);
    const from = `SELECT lower(hex(hash)) AS hash, size, pattern FROM files WHERE collection = :id AND hash >= :hash
      ORDER BY files.hash LIMIT ${SAMPLE_SCAN}`;
    const random = [randomBytes(32), Buffer.alloc(0)].flatMap((hash) =>
      this.#tables.all<PatternFile>(from, { id, hash }),
    );
    const auditable = (files: readonly PatternFile[]) => files.filter((file) => isAuditable(file, slot));
    const candidates = [
      ...auditable(open),
      // False disputes must leave room for the random files.
      ...auditable(this.#tables.find(id, disputed)).slice(0, MAX_FILES - RANDOM_FILES),
      ...auditable(random).slice(0, RANDOM_FILES),
    ];
    const files = new Map(candidates.map(({ hash, size }) => [hash, { hash, size }]));
    return [...files.values()].slice(0, MAX_FILES);
  }

  record({ id, slot }: Slot, { hash, result, atMs }: Input<"recordAudit">): boolean {
    const row = this.#tables.file(id, hash);
    const mark = markAt(row?.pattern ?? "", slot);
    if (row === undefined || !isListed(mark)) return false;
    const earlier = this.#openAt({ id, slot }).find((audit) => audit.id === row.id);
    const isConclusive = result === "failed" || earlier?.conclusive === 1;
    if (result === "exempt") {
      if (earlier !== undefined && !isConclusive) this.#tables.transaction(() => this.#forget(id, earlier));
      return true;
    }
    const claim = isClaim(mark) ? mark : (earlier?.claim ?? MARKS.held);
    const attempts = (earlier?.unanswered ?? 0) + 1;
    const isUndecided = result === "unanswered" && isClaim(mark) && attempts < MAX_UNANSWERED;
    const isPassed = result === "passed";
    this.#tables.transaction(() => {
      this.#tables.run(
        "INSERT OR REPLACE INTO audits VALUES (:id, :slot, :file, :passed, :atMs, :claim, :unanswered, :conclusive)",
        {
          id,
          slot,
          file: row.id,
          passed: Number(isPassed),
          atMs,
          claim,
          unanswered: isUndecided ? attempts : 0,
          conclusive: Number(isConclusive),
        },
      );
      this.#tables.setMark(id, row, slot, isPassed || isUndecided ? claim : MARKS.disproved);
    });
    return true;
  }

  /** Call it in the transaction that has applied a holder's entries: listing a file again does not undo a failure. */
  keepFailures({ id, slot }: Slot): void {
    for (const audit of this.#openAt({ id, slot })) {
      const claim = markAt(audit.pattern, slot);
      if (audit.unanswered > 0 || !isClaim(claim) || !isAuditable(audit, slot)) continue;
      const update = `UPDATE audits SET claim = :claim WHERE ${OF_HOLDER} AND file = :file`;
      this.#tables.run(update, { id, slot, file: audit.id, claim });
      this.#tables.setMark(id, audit, slot, MARKS.disproved);
    }
  }

  failed(id: number): ReadonlyMap<number, readonly string[]> {
    const failed = this.#open(id).filter(
      (audit) => markAt(audit.pattern, audit.slot) === MARKS.disproved && isAuditable(audit, audit.slot),
    );
    const bySlot = Map.groupBy(failed, ({ slot }) => slot);
    return new Map([...bySlot].map(([slot, audits]) => [slot, audits.map(({ hash }) => hash).sort()]));
  }

  counts(id: number, validSinceMs: number): readonly AuditCounts[] {
    const confirmed = "a.passed AND substr(f.pattern, a.slot + 1, 1) IN ('v', 'c')";
    return this.#tables
      .all<{ slot: number; files: number; bytes: number; lastMs: number }>(
        `SELECT a.slot, total(${confirmed}) AS files, total(f.size * (${confirmed})) AS bytes, max(a.at_ms) AS lastMs
         FROM audits a JOIN files f ON f.id = a.file WHERE a.collection = :id AND a.at_ms >= :validSinceMs GROUP BY a.slot`,
        { id, validSinceMs },
      )
      .map(({ slot, files, bytes, lastMs }) => ({ slot, confirmed: { files, bytes }, lastMs }));
  }

  /** A failure gets this old only if the audit cannot be repeated. Nothing else could clear it then. */
  #expire({ id, slot }: Slot, validSinceMs: number): void {
    this.#tables.transaction(() => {
      const passed = `DELETE FROM audits WHERE ${OF_HOLDER} AND passed AND at_ms < :validSinceMs`;
      this.#tables.run(passed, { id, slot, validSinceMs });
      for (const audit of this.#openAt({ id, slot })) if (audit.atMs < validSinceMs) this.#forget(id, audit);
    });
  }

  #forget(id: number, audit: OpenAudit): void {
    const { slot } = audit;
    this.#tables.run(`DELETE FROM audits WHERE ${OF_HOLDER} AND file = :file`, { id, slot, file: audit.id });
    if (markAt(audit.pattern, slot) === MARKS.disproved) this.#tables.setMark(id, audit, slot, audit.claim);
  }

  #openAt({ id, slot }: Slot): readonly OpenAudit[] {
    return this.#open(id).filter((audit) => audit.slot === slot);
  }

  /** The oldest first. */
  #open(id: number): readonly OpenAudit[] {
    return this.#tables.all(
      `SELECT f.id, lower(hex(hash)) AS hash, size, pattern, verified_ms AS verifiedMs, slot, claim, unanswered,
         conclusive, at_ms AS atMs
       FROM audits a JOIN files f ON f.id = a.file WHERE a.collection = :id AND NOT passed ORDER BY at_ms`,
      { id },
    );
  }
}
