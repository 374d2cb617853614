/** The fields of the form for a destination of notifications. Pure. */
import type { NotificationEntry } from "../../contract/settings/notifications.ts";
import type { TypedValues } from "../../web/ui/typed-values.ts";

export const DESTINATION_TYPES = ["webhook", "email"] as const;
export type DestinationType = (typeof DESTINATION_TYPES)[number];

export function valuesOf({ name, webhookFormat, email }: NotificationEntry): TypedValues {
  if (email === undefined) return { name, format: webhookFormat };
  const { server = "", from, to, heloName } = email;
  const { host, protocol = "", username = "" } = URL.parse(server) ?? {};
  const user = decodeURIComponent(username);
  return { name, host, encryption: protocol.slice(0, -1), user, from, to: to.join("\n"), heloName };
}
