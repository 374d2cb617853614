/** The fourth stage of a primary: the groups that it is in. */
import { GroupsOnDemand } from "../../federation/groups/on-demand.ts";
import type { WithCopies } from "./copies.ts";

export type WithGroups = ReturnType<typeof addGroups>;

/** The parts of groups may be created after the archive has started, when a kind can no longer be cached. */
const CACHED_KINDS: readonly string[] = ["group-list"];

export function addGroups(node: WithCopies) {
  const { services, logger } = node;
  for (const kind of CACHED_KINDS) services.edits.cached(kind);
  const create = async () => (await import("../../federation/groups/create-groups.ts")).createGroups(node);
  const groups = new GroupsOnDemand({ create, settings: services.settings, logger });
  node.publishing.recovery.useGroups(
    async (rebuilt, signal) => {
      const loaded = rebuilt.choices === undefined ? groups.current : await groups.load();
      return (await loaded?.rejoining.rejoin(rebuilt, signal)) ?? [];
    },
    () => groups.current?.rejoining.undecided() ?? [],
  );
  const { service } = node.mirrors;
  const adopt: typeof service.adopt = async (...request) => {
    if ((await groups.current?.adoptions.adoptMirror(...request)) !== true) await service.adopt(...request);
  };
  return { ...node, groups, mirrors: { ...node.mirrors, service: { ...service, adopt } } };
}
