/** Runs a command with `--dry-run`: its first change is replaced by the preview, and the command ends there. */

import { PREVIEW_SUFFIX } from "../contract/operation-calls.ts";
import type { Call, OperationName } from "../features/operations.ts";
import type { Effects } from "../model/collections/effects.ts";
import { OperationError } from "../operations/errors.ts";
import type { Io } from "./command-io.ts";

export const DRY_RUN = { "--dry-run": "Only show what it would do. Needs a running node." } as const;

/** What commands read before their change. No other operation is sent under its own name. */
export const LOOKUPS: ReadonlySet<OperationName> = new Set([
  "collection-show",
  "decision-list",
  "peer-list",
  "peer-list-all",
  "peer-self",
  "source-show",
  "group-show",
  "mirror-show",
]);

export type CallIfRunning = (name: never, input: never) => Promise<{ readonly result: unknown } | undefined>;

/** @param run - the command, which must reach the archive only through `call` */
export async function dryRun(run: (call: Call) => Promise<number>, send: CallIfRunning, io: Io): Promise<number> {
  const ask = async (name: string, input: unknown): Promise<unknown> => {
    const response = await send(name as never, input as never);
    if (response === undefined) throw new OperationError("NEEDS_NODE", {});
    return response.result;
  };
  const ended = Promise.withResolvers<number>();
  const call = (name: OperationName, input: unknown): Promise<unknown> => {
    if (LOOKUPS.has(name) || name.endsWith(PREVIEW_SUFFIX)) return ask(name, input);
    ended.resolve(ask(`${name}${PREVIEW_SUFFIX}`, input).then((effects) => show(effects as Effects, io)));
    // It never settles, so the command can neither report success nor go on to another change.
    return new Promise(() => undefined);
  };
  return Promise.race([ended.promise, run(call as Call)]);
}

async function show(effects: Effects, io: Io): Promise<number> {
  const { effectsText } = await import("../features/curate/change-previews/effect-items.ts");
  return io.show(effects, `${effectsText(effects)}\nThis was a dry run: nothing was changed.`);
}
