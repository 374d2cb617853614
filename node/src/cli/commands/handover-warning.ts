/** Warns when a new owner would get only a part of a list of sites. */
import type { Effects } from "../../contract/effects.ts";
import { PREVIEW_SUFFIX } from "../../contract/operation-calls.ts";
import type { Call } from "../../features/operations.ts";
import { warn } from "../command-io.ts";

export async function warnOfLostSites(
  call: Call,
  name: "group-hand-over" | "group-leave",
  input: object,
): Promise<void> {
  // A failed preview is ignored: the change itself reports a refusal, and an earlier release may have no preview.
  const preview: unknown = await call(`${name}${PREVIEW_SUFFIX}` as never, input as never).catch(() => undefined);
  const notes = (preview as Effects | undefined)?.notes ?? [];
  const losses = notes.filter(({ code }) => code.startsWith("site-"));
  for (const collection of new Set(losses.map(({ subject = "" }) => subject)))
    warn(
      `The new owner may get only a part of the site records. Send it an export: archive-node site export --collection ${collection}`,
    );
}
