/** Notifications: messages to staff by webhook or email. */

import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import type { NotificationService } from "./service.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly notifications: NotificationService;
  }
}

export const NOTIFICATIONS = defineFeature({
  needs: NEEDS,
  operations: { notification: async () => (await import("./operations.ts")).NOTIFICATION_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).notificationPageRoutes],
});
