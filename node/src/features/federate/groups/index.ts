/** Groups as users see them. `federation/groups` makes their decisions. */

import { titleOf } from "../../../federation/names/collection-names.ts";
import type { Core, Feature } from "../../feature.ts";
import type { LocalFacts } from "../copies/local-facts.ts";
import { createGroupMetrics } from "./metrics.ts";
import { groupService, type LoadedGroups } from "./service.ts";

type Needs = Pick<Core, "nodeId" | "ownIds" | "peers" | "registry" | "services">;

export const GROUPS = {
  pages: async () => [(await import("./routes.ts")).groupRoutes],
  problems: {
    groups: async ({ groups }, { language }) => {
      const views = groups.views();
      if (views.length === 0) return [];
      const { groupProblems } = await import("./task-items.ts");
      return views.flatMap((view) => groupProblems(view, language));
    },
  },
  create(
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
  },
} satisfies Feature;
