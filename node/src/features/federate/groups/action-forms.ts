/** The buttons of a group: the operation that each calls, and the question that comes first. Pure. */
import type { Review } from "../../curate/change-previews/pages.ts";

interface Action {
  readonly operation: string;
  /** @param key - of the task: a copy, a member, or a lost member and its adopter with a colon between them */
  readonly input: (name: string, key: string) => Readonly<Record<string, string | boolean>>;
  /** It is confirmed on a page that shows its effects. */
  readonly question: Review["question"] | undefined;
}

const action = <O extends string>(operation: O, input: Action["input"], question?: Action["question"]) => ({
  operation,
  input,
  question,
});

const ofGroup: Action["input"] = (name) => ({ name });
const ofCopy: Action["input"] = (name, mirror) => ({ name, mirror });
const ofMember: Action["input"] = (name, key) => {
  const [member = "", adopter] = key.split(":");
  return { name, member, ...(adopter && { adopter }) };
};
const removing: Action["input"] = (name, key) => ({ ...ofMember(name, key), remove: true });

export const GROUP_ACTIONS = {
  approve: action("group-approve", ofMember),
  unapprove: action("group-unapprove", ofMember, "unapprove"),
  "remove-member": action("group-remove-member", ofMember, "remove"),
  coordinator: action("group-coordinator", ofMember),
  free: action("group-free", ofCopy, "remove"),
  accept: action("group-accept", ofCopy),
  "cancel-handover": action("group-cancel-handover", (name, collection) => ({ name, collection })),
  adopt: action("group-adopt", ofMember, "adopt"),
  "adopt-and-remove": action("group-adopt", removing, "adopt"),
  confirm: action("group-confirm-adoption", ofMember, "confirmAdoption"),
  "confirm-and-remove": action("group-confirm-adoption", removing, "confirmAdoption"),
  yield: action("group-confirm-adoption", ofMember, "yield"),
  stay: action("group-stay", ofGroup),
  remove: action("group-remove", ofGroup, "remove"),
} satisfies Record<string, Action>;

export type GroupAction = keyof typeof GROUP_ACTIONS;
