import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  card: { title: "Trash", text: "Restore deleted files and collections" },
  introduction: "Deleted files and collections are hidden from everyone. After 30 days they are erased.",
  empty: "The trash is empty.",
  more: (listed: number) =>
    html`Only the latest ${listed} deletions are listed. <code>archive-node trash list</code> shows all.`,
  file: (collection: string) => `File of ${collection}`,
  collection: (files: number) => `Collection with ${FORMATS.en.count(files, "file", "files")}`,
  deleted: (day: Html) => html`deleted on ${day}`,
  unreviewed: "kept until you decide",
  decision: {
    happened: (file: string, title: string) =>
      `A takedown of another version or copy has moved the file ${file} of “${title}” into the trash.`,
    follows: "All its captures are hidden. Before you restore it, withdraw the pages that must stay hidden.",
  },
  keptUntil: (day: Html) => html`kept until ${day}`,
  restore: "Restore",
  erase: "Erase now",
  confirm: (name: Html) => html`Erase ${name}?`,
  erasure:
    "This cannot be undone without a backup or a mirror. The bytes are erased unless another collection, or its trash, has them. Backups keep them until the backups expire, and files that stay in place at a source are not erased there.",
  back: "Back to the trash",
  done: {
    restore:
      "Restored. Mirrors show it again. After more than 30 days, or with an older version, they ask their administrators first.",
    erase: "Erased. The files of a collection are erased in the background.",
  },
  choice: {
    legend: "When to erase it",
    trash: { title: "After 30 days", text: "It is hidden at once. Until then you can restore it from the trash." },
    erase: {
      title: "At once",
      text: "For a legal order, for example. This cannot be undone without a backup or a mirror.",
    },
  },
};
