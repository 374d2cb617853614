/** What the operations that delete files and collections need to offer the trash. */
import Type from "typebox";
import type { EffectNote } from "../../../model/collections/effects.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Call, Previewed } from "../../../operations/operation.ts";
import { bytesNote, type ContentNeeds } from "../takedowns/content-effects.ts";

export const REMOVAL_FIELDS = {
  trash: Type.Optional(Type.Boolean({ description: "Hide it at once, and keep it in the trash for 30 days" })),
  erase: Type.Optional(
    Type.Boolean({ description: "Erase it at once, also from the trash. Only a backup or a mirror can give it back" }),
  ),
};

interface RemovalFields {
  readonly trash?: boolean | undefined;
  readonly erase?: boolean | undefined;
}

/** Only `erase` erases. @throws {OperationError} if the fields contradict each other */
export function intoTrash({ trash, erase = false }: RemovalFields): boolean {
  if (trash === erase)
    throw new OperationError("REFUSED", { message: "choose either --trash or --erase (trash=true or erase=true)" });
  return !erase;
}

/** For a file, the choice is required, because the trash is no takedown. @throws {OperationError} */
export function fileIntoTrash(fields: RemovalFields): boolean {
  if (fields.trash !== undefined || fields.erase === true) return intoTrash(fields);
  const message =
    "nothing was withdrawn: add --trash (trash=true) to keep the file restorable for 30 days, " +
    "or --erase (erase=true) to take it down for good, also at mirrors";
  throw new OperationError("REFUSED", { message });
}

const OF_ERASURE: readonly EffectNote["code"][] = [
  "bytes-erased",
  "erased-from-trash",
  "collection-deleted",
  "tags-deleted",
];

/** @param effects - of erasing it at once */
export function withTrash(effects: Previewed, trash: boolean): Previewed {
  if (!trash) return effects;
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
