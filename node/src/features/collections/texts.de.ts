import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count } = FORMATS.de;

export const de: typeof en = {
  lookUpHeading: "Adresse nachschlagen",
  lookUpLabel: "URL oder URL-Anfang mit * am Ende",
  lookUp: "Aufnahmen anzeigen",
  views: "Ansichten der Sammlung",
  filesAndExports: "Dateien",
  describeSites: "Websites beschreiben",
  noDownloads: "Teile dieser Sammlung sind gesperrt. Ihre Dateien lassen sich deshalb nicht herunterladen.",
  copies: "Kopien",
  statistics: "Statistik",
  upload: "Dateien hochladen",
  withdrawPages: "Seiten zurückziehen",
  tags: "Schlagwörter",
  settings: "Einstellungen",
  licence: (licence) => html`Lizenz: ${licence}`,
  contact: (contact) => html`Kontakt: ${contact}`,
  noFiles: "Diese Sammlung enthält noch keine Dateien.",
  noMoreFiles: "Es gibt keine weiteren Dateien.",
  files: "Dateien, neueste zuerst",
  downloadAll: "Alle als eine WACZ-Datei herunterladen",
  columns: {
    file: "Datei",
    received: "Eingang",
    captures: "Aufnahmen",
    size: "Größe",
    state: "Status",
    actions: "Aktionen",
  },
  origins: {
    upload: "Hochgeladen",
    uploadBy: (author) => `Hochgeladen von ${author}`,
    crawl: (id) => `Crawl ${id}`,
    fetched: "Nachgeladene Ressourcen",
    source: (name) => `Quelle ${name}`,
    inPlace: (name) => `Liegt in der Quelle ${name}`,
    peer: {
      policy: (peer) => `Kopiert von ${peer}`,
      mirror: (peer) => `Gespiegelt von ${peer}`,
      campaign: (peer) => `Für eine Kampagne gecrawlt, kopiert von ${peer}`,
      repair: (peer) => `Wiederhergestellt von ${peer}`,
    },
    unknown: "Herkunft unbekannt",
  },
  mirrorOf: (owner) => `Schreibgeschützter Spiegel einer Sammlung von ${owner}`,
  darkCopyHeading: "Zugangsbeschränkte Sammlung",
  darkCopy: "Dies ist eine gesperrte Kopie. Dieses Archiv zeigt sie niemandem, auch Administratoren nicht.",
  mirror: "Einstellungen des Spiegels",
  paging: "Weitere Dateien",
  newest: "Neueste Dateien",
  older: "Ältere Dateien",
  states: {
    captured: "Abrufbar, noch nicht durchsuchbar",
    searchable: "Durchsuchbar",
    failed: "Fehlgeschlagen",
  },
  damagedParts: (parts) => count(parts, "beschädigter Abschnitt", "beschädigte Abschnitte"),
  withdraw: "Zurückziehen",
};
