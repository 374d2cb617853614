import { PASSPHRASE_CHARS } from "../../contract/identity-export.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: {
    title: "Identitätsschlüssel",
    text: "Den Schlüssel exportieren, an dem Partnerarchive dieses Archiv erkennen.",
  },
  introduction:
    "Partnerarchive erkennen dieses Archiv an seinem Identitätsschlüssel. Sicherungen enthalten ihn nicht. Geht das Archiv verloren, brauchen Sie den Schlüssel, um seine Sammlungen aus ihren Spiegeln wiederherzustellen.",
  nodeId: (id) => html`Knoten-ID ${id}`,
  notExported: "Der aktuelle Schlüssel wurde noch nicht exportiert.",
  exported: (time) => html`Letzter Export: ${time}`,
  passphrase: "Passphrase",
  passphraseHint: `Mindestens ${PASSPHRASE_CHARS.min} Zeichen. Sie lässt sich nicht zurücksetzen. Wer Datei und Passphrase hat, kann als dieses Archiv auftreten. Bewahren Sie beide getrennt auf.`,
  repeated: "Passphrase wiederholen",
  download: "Verschlüsselten Schlüssel herunterladen",
  tooShort: `Die Passphrase braucht mindestens ${PASSPHRASE_CHARS.min} Zeichen.`,
  different: "Die beiden Passphrasen stimmen nicht überein.",
  importHeading: "Schlüssel wiederherstellen",
  importText: html`Wählen Sie die Datei in einem neuen, leeren Archiv unter <a href="/restore">Inhalte zurückholen</a>. Oder importieren Sie sie vor dem ersten Start in einen leeren Datenordner:`,
  inSecret:
    "Der Schlüssel liegt in einem Kubernetes-Secret, das dieses Archiv nicht lesen kann. Speichern Sie eine verschlüsselte Kopie außerhalb des Clusters.",
  elsewhere:
    "Dieses Archiv läuft ohne seinen Identitätsschlüssel. Sichern Sie den Schlüssel dort, wo seine Delegation ausgestellt wird.",
  status: {
    notExported: "Nicht exportiert",
    reason:
      "Sicherungen und Spiegel enthalten den Schlüssel nicht. Ohne ihn lässt sich das Archiv daraus nicht vollständig wiederherstellen.",
    step: "Identitätsschlüssel exportieren",
  },
};
