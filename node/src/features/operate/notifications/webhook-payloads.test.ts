import { expect, test } from "vitest";
import type { WebhookFormat } from "../../../contract/settings/notifications.ts";
import { type Message, webhookPayload } from "./webhook-payloads.ts";

const HOSTILE = "@everyone <!channel> <at>Ann</at> ``` [log in](https://evil.example)\n# big";
const MESSAGE: Message = {
  event: "peer-unreachable",
  text: HOSTILE,
  archive: "library",
  at: "2026-01-01T00:00:00.000Z",
  url: "https://archive.example.org/state",
};
const LINE = `Web archive library: ${HOSTILE.replace("\n", " ")}`;
const OWN = "https://chat.example.org/hook";

const payload = (webhook: string, format?: WebhookFormat, text = HOSTILE) =>
  webhookPayload(new URL(webhook), format, { ...MESSAGE, text });

test.each([
  ["https://discord.com/api/webhooks/1/token", "discord"],
  ["https://discordapp.com/api/webhooks/1/token?thread_id=2", "discord"],
  ["https://discord.com/api/webhooks/1/token/slack", "slack"],
  ["https://hooks.slack.com/services/T/B/token", "slack"],
  ["https://library.webhook.office.com/webhookb2/token", "teams"],
  ["https://notdiscord.com/api/webhooks/1/token", "json"],
] as const)("%s gets the format %s", (webhook, format) => {
  expect(payload(webhook)).toEqual(payload(OWN, format));
});

test.each(["prod-15.uksouth.logic.azure.com", "default1.4f.environment.api.powerplatform.com"])(
  "a flow at %s gets the card and the fields",
  (host) => {
    expect(payload(`https://${host}/invoke`)).toEqual({ ...MESSAGE, ...payload(OWN, "teams") });
  },
);

test("text stays text", () => {
  expect(payload(OWN, "discord")).toEqual({
    content: ["```", LINE.replace("```", "'''"), "```", MESSAGE.url].join("\n"),
    allowed_mentions: { parse: [] },
    flags: 4,
  });
  const body = [{ type: "RichTextBlock", inlines: [{ type: "TextRun", text: LINE }] }];
  expect(payload(OWN, "teams")).toMatchObject({
    type: "message",
    attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", content: { type: "AdaptiveCard", body } }],
  });
  expect(JSON.stringify(payload(OWN, "slack"))).not.toMatch(/<|@everyone/);
});

test("long text is cut to the limits of the services", () => {
  const long = "😀".repeat(50_000);
  const { content } = payload(OWN, "discord", long) as { readonly content: string };
  expect([content.length <= 2_000, content.isWellFormed()]).toEqual([true, true]);
  expect(Buffer.byteLength(JSON.stringify(payload(OWN, "teams", long)))).toBeLessThan(28_000);
});
