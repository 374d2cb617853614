import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: {
    title: "Zugriffstokens",
    text: "Für Programme und Freigabelinks",
  },
  title: "Zugriffstokens",
  introduction: html`Programme senden ein Token als <code>Authorization: Bearer TOKEN</code>. Sie können sich damit auch anmelden.`,
  empty: "Noch keine Tokens.",
  created: "Kopieren Sie das neue Token jetzt. Es wird nicht noch einmal angezeigt:",
  share: "Mit diesem Link geben Sie die Sammlung frei. Er gilt, bis das Token abläuft:",
  roles: {
    reader: "Lesen: auch geschützte Sammlungen",
    contributor: "Mitarbeiten: hochladen, crawlen, beschreiben",
    administrator: "Administrieren: voller Zugriff",
  },
  expired: (date) => html`abgelaufen am ${date}`,
  expires: (date) => html`gültig bis ${date}`,
  suspended: "ungültig, weil die erstellende Person diese Rolle nicht mehr hat",
  createdBy: (author) => `erstellt von ${author}`,
  revoke: "Widerrufen",
  revokeNamed: (name) => `${name} widerrufen`,
  newToken: "Neues Token",
  name: "Name des Tokens",
  role: "Rolle",
  scope: "Geltungsbereich",
  wholeArchive: "Gesamtes Archiv",
  days: "Gültigkeit in Tagen",
  endsWithIssuer: (date) =>
    html`Das neue Token endet mit dem Ihrer Anmeldung: wenn dieses widerrufen wird, spätestens aber am ${date}.`,
  cannotIssue: "Das Token Ihrer Anmeldung kann keine weiteren erstellen. Wenden Sie sich an die Administration.",
  roleTooHigh:
    "Diese Rolle können Sie in diesem Bereich nicht vergeben. Wählen Sie eine niedrigere oder einen anderen Bereich.",
  create: "Token erstellen",
};
