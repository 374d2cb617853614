/** Groups as users see them. `federation/groups` makes their decisions. */

import { titleOf } from "../../../federation/names/collection-names.ts";
import { type Core, defineFeature } from "../../feature.ts";
import type { LocalFacts } from "../copies/local-facts.ts";
import { createGroupMetrics } from "./metrics.ts";
import { NEEDS } from "./needs.ts";
import type { GroupService } from "./service.ts";
import { groupService, type LoadedGroups } from "./service.ts";

type Needs = Pick<Core, "nodeId" | "ownIds" | "peers" | "registry" | "services">;

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly groups: GroupService;
  }
}

export const GROUPS = defineFeature({
  needs: NEEDS,
  operations: { group: async () => (await import("./operations.ts")).GROUP_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).groupRoutes],
  decisions: { groups: async () => (await import("./decisions.ts")).decisionsOfGroups },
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
});
