/** Sends one notification to the webhook or the mail server of a destination. */

import { hostname } from "node:os";
import type { Entry, SettingsView } from "../../../archive/settings/settings.ts";
import type { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import { allowanceOf, allowsSite } from "../../../contract/settings/allowances.ts";
import { type NotificationEntry, secretOf } from "../../../contract/settings/notifications.ts";
import { readSavedFile } from "../../../platform/files/saved-file.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { WebClient } from "../../../platform/outgoing/web-client.ts";
import { heloNameOf } from "./helo-name.ts";
import type { SentNotice } from "./notices.ts";
import { webhookPayload } from "./webhook-payloads.ts";

export interface ChannelParts {
  readonly config: Pick<NodeConfig, "name" | "publicUrl">;
  readonly settings: Pick<SettingsView, "entries">;
  readonly secrets: Pick<SavedSecrets, "get">;
  readonly now: () => Date;
}

export interface Channel {
  readonly kind: "webhook" | "e-mail";
  /** @throws {Error} with a message that contains no secret */
  readonly send: (notice: SentNotice, signal: AbortSignal) => Promise<void>;
}

type Destination = Entry<NotificationEntry>;

const SEND_MS = 60_000;
export const SECRET_MISSING =
  "its webhook URL or password is missing, as after a restore without the identity key: enter it again";

export function channelsOf(destination: Destination, parts: ChannelParts): readonly Channel[] {
  const { webhookFile, webhookSecret, email } = destination.value;
  const channels: Channel[] = [];
  if (webhookFile !== undefined || webhookSecret !== undefined)
    channels.push({ kind: "webhook", send: (notice, signal) => post(destination, notice, parts, signal) });
  if (email !== undefined) channels.push({ kind: "e-mail", send: (notice) => mail(destination, email, notice, parts) });
  return channels;
}

async function post(
  destination: Destination,
  notice: SentNotice,
  parts: ChannelParts,
  stopped: AbortSignal,
): Promise<void> {
  const { webhookFile, webhookFormat } = destination.value;
  const url = webhookFile === undefined ? savedSecret(destination, parts) : await urlIn(webhookFile, destination);
  // A configured URL may be in a private network. Redirects are not followed.
  const client = new WebClient({ isNamed: allowedSites(destination, parts) ?? (() => true) });
  const link = linkTo(notice, parts);
  const message = {
    event: notice.event,
    text: notice.text,
    archive: parts.config.name,
    at: parts.now().toISOString(),
    ...(link && { url: link }),
  };
  const body = Buffer.from(JSON.stringify(webhookPayload(new URL(url), webhookFormat, message)));
  const headers = { "content-type": "application/json", "content-length": String(body.length) };
  const signal = anySignal([stopped, AbortSignal.timeout(SEND_MS)]);
  try {
    const response = await client.send({ method: "POST", url, headers, body }, signal);
    await response.body.dump();
    if (response.status >= 300) throw new Error(`the webhook responded with status ${response.status}`);
  } catch (error) {
    throw withoutUrl(error, "the webhook", destination);
  } finally {
    await client.close();
  }
}

async function mail(
  destination: Destination,
  { serverFile, server = "", passwordSecret, from, to, heloName }: NonNullable<NotificationEntry["email"]>,
  notice: SentNotice,
  parts: ChannelParts,
): Promise<void> {
  const url = new URL(serverFile === undefined ? server : await urlIn(serverFile, destination));
  if (passwordSecret !== undefined) url.password = encodeURIComponent(savedSecret(destination, parts));
  // Few archives send mail.
  const { sendMail } = await import("../../../platform/outgoing/mail-client.ts");
  const { name, publicUrl } = parts.config;
  const { text } = notice;
  const link = linkTo(notice, parts);
  const message = {
    from,
    to,
    subject: `Web archive ${name}: ${text.slice(0, 100)}`,
    text: link === undefined ? text : `${text}\n\n${link}`,
    heloName: heloName ?? heloNameOf({ machine: hostname(), publicUrl, from }),
  };
  await sendMail(url.href, message, allowedSites(destination, parts)).catch((error: unknown) => {
    throw withoutUrl(error, "the mail server", destination);
  });
}

const isConfigured = ({ owner }: Destination): boolean => owner === "file" || owner === "operator";

/** @returns which sites may have internal addresses; `undefined`: all */
function allowedSites(destination: Destination, { settings }: ChannelParts): ((site: string) => boolean) | undefined {
  return isConfigured(destination)
    ? undefined
    : (site) => allowsSite(allowanceOf(settings.entries("allowInBrowser")), site);
}

async function urlIn(file: string, destination: Destination): Promise<string> {
  if (!isConfigured(destination)) throw new Error("only the configuration can name files");
  const url = (await readSavedFile(file)).trim();
  // The error of the URL parser would put the secret URL in the log.
  if (!URL.canParse(url)) throw new Error(`${file} does not hold a URL`);
  return url;
}

function savedSecret({ value }: Destination, { secrets }: ChannelParts): string {
  const secret = secretOf(value);
  const text = secret && secrets.get(secret.id, secret.purpose);
  if (text === undefined) throw new Error(SECRET_MISSING);
  return text;
}

/** The page with the details, if the archive knows its public address. */
function linkTo({ event, path }: SentNotice, { config: { publicUrl } }: ChannelParts): string | undefined {
  if (path !== undefined) return publicUrl && publicUrl + path;
  if (event === "sites-need-attention") return publicUrl && `${publicUrl}/_decisions`;
  if (event.startsWith("copies-")) return publicUrl && `${publicUrl}/copies`;
  return publicUrl && `${publicUrl}${event.startsWith("crawl-") ? "/crawls" : "/state"}`;
}

/** The URL of a webhook is a secret, which must appear neither in the log nor in the status. */
function withoutUrl(error: unknown, server: string, destination: Destination): unknown {
  if (!(error instanceof PeerError)) return error;
  const isRefused = error.code === "ADDRESS_FORBIDDEN" && !isConfigured(destination);
  const reason = "reason" in error.details ? error.details.reason : error.code;
  return new Error(
    `${server} cannot be reached: ${reason}${isRefused ? ", and it is not in allowInBrowser.hosts" : ""}`,
  );
}
