import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: { title: "Anmelderollen", text: "Welche Gruppen des Anmeldedienstes welche Rolle erhalten" },
  introduction: (provider) =>
    `Wer sich mit ${provider} anmeldet, erhält die höchste Rolle, die eine Regel einer der eigenen Gruppen gibt. Ohne Rolle ist keine Anmeldung möglich.`,
  effect: html`Eine entfernte oder herabgestufte Regel gilt sofort, auch für Angemeldete. Eine Regel für eine weitere Gruppe gilt ab deren nächster Anmeldung. Von ihnen erstellte <a href="/tokens">Zugriffstokens</a> gelten nicht mehr, sobald sie die Rolle des Tokens verlieren.`,
  noProvider: html`Es ist kein OpenID-Anbieter eingerichtet. Regeln für Gruppen sind daher wirkungslos, und die Anmeldung erfolgt mit <a href="/tokens">Zugriffstokens</a>. Um die Konten Ihrer Einrichtung zu nutzen, setzen Sie <code>login</code> in der Konfigurationsdatei oder <code>spec.login</code> im ArchiveNode.`,
  otherProvider: (issuer) =>
    `Ohne Wirkung: Sie wurde für den Anbieter ${issuer} angelegt. Legen Sie sie neu an oder entfernen Sie sie.`,
  empty: "Noch keine Regeln.",
  everyone: "Jedes Konto",
  inCollection: (name) => `Sammlung ${name}`,
  change: "Rolle ändern",
  add: "Regel hinzufügen",
  group: "Gruppe",
  groupHint: "Name, Pfad oder ID, wie der Anbieter sie sendet.",
  everyoneInstead: "Statt einer Gruppe: alle mit einem Konto beim Anbieter",
};
