import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: { title: "Benachrichtigungen", text: "Webhooks und E-Mails zu Crawls, Sicherungen und Partnerarchiven" },
  introduction:
    "Jedes Ziel wird benachrichtigt, wenn ein Crawl endet, fehlschlägt oder blockiert wird, eine Sicherung fehlschlägt oder ein Partnerarchiv fünf Minuten lang nicht erreichbar ist.",
  empty: "Noch keine Ziele.",
  add: "Ziel hinzufügen",
  types: { webhook: "Webhook", email: "E-Mail" },
  states: {
    secretMissing: "Zugangsdaten fehlen",
    failed: "Fehlgeschlagen",
    unused: "Seit dem Start nichts gesendet",
    working: "Funktioniert",
  },
  secretMissing:
    "Die Webhook-URL oder das Passwort fehlt, etwa nach einer Wiederherstellung ohne den Identitätsschlüssel. Bearbeiten Sie das Ziel und geben Sie die Angabe erneut ein.",
  mailTo: (addresses) => `E-Mail an ${addresses}`,
  sent: (time) => html`zuletzt gesendet ${time}`,
  test: "Test senden",
  testSent: (name) => `Der Test an ${name} wurde angenommen.`,
  testFailed: (name) => `Der Test an ${name} konnte nicht gesendet werden. Der Grund steht unten.`,
  newDestination: (type) => `Neues Ziel: ${type}`,
  editDestination: (name) => `Ziel ${name}`,
  secrets:
    "Webhook-URLs und Passwörter werden verschlüsselt gespeichert und gesichert und nie wieder angezeigt. Server mit internen Adressen müssen in der Konfiguration unter allowInBrowser stehen.",
  webhook: "URL des Webhooks",
  keepWebhook: "Leer lassen, um die gespeicherte URL zu behalten.",
  format: "Format",
  automatic: "Nach der URL wählen",
  formats: { json: "JSON", teams: "Microsoft Teams", discord: "Discord", slack: "Slack" },
  to: "Empfänger, einer pro Zeile",
  from: "Absender",
  host: "Mailserver",
  hostHint: "Etwa mail.example.org oder mail.example.org:25",
  encryption: "Verschlüsselung",
  encryptions: { smtps: "TLS (Port 465)", smtp: "STARTTLS (Port 587)" },
  user: "Benutzername (optional)",
  password: "Passwort",
  keepPassword:
    "Leer lassen, um das gespeicherte Passwort zu behalten. Geben Sie es erneut ein, wenn sich Server oder Benutzer ändern.",
  heloName: "Hostname für die Begrüßung (optional)",
};
