/** The operations on the destinations of notifications. No result has a webhook URL or a password. */

import Type from "typebox";
import { operationsWith } from "../../../operations/operation.ts";
import { Named, OwnerSchema, settingOperationsWith } from "../../../operations/setting-operations.ts";
import { DestinationSchema, EmailSchema, entryAndSecret } from "./destination.ts";
import { shownEmail } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { DestinationStatusSchema } from "./service.ts";

const operation = operationsWith<FeatureNeeds>();

const DestinationViewSchema = Type.Object({
  name: DestinationSchema.properties.name,
  webhookFormat: DestinationSchema.properties.webhookFormat,
  email: Type.Optional(Type.Object({ ...EmailSchema.properties, host: Type.Optional(EmailSchema.properties.host) })),
  owner: OwnerSchema,
  ...DestinationStatusSchema.properties,
});

const { list, show, save, remove } = settingOperationsWith<FeatureNeeds>()({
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
  "notification-test": operation.readOnly({
    summary: "Send a test message to a destination",
    input: Named,
    output: Type.Object({
      ...DestinationViewSchema.properties,
      isSent: Type.Boolean({ description: "It was accepted. Otherwise `failures` says why not" }),
    }),
    timeoutMs: 2 * 60_000,
    run: async (needs, destination, call) => {
      const isSent = await needs.notifications.test(destination.name);
      return { ...(await show.run(needs, destination, call)), isSent };
    },
    http: "POST /api/v1/notifications/:name/test",
  }),
};
