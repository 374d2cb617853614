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
  /** The last line, which `text` and `rows` leave out. */
  readonly end: EndRow | undefined;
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

/** The rows of an open export, and at last its `end`. */
export async function* partsUntilEnd(io: ArchiveIo, id: string): AsyncGenerator<Part, void> {
  for (;;) {
    const text = await callNode(io, "export-read", { id });
    if (text === null) throw new OperationError("REFUSED", { message: "the export has no last line" });
    const lines = text.split("\n").slice(0, -1);
    const parsed = lines.map((line) => JSON.parse(line) as ExportRow | EndRow);
    const [rows, end] = [parsed.filter((row) => row.kind !== "end"), parsed.find((row) => row.kind === "end")];
    yield { text: end === undefined ? text : text.slice(0, -`${lines.at(-1)}\n`.length), rows, end };
    if (end !== undefined) break;
  }
  // This only closes the report.
  await callNode(io, "export-read", { id }).catch(() => undefined);
}

/** A node that is stopping reports a failure too. @throws {OperationError} */
export function refuseFailed(end: EndRow | undefined): void {
  const failure = end?.problems.find(({ code }) => code === "failed");
  if (failure !== undefined) throw new OperationError("REFUSED", { message: failure.detail });
}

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

  noteRows(count: number): void {
    if (count === 0) return;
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

/**
 * @param firstId - of the export that is open
 * @returns parts, of which the last has an `end`. That reports a failure if the node could not get past it
 */
export async function* resumedRows(
  io: ArchiveIo,
  firstId: string,
  range: Range,
  retries: Retries,
): AsyncGenerator<Part, void> {
  let last: ExportRow | undefined;
  for (let id: string | undefined = firstId; ; id = undefined) {
    let end: EndRow | undefined;
    try {
      id ??= await retries.open(io, restOf(range, last));
      for await (const part of partsUntilEnd(io, id)) {
        last = part.rows.at(-1) ?? last;
        ({ end } = part);
        retries.noteRows(part.rows.length);
        yield part;
      }
      refuseFailed(end);
    } catch (error) {
      if (await retries.mayRetry(error)) continue;
      if (end === undefined) throw error;
    }
    return;
  }
}

const restOf = (range: Range, last: ExportRow | undefined): Range =>
  last?.cursor === undefined ? range : { ...range, after: last.cursor };
