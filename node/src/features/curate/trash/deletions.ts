/** What the operations that delete files and collections need to offer the trash. */
import Type from "typebox";
import type { EffectNote } from "../../../model/collections/effects.ts";
import type { Call, Previewed } from "../../../operations/operation.ts";
import { bytesNote, type ContentNeeds } from "../takedowns/content-effects.ts";

export const INTO_TRASH = Type.Boolean({
  description: "Hide it at once, and keep it in the trash for 30 days. Default: erase it at once, also from the trash",
});

const OF_ERASURE: readonly EffectNote["code"][] = [
  "bytes-erased",
  "erased-from-trash",
  "collection-deleted",
  "tags-deleted",
];

/** @param effects - of erasing it at once */
export function withTrash(effects: Previewed, trash: boolean | undefined): Previewed {
  if (trash !== true) return effects;
  const others = effects.notes?.filter(({ code }) => !OF_ERASURE.includes(code)) ?? [];
  return { ...effects, notes: [{ code: "kept-in-trash" }, ...others], canUndo: true };
}

/** It is hidden already, so only its bytes are lost. @returns `undefined` if it is in neither the trash nor the collection */
export async function erasureEffects(
  { blobs, backups }: Pick<ContentNeeds, "blobs" | "backups">,
  collection: string,
  hash: string,
  call: Call,
): Promise<Previewed | undefined> {
  const file =
    (await blobs.blob(collection, hash, call.signal, "trash")) ?? (await blobs.blob(collection, hash, call.signal));
  return file && { notes: [{ code: "erased-from-trash" }, bytesNote({ backups }, file, call)], canUndo: false };
}
