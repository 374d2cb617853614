/**
 * Asks the user before a command removes files that this archive has promised a peer to keep, or of which no other archive is
 * known to have a copy. The command's output then names such files.
 */

import type { Effects, RemovedCopies } from "../client/effects.ts";
import { lacksPreview } from "../contract/message-phrases.ts";
import { PREVIEW_SUFFIX } from "../contract/operation-calls.ts";
import type { Call, OperationName } from "../features/operations.ts";
import { OperationError } from "../operations/errors.ts";
import type { AnyOperation } from "../operations/operation.ts";
import type { Io } from "./command-io.ts";
import { type CallIfRunning, LOOKUPS } from "./dry-run.ts";
import { errorDocument } from "./exit-code.ts";
import { harmless } from "./printable.ts";
import { ask } from "./question.ts";

export const YES = { "--yes": "Do not ask in a terminal before promised or last copies are removed." } as const;

/**
 * The error codes of a wrong request. If the preview (a dry run) of a change fails with one of them, the change would fail too,
 * so the error is reported and the user is not asked to confirm.
 */
const WRONG_REQUEST: ReadonlySet<string> = new Set([
  "auth-required",
  "bad-request",
  "blob-unknown",
  "collection-read-only",
  "collection-unknown",
  "local-only",
  "not-found",
  "operation-refused",
  "role-too-low",
]);

/**
 * Wraps `call`, so that each change gets a dry run first. The user must confirm a change that may remove a file that this
 * archive has promised to keep, or the last known copy of a file.
 */
export function askingFirst(call: Call, send: CallIfRunning, askUser: typeof ask = ask): Call {
  return async (name, input): Promise<never> => {
    const change = () => call(name, input) as Promise<never>;
    if (LOOKUPS.has(name)) return change();
    const question = await questionBefore(name, input, send);
    if (question !== undefined && !/^y/i.test(await askUser(harmless(`${question} [y/N] `))))
      throw new OperationError("REFUSED", { message: "not confirmed; nothing was changed" });
    return change();
  };
}

async function questionBefore(name: OperationName, input: unknown, send: CallIfRunning): Promise<string | undefined> {
  const preview = await send(`${name}${PREVIEW_SUFFIX}` as never, input as never).catch((error: Error) => ({ error }));
  if (preview !== undefined && "result" in preview) {
    const copies = (preview.result as Effects | undefined)?.removedCopies;
    return copies && `${await textOf(copies)}\nRemove them anyway?`;
  }
  if (preview !== undefined) {
    const { code, message } = (await errorDocument(preview.error)).error;
    // An operation without a preview removes no files, so no question is needed.
    if (lacksPreview(message)) return undefined;
    if (WRONG_REQUEST.has(code)) throw preview.error;
  }
  // The dry run gave no result, so the user is asked if the operation is declared as one that removes files. The kubectl plugin
  // does not include these declarations, so `mayRemove` fails there, and the user is always asked.
  if (!(await mayRemove(name, preview === undefined).catch(() => true))) return undefined;
  const reason = preview?.error.message ?? "the node is stopped";
  return `Could not check for promised and last copies: ${reason}\nContinue anyway?`;
}

async function mayRemove(name: OperationName, isStopped: boolean): Promise<boolean> {
  const { OPERATIONS } = await import("../features/operations.ts");
  // The name may be unknown, because `archive-node call` accepts any.
  const operation = OPERATIONS[name] as AnyOperation | undefined;
  // Only operations with `whenStopped` can run while the node is stopped. The others then fail, so they need no question.
  return operation?.removes !== undefined && !(isStopped && operation.whenStopped === undefined);
}

/**
 * Wraps a command's output, so that it names the removed files that were promised to a peer or were the last known copy. They
 * are printed as a warning, and added to JSON output as `removedCopies`.
 */
export function namingRemoved(io: Io, removed: () => RemovedCopies | undefined): Io {
  const show: Io["show"] = async (data, text, ...notes) => {
    const removedCopies = removed();
    if (removedCopies === undefined) return io.show(data, text, ...notes);
    const all = typeof data === "object" && data !== null ? { ...data, removedCopies } : data;
    return io.show(all, text, ...notes, `archive-node: warning: ${await textOf(removedCopies)}`);
  };
  return { ...io, show, say: (message, ...notes) => show({ message: message.trimEnd() }, message, ...notes) };
}

async function textOf(copies: RemovedCopies): Promise<string> {
  return (await import("../features/curate/change-previews/effect-items.ts")).removedCopiesText(copies);
}
