/** Logging in and out, and the roles that the groups of a login provider get. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const LOGIN = defineFeature({
  needs: NEEDS,
  operations: { "login-role": async () => (await import("./roles/operations.ts")).LOGIN_ROLE_OPERATIONS },
  pages: async () => [
    (await import("./roles/routes.ts")).loginRolePageRoutes,
    (await import("./routes.ts")).loginRoutes,
  ],
});
