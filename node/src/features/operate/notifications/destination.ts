/** A destination as users enter and see it. Validates it, and separates its secret from its entry. */

import Type, { type Static } from "typebox";
import { text } from "../../../contract/schemas/schema-fields.ts";
import { NAME, urlProblem } from "../../../contract/settings/fields.ts";
import { type NotificationEntry, WEBHOOK_FORMATS } from "../../../contract/settings/notifications.ts";
import { invalidField } from "../../../web/requests/entry-forms.ts";
import { withoutUndefined } from "../../../web/ui/typed-values.ts";

export const EmailSchema = Type.Object({
  host: text("The mail server: a host name, with a port if needed"),
  encryption: Type.Optional(Type.Enum(["smtps", "smtp"], { description: "Scheme of the server. Default: `smtps`" })),
  user: Type.Optional(text("User name at the mail server")),
  from: text("Sender address"),
  to: Type.Array(Type.String(), { description: "Recipient addresses" }),
  heloName: Type.Optional(text("Host name with which the node greets the mail server")),
});

export const DestinationSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the destination" }),
  webhook: Type.Optional(text("URL to which notifications are posted. It is never shown. Absent: the saved one stays")),
  webhookFormat: Type.Optional(
    Type.Enum([...WEBHOOK_FORMATS], { description: "Default: that of the service in the URL, or else `json`" }),
  ),
  email: Type.Optional(
    Type.Object(
      {
        ...EmailSchema.properties,
        password: Type.Optional(text("It is never shown. Absent: the saved one stays, for the same server and user")),
      },
      { additionalProperties: false, description: "Instead of a webhook" },
    ),
  ),
});
type Destination = Static<typeof DestinationSchema>;

interface Entered {
  readonly entry: NotificationEntry;
  /** Absent: the entry keeps the one that it has. */
  readonly secret: string | undefined;
}

const MAX_SECRET_CHARS = 4_096;
const MAIL_ADDRESS = /^[^\s@<>,;]+@[^\s@<>,;]+$/;
const HOST = /^(?:[-\w.]+|\[[0-9a-f:]+\])(?::\d{1,5})?$/i;

const invalid = (problem: string) => invalidField("notifications", "", problem);

/**
 * @param before - the entry that is replaced
 * @throws {SettingsError}
 */
export function entryAndSecret(destination: Destination, before: NotificationEntry | undefined): Entered {
  const { name, email, webhook, webhookFormat } = destination;
  if (email !== undefined && (webhook ?? webhookFormat) !== undefined)
    throw invalid("use separate destinations for a webhook and for e-mail");
  const entered = email === undefined ? webhookOf(destination, before) : emailOf(name, email, before);
  if ((entered.secret ?? "").length > MAX_SECRET_CHARS) throw invalid("the URL or password is too long");
  return entered;
}

function webhookOf({ name, webhook, webhookFormat }: Destination, before: NotificationEntry | undefined): Entered {
  const webhookSecret = before?.webhookSecret;
  const isKept = webhook === undefined && webhookSecret !== undefined;
  const found = isKept ? undefined : urlProblem("/webhook", webhook ?? "");
  if (found !== undefined) throw invalidField("notifications", found.path, found.problem);
  return { entry: withoutUndefined({ name, webhookSecret, webhookFormat }), secret: webhook };
}

function emailOf(
  name: string,
  { host, encryption = "smtps", user, password, from, to, heloName }: NonNullable<Destination["email"]>,
  before: NotificationEntry | undefined,
): Entered {
  const passwordSecret = user === undefined ? undefined : before?.email?.passwordSecret;
  if (!HOST.test(host)) throw invalid("enter the mail server as a host name, with a port if needed");
  if (![from, ...to].every((address) => MAIL_ADDRESS.test(address))) throw invalid("an e-mail address is not valid");
  if (user === "" || password === "" || (user === undefined) !== ((password ?? passwordSecret) === undefined))
    throw invalid("enter both a user name and a password, or neither");
  const server = `${encryption}://${user === undefined ? "" : `${encodeURIComponent(user.toWellFormed())}@`}${host}`;
  return { entry: { name, email: withoutUndefined({ server, passwordSecret, from, to, heloName }) }, secret: password };
}
