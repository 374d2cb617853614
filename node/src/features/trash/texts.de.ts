import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: { title: "Papierkorb", text: "Gelöschte Dateien und Sammlungen wiederherstellen" },
  introduction:
    "Gelöschte Dateien und Sammlungen sind für alle verborgen. Nach 30 Tagen werden sie endgültig gelöscht.",
  empty: "Der Papierkorb ist leer.",
  more: (listed) =>
    html`Nur die letzten ${listed} Löschungen sind aufgeführt. <code>archive-node trash list</code> zeigt alle.`,
  file: (collection) => `Datei aus ${collection}`,
  collection: (files) => `Sammlung mit ${FORMATS.de.count(files, "Datei", "Dateien")}`,
  deleted: (day) => html`gelöscht am ${day}`,
  unreviewed: "aufbewahrt, bis Sie entscheiden",
  decision: {
    happened: (file, title) =>
      `Die Rücknahme einer anderen Version oder Kopie hat die Datei ${file} aus „${title}“ in den Papierkorb verschoben.`,
    follows:
      "Ihr ganzer Inhalt ist ausgeblendet. Ziehen Sie vor dem Wiederherstellen die Seiten zurück, die ausgeblendet bleiben müssen.",
  },
  keptUntil: (day) => html`aufbewahrt bis ${day}`,
  restore: "Wiederherstellen",
  erase: "Endgültig löschen",
  confirm: (name) => html`${name} endgültig löschen?`,
  erasure:
    "Das lässt sich ohne Sicherung oder Spiegel nicht rückgängig machen. Der Inhalt wird gelöscht, sofern keine andere Sammlung oder deren Papierkorb ihn enthält. Sicherungen enthalten ihn, bis sie ablaufen, und in einer Quelle belassene Dateien werden dort nicht gelöscht.",
  back: "Zurück zum Papierkorb",
  done: {
    restore:
      "Wiederhergestellt. Spiegel zeigen den Inhalt wieder. Nach mehr als 30 Tagen oder mit einer älteren Version muss dort erst zugestimmt werden.",
    erase: "Endgültig gelöscht. Die Dateien einer Sammlung werden im Hintergrund entfernt.",
  },
  choice: {
    legend: "Wann endgültig gelöscht wird",
    trash: {
      title: "Nach 30 Tagen",
      text: "Der Inhalt wird sofort verborgen. Bis dahin können Sie ihn aus dem Papierkorb wiederherstellen.",
    },
    erase: {
      title: "Sofort",
      text: "Etwa auf gerichtliche Anordnung. Das lässt sich ohne Sicherung oder Spiegel nicht rückgängig machen.",
    },
  },
};
