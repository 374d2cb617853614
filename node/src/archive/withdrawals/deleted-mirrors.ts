/**
 * Remembers what a deleted mirror restricted. Its files are erased by withdrawals, but a holder that deletes its copy
 * decides nothing about the content, so these withdrawals must not keep the files out of a later mirror.
 */
import Type, { type Static } from "typebox";
import { CLOSED_RULES, type CollectionRules, CollectionRulesSchema } from "../../contract/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { HoldingQueries } from "../archive.ts";
import { type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import { isFreed } from "./freed-copies.ts";

const DeletedMirrorSchema = Type.Object({
  owner: Type.String(),
  collection: Type.String(),
  /** All that were in force. */
  rules: CollectionRulesSchema,
  /** Those that the holder had added. */
  localRules: Type.Optional(CollectionRulesSchema),
});
type DeletedMirror = Readonly<Static<typeof DeletedMirrorSchema>>;

/** The key is the name of the mirror, or the name and the hash of a file that was withdrawn before the deletion. */
const DELETED_MIRROR = "deleted-mirror";
const isDeletedMirror = lazyValidator(DeletedMirrorSchema);
/** Longer rules might not fit into a journal line, and are stored as closed ones. */
const MAX_RULE_CHARS = 16 * 1024;

/** Call it before the deletion. @returns the edit to store together with the deletion @throws {StorageError} */
export async function prepareMirrorDeletion(
  { edits, holdings }: { edits: Pick<EditService, "get" | "write">; holdings: Pick<HoldingQueries, "inventory"> },
  name: string,
  {
    owner,
    collection,
    rules,
    localRules,
  }: Omit<DeletedMirror, "localRules"> & { localRules: CollectionRules | undefined },
  signal: AbortSignal,
): Promise<NewEdit> {
  for (let page = { through: 0, more: true }; page.more; ) {
    const { withdrawn, through, more } = await holdings.inventory(name, page.through, signal);
    for (const hash of withdrawn) {
      if ((await isFreed(edits, { collection: name, hash })) !== true)
        await edits.write(internalEdit(DELETED_MIRROR, `${name}/${hash}`, true));
    }
    page = { through, more };
  }
  const short = (one: CollectionRules) => (JSON.stringify(one).length > MAX_RULE_CHARS ? CLOSED_RULES : one);
  const value = { owner, collection, rules: short(rules), ...(localRules && { localRules: short(localRules) }) };
  return internalEdit(DELETED_MIRROR, name, value);
}

/**
 * The rules that `target` needs to get a file that went with the mirror `name`. A mirror of the same collection gets the
 * owner's present rules from its record.
 *
 * @returns `undefined` if the file was withdrawn for another reason, or the target is not a mirror
 */
export async function rulesOfDeletedCopy(
  edits: Pick<EditService, "get" | "presentId">,
  { name, hash }: { readonly name: string; readonly hash: string },
  { mirror }: CollectionConfig,
  signal: AbortSignal,
): Promise<readonly CollectionRules[] | undefined> {
  if (mirror === undefined) return undefined;
  const deleted = (await edits.get(DELETED_MIRROR, name, signal))?.value;
  if (!isDeletedMirror(deleted) || (await edits.get(DELETED_MIRROR, `${name}/${hash}`, signal)) !== undefined)
    return undefined;
  const isSame =
    edits.presentId(deleted.owner) === edits.presentId(mirror.owner) && deleted.collection === mirror.collection;
  return [deleted.localRules ?? [], isSame ? [] : deleted.rules].flat();
}
