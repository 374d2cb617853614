/** Creates the services of groups on the primary. */

import { titleOf } from "../../../federation/names/collection-names.ts";
import type { Core } from "../../feature.ts";
import type { LocalFacts } from "../copies/local-facts.ts";
import { createGroupMetrics } from "./metrics.ts";
import { groupService, type LoadedGroups } from "./service.ts";

type Needs = Pick<Core, "nodeId" | "ownIds" | "peers" | "registry" | "services">;

export function createGroupServices(
  { nodeId, ownIds, peers, registry, services }: Needs,
  loaded: LoadedGroups,
  localFacts: () => ReadonlyMap<string, LocalFacts>,
  isUnconfirmed: () => boolean,
) {
  const presentId = (id: string): string => (ownIds().includes(id) ? nodeId() : peers.successions.current(id));
  const groups = groupService(
    loaded,
    { nodeId, presentId, localFacts, isUnconfirmed, nameOf: peers.names.of },
    (name) => titleOf(services, { name }),
  );
  createGroupMetrics(registry, groups.views);
  return { services: { groups } };
}
