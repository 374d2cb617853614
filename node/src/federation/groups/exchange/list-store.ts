/** Stores the list of each group in the journal, under the group's local name. */
import Type from "typebox";
import type { EditService } from "../../../archive/edits/edits.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { GroupNoticeSchema, SignedGroupListSchema } from "../../../protocol/group-list.ts";
import { CachedDocuments, type DocumentFormat, SELF, wholeFormat } from "../../documents/document-store.ts";
import type { GroupLists, HeldList } from "../interfaces.ts";

const isHeld = lazyValidator(
  Type.Object({ signed: SignedGroupListSchema, removedBy: Type.Optional(GroupNoticeSchema) }),
);

const WHOLE = wholeFormat<HeldList>("group-list", isHeld);
const FORMAT: DocumentFormat<HeldList, HeldList> = {
  ...WHOLE,
  write: ({ signed, removedBy }, split) => WHOLE.write({ signed, removedBy }, split),
  read: (stored, before) => {
    const held = WHOLE.read(stored, before);
    if (held === undefined) return undefined;
    return before?.signed.sig === held.signed.sig && before.removedBy?.sig === held.removedBy?.sig ? before : held;
  },
};

export interface ListStore extends GroupLists {
  /** By local name. */
  readonly all: () => readonly (readonly [string, HeldList])[];
}

/** @param edits - have cached the kind `group-list`, or their archive has not started */
export function listStore(edits: Pick<EditService, "write" | "cached">): ListStore {
  const documents = new CachedDocuments(edits, FORMAT);
  const prefix = `${SELF}/`;
  return {
    get: (group) => documents.all.get(prefix + group),
    all: () => Array.from(documents.all, ([key, held]) => [key.slice(prefix.length), held]),
    save: (group, held, ...others) => edits.write(...documents.editsOf(prefix + group, held), ...others),
    remove: (group, ...others) => edits.write(...documents.editsOf(prefix + group, undefined), ...others),
    onChange: documents.onChange,
  };
}
