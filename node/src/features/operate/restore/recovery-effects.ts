/**
 * The preview for recovering a deleted collection or withdrawn files: what would become visible again, and why the files were
 * withdrawn.
 */
import type { FileName } from "../../../archive/history/file-state.ts";
import type { EffectNote } from "../../../model/collections/effects.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Call, Previewed } from "../../../operations/operation.ts";
import { shownEffects } from "../../curate/change-previews/shown-effects.ts";
import { combined } from "../../curate/takedowns/content-effects.ts";
import type { Services } from "../../services.ts";

export type ReasonNeeds = Pick<Services, "history" | "withdrawals">;

/**
 * The notes for a preview that say why a file was withdrawn: that it was a takedown, and the reason that was given. There are
 * no notes for a file that was deleted only to tidy up, without a reason.
 */
export async function reasonNotes({ history, withdrawals }: ReasonNeeds, file: FileName): Promise<Previewed> {
  const { mayCopyElsewhere } = await history.state(file);
  const { reason, author, filename = file.hash } = (await withdrawals.reasons.of(file)) ?? {};
  const notes: EffectNote[] = mayCopyElsewhere ? [] : [{ code: "taken-down", subject: filename }];
  if (reason !== undefined) notes.push({ code: "withdrawn-for", subject: author ? `${reason} (${author})` : reason });
  return { notes, canUndo: true };
}

export type ErasedNeeds = Pick<Services, "history" | "erasureStore">;

/**
 * Refuses to recover a file from which a page was erased. An erasure replaces the file with a copy that lacks the page, so
 * the recovered file would only be erased again. The recovery is allowed if that copy is lost, because the file is then
 * needed for its other captures.
 *
 * @throws {OperationError} `REFUSED`
 */
export async function checkNotErased(
  { history, erasureStore }: ErasedNeeds,
  { name: collection, files = [] }: { readonly name: string; readonly files?: readonly string[] | undefined },
): Promise<void> {
  for (const hash of files) {
    const chain = erasureStore.chainOf({ collection, hash });
    const id = chain[0]?.erasures.find((one) => erasureStore.isActive({ collection, id: one }));
    if (id === undefined || (await history.state({ collection, hash })).isHeld) continue;
    const copy = chain.at(-1)?.copy;
    if (copy !== undefined && !(await history.state({ collection, hash: copy })).isShown) continue;
    const rest = copy === undefined ? "It had no other capture" : `Its other captures are in the file ${copy}`;
    const message = `the file ${hash} has a page that was erased. ${rest}. To get the page back, first restore its withdrawal ${id}`;
    throw new OperationError("REFUSED", { message });
  }
}

export async function recoveryEffects(
  needs: ReasonNeeds & ErasedNeeds & Pick<Services, "access" | "withdrawnPages">,
  { name: collection, files }: { readonly name: string; readonly files?: readonly string[] | undefined },
  { caller, signal }: Call,
): Promise<Previewed> {
  // For a whole collection, the preview does not count the captures that would become visible. That depends on the
  // collection's last rules, which are known only after the backups and holders have been asked.
  if (files === undefined)
    return { notes: [{ code: "collection-returns", subject: collection }, { code: "more-visible" }], canUndo: true };
  const entry = needs.access.manageable(caller, collection);
  await checkNotErased(needs, { name: collection, files });
  const reasons: Previewed[] = [];
  for (const file of (await needs.history.states(collection, files, signal)).values())
    if (!file.isHeld) reasons.push(await reasonNotes(needs, { collection, hash: file.hash }));
  const hasUncounted = reasons.length > 0;
  return combined([...reasons, await shownEffects(needs, { before: entry, after: entry, hasUncounted }, signal)]);
}
