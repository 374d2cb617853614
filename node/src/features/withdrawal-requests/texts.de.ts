import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count } = FORMATS.de;

export const de: typeof en = {
  card: {
    title: "Rücknahmeanfragen",
    text: "Anfragen von Partnerarchiven und deren Antworten auf Ihre",
  },
  title: "Rücknahmeanfragen",
  introduction:
    "Ein Archiv, das Inhalte zurückzieht, kann seine Partnerarchive um dasselbe bitten. Jedes Archiv entscheidet selbst.",
  received: "Von Partnerarchiven",
  waiting: (requests) => count(requests, "offene Anfrage", "offene Anfragen"),
  noneReceived: "Keine Anfragen erhalten.",
  sent: "An Partnerarchive",
  noneSent: "Keine Anfragen gesendet. Sie können eine senden, wenn Sie eine Datei oder Seite zurückziehen.",
  refresh: "Antworten jetzt abfragen",
  decisions: {
    received: "Noch nicht entschieden.",
    accepted: "Angenommen: Der Inhalt wurde zurückgezogen.",
    rejected: "Abgelehnt.",
    "not-held":
      "Nicht bestätigt. Das Archiv meldet keinen Treffer in seinen eigenen Sammlungen, soweit Sie diese lesen dürfen. Was Spiegel bestätigt haben, steht in den Einstellungen Ihrer Sammlung.",
  },
  noResponse: "Noch keine Antwort.",
  quoted: (note) => `„${note}“`,
  lastAttempt: (error) => html`Letzter Versuch: ${error}`,
  happened: (peer, date) => html`<b>${peer}</b> hat Sie am ${date} gebeten, Inhalte zurückzuziehen.`,
  follows:
    "Das Zurückziehen entfernt sie aus allen Ihren Sammlungen. Bis dahin ändert sich hier nichts. Das Archiv erfährt Ihre Entscheidung, die endgültig ist.",
  note: "Kommentar (optional)",
  accept: "Zurückziehen",
  reject: "Ablehnen",
  page: (url) => html`Seite ${url}`,
  file: (hash) => html`Datei ${hash}`,
  period: (from, to) => `aufgenommen ${from} bis ${to}`,
  sentBy: (date, peer) => html`Gesendet am ${date} von ${peer}`,
  sentTo: (date, peer) => html`Gesendet am ${date} an ${peer}`,
};
