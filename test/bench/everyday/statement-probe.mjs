/**
 * Preloaded into a node whose jobs are profiled. After each SQL statement, it notes what the thread has read and written since the
 * one before, and appends the sums to a file. Each note itself adds a few bytes to the job's total.
 */
import { appendFileSync, openSync, readSync } from "node:fs";
import { DatabaseSync, StatementSync } from "node:sqlite";

const FILE = new URL(import.meta.url).searchParams.get("file");
const SAVE_MS = 10;
const ROWS_PER_NOTE = 32;

const counters = openSync("/proc/thread-self/io", "r");
/** Fits the lines `rchar` and `wchar`. */
const text = Buffer.alloc(40);
const sums = new Map();
let last = { read: 0, written: 0 };

function note(sql) {
  const length = readSync(counters, text, 0, text.length, 0);
  const [read, written] = text.toString("latin1", 0, length).match(/\d+/g).map(Number);
  if (sums.size === 0) setTimeout(save, SAVE_MS).unref();
  const sum = sums.get(sql) ?? { sql, read: 0, written: 0, calls: 0 };
  sums.set(sql, {
    sql,
    read: sum.read + read - last.read,
    written: sum.written + written - last.written,
    calls: sum.calls + 1,
  });
  last = { read: read + length, written };
}

function save() {
  const costly = [...sums.values()].filter(({ read, written }) => read + written >= 4_096);
  const lines = costly.map((sum) => `${JSON.stringify(sum)}\n`).join("");
  sums.clear();
  if (lines !== "") appendFileSync(FILE, lines);
  last.written += Buffer.byteLength(lines);
}

function watch(prototype, method, sqlOf) {
  const original = prototype[method];
  prototype[method] = function (...values) {
    const result = original.apply(this, values);
    note(sqlOf(this, values));
    return result;
  };
}

watch(DatabaseSync.prototype, "exec", (_database, [sql]) => sql);
for (const method of ["run", "get", "all"]) watch(StatementSync.prototype, method, ({ sourceSQL }) => sourceSQL);

const { iterate } = StatementSync.prototype;
StatementSync.prototype.iterate = function* (...values) {
  const sql = this.sourceSQL;
  let rows = 0;
  try {
    for (const row of iterate.apply(this, values)) {
      if (rows++ % ROWS_PER_NOTE === 0) note(sql);
      yield row;
    }
  } finally {
    note(sql);
  }
};
