import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: {
    title: "Aus Spiegeln wiederherstellen",
    text: "Ein verlorenes Archiv aus den Archiven aufbauen, die es spiegeln.",
  },
  introduction: html`Stellt die Sammlungen dieses Archivs mit Regeln, Beschreibungen, Schlagwörtern und Rücknahmen wieder her und kopiert danach die Dateien zurück. Spiegel erkennen das Archiv an seinem <a href="/identity">Identitätsschlüssel</a>; importieren Sie ihn zuerst.`,
  nodeId: (id) => html`Knoten-ID dieses Archivs: ${id}`,
  address: "Adresse eines Spiegels",
  addressHint: "Zum Beispiel https://archive.example.org:8443. Ihm und den übrigen Spiegeln wird danach vertraut.",
  mirrorId: "Seine Knoten-ID (optional)",
  mirrorIdHint: "Antwortet unter der Adresse ein anderes Archiv, wird nichts wiederhergestellt.",
  submit: "Sammlungen wiederherstellen",
  refused: (reason) => html`Es wurde nichts wiederhergestellt: ${reason}`,
  done: "Die Sammlungen sind wiederhergestellt, und keine Datei fehlt.",
  states: {
    Reading: "Einstellungen werden gelesen",
    Blocked: "blockiert",
    Copying: "Dateien werden kopiert",
    Restored: "Dateien wiederhergestellt",
  },
  files: (here, all) => `${here} von ${all} Dateien sind zurück. Spiegel:`,
  holders: "Spiegel",
  untrusted: (id) => html`${id} wird hier nicht vertraut. Fügen Sie das Archiv als Partner hinzu.`,
  end: "Nicht länger auf fehlende Dateien und Spiegel warten",
  closed: (path) =>
    html`Die Sammlung ist nur vorläufig privat. Nach dem Öffnen gelten <a href="${path}">ihre Einstellungen</a>: Sie kann dadurch öffentlich werden, und entfernte Spiegel können wieder zugelassen sein. Wiederholen Sie zuerst die Beschränkungen und Rücknahmen, die dort fehlen.`,
  reopen: "Mit den jetzigen Einstellungen öffnen",
  refresh: "Aktualisieren",
  another: "Aus einem weiteren Spiegel wiederherstellen",
};
