import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const PAUSES: Readonly<Record<number, string>> = {
  0: "Sobald etwas gefunden wird",
  60: "Höchstens einmal pro Stunde",
  1440: "Höchstens einmal pro Tag",
  10080: "Höchstens einmal pro Woche",
};

export const de: typeof en = {
  heading: { page: "Diese Seite beobachten", search: "Diese Suche beobachten" },
  feedTitle: { page: (url) => `Änderungen an ${url}`, search: (q) => `Neue Seiten zu „${q}“` },
  subscribe: "Feed abonnieren",
  explanation: {
    page: "Kopieren Sie diese Adresse in einen Feedreader. Er erhält einen Eintrag, wenn eine neue Aufnahme einen anderen Status, Text oder Link hat.",
    search:
      "Kopieren Sie diese Adresse in einen Feedreader. Er erhält einen Eintrag für jede neue Seite, die alle Wörter der Suche enthält.",
  },
  openFeed: "Atom-Feed",
  needsToken: "Ihr Feedreader sieht beschränkte Sammlungen nur, wenn er ein Zugriffstoken sendet.",
  notifyStaff: "Mitarbeitende benachrichtigen",
  notifyText: "Das Archiv kann auch eine E-Mail oder eine Chatnachricht senden.",
  add: "Benachrichtigungen einrichten",
  latest: { page: "Letzte Änderungen", search: "Neueste Seiten" },
  nothing: {
    page: "Keine Änderungen gefunden. Sie können den Feed abonnieren, bevor dieses Archiv die Seite aufgenommen hat.",
    search: "Noch keine Seite dieses Archivs passt. Sie können den Feed trotzdem abonnieren.",
  },
  incomplete: "Einige Aufnahmen konnten noch nicht verglichen werden. Laden Sie die Seite neu, um mehr zu sehen.",
  lacking: {
    page: "Einige Aufnahmen sind zurzeit nicht lesbar. Daher können Änderungen fehlen.",
    search: "Die Suche hat nicht alle Treffer gefunden. Daher können Seiten fehlen.",
  },
  older: { page: "Nur die neuesten Aufnahmen wurden verglichen.", search: "Nur die neuesten Seiten sind aufgeführt." },
  happened: {
    first: (time) => `Erstmals aufgenommen am ${time}`,
    change: (time) => `Neue Fassung vom ${time}`,
    uncompared: (time) => `Mögliche Änderung vom ${time}`,
  },
  redirects: (target) => `Sie leitet zu <${target}> weiter.`,
  uncompared:
    "Diese Aufnahme oder die davor ist zu lang, unvollständig oder nicht ganz lesbar. Eine Änderung lässt sich daher nicht ausschließen.",
  compared: {
    beginning: "Nur ein Teil des Textes konnte verglichen werden.",
    bytes: "Die Datei weicht ab, enthält aber keinen Text, der sich vergleichen ließe.",
    status: "Der Text konnte nicht verglichen werden.",
  },
  morePassages: (passages) =>
    `${FORMATS.de.count(passages, "weitere Stelle steht", "weitere Stellen stehen")} im Vergleich.`,
  added: "Neu",
  removed: "Entfernt",
  capture: (time) => html`Aufnahme vom ${time}`,
  compare: "Mit der Aufnahme davor vergleichen",
  allCollections: "in allen Sammlungen",
  inCollections: (names) => html`in ${names}`,

  card: { title: "Beobachtungen", text: "Benachrichtigungen zu geänderten Seiten und neuen Suchtreffern" },
  introduction: (path) =>
    html`Eine Beobachtung sendet eine <a href="${path}">Benachrichtigung</a>, wenn sich Status, Text oder Links einer Seite ändern oder eine neue Seite zu einer Suche passt. Sie prüft, was das Archiv aufnimmt, und startet keine Crawls. Änderungen an Bildern, Layout, eingebetteten Seiten oder verborgenem Text bemerkt sie nicht, ebenso wenig, was Skripte oder separate Stylesheets ändern.`,
  noDestinations: (path) => html`Niemand wird benachrichtigt, bis Sie <a href="${path}">ein Ziel hinzufügen</a>.`,
  empty: "Noch keine Beobachtungen.",
  newWatch: { page: "Eine Seite beobachten", search: "Eine Suche beobachten" },
  editWatch: (name) => `Beobachtung ${name}`,
  kinds: { page: "Seite", search: "Suche" },
  states: { watching: "Aktiv", waiting: "Neues wartet auf den Versand", problem: "Bitte prüfen" },
  pause: (minutes) => PAUSES[minutes] ?? `Höchstens einmal in ${minutes} Minuten`,
  notifies: (names) => `benachrichtigt ${names}`,
  checked: (time) => html`geprüft ${time}`,
  sent: (time) => html`zuletzt gesendet ${time}`,
  check: "Jetzt prüfen",
  nameHint: "Er steht in den Benachrichtigungen.",
  url: "Adresse der Seite",
  query: "Suche",
  queryHint: "Wie im Suchfeld. Eine Seite muss alle Wörter enthalten.",
  pauseLabel: "Wie oft benachrichtigen",
  pauseHint: "Was dazwischen gefunden wird, kommt in einer Benachrichtigung.",
  ticks: {
    collections: {
      legend: "Sammlungen",
      hint: "Ohne Auswahl werden alle beobachtet. Benachrichtigungen nennen Adressen und Text nur aus öffentlichen Sammlungen.",
    },
    destinations: { legend: "Ziele", hint: "Ohne Auswahl werden alle benachrichtigt." },
  },
};
