/** Notifications: messages to staff by webhook or email. */
import { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import type { Core, Feature } from "../../feature.ts";
import { type NotificationParts, Notifications } from "./notifications.ts";

type Needs = Pick<Core, "config" | "services" | "secrets" | "state" | "logger">;

export const NOTIFICATIONS = {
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
} satisfies Feature;
