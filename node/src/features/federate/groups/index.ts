/** Groups as users see them. `federation/groups` makes their decisions. */

import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import type { GroupService } from "./service.ts";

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
    groups:
      async () =>
      async ({ groups }, { language }) => {
        const views = groups.views();
        if (views.length === 0) return [];
        const { groupProblems } = await import("./task-items.ts");
        return views.flatMap((view) => groupProblems(view, language));
      },
  },
});
