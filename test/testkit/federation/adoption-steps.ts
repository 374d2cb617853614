/** The steps of administrators around an adoption in a group. */
import { expect } from "vitest";
import type { SampleFile } from "../clients/uploads.ts";
import { world } from "../simulation/world.ts";
import { GROUP, untilGroup } from "./group-archives.ts";
import type { MirrorArchive } from "./mirror-archives.ts";

/** @returns the name of its copies */
export async function place(owner: MirrorArchive, name: string, access: "Public" | "Private", ...files: SampleFile[]) {
  await owner.place.ask("collection-add", { name, access });
  await owner.place.ask("collection-describe", { name, title: `Town ${name}` });
  await owner.upload(name, ...files);
  await owner.place.ask("collection-set", { name, fields: { group: GROUP, minCopies: "3" } });
  await untilCopies(owner, name, 3);
  return `${name}-${owner.id.slice(0, 8)}`;
}

export const untilCopies = (owner: MirrorArchive, collection: string, verifiedCopies: number) =>
  untilGroup(owner, {
    collections: expect.arrayContaining([expect.objectContaining({ owner: owner.id, collection, verifiedCopies })]),
  });

export const withdraw = (at: MirrorArchive, collection: string, address = "") =>
  at.place.ask("withdraw-page", { collection, address, reason: "a request" });

export const adopt = (at: MirrorArchive, member: string) => at.place.ask("group-adopt", { name: GROUP, member });

export async function confirm(at: MirrorArchive, member: string, adopter: MirrorArchive): Promise<void> {
  await at.until("the claims", async () => {
    const { lostMembers } = await at.place.ask("group-show", { name: GROUP });
    const { collections } = lostMembers?.find(({ nodeId }) => nodeId === member) ?? {};
    return collections?.every(({ adopters }) => adopters.includes(adopter.id));
  });
  await at.place.ask("group-confirm-adoption", { name: GROUP, member, adopter: adopter.id });
}

export const mirrorsAt = async (at: MirrorArchive) =>
  (await at.place.ask("mirror-list", {})).map(({ status: { name, peer } }) => `${name} ${peer}`).toSorted();

/** A withdrawn claim travels in its member's status, which can arrive after the copies are counted. */
export async function expectNothingOpen(...archives: readonly MirrorArchive[]): Promise<void> {
  await world.pass("2s");
  for (const at of archives) expect((await at.place.ask("group-show", { name: GROUP })).lostMembers).toEqual([]);
}
