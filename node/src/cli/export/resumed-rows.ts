/**
 * Reads an export from a node, and continues after its last row whenever it is interrupted. An interruption is a restart
 * of the node, or a withdrawal or stricter rule, at which the node ends all exports of the collection.
 */
import { setTimeout as delay } from "node:timers/promises";
import type { ExportRow } from "../../archive/services/export-service.ts";
import { ArchiveError } from "../../client/errors.ts";
import { messageOf } from "../../contract/coded-error.ts";
import type { OperationInput, OperationName, OperationResult } from "../../features/operations.ts";
import type { EndRow } from "../../features/read/exports/json-lines.ts";
import { OperationError } from "../../operations/errors.ts";
import type { ArchiveIo } from "../archive-command.ts";
import { warn } from "../command-io.ts";

export type Range = OperationInput<"export-range">;

export interface Part {
  readonly text: string;
  readonly rows: readonly ExportRow[];
}

const PAUSE_MS = 500;
const MAX_ABSENCE_MS = 10 * 60_000;
/** Of a node that answers, without any progress in between. */
const MAX_FAILURES = 20;

/** Unlike `io.call`, it never opens the data folder, whose lock a starting node needs. */
async function callNode<N extends OperationName>(
  io: ArchiveIo,
  name: N,
  input: OperationInput<N>,
): Promise<OperationResult<N>> {
  io.signal.throwIfAborted();
  const response = await io.callIfRunning(name, input);
  if (response === undefined) throw new OperationError("NEEDS_NODE", {});
  return response.result;
}

/** The rows of an open export. @returns its last line */
export async function* partsUntilEnd(io: ArchiveIo, id: string): AsyncGenerator<Part, EndRow> {
  let end: EndRow | undefined;
  for (let text = await callNode(io, "export-read", { id }); text !== null; ) {
    const lines = text.split("\n").slice(0, -1);
    const rows = lines.map((line) => JSON.parse(line) as ExportRow | EndRow);
    if (rows.at(-1)?.kind === "end") {
      end = rows.pop() as EndRow;
      text = text.slice(0, -`${lines.at(-1)}\n`.length);
    }
    if (rows.length > 0) yield { text, rows: rows as ExportRow[] };
    // This last call only closes the report.
    text = await callNode(io, "export-read", { id }).catch((error) => (end ? null : Promise.reject(error)));
  }
  if (end === undefined) throw new OperationError("REFUSED", { message: "the export has no last line" });
  return end;
}

/** A node that is stopping reports this too. */
export const failureOf = ({ problems }: EndRow) => problems.find(({ code }) => code === "failed");

/** Decides whether to try again after an interruption, and waits. */
export class Retries {
  readonly #signal: AbortSignal;
  #failures = 0;
  #absentSinceMs: number | undefined;
  #hasWarned = false;

  hasRetried = false;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  noteProgress(): void {
    this.#failures = 0;
    this.#hasWarned = false;
  }

  /** Opens the export again. */
  async open(io: ArchiveIo, range: Range): Promise<string> {
    const id = await callNode(io, "export-range", range);
    this.#absentSinceMs = undefined;
    return id;
  }

  async mayRetry(cause: unknown): Promise<boolean> {
    this.#signal.throwIfAborted();
    if (!this.#hasWarned) warn(`archive-node: the export was interrupted, resuming (${messageOf(cause)})`);
    this.#hasWarned = true;
    this.#absentSinceMs ??= Date.now();
    if (!isAbsence(cause)) this.#failures += 1;
    if (this.#failures > MAX_FAILURES || Date.now() - this.#absentSinceMs > MAX_ABSENCE_MS) return false;
    this.hasRetried = true;
    await delay(PAUSE_MS, undefined, { signal: this.#signal });
    return true;
  }
}

function isAbsence(error: unknown): boolean {
  if (error instanceof ArchiveError) return error.code === "unreachable" || (error.status ?? 0) > 500;
  return error instanceof OperationError && (error.code === "NEEDS_NODE" || error.code === "NOT_ANSWERING");
}

/** @param firstId - of the export that is open @returns the last line of the last attempt */
export async function* resumedRows(
  io: ArchiveIo,
  firstId: string,
  range: Range,
  retries: Retries,
): AsyncGenerator<Part, EndRow> {
  let rest = range;
  // The rows of earlier releases have no cursor.
  let canResume = true;
  for (let id: string | undefined = firstId; ; id = undefined) {
    try {
      const parts = partsUntilEnd(io, id ?? (await retries.open(io, rest)));
      let next = await parts.next();
      for (; next.done !== true; next = await parts.next()) {
        const after = next.value.rows.at(-1)?.cursor;
        if (after === undefined) canResume = false;
        else rest = { ...range, after };
        retries.noteProgress();
        yield next.value;
      }
      const failure = failureOf(next.value);
      if (!(failure && canResume && (await retries.mayRetry(failure.detail)))) return next.value;
    } catch (error) {
      if (!(canResume && (await retries.mayRetry(error)))) throw error;
    }
  }
}
