/** Names a stored file by its hash and format, for when the sender's name is not known or cannot be trusted. Pure. */

export interface StoredForm {
  readonly format: "warc" | "arc" | "unknown";
  readonly compression: "none" | "gzip" | "zstd";
}

const FORMATS = { warc: ".warc", arc: ".arc", unknown: ".warc" } as const;
const COMPRESSIONS = { none: "", gzip: ".gz", zstd: ".zst" } as const;

/** For example `HASH.warc.gz`. Tools detect the format from the extension. */
export function fileName(hash: string, { format, compression }: StoredForm): string {
  return `${hash}${FORMATS[format]}${COMPRESSIONS[compression]}`;
}
