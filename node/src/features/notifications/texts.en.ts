import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  card: { title: "Notifications", text: "Webhooks and e-mail about crawls, backups and peers" },
  introduction:
    "Each destination is notified when a crawl ends, fails or is blocked, a backup fails, or a peer is unreachable for five minutes.",
  empty: "No destinations yet.",
  add: "Add a destination",
  types: { webhook: "Webhook", email: "E-mail" },
  states: {
    secretMissing: "Secret missing",
    failed: "Failed",
    unused: "Nothing sent since the start",
    working: "Working",
  },
  secretMissing:
    "Its webhook URL or password is missing, as after a restore without the identity key. Edit the destination and enter it again.",
  mailTo: (addresses: string) => `E-mail to ${addresses}`,
  sent: (time: Html) => html`last sent ${time}`,
  test: "Send a test",
  testSent: (name: string) => `The test to ${name} was accepted.`,
  testFailed: (name: string) => `The test to ${name} could not be sent. The reason is below.`,
  newDestination: (type: string) => `New destination: ${type}`,
  editDestination: (name: string) => `Destination ${name}`,
  secrets:
    "Webhook URLs and passwords are stored encrypted, also in backups, and are never shown again. Servers with internal addresses must be listed in allowInBrowser in the configuration.",
  webhook: "URL of the webhook",
  keepWebhook: "Leave it empty to keep the saved URL.",
  format: "Format",
  automatic: "Choose by the URL",
  formats: { json: "JSON", teams: "Microsoft Teams", discord: "Discord", slack: "Slack" },
  to: "Recipients, one per line",
  from: "Sender",
  host: "Mail server",
  hostHint: "Such as mail.example.org or mail.example.org:25",
  encryption: "Encryption",
  encryptions: { smtps: "TLS (port 465)", smtp: "STARTTLS (port 587)" },
  user: "User name (optional)",
  password: "Password",
  keepPassword: "Leave it empty to keep the saved password. Enter it again if the server or the user changes.",
  heloName: "Host name for the greeting (optional)",
};
