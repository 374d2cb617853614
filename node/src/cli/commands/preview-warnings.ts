/** Prints the most important notes of a change's preview before the change itself, for users who make no dry run. */
import type { EffectNote, Effects } from "../../contract/effects.ts";
import { PREVIEW_SUFFIX } from "../../contract/operation-calls.ts";
import type { Call, OperationName } from "../../features/operations.ts";
import { warn } from "../command-io.ts";

/** A failed preview is ignored: the change itself reports a refusal, and an earlier release may have no preview. */
async function notesOf(call: Call, name: OperationName, input: object): Promise<readonly EffectNote[]> {
  const preview: unknown = await call(`${name}${PREVIEW_SUFFIX}` as never, input as never).catch(() => undefined);
  return (preview as Effects | undefined)?.notes ?? [];
}

/** Warns when a new owner would get only a part of a list of sites. */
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
