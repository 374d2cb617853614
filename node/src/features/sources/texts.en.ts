import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count } = FORMATS.en;

export const en = {
  card: { title: "Sources", text: "Import files from folders, URLs, buckets and WASAPI services" },
  introduction:
    "The archive checks each source regularly and imports its new WARC, ARC and WACZ files, or serves them from where they are.",
  empty: "No sources yet.",
  checking: (sources: number) => (sources === 0 ? "" : `Checking ${count(sources, "source", "sources")}.`),
  add: "Add a source",
  noFolders: html`To import from a folder, allow it in <code>allowInBrowser</code> of the configuration file or the ArchiveNode.`,
  types: { folder: "Folder", urls: "URLs", s3: "S3 bucket", azure: "Azure container", wasapi: "WASAPI service" },
  states: {
    checking: "Checking",
    current: "Up to date",
    incomplete: "Has problems",
    failed: "Failed",
    waiting: "Waiting for its collection",
  },
  into: (collection: string) => `into ${collection}`,
  imported: (files: number) => `${count(files, "file", "files")} imported`,
  unchecked: "not checked yet",
  checked: (time: Html) => html`last check ${time}`,
  next: (time: Html) => html`next check ${time}`,
  checkNow: "Check now",
  newSource: (type: string) => `New source: ${type}`,
  editSource: (name: string) => `Source ${name}`,
  collection: "Collection",
  storage: "Files",
  storages: {
    "": "Import them into the archive",
    inPlace: "Leave them in place",
    copy: "Serve them in place, and copy them meanwhile",
  },
  storageHint:
    "Files in place take no space in the archive, but can be shown only while the source can be read. The archive never changes or deletes them.",
  inPlace: {
    states: { unreachable: "Unreachable", loading: "Indexing", copying: "Copying", copyFailed: "Copy incomplete" },
    served: (files: number, size: string) => `${count(files, "file", "files")} (${size}) served in place`,
    progress: "Progress of indexing",
    indexed: (done: string, total: string) => `Files indexed: ${done} of ${total}`,
    share: (done: string, total: string) => `${done} of ${total}`,
    left: (time: string) => `about ${time} left`,
    timeUnknown: "remaining time unknown",
    toCopy: (files: number, size: string) => `${count(files, "file", "files")} (${size}) still to copy`,
    copied: "No file depends on the source: the archive has its own copies.",
    changed: (files: number) => `${count(files, "file", "files")} changed`,
    missing: (files: number) => `${count(files, "file", "files")} missing`,
    growing: (files: number) => `${count(files, "file", "files")} still being written`,
    outage: "Its captures cannot be shown until it can be read again. No file counts as lost.",
    lost: "The captures of changed and missing files cannot be shown. Put the originals back, or withdraw the files in their collection.",
  },
  schedule: "Check",
  schedules: { "": "Every five minutes", hourly: "Hourly", daily: "Daily", weekly: "Weekly", custom: "Custom" },
  cron: "Custom schedule",
  cronHint: "Only for “Custom”: cron with five fields, in UTC, such as 30 2 * * *",
  service: "URL of the service",
  serviceHints: {
    s3: "Such as https://s3.eu-central-1.amazonaws.com",
    azure: "Such as https://ACCOUNT.blob.core.windows.net",
    wasapi: "Its webdata endpoint, such as https://warcs.archive-it.org/wasapi/v1/webdata",
  },
  addressing: "Bucket name in requests",
  addressings: { "": "In the path", VirtualHost: "As a subdomain" },
  none: "None",
  fields: {
    subfolder: { label: "Subfolder (optional)" },
    urls: {
      label: "URLs of archive files",
      hint: "One per line. They are stored as entered, and are part of backups.",
    },
    sourceCollection: { label: "Collection at the service (optional)" },
    bucket: { label: "Bucket or container" },
    prefix: { label: "Prefix (optional)" },
    region: { label: "Region (optional)" },
    credentials: {
      label: "Credentials",
      hint: "Those that allowInBrowser lists in the configuration. They are sent only to the host that they name.",
    },
  },
};
