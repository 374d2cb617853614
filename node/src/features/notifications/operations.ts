/** The operations on the destinations of notifications. No result has a webhook URL or a password. */
import Type from "typebox";
import { operationsWith } from "../../operations/operation.ts";
import { Named, OwnerSchema, settingOperationsWith } from "../../operations/setting-operations.ts";
import type { FeatureOptions } from "../options.ts";
import { DestinationSchema, EmailSchema, entryAndSecret } from "./destination.ts";
import { shownEmail } from "./forms.ts";

type Needs = Pick<FeatureOptions, "notifications" | "settings">;

const DestinationViewSchema = Type.Object({
  name: DestinationSchema.properties.name,
  webhookFormat: DestinationSchema.properties.webhookFormat,
  email: Type.Optional(Type.Object({ ...EmailSchema.properties, host: Type.Optional(EmailSchema.properties.host) })),
  owner: OwnerSchema,
  isSecretMissing: Type.Boolean({ description: "The webhook URL or the password must be entered again" }),
  failures: Type.Array(Type.String(), { description: "Why the last attempts failed, one for each channel" }),
  sentMs: Type.Optional(Type.Number({ description: "Time of the last notification, epoch milliseconds" })),
});

const { list, show, save, remove } = settingOperationsWith<Needs>()({
  kind: "notifications",
  noun: "destination",
  path: "/api/v1/notifications",
  input: DestinationSchema,
  output: DestinationViewSchema,
  view: ({ notifications }, { value: { name, webhookFormat, email }, owner }) => ({
    name,
    webhookFormat,
    email: email && shownEmail(email),
    owner,
    ...notifications.statusOf(name),
  }),
  save: ({ notifications, settings }, destination, { author }) => {
    const { entry, secret } = entryAndSecret(destination, settings.get("notifications", destination.name)?.value);
    return notifications.save(entry, secret, author);
  },
  remove: ({ notifications }, name, { author }) => notifications.remove(name, author),
  actions: { save: "save-notification", remove: "remove-notification" },
  describe: ({ name, email }) => ({ subject: `${name}: ${email?.to.join(", ") ?? "webhook"}` }),
});

export const NOTIFICATION_OPERATIONS = {
  "notification-list": list,
  "notification-show": show,
  "notification-save": save,
  "notification-remove": remove,
  "notification-test": operationsWith<Needs>()({
    summary: "Send a test message to a destination",
    input: Named,
    output: Type.Object({
      ...DestinationViewSchema.properties,
      isSent: Type.Boolean({ description: "It was accepted. Otherwise `failures` says why not" }),
    }),
    role: "administrator",
    timeoutMs: 2 * 60_000,
    run: async (needs, destination, call) => {
      const isSent = await needs.notifications.test(destination.name);
      return { ...(await show.run(needs, destination, call)), isSent };
    },
    audit: "read-only",
    http: "POST /api/v1/notifications/:name/test",
  }),
};
