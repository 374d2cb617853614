/** Forms groups of real nodes through their operations. Start the nodes with `MirrorArchive.startApart`. */
import { expect } from "vitest";
import type { GroupMember, GroupView } from "../../../node/src/contract/reports/group-view.ts";
import type { OperationInput } from "../../../node/src/features/operations.ts";
import type { MirrorArchive } from "./mirror-archives.ts";

export const GROUP = "heritage";
const SPACE = 2 ** 30;

type Choices = Partial<Omit<OperationInput<"group-join">, "invitation">>;

/** Afterwards all are connected, and have approved each other. */
export async function formGroup(
  [founder, ...others]: readonly [MirrorArchive, ...MirrorArchive[]],
  { name = GROUP, space = SPACE, graceSeconds }: Partial<OperationInput<"group-create">> = {},
): Promise<void> {
  await founder.place.ask("group-create", { name, space, ...(graceSeconds && { graceSeconds }) });
  for (const archive of others) await joinGroup(archive, founder, { name, space });
  for (const archive of [founder, ...others]) {
    for (const other of [founder, ...others].filter((one) => one !== archive)) {
      const { isApproved } = await untilMember(archive, other, { health: "connected" }, name);
      if (!isApproved) await archive.place.ask("group-approve", { name, member: other.id });
    }
  }
}

/** The newcomer and the coordinator approve each other. The other members do not approve the newcomer. */
export async function joinGroup(newcomer: MirrorArchive, coordinator: MirrorArchive, choices: Choices = {}) {
  const { name = GROUP, space = SPACE } = choices;
  const { text: invitation } = await coordinator.place.ask("group-invite", { name });
  await newcomer.place.ask("group-join", { ...choices, invitation, name, space });
  return invitation;
}

/** Waits until an archive's view of the group has these members. */
export function untilGroup(at: MirrorArchive, members: Partial<Record<keyof GroupView, unknown>>, name = GROUP) {
  return at.until(`the group to match ${JSON.stringify(members)}`, async () => {
    const view = await at.place.ask("group-show", { name });
    expect(view, JSON.stringify(view)).toMatchObject(members);
    return view;
  });
}

export function untilMember(
  at: MirrorArchive,
  { id }: { readonly id: string },
  members: Partial<GroupMember>,
  name = GROUP,
) {
  return at.until(`a member to match ${JSON.stringify(members)}`, async () => {
    const view = await at.place.ask("group-show", { name });
    const member = view.members.find(({ nodeId }) => nodeId === id);
    expect(member, JSON.stringify(view)).toMatchObject(members);
    return member;
  });
}

export async function untilNoMember(at: MirrorArchive, { id }: { readonly id: string }, name = GROUP): Promise<void> {
  await at.until("a member to be gone", async () => {
    const { members } = await at.place.ask("group-show", { name });
    return members.every(({ nodeId }) => nodeId !== id);
  });
}
