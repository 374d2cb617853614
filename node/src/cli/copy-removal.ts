/** Asks before a command removes promised or last copies, and names them in its result. */
import type { Effects, RemovedCopies } from "../client/effects.ts";
import { PREVIEW_SUFFIX } from "../contract/operation-calls.ts";
import type { Call } from "../features/operations.ts";
import { OperationError } from "../operations/errors.ts";
import type { Io } from "./command-io.ts";
import { type CallIfRunning, LOOKUPS } from "./dry-run.ts";
import { harmless } from "./printable.ts";
import { ask } from "./question.ts";

export const YES = { "--yes": "Do not ask in a terminal before promised or last copies are removed." } as const;

/** A `call` that previews each change, and makes it only with the user's consent if it removes such copies. */
export function askingFirst(call: Call, send: CallIfRunning, askUser: typeof ask = ask): Call {
  return async (name, input): Promise<never> => {
    const change = () => call(name, input) as Promise<never>;
    if (LOOKUPS.has(name)) return change();
    // Earlier releases and some operations have no preview. The change itself reports any other refusal.
    const preview = await send(`${name}${PREVIEW_SUFFIX}` as never, input as never).catch(() => undefined);
    const copies = (preview?.result as Effects | undefined)?.removedCopies;
    if (copies !== undefined) {
      const question = harmless(`${await textOf(copies)}\nRemove them anyway? [y/N] `);
      if (!/^y/i.test(await askUser(question)))
        throw new OperationError("REFUSED", { message: "not confirmed; nothing was changed" });
    }
    return change();
  };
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
