/** Invitations, with which two archives become peers. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const INVITATIONS = defineFeature({
  needs: NEEDS,
  operations: { invitation: async () => (await import("./operations.ts")).INVITATION_OPERATIONS },
  pages: async () => [
    (await import("./routes.ts")).invitationPageRoutes,
    (await import("./connected-routes.ts")).connectedRoutes,
  ],
});
