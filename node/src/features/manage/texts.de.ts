import { FORMATS } from "../../web/ui/formats.ts";
import type { en } from "./texts.en.ts";

const { count } = FORMATS.de;

export const de: typeof en = {
  title: "Übersicht",
  heading: "Dieses Archiv verwalten",
  attention: (items) => count(items, "Punkt erfordert Ihre Aufmerksamkeit", "Punkte erfordern Ihre Aufmerksamkeit"),
  newCollection: "Neue Sammlung",
  firstSteps: "Erste Schritte",
  stepsDone: (done, all) => `${done} von ${all} erledigt`,
  done: "erledigt",
  steps: {
    name: {
      title: "Das Archiv benennen",
      text: "Name, Logo und Farbe erscheinen auf jeder Seite.",
      actions: ["Namen wählen"],
    },
    collection: {
      title: "Eine Sammlung anlegen",
      text: "Sie enthält die Websites zu einem Thema und bestimmt, wer sie lesen darf.",
      actions: ["Neue Sammlung"],
    },
    content: {
      title: "Websites aufnehmen",
      text: "Crawlen Sie sie jetzt, oder laden Sie vorhandene WARC- und WACZ-Dateien hoch.",
      actions: ["Crawl starten", "Hochladen"],
    },
    partner: {
      title: "Einer Gruppe beitreten oder einen Partner einladen",
      text: "Die Archive einer Gruppe suchen gemeinsam und bewahren ihre Sammlungen füreinander auf.",
      actions: ["Beitreten oder gründen", "Einladen"],
    },
    backup: {
      title: "Sicherungen einrichten",
      text: "Tragen Sie unter „backup“ in der Konfigurationsdatei oder im ArchiveNode einen Bucket ein. Der Schritt ist nach der ersten erfolgreichen Sicherung erledigt.",
      actions: ["Zustand ansehen"],
    },
    key: {
      title: "Den Identitätsschlüssel verwahren",
      text: "Damit lässt sich ein verlorenes Archiv aus den Kopien bei Partnern wiederherstellen.",
      actions: ["Schlüssel exportieren"],
    },
  },
  figures: {
    collections: "Sammlungen",
    captures: "Aufnahmen",
    bytes: "Größe der Sammlungen",
    partners: "Partner",
    keptBytes: "Zusätzlich für Partner bewahrt",
  },
  account: "Konto",
  loggedIn: "Sie sind angemeldet.",
  loggedInAs: (name) => `Sie sind als ${name} angemeldet.`,
  logOut: "Abmelden",
  logOutEverywhere: "In allen Browsern abmelden",
  endSessionsLabel: "Alle Sitzungen einer Person beenden (Name wie im Änderungsprotokoll)",
  endSessions: "Sitzungen beenden",
};
