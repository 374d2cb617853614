/**
 * The rules that a mirror had before its owner deleted the collection, or its holder deleted the mirror. They decide which
 * other collections may copy its files.
 */
import Type, { type Static } from "typebox";
import {
  CLOSED_RULES,
  type CollectionRules,
  CollectionRulesSchema,
} from "../../contract/collections/collection-rules.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import { type MirrorState, type MirrorStates, rulesInForce } from "./mirror-states.ts";

const LastRulesSchema = Type.Object({
  owner: Type.String(),
  collection: Type.String(),
  /** All that were in force. */
  rules: CollectionRulesSchema,
  /** Those that the holder had added. */
  localRules: Type.Optional(CollectionRulesSchema),
});
type LastRules = Readonly<Static<typeof LastRulesSchema>>;
type Edits = Pick<EditService, "get">;

const LAST_RULES = "mirror-last-rules";
/** Only read. For a mirror with such a value, releases without causes would mistake takedowns for deletions. */
const DELETED_MIRROR = "deleted-mirror";
const isLastRules = lazyValidator(LastRulesSchema);
/** Longer rules might not fit into a journal line, and are stored as closed ones. */
const MAX_RULE_CHARS = 16 * 1024;

export async function lastMirrorRules(edits: Edits, name: string): Promise<LastRules | undefined> {
  const { value } = (await edits.get(LAST_RULES, name)) ?? (await edits.get(DELETED_MIRROR, name)) ?? {};
  return isLastRules(value) ? value : undefined;
}

/** The edit to store with the deletion of a mirror. */
export async function lastRulesEdit(edits: Edits, name: string, state: MirrorState): Promise<NewEdit> {
  const { owner, collection, localRules } = state;
  const short = (one: CollectionRules) => (JSON.stringify(one).length > MAX_RULE_CHARS ? CLOSED_RULES : one);
  const rules = (await lastMirrorRules(edits, name))?.rules ?? short(rulesInForce(state, undefined));
  return internalEdit(LAST_RULES, name, {
    owner,
    collection,
    rules,
    ...(localRules && { localRules: short(localRules) }),
  });
}

/** Call it before the rules of a new record apply, because those of a deletion close the mirror. @throws {StorageError} */
export async function followDeletion(
  { edits, mirrorStates }: { edits: Pick<EditService, "get" | "write">; mirrorStates: Pick<MirrorStates, "all"> },
  name: string,
  isDeleted: boolean,
): Promise<void> {
  const state = mirrorStates.all.get(name);
  if (state === undefined || isDeleted === ((await edits.get(LAST_RULES, name)) !== undefined)) return;
  await edits.write(isDeleted ? await lastRulesEdit(edits, name, state) : internalEdit(LAST_RULES, name, null));
}
