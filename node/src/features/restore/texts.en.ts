import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  card: { title: "Restore from mirrors", text: "Rebuild a lost archive from the archives that mirror it." },
  introduction: html`Restores this archive's collections with their rules, descriptions, tags and withdrawals, and then copies the files back. Mirrors recognise the archive by its <a href="/identity">identity key</a>, so import that first.`,
  nodeId: (id: Html) => html`Node ID of this archive: ${id}`,
  address: "Address of one mirror",
  addressHint: "For example https://archive.example.org:8443. It and the other mirrors become trusted peers.",
  mirrorId: "Its node ID (optional)",
  mirrorIdHint: "Nothing is restored if another archive responds at the address.",
  submit: "Restore collections",
  refused: (reason: Html) => html`Nothing was restored: ${reason}`,
  done: "The collections are restored, and no file is missing.",
  states: {
    Reading: "reading its settings",
    Blocked: "blocked",
    Copying: "copying files",
    Restored: "files restored",
  },
  files: (here: string, all: string) => `${here} of ${all} files are back. Holders:`,
  holders: "Holders",
  untrusted: (id: Html) => html`${id} is not trusted here. Add it as a peer.`,
  end: "Stop waiting for missing files and holders",
  closed: (path: string) =>
    html`The collection is private only for now. Reopening applies <a href="${path}">its settings</a>, which can make it public and admit holders that you had removed. First repeat the restrictions and withdrawals that they lack.`,
  reopen: "Reopen with the present settings",
  refresh: "Refresh",
  another: "Restore from another mirror",
};
