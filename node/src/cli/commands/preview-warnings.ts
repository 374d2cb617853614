/**
 * Before a command makes a change, asks the node for a preview of it and prints the most important warnings. So users see them
 * even if they have not tried the command with `--dry-run`.
 */

import { PREVIEW_SUFFIX } from "../../contract/operation-calls.ts";
import type { Call, OperationName } from "../../features/operations.ts";
import type { EffectNote, Effects } from "../../model/collections/effects.ts";
import { warn } from "../command-io.ts";

/**
 * Asks the node what an operation would do, and returns the notes of that preview. Returns none if the preview fails,
 * because the real call that follows reports a refusal.
 */
async function notesOf(call: Call, name: OperationName, input: object): Promise<readonly EffectNote[]> {
  const preview: unknown = await call(`${name}${PREVIEW_SUFFIX}` as never, input as never).catch(() => undefined);
  return (preview as Effects | undefined)?.notes ?? [];
}

/**
 * Before collections are handed over to another archive, warns about each one whose site records (the descriptions and crawl
 * settings of its websites) may not reach the new owner in full.
 */
export async function warnOfLostSites(
  call: Call,
  name: "group-hand-over" | "group-leave",
  input: object,
): Promise<void> {
  const losses = (await notesOf(call, name, input)).filter(({ code }) => code.startsWith("site-"));
  for (const collection of new Set(losses.map(({ subject = "" }) => subject)))
    warn(
      `The new owner may get only a part of the site records. Send it an export: archive-node site export --collection ${collection}`,
    );
}

/** Says which of the files that are about to be recovered were taken down, and why. */
export async function warnOfTakedowns(call: Call, name: string, files: readonly string[]): Promise<void> {
  for (const { code, subject } of await notesOf(call, "collection-recover", { name, files })) {
    if (code === "taken-down") warn(`The file ${subject} was taken down. Recovering it ends that takedown.`);
    if (code === "withdrawn-for") warn(`Reason for the withdrawal: ${subject}`);
  }
}
