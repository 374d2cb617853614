/** The operations on groups. Their services write the audit log. */

import { isDeepStrictEqual } from "node:util";
import Type from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { INVITATION_LIMITS } from "../../../contract/identity/invitation.ts";
import { parseDurationMs } from "../../../contract/input/duration-input.ts";
import {
  type GroupMember,
  type GroupView,
  GroupViewSchema,
  WhatIfSchema,
} from "../../../contract/reports/group-view.ts";
import { list, text, type ValueOf } from "../../../contract/schemas/schema-fields.ts";
import { type GroupSetting, GroupSettingSchema } from "../../../contract/settings/groups.ts";
import type { EffectNote } from "../../../model/collections/effects.ts";
import { OperationError } from "../../../operations/errors.ts";
import { type Call, operationsWith, type Previewed } from "../../../operations/operation.ts";
import { entryOf, Named, NoInput, NoResult, OwnerSchema } from "../../../operations/setting-operations.ts";
import { siteHandoverNotes } from "../../collect/sites/records/handover-notes.ts";
import { erasedNote } from "../../curate/takedowns/content-effects.ts";
import type { Services } from "../../services.ts";
import { ADOPTION_OPERATIONS } from "./adoption-operations.ts";
import { HANDOVER_OPERATIONS } from "./handover-operations.ts";

type Needs = Pick<Services, "groups" | "settings">;
const operation = operationsWith<Needs, Needs & Pick<Services, "backups">>();

const GroupSchema = Type.Object({
  ...GroupViewSchema.properties,
  settings: GroupSettingSchema,
  managedBy: OwnerSchema,
});
export type Group = ValueOf<typeof GroupSchema>;

const {
  name: Name,
  space,
  site,
  approve,
  approveAll,
  show,
  fullText,
  consent,
  graceSeconds,
  leave,
} = GroupSettingSchema.properties;
const CHOICES = { space, site, approveAll, show, fullText, consent };
const OfMember = Type.Object({
  ...Named.properties,
  member: Type.String({ ...NodeIdSchema, description: "Node id of a member" }),
});
const invitation = Type.String({ maxLength: INVITATION_LIMITS.textChars, description: "The text of an invitation" });

const KIND = { kind: "groups", noun: "group", listedBy: "group list" } as const;
const PATH = "/api/v1/groups/:name";
const CHANGE = { role: "administrator", audit: "by-service" } as const;
const READING = { role: "administrator", audit: "read-only" } as const;
/** Several addresses and relays may not respond. */
const CONNECT_MS = 2 * 60_000;

const version = {
  key: "name",
  read: ({ settings }: Needs, { name }: { readonly name: string }) => settings.get("groups", name)?.value,
} as const;

export const GROUP_OPERATIONS = {
  "group-list": operation({
    ...READING,
    summary: "All groups, with their members and collections",
    input: NoInput,
    output: Type.Array(GroupSchema),
    run: async (needs) => needs.groups.views().map((view) => withEntry(needs, view)),
    http: { route: "GET /api/v1/groups", list: { name: "groups", keyOf: ({ name }) => name } },
  }),
  "group-show": operation({
    ...READING,
    summary: "One group: its members, their space, and who keeps which collection",
    input: Named,
    output: GroupSchema,
    run: async (needs, { name }) => groupNamed(needs, name),
    version,
    http: `GET ${PATH}`,
  }),
  "group-what-if": operation({
    ...READING,
    summary: "What would happen if a member disappeared",
    description: "An estimate from what the members report.",
    input: OfMember,
    output: WhatIfSchema,
    run: async (needs, { name, member }) => {
      const group = groupNamed(needs, name);
      return needs.groups.whatIf(group)(memberOf(group, member).nodeId);
    },
    http: `GET ${PATH}/members/:member/what-if`,
  }),
  "group-create": operation({
    ...CHANGE,
    summary: "Found a group",
    description: "Fails if a group with other settings has the name.",
    input: Type.Object({ name: Name, ...CHOICES, graceSeconds }),
    output: GroupSchema,
    run: async (needs, setting, call) => {
      if (isDeepStrictEqual({ ...(version.read(needs, setting) ?? setting) }, { ...setting }))
        return save(needs, setting, call);
      throw new OperationError("BAD_PARAMETERS", { field: "/name", problem: "this archive has a group of this name" });
    },
    version,
  }),
  "group-save": operation({
    ...CHANGE,
    summary: "Found a group, or replace this archive's settings for one",
    description: "If `joins` or `show` is left out, it keeps its value.",
    input: GroupSettingSchema,
    output: GroupSchema,
    localOnly: ["invitationFile"],
    run: (needs, setting, call) => {
      const { joins, show } = version.read(needs, setting) ?? {};
      const kept = { ...(joins && setting.invitationFile === undefined && { joins }), ...(show && { show }) };
      return save(needs, { ...kept, ...setting }, call);
    },
    version,
    http: `PUT ${PATH}`,
    sentBack: { at: ["settings"] },
  }),
  "group-set": operation({
    ...CHANGE,
    summary: "Change some of this archive's settings for a group",
    input: Type.Object({
      ...Named.properties,
      ...{ ...CHOICES, graceSeconds, space: Type.Optional(space) },
      site: Type.Optional(Type.String({ maxLength: 63, description: "Its institution or site. Empty: none" })),
    }),
    output: GroupSchema,
    run: (needs, change, call) => {
      const { site: typed, ...setting } = { ...entryOf(needs, KIND, change.name).value, ...change };
      return save(needs, { ...setting, ...(typed && { site: typed }) }, call);
    },
    version,
    http: `PATCH ${PATH}`,
  }),
  "group-invite": operation({
    ...CHANGE,
    summary: "Invite an archive to a group",
    description: "Only the coordinator can. Whoever uses the invitation first becomes a member.",
    input: Type.Object({
      ...Named.properties,
      note: Type.Optional(Type.String({ maxLength: 100, description: "Whom it is for" })),
      expires: Type.Optional(Type.String({ maxLength: 100, description: "Such as `12h`. Default: `7d`" })),
    }),
    output: Type.Object({
      text: text("The invitation. It contains the secret, and is not shown again"),
      expiresAt: text("RFC 3339"),
    }),
    run: async ({ groups }, { name, note, expires }, { author }) => {
      const lifetimeMs = expires ? parseDurationMs(expires) : undefined;
      if (!expires || lifetimeMs)
        return (await groups.editor()).invite(name, { name: note || undefined, lifetimeMs }, author);
      throw new OperationError("BAD_PARAMETERS", { field: "/expires", problem: "expected a duration such as 12h" });
    },
    http: { route: `POST ${PATH}/invitations`, status: 201 },
  }),
  "group-inspect": operation({
    ...READING,
    summary: "The members of the group that an invitation is for",
    description: "Connects to the addresses in the invitation, including internal ones. The invitation stays valid.",
    input: Type.Object({ invitation }),
    output: Type.Object({
      suggestedName: text("A name for the group that is free at this archive"),
      coordinator: text("Node id"),
      members: list(Type.Object({ nodeId: text("Its node id"), name: text("The name that it claims") }), "All of them"),
    }),
    timeoutMs: CONNECT_MS,
    run: async ({ groups }, input, { signal }) => (await groups.editor()).inspect(input.invitation, signal),
    http: "POST /api/v1/group-invitations/inspect",
  }),
  "group-join": operation({
    ...CHANGE,
    summary: "Join a group with an invitation",
    description:
      "Approves the members in `approve`, or without it all that are listed at this moment. Connects to the " +
      "addresses in the invitation, including internal ones. It can be repeated.",
    input: Type.Object({ invitation, name: Type.Optional(Name), ...CHOICES, approve }),
    output: GroupSchema,
    timeoutMs: CONNECT_MS,
    run: async (needs, fields, { author, signal }) =>
      groupNamed(needs, await (await needs.groups.editor()).join(fields, author, signal)),
    http: { route: "POST /api/v1/groups", status: 201 },
  }),
  "group-approve": operation({
    ...CHANGE,
    summary: "Approve a member, which makes it a trusted peer that may keep restricted collections",
    input: OfMember,
    output: NoResult,
    run: async ({ groups }, { name, member }, { author }) =>
      (await groups.editor()).approve(name, member, true, author),
    http: `PUT ${PATH}/approvals/:member`,
  }),
  "group-unapprove": operation({
    ...CHANGE,
    summary: "Withdraw the approval of a member",
    input: OfMember,
    output: NoResult,
    run: async ({ groups }, { name, member }, { author }) =>
      (await groups.editor()).approve(name, member, false, author),
    preview: async (needs, { name, member }) => {
      const { name: subject, isApproved } = memberOf(groupNamed(needs, name), member);
      return { notes: isApproved ? [{ code: "approval-withdrawn", subject }] : [], canUndo: true };
    },
    http: `DELETE ${PATH}/approvals/:member`,
  }),
  "group-remove-member": operation({
    ...CHANGE,
    summary: "Remove a member as the coordinator, or confirm its removal as another member",
    input: OfMember,
    output: NoResult,
    run: async ({ groups }, { name, member }, { author }) => (await groups.editor()).removeMember(name, member, author),
    preview: async (needs, { name, member }) => {
      const group = groupNamed(needs, name);
      const { nodeId, name: subject, departure } = memberOf(group, member);
      const kept = group.collections.filter(
        ({ owner, holders }) => owner === group.members[0]?.nodeId && holders.some((one) => one.nodeId === nodeId),
      );
      return {
        notes: [
          { code: departure === "removed" ? "removal-confirmed" : "member-removed", subject },
          ...closingNotes(group, nodeId),
        ],
        partners: kept.map(({ local: collection }) => ({ nodeId, name: subject, collection, effect: "keeps-copy" })),
        canUndo: false,
      };
    },
    http: `DELETE ${PATH}/members/:member`,
  }),
  "group-coordinator": operation({
    ...CHANGE,
    summary: "Hand the role of coordinator over, accept a successor, or offer to be one",
    description: "If the coordinator is lost, one member names itself, and each of the others names that member.",
    input: OfMember,
    output: NoResult,
    run: async ({ groups }, { name, member }, { author }) =>
      (await groups.editor()).setCoordinator(name, member, author),
    http: `PUT ${PATH}/coordinator`,
  }),
  "group-free": operation({
    ...CHANGE,
    summary: "Delete a copy that the group no longer needs",
    description: "Fails unless enough other copies are verified.",
    input: Type.Object({
      ...Named.properties,
      mirror: Type.String({ maxLength: 1_000, description: "Its local name" }),
    }),
    output: NoResult,
    timeoutMs: 30 * 60_000,
    run: async ({ groups }, { name, mirror }, { author, signal }) => groups.free(name, mirror, author, signal),
    preview: async ({ groups, backups }, { name, mirror }, { signal }) => {
      await groups.checkFree(name, mirror, signal);
      return { notes: [{ code: "collection-deleted", subject: mirror }, erasedNote({ backups })], canUndo: false };
    },
    http: `DELETE ${PATH}/copies/:mirror`,
  }),
  ...HANDOVER_OPERATIONS,
  ...ADOPTION_OPERATIONS,
  "group-leave": operation({
    ...CHANGE,
    summary: "Begin to leave a group",
    description: "The archive leaves once the copies that it keeps are verified elsewhere. `leaving` has the progress.",
    input: Type.Object({ ...Named.properties, ...leave.properties }),
    output: GroupSchema,
    run: async (needs, { name, ...how }, call) => {
      const setting = entryOf(needs, KIND, name).value;
      if (how.to !== undefined) (await needs.groups.handovers()).check(name, how.to);
      if (how.deleteCopies === true) await needs.groups.checkDeletions(name, call.signal);
      return save(needs, { ...setting, leave: how }, call);
    },
    preview: async (needs, { name, collections, to, deleteCopies }, { signal }): Promise<Previewed> => {
      const group = changeable(needs, name);
      if (to !== undefined) (await needs.groups.handovers()).check(name, to);
      const own = group.collections.filter(({ owner }) => collections !== "Keep" && owner === group.members[0]?.nodeId);
      const copies = deleteCopies === true ? await needs.groups.checkDeletions(name, signal) : [];
      const code = collections === "Withdraw" ? "taken-from-group" : "handed-over";
      return {
        notes: [
          { code: "group-left", subject: name },
          ...own.map(({ local: subject }) => ({ code, subject }) as const),
          ...(code === "handed-over" ? own.flatMap(({ local = "" }) => siteHandoverNotes(needs.settings, local)) : []),
          copies.some(({ stays }) => !stays) ? erasedNote(needs) : { code: "copies-kept" },
          ...copies.flatMap(({ local: subject, stays }) => (stays ? ({ code: "copy-stays", subject } as const) : [])),
          ...copies
            .filter(({ isPromised }) => isPromised)
            .map(({ local: subject }) => ({ code: "copy-promised", subject }) as const),
        ],
        canUndo: false,
      };
    },
    version,
    http: { route: `PUT ${PATH}/departure`, status: 202 },
  }),
  "group-stay": operation({
    ...CHANGE,
    summary: "Stop leaving a group",
    input: Named,
    output: GroupSchema,
    run: (needs, { name }, call) => {
      const { leave: _leave, ...setting } = entryOf(needs, KIND, name).value;
      return save(needs, setting, call);
    },
    version,
    http: `DELETE ${PATH}/departure`,
  }),
  "group-remove": operation({
    ...CHANGE,
    summary: "Remove a group from this archive at once, without waiting for its copies to be replaced",
    description: "The files that it keeps for others stay.",
    input: Named,
    output: NoResult,
    run: async ({ groups }, { name }, { author }) => (await groups.editor()).remove(name, author),
    preview: async (needs, { name }) => {
      const isMember = ["Member", "Leaving"].includes(changeable(needs, name).state);
      const code = isMember ? "group-abandoned" : "entry-removed";
      return { notes: [{ code, subject: name }, { code: "copies-kept" }], canUndo: false };
    },
    version,
    http: `DELETE ${PATH}`,
  }),
};

/** What the removal of a member does to its collections. */
function closingNotes({ members, collections, lostMembers = [] }: GroupView, member: string): readonly EffectNote[] {
  const orphans = lostMembers.find(({ nodeId }) => nodeId === member)?.collections ?? [];
  const closing = collections
    .filter(({ owner }) => owner === member)
    .map(({ local, collection = "" }): EffectNote => {
      const subject = orphans.find((one) => one.local === local)?.title ?? collection;
      return { code: "mirrors-close", subject };
    });
  const responds = members.some(({ nodeId, health }) => nodeId === member && health === "connected");
  return closing.length === 0 || responds ? closing : [...closing, { code: "adoption-possible" }];
}

function withEntry(needs: Needs, view: GroupView): Group {
  const { value: settings, owner: managedBy } = entryOf(needs, KIND, view.name);
  return { ...view, settings, managedBy };
}

/** @throws {OperationError} `ENTRY_UNKNOWN` */
function groupNamed(needs: Needs, name: string): Group {
  const view = needs.groups.view(name);
  if (view === undefined) throw new OperationError("ENTRY_UNKNOWN", { noun: "group", name, listedBy: "group list" });
  return withEntry(needs, view);
}

function changeable(needs: Needs, name: string): Group {
  const group = groupNamed(needs, name);
  needs.settings.checkOwner("groups", name);
  return group;
}

function memberOf(group: GroupView, member: string): GroupMember {
  const found = group.members.find(({ nodeId }) => nodeId === member);
  if (found !== undefined) return found;
  throw new OperationError("ENTRY_UNKNOWN", { noun: "member", name: member, listedBy: `group show ${group.name}` });
}

async function save(needs: Needs, setting: GroupSetting, { author }: Call): Promise<Group> {
  await (await needs.groups.editor()).save(setting, author);
  return groupNamed(needs, setting.name);
}
