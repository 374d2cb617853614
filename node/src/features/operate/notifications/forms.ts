/** Converts between a destination of notifications and the fields of its form. Pure. */
import { type NotificationEntry, WEBHOOK_FORMATS } from "../../../contract/settings/notifications.ts";
import { filled, type TypedValues } from "../../../web/ui/typed-values.ts";

export const DESTINATION_TYPES = ["webhook", "email"] as const;
export type DestinationType = (typeof DESTINATION_TYPES)[number];

/** Not validated yet. */
export function destinationOf(type: DestinationType, values: TypedValues) {
  const field = (name: string) => filled(values[name]);
  const name = field("name") ?? "";
  if (type === "webhook")
    return { name, webhook: field("webhook"), webhookFormat: WEBHOOK_FORMATS.find((one) => one === values["format"]) };
  const email = {
    host: field("host") ?? "",
    encryption: values["encryption"] === "smtp" ? "smtp" : "smtps",
    user: field("user"),
    password: values["password"] || undefined,
    from: field("from") ?? "",
    to: (values["to"] ?? "").split(/[\s,;]+/).filter((address) => address !== ""),
    heloName: field("heloName"),
  } as const;
  return { name, email };
}

/** Without secrets. The server of a configured destination is in a file, and so is absent. */
export function shownEmail({ server = "", from, to, heloName }: NonNullable<NotificationEntry["email"]>) {
  const url = URL.parse(server);
  if (url === null) return { from, to, heloName };
  const encryption = url.protocol === "smtp:" ? "smtp" : "smtps";
  return {
    host: url.host,
    encryption,
    user: decodeURIComponent(url.username) || undefined,
    from,
    to,
    heloName,
  } as const;
}

export function valuesOf({ name, webhookFormat, email }: NotificationEntry): TypedValues {
  if (email === undefined) return { name, format: webhookFormat };
  return { name, ...shownEmail(email), to: email.to.join("\n") };
}
