/** Writes a notification in the format of a chat service. Its text comes from sites and peers, and stays text. Pure. */
import type { WebhookFormat } from "../../../contract/settings/notifications.ts";
import type { Notice } from "./notices.ts";

export interface Message extends Pick<Notice, "event" | "text"> {
  readonly archive: string;
  /** RFC 3339. */
  readonly at: string;
  /** The page with the details. Absent if the archive's public address is unknown. */
  readonly url?: string;
}

/** With a link, this fits Discord's 2,000 characters, the 28 KB of Teams and Slack's 40,000 characters. */
const MAX_TEXT_CHARS = 1_600;
const DISCORD_SUPPRESS_EMBEDS = 4;

const PAYLOADS: Readonly<Record<WebhookFormat, (message: Message) => object>> = {
  json: (message) => message,
  teams: teamsPayload,
  discord: discordPayload,
  slack: slackPayload,
};

/** @param format - absent: chosen by the address of the webhook */
export function webhookPayload(webhook: URL, format: WebhookFormat | undefined, message: Message): object {
  if (format !== undefined) return PAYLOADS[format](message);
  // Flows of Power Automate either post a card to Teams or read the fields themselves, and their URLs look alike.
  const isFlow = /\.(?:logic\.azure|api\.powerplatform)\.com$/.test(webhook.hostname);
  return isFlow ? { ...message, ...teamsPayload(message) } : PAYLOADS[formatAt(webhook)](message);
}

function formatAt({ hostname, pathname }: URL): WebhookFormat {
  if (/(?:^|\.)discord(?:app)?\.com$/.test(hostname)) return pathname.endsWith("/slack") ? "slack" : "discord";
  if (hostname.endsWith(".webhook.office.com")) return "teams";
  return hostname === "hooks.slack.com" && pathname.startsWith("/services/") ? "slack" : "json";
}

/** A `TextRun` is shown as it is, whereas a `TextBlock` is Markdown. */
function teamsPayload(message: Message): object {
  const { url } = message;
  const content = {
    $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
    type: "AdaptiveCard",
    version: "1.2",
    body: [{ type: "RichTextBlock", inlines: [{ type: "TextRun", text: lineOf(message) }] }],
    actions: url === undefined ? [] : [{ type: "Action.OpenUrl", title: "Open the archive", url }],
  };
  return { type: "message", attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", content }] };
}

/** Discord has no plain text. In a code block, only a backtick has a meaning. */
function discordPayload(message: Message): object {
  const block = ["```", lineOf(message).replaceAll("`", "'"), "```"];
  const content = [...block, ...(message.url === undefined ? [] : [message.url])].join("\n");
  return { content, allowed_mentions: { parse: [] }, flags: DISCORD_SUPPRESS_EMBEDS };
}

/** Services that imitate Slack also notify for a bare `@channel`, which a zero-width space prevents. */
function slackPayload(message: Message): object {
  const line = lineOf(message)
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll("@", "@\u200b");
  const text = message.url === undefined ? line : `${line}\n${message.url}`;
  return { text, mrkdwn: false, unfurl_links: false, unfurl_media: false };
}

function lineOf({ archive, text }: Message): string {
  const line = `Web archive ${archive}: ${text}`.replace(/\p{Cc}+/gu, " ");
  return (line.length > MAX_TEXT_CHARS ? `${line.slice(0, MAX_TEXT_CHARS - 1)}…` : line).toWellFormed();
}
