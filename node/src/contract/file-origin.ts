/** How a file came into a collection. It is stored with the file's line in the journal. */
import Type, { type Static } from "typebox";

const text = (description: string) => Type.Optional(Type.String({ description }));

const KINDS = ["upload", "crawl", "source", "peer", "other-archive", "unknown"] as const;
const WAYS = ["policy", "mirror", "repair", "campaign"] as const;

export const FileOriginSchema = Type.Object(
  {
    kind: Type.Enum(KINDS, { description: "`unknown`: the file was stored by a version that recorded no origin" }),
    author: text("Who uploaded or copied it, as in the audit log. Only for those who may see that log"),
    crawl: text("The id of the crawl; absent for missing resources that were fetched later"),
    campaign: text("The id of the campaign for which it was crawled"),
    source: text("The name of the source"),
    peer: text("The node id of the archive from which it was copied"),
    archive: text("The name of the archive from which its captures were copied over Memento or CDX"),
    original: text("Of an index file: the hash of the file whose captures and texts it has"),
    via: Type.Optional(Type.Enum(WAYS, { description: "Why it was copied from the peer" })),
  },
  { description: "How the file came into the collection" },
);
export type FileOrigin = Readonly<Static<typeof FileOriginSchema>>;

/** @param author - empty if no name was given */
export function uploadedBy(author: string): FileOrigin {
  return author === "" ? { kind: "upload" } : { kind: "upload", author };
}

/** Keeps the members that this version knows. @returns `undefined` if it does not know the kind */
export function readOrigin(stored: unknown): FileOrigin | undefined {
  const members = (stored ?? {}) as Readonly<Record<string, unknown>>;
  const kind = KINDS.find((known) => known === members["kind"]);
  if (kind === undefined) return undefined;
  const via = WAYS.find((known) => known === members["via"]);
  const texts = ["author", "crawl", "campaign", "source", "peer", "archive", "original"].flatMap((name) => {
    const value = members[name];
    return typeof value === "string" ? [[name, value] as const] : [];
  });
  return { kind, ...Object.fromEntries(texts), ...(via && { via }) };
}
