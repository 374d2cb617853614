/** Implements the calls of the store. */

import type { DatabaseSync } from "node:sqlite";
import { isSha256Hex } from "../../../contract/cryptography/sha256-hex.ts";
import { copiesOf, countCopies, isAtRisk, MARKS } from "../counting.ts";
import { AuditRecords } from "./audit-records.ts";
import type { CopyMapCalls, FilesInput, PatternFile } from "./calls.ts";
import { HolderLists } from "./holder-lists.ts";
import { OwnList } from "./own-list.ts";
import { Tables } from "./tables.ts";

export function copyMapQueries(database: DatabaseSync): CopyMapCalls {
  const tables = new Tables(database);
  const own = new OwnList(tables);
  const audits = new AuditRecords(tables);
  const lists = new HolderLists(tables, audits);
  return {
    load: (names) =>
      keepCollections(tables, names).map(({ id, name, cursor }) => ({
        collection: name,
        cursor: cursor ?? undefined,
        end: own.begin(id),
        holders: lists.holders(id),
      })),
    applyOwn: (input) => own.apply(input),
    setDamaged: (input) => own.setDamaged(input),
    setVerified: (input) => own.setVerified(input),
    expire: (input) => own.expire(input),
    oldestVerification: () => own.oldestVerification(),
    ownPage: (input) => own.page(input),
    ownFiles: (input) => own.files(input),
    ownTotal: (input) => own.total(input),
    due: (input) => own.due(input),
    reset: ({ collection, peer }) =>
      peer === undefined ? own.reset(tables.idOf(collection)) : lists.clear({ collection, peer }, MARKS.gone),
    drop: (input) => lists.clear(input, MARKS.none),
    applyPage: (input) => lists.apply(input),
    auditSample: (input) => {
      const holder = lists.find(input);
      return holder === undefined ? [] : audits.sample(holder, input);
    },
    recordAudit: (input) => {
      const holder = lists.find(input);
      return holder !== undefined && audits.record(holder, input);
    },
    failedAudits: ({ collection }) => audits.failed(tables.idOf(collection)),
    find: ({ collection, hashes }) => tables.find(tables.idOf(collection), hashes),
    patterns: ({ collection }) => tables.groups(tables.idOf(collection)),
    count: ({ collection, rule, validSinceMs }) => {
      const id = tables.idOf(collection);
      return { ...countCopies(tables.groups(id), rule), ...own.times(id), audits: audits.counts(id, validSinceMs) };
    },
    files: (input) => (input.onlyAtRisk ? filesAtRisk : allFiles)(tables, input),
  };
}

interface CollectionRow {
  readonly id: number;
  readonly name: string;
  readonly cursor: string | null;
}

function keepCollections(tables: Tables, names: readonly string[]): readonly CollectionRow[] {
  const stored = () => tables.all<CollectionRow>("SELECT id, name, cursor FROM collections");
  const removed = new Map(stored().map(({ name, id }) => [name, id]));
  tables.transaction(() => {
    for (const name of names)
      if (!removed.delete(name)) tables.run("INSERT INTO collections (name) VALUES (:name)", { name });
    for (const id of removed.values()) {
      for (const table of ["audits", "patterns", "files", "holders"])
        tables.run(`DELETE FROM ${table} WHERE collection = :id`, { id });
      tables.run("DELETE FROM collections WHERE id = :id", { id });
    }
  });
  return stored();
}

type FilesPage = ReturnType<CopyMapCalls["files"]>;

/** In the order of the hashes, which changing counts do not disturb. */
function allFiles(tables: Tables, { collection, rule, after = "", limit }: FilesInput): FilesPage {
  const rows = tables.all<PatternFile>(
    `SELECT lower(hex(hash)) AS hash, size, pattern FROM files WHERE collection = :id AND files.hash > unhex(:after)
     ORDER BY files.hash LIMIT :limit`,
    { id: tables.idOf(collection), after: isSha256Hex(after) ? after : "", limit: limit + 1 },
  );
  const files = rows.slice(0, limit).filter(({ pattern }) => copiesOf(pattern, rule) !== undefined);
  return { files, next: rows.length > limit ? rows[limit - 1]?.hash : undefined };
}

/** The number of copies, the pattern and the row of the last file of a page. */
const FILES_CURSOR = /^([0-9]{3}[a-z-]{1,200})\.([0-9]{1,15})$/;

function filesAtRisk(tables: Tables, input: FilesInput): FilesPage {
  const { rule, limit } = input;
  const collection = tables.idOf(input.collection);
  const [, afterKey = "", afterId = "0"] = FILES_CURSOR.exec(input.after ?? "") ?? [];
  const keys = tables.groups(collection).flatMap(({ pattern }) => {
    const copies = copiesOf(pattern, rule);
    if (copies === undefined || !isAtRisk(copies, rule)) return [];
    return String(copies.verified).padStart(3, "0") + pattern;
  });
  const rows: (PatternFile & { readonly cursor: string })[] = [];
  for (const key of keys.filter((one) => one >= afterKey).sort()) {
    rows.push(
      ...tables.all<(typeof rows)[number]>(
        `SELECT lower(hex(hash)) AS hash, size, pattern, :key || '.' || id AS cursor FROM files
         WHERE collection = :collection AND pattern = :pattern AND id > :id ORDER BY id LIMIT :limit`,
        {
          collection,
          key,
          pattern: key.slice(3),
          id: key === afterKey ? Number(afterId) : 0,
          limit: limit + 1 - rows.length,
        },
      ),
    );
    if (rows.length > limit) break;
  }
  return { files: rows.slice(0, limit), next: rows.length > limit ? rows[limit - 1]?.cursor : undefined };
}
