import { FORMATS } from "../../ui/formats.ts";
import { type Html, html } from "../../ui/html.ts";

const { count } = FORMATS.en;

export const en = {
  lookUpLabel: "URL, or URL prefix ending in *",
  lookUp: "Show captures",
  copies: "Copies",
  statistics: "Statistics",
  upload: "Upload files",
  withdrawPages: "Withdraw pages",
  tags: "Tags",
  settings: "Settings",
  licence: (licence: Html) => html`Licence: ${licence}`,
  contact: (contact: Html) => html`Contact: ${contact}`,
  noFiles: "This collection has no files yet.",
  noMoreFiles: "There are no more files.",
  files: "Files, newest first",
  downloadAll: "Download all as one WACZ file",
  columns: {
    file: "File",
    received: "Received",
    captures: "Captures",
    size: "Size",
    state: "Status",
    actions: "Actions",
  },
  origins: {
    upload: "Uploaded",
    uploadBy: (author: string) => `Uploaded by ${author}`,
    crawl: (id: string) => `Crawl ${id}`,
    fetched: "Fetched missing resources",
    source: (name: string) => `Source ${name}`,
    inPlace: (name: string) => `Stays in place at source ${name}`,
    peer: {
      policy: (peer: string) => `Copied from ${peer}`,
      mirror: (peer: string) => `Mirrored from ${peer}`,
      campaign: (peer: string) => `Crawled for a campaign, and copied from ${peer}`,
      repair: (peer: string) => `Restored from ${peer}`,
    },
    unknown: "Origin unknown",
  },
  mirrorOf: (collection: string, owner: string) => `Read-only mirror of the collection “${collection}” of ${owner}`,
  darkCopy: "This is a dark copy. This archive shows it to nobody, not even to administrators.",
  mirror: "Settings of the mirror",
  paging: "More files",
  newest: "Newest files",
  older: "Older files",
  states: {
    captured: "Viewable, not searchable yet",
    searchable: "Searchable",
    failed: "Failed",
  },
  damagedParts: (parts: number) => count(parts, "damaged part", "damaged parts"),
  withdraw: "Withdraw",
};
