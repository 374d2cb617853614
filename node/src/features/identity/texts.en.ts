import { PASSPHRASE_CHARS } from "../../contract/identity-export.ts";
import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  card: { title: "Identity key", text: "Export the key by which peers recognise this archive." },
  introduction:
    "Peers recognise this archive by its identity key. Backups do not contain it. If the archive is lost, you need the key to rebuild its collections from their mirrors.",
  nodeId: (id: Html) => html`Node ID ${id}`,
  notExported: "The current key has not been exported.",
  exported: (time: string | Html) => html`Last export: ${time}`,
  passphrase: "Passphrase",
  passphraseHint: `At least ${PASSPHRASE_CHARS.min} characters. It cannot be reset. Anyone who has both the file and the passphrase can act as this archive, so keep them in different places.`,
  repeated: "Repeat the passphrase",
  download: "Download the encrypted key",
  tooShort: `The passphrase needs at least ${PASSPHRASE_CHARS.min} characters.`,
  different: "The two passphrases differ.",
  importHeading: "Restore the key",
  importText: html`In a new, empty archive, choose the file under <a href="/restore">Recover content</a>. Or import it into an empty data folder before the first start:`,
  inSecret:
    "The key is in a Kubernetes Secret that this archive cannot read. Save an encrypted copy outside the cluster.",
  elsewhere: "This archive runs without its identity key. Save the key where its delegation is issued.",
  status: {
    notExported: "Not exported",
    reason: "Backups and mirrors do not contain the key. Without it, the archive cannot be fully restored from them.",
    step: "Export the identity key",
  },
};
