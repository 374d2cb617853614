/** How a file came into a collection. It is stored with the file's line in the journal. */

export const ORIGIN_KINDS = ["upload", "crawl", "source", "peer", "other-archive", "unknown"] as const;
export const ORIGIN_WAYS = ["policy", "mirror", "repair", "campaign", "restore"] as const;
const TEXTS = [
  "author",
  "crawl",
  "campaign",
  "source",
  "peer",
  "collectedBy",
  "offeredAs",
  "archive",
  "original",
  "restoredFrom",
  "package",
] as const;

/** `file-origin-schema.ts` describes the members. */
export type FileOrigin = Readonly<
  { kind: (typeof ORIGIN_KINDS)[number]; via?: (typeof ORIGIN_WAYS)[number] } & {
    [N in (typeof TEXTS)[number]]?: string;
  }
>;

/** @param author - empty if no name was given */
export function uploadedBy(author: string): FileOrigin {
  return author === "" ? { kind: "upload" } : { kind: "upload", author };
}

/** The name of a file for people, after that of the WACZ file in which it came. */
export function listedName(filename: string, origin: FileOrigin): string {
  return origin.package === undefined ? filename : `${origin.package}: ${filename}`;
}

/** Keeps the members that this version knows. @returns `undefined` if it does not know the kind */
export function readOrigin(stored: unknown): FileOrigin | undefined {
  const members = (stored ?? {}) as Readonly<Record<string, unknown>>;
  const kind = ORIGIN_KINDS.find((known) => known === members["kind"]);
  if (kind === undefined) return undefined;
  const via = ORIGIN_WAYS.find((known) => known === members["via"]);
  const texts = TEXTS.flatMap((name) => {
    const value = members[name];
    return typeof value === "string" ? [[name, value] as const] : [];
  });
  return { kind, ...Object.fromEntries(texts), ...(via && { via }) };
}
