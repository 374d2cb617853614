/** What the recovery of a deleted collection or of withdrawn files would publish, and why these files were withdrawn. */
import type { FileName } from "../../archive/history/file-state.ts";
import type { EffectNote } from "../../contract/effects.ts";
import type { Call, Previewed } from "../../operations/operation.ts";
import type { FeatureOptions } from "../options.ts";
import { combined } from "../previews/content-effects.ts";
import { shownEffects } from "../previews/shown-effects.ts";

export type ReasonNeeds = Pick<FeatureOptions, "history" | "withdrawals">;

/** The notes that say why a file was withdrawn. A file that was only tidied up, without a reason, has none. */
export async function reasonNotes({ history, withdrawals }: ReasonNeeds, file: FileName): Promise<Previewed> {
  const { mayCopyElsewhere } = await history.state(file);
  const { reason, author, filename = file.hash } = (await withdrawals.reasons.of(file)) ?? {};
  const notes: EffectNote[] = mayCopyElsewhere ? [] : [{ code: "taken-down", subject: filename }];
  if (reason !== undefined) notes.push({ code: "withdrawn-for", subject: author ? `${reason} (${author})` : reason });
  return { notes, canUndo: true };
}

export async function recoveryEffects(
  needs: ReasonNeeds & Pick<FeatureOptions, "access" | "withdrawnPages">,
  { name: collection, files }: { readonly name: string; readonly files?: readonly string[] | undefined },
  { caller, signal }: Call,
): Promise<Previewed> {
  // The preview of a whole collection has no counts, because its last rules are known only once the backups and holders
  // have been asked.
  if (files === undefined)
    return { notes: [{ code: "collection-returns", subject: collection }, { code: "more-visible" }], canUndo: true };
  const entry = needs.access.manageable(caller, collection);
  const reasons: Previewed[] = [];
  for (const file of (await needs.history.states(collection, files, signal)).values())
    if (!file.isHeld) reasons.push(await reasonNotes(needs, { collection, hash: file.hash }));
  const hasUncounted = reasons.length > 0;
  return combined([...reasons, await shownEffects(needs, { before: entry, after: entry, hasUncounted }, signal)]);
}
