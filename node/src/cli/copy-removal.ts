/** Asks before a command removes promised or last copies, and names them in its result. */
import type { Effects, RemovedCopies } from "../client/effects.ts";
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

/** If the preview fails with one of these codes, the change would fail too, so the user is not asked. */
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

/** Wraps `call`, so that each change is previewed first. If it may remove promised or last copies, the user is asked. */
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
    // Two cases are recognised by their messages, because they have no codes. An operation without a preview removes
    // nothing. An earlier release may not know the preview of a removal at all.
    if (message.includes("has no preview")) return undefined;
    if (WRONG_REQUEST.has(code) && !message.includes("no such operation")) throw preview.error;
  }
  // The kubectl plugin does not bundle the operations, so `mayRemove` fails there, and the user is asked.
  if (!(await mayRemove(name, preview === undefined).catch(() => true))) return undefined;
  const reason = preview?.error.message ?? "the node is stopped";
  return `Could not check for promised and last copies: ${reason}\nContinue anyway?`;
}

async function mayRemove(name: OperationName, isStopped: boolean): Promise<boolean> {
  const { OPERATIONS } = await import("../features/operations.ts");
  // The name may be unknown, because `archive-node call` accepts any.
  const operation = OPERATIONS[name] as AnyOperation | undefined;
  // On a stopped node, an operation without `whenStopped` needs no question, because it fails anyway.
  return operation?.removes !== undefined && !(isStopped && operation.whenStopped === undefined);
}

/** Adds the removed copies to what a command prints: as a warning, and to a JSON object as `removedCopies`. */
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
  return (await import("../features/previews/effect-items.ts")).removedCopiesText(copies);
}
