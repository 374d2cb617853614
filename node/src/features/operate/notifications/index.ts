/** Notifications: messages to staff by webhook or email. */

import { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import { type Core, defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import { type NotificationParts, Notifications } from "./notifications.ts";
import type { NotificationService } from "./service.ts";

type Needs = Pick<Core, "config" | "services" | "secrets" | "state" | "logger">;

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly notifications: NotificationService;
  }
}

export const NOTIFICATIONS = defineFeature({
  needs: NEEDS,
  operations: { notification: async () => (await import("./operations.ts")).NOTIFICATION_OPERATIONS },
  pages: async () => [(await import("./routes.ts")).notificationPageRoutes],
  create({ config, services, secrets, state, logger }: Needs, watched: NotificationParts["watched"]) {
    const notifications = new Notifications({
      ...{ config, state, logger, watched },
      settings: services.settings,
      secrets: new SavedSecrets(secrets, "notification"),
      now: () => new Date(),
    });
    return { services: { notifications }, component: notifications, channels: notifications.channels };
  },
});
