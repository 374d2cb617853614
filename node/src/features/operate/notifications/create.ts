/** Creates the services of notifications on the primary. */

import { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import type { Core } from "../../feature.ts";
import { type NotificationParts, Notifications } from "./notifications.ts";

type Needs = Pick<Core, "config" | "services" | "secrets" | "state" | "logger">;

export function createNotifications(
  { config, services, secrets, state, logger }: Needs,
  watched: NotificationParts["watched"],
) {
  const notifications = new Notifications({
    ...{ config, state, logger, watched },
    settings: services.settings,
    secrets: new SavedSecrets(secrets, "notification"),
    now: () => new Date(),
  });
  return { services: { notifications }, component: notifications, channels: notifications.channels };
}
