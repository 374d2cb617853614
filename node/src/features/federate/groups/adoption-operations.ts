/** The operations that give the collections of a lost member a new owner. Their services write the audit log. */
import Type from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { list } from "../../../contract/schemas/schema-fields.ts";
import type { EffectNote } from "../../../model/collections/effects.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith, type Previewed } from "../../../operations/operation.ts";
import { Named } from "../../../operations/setting-operations.ts";
import type { Services } from "../../services.ts";

type Needs = Pick<Services, "groups">;
const operation = operationsWith<Needs>();

const PATH = "/api/v1/groups/:name/members/:member";
const OfLostMember = Type.Object({
  ...Named.properties,
  member: Type.String({ ...NodeIdSchema, description: "Node id of the lost owner, from `lostMembers` of the group" }),
  remove: Type.Optional(
    Type.Boolean({
      description:
        "Once its collections here have a new owner, remove it as the coordinator, or confirm its removal in advance",
    }),
  ),
});
const CHANGE = {
  role: "administrator",
  audit: "by-service",
  output: Type.Object({ collections: list(Type.String(), "Their names at this archive") }),
  /** The owner and the holders are asked, and may not respond. */
  timeoutMs: 10 * 60_000,
} as const;

export const ADOPTION_OPERATIONS = {
  "group-adopt": operation({
    ...CHANGE,
    summary: "Become the owner of a lost member's collections",
    description: "Missing files are first copied from the holders. `lostMembers` of the group has the progress.",
    input: OfLostMember,
    run: async ({ groups }, { name, member, remove }, { author, signal }) => {
      const collections = await (await groups.adoptions()).adopt(name, member, author, signal);
      if (remove) await (await groups.editor()).giveUp(name, member, author);
      return { collections };
    },
    preview: async (needs, input): Promise<Previewed> => {
      const { collections, removal } = lostMemberOf(needs, input);
      const adopted = collections
        .filter(({ state }) => state !== "confirmed")
        .map(({ title: subject }): EffectNote => ({ code: "adopted", subject }));
      return { notes: [...adopted, { code: "holders-confirm" }, ...removal], canUndo: false };
    },
    http: { route: `PUT ${PATH}/adoption`, status: 202 },
  }),
  "group-confirm-adoption": operation({
    ...CHANGE,
    summary: "Accept a member as the new owner of a lost member's collections",
    description:
      "It lifts no restriction and erases nothing. With this archive's own id, its adopted collections become mirrors.",
    input: Type.Object({
      ...OfLostMember.properties,
      adopter: Type.Optional(Type.String({ ...NodeIdSchema, description: "Needed if several members have adopted" })),
    }),
    run: async ({ groups }, { name, remove, ...choice }, { author, signal }) => {
      const collections = await (await groups.adoptions()).confirm(name, choice, author, signal);
      if (remove) await (await groups.editor()).giveUp(name, choice.member, author);
      return { collections };
    },
    preview: async (needs, { adopter, ...input }): Promise<Previewed> => {
      const { collections, removal, isSelf } = lostMemberOf(needs, input);
      const claimed = collections.filter(({ adopters }) => adopters.some((one) => one === (adopter ?? one)));
      if (claimed.length === 0) throw unknown("adoption of", input);
      const codes = isSelf ? (["handed-over", "becomes-mirror"] as const) : (["handed-over"] as const);
      const notes = claimed.flatMap(({ title: subject }) => codes.map((code) => ({ code, subject })));
      return { notes: [...notes, ...removal], canUndo: false };
    },
    http: { route: `PUT ${PATH}/adopter`, status: 202 },
  }),
};

interface Chosen {
  readonly name: string;
  readonly member: string;
  readonly remove?: boolean | undefined;
}

const unknown = (noun: string, { name, member }: Chosen) =>
  new OperationError("ENTRY_UNKNOWN", { noun, name: member, listedBy: `group show ${name}` });

function lostMemberOf({ groups }: Needs, chosen: Chosen) {
  const { members = [], lostMembers = [] } = groups.view(chosen.name) ?? {};
  const lost = lostMembers.find(({ nodeId }) => nodeId === chosen.member);
  if (lost === undefined) throw unknown("lost owner", chosen);
  const isSelf = members.find(({ nodeId }) => nodeId === lost.nodeId)?.isSelf;
  const code = members[0]?.isCoordinator ? "member-removed" : "removal-agreed";
  const removal: readonly EffectNote[] = chosen.remove && isSelf === false ? [{ code, subject: lost.name }] : [];
  return { collections: lost.collections, removal, isSelf };
}
