import { FORMATS } from "../../web/ui/formats.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  title: "Unbekannte Dateien im Bucket",
  none: "Keine Dateien warten auf den Import.",
  introduction:
    "Die wiederhergestellte Sicherung kennt diese Dateien nicht; vermutlich kamen sie später hinzu. Ihre Namen und Sammlungen sind verloren. Zurückgenommene Dateien werden nicht aufgeführt.",
  decision: {
    happened: (files) =>
      `Der Bucket enthält ${FORMATS.de.count(files, "Datei", "Dateien")}, die die wiederhergestellte Sicherung nicht kennt.`,
    follows: "Der Import legt solche Dateien in eine private Sammlung.",
  },
  total: (files, size) => `Dateien: ${files} (${size})`,
  columns: ["SHA-256", "Größe"],
  collection: "Private Sammlung",
  hint: "Sie wird bei Bedarf angelegt. Seiten, die in einer Sammlung zurückgenommen sind, bleiben auch in ihr verborgen.",
  submit: "Dateien importieren",
  dismiss: "Liste verwerfen",
  dismissHint:
    "Wenn Sie die Liste verwerfen, bleiben die Dateien im Bucket, außer denen, die laut Sicherung gelöscht oder freigegeben wurden.",
  imported: (files, collection) => `In ${collection} importierte Dateien: ${files}`,
  failed: "Die übrigen Dateien sind beschädigt oder nicht mehr im Bucket.",
};
