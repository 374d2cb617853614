/** Validates the submitted form of a destination, and separates its secret from its entry. */
import { urlProblem } from "../../contract/settings/fields.ts";
import { type NotificationEntry, WEBHOOK_FORMATS } from "../../contract/settings/notifications.ts";
import { invalidField } from "../../web/requests/entry-forms.ts";
import { filled, type TypedValues, withoutUndefined } from "../../web/ui/typed-values.ts";
import type { DestinationType } from "./forms.ts";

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
 * @param before - the entry that is edited
 * @throws {SettingsError}
 */
export function destinationOf(type: DestinationType, values: TypedValues, before?: NotificationEntry): Entered {
  const name = values["name"]?.trim() ?? "";
  const entered = type === "webhook" ? webhookOf(name, values, before) : emailOf(name, values, before);
  if ((entered.secret ?? "").length > MAX_SECRET_CHARS) throw invalid("the URL or password is too long");
  return entered;
}

function webhookOf(name: string, values: TypedValues, before: NotificationEntry | undefined): Entered {
  const secret = filled(values["webhook"]);
  const webhookSecret = before?.webhookSecret;
  const isKept = secret === undefined && webhookSecret !== undefined;
  const found = isKept ? undefined : urlProblem("/webhook", secret ?? "");
  if (found !== undefined) throw invalidField("notifications", found.path, found.problem);
  const webhookFormat = WEBHOOK_FORMATS.find((format) => format === values["format"]);
  return { entry: withoutUndefined({ name, webhookSecret, webhookFormat }), secret };
}

function emailOf(name: string, values: TypedValues, before: NotificationEntry | undefined): Entered {
  const host = filled(values["host"]) ?? "";
  const user = filled(values["user"]);
  const from = filled(values["from"]) ?? "";
  const to = (values["to"] ?? "").split(/[\s,;]+/).filter((address) => address !== "");
  const secret = values["password"] || undefined;
  const passwordSecret = user === undefined ? undefined : before?.email?.passwordSecret;
  if (!HOST.test(host)) throw invalid("enter the mail server as a host name, with a port if needed");
  if (![from, ...to].every((address) => MAIL_ADDRESS.test(address))) throw invalid("an e-mail address is not valid");
  if ((user === undefined) !== ((secret ?? passwordSecret) === undefined))
    throw invalid("enter both a user name and a password, or neither");
  const scheme = values["encryption"] === "smtp" ? "smtp" : "smtps";
  const server = `${scheme}://${user === undefined ? "" : `${encodeURIComponent(user)}@`}${host}`;
  const email = withoutUndefined({ server, passwordSecret, from, to, heloName: filled(values["heloName"]) });
  return { entry: { name, email }, secret };
}
