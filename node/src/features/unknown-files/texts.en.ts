import { FORMATS } from "../../web/ui/formats.ts";

export const en = {
  title: "Unknown files in the bucket",
  none: "No files are waiting to be imported.",
  introduction:
    "The restored backup does not know these files, which were probably added after it. Their names and collections are lost. Withdrawn files are not listed.",
  decision: {
    happened: (files: number) =>
      `The bucket has ${FORMATS.en.count(files, "file", "files")} that the restored backup does not know.`,
    follows: "Importing puts such files into a private collection.",
  },
  total: (files: string, size: string) => `Files: ${files} (${size})`,
  columns: ["SHA-256", "Size"],
  collection: "Private collection",
  hint: "It is created if necessary. Pages that are withdrawn in any collection are hidden in it, too.",
  submit: "Import files",
  dismiss: "Dismiss the list",
  dismissHint:
    "If you dismiss the list, the files stay in the bucket, except those that the backup records as deleted or freed.",
  imported: (files: string, collection: string) => `Files imported into ${collection}: ${files}`,
  failed: "The remaining files are damaged, or no longer in the bucket.",
};
