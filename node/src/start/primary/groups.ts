/**
 * The third stage of a primary: the groups that it is in. Groups need the mirrors of the next stage, and mirrors consult
 * groups. Groups can come first because their parts are only created on demand, when all stages exist.
 */
import type { GroupsParts } from "../../federation/groups/create-groups.ts";
import { GroupsOnDemand } from "../../federation/groups/on-demand.ts";
import type { MirrorsParts } from "../../federation/mirrors/follow/create-mirrors.ts";
import type { PublishingParts } from "../create-publishing.ts";
import type { WithPeers } from "./peers.ts";

/** What mirrors and publishing need from groups. Each function also works in an archive that has no group. */
type GroupHooks = Pick<MirrorsParts, "adoptInGroup"> &
  Pick<PublishingParts, "rejoinGroups" | "undecidedMembers" | "isCutOff">;

export type WithGroups = ReturnType<typeof addGroups>;

/** The parts of groups may be created after the archive has started, when a kind can no longer be cached. */
const CACHED_KINDS: readonly string[] = ["group-list"];

export function addGroups(node: WithPeers, nextStage: () => GroupsParts) {
  const { services, logger } = node;
  for (const kind of CACHED_KINDS) services.edits.cached(kind);
  const create = async () => (await import("../../federation/groups/create-groups.ts")).createGroups(nextStage());
  const groups = new GroupsOnDemand({ create, settings: services.settings, logger });
  const groupHooks: GroupHooks = {
    rejoinGroups: async (rebuilt, signal) => {
      const loaded = rebuilt.choices === undefined ? groups.current : await groups.load();
      return (await loaded?.rejoining.rejoin(rebuilt, signal)) ?? [];
    },
    undecidedMembers: () => groups.current?.rejoining.undecided() ?? [],
    isCutOff: (collection) => groups.current?.isCutOff(collection) ?? false,
    adoptInGroup: async (...request) => (await groups.current?.adoptions.adoptMirror(...request)) ?? false,
  };
  return { ...node, groups, groupHooks };
}
