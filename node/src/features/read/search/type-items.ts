/** Names media types for readers. Pure. */
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import type { Language } from "../../../web/ui/language.ts";

type Kind = keyof Texts["search"]["types"];

/** The first match wins. The format is the third member, or what the pattern captures. */
const TYPES: readonly (readonly [pattern: RegExp, kind: Kind, format?: string])[] = [
  [/^text\/html$/, "page"],
  [/(xhtml)\+xml$/, "page"],
  [/\/x-mimearchive$/, "page", "MHTML"],
  [/\/(?:x-)?(pdf|rtf)$/, "document"],
  [/\/msword$/, "document", "DOC"],
  [/\.wordprocessingml\.document$/, "document", "DOCX"],
  [/\.opendocument\.text$/, "document", "ODT"],
  [/\.ms-excel$/, "spreadsheet", "XLS"],
  [/\.spreadsheetml\.sheet$/, "spreadsheet", "XLSX"],
  [/\.opendocument\.spreadsheet$/, "spreadsheet", "ODS"],
  [/\/(csv)$/, "spreadsheet"],
  [/\.ms-powerpoint$/, "presentation", "PPT"],
  [/\.presentationml\.presentation$/, "presentation", "PPTX"],
  [/\.opendocument\.presentation$/, "presentation", "ODP"],
  [/\/(epub)\+zip$/, "book"],
  [/\/(rss|atom)\+xml$/, "feed"],
  [/^text\/plain$/, "text"],
  [/^audio\/mpeg$/, "audio", "MP3"],
  [/^image\/(?:x-)?(\w+)(?:\+xml)?$/, "image"],
  [/^audio\/(?:x-)?(\w+)$/, "audio"],
  [/^video\/(?:x-)?(\w+)$/, "video"],
  [/^text\/(?:x-)?(\w+)$/, "text"],
  [/^application\/octet-stream$/, "file"],
  [/^application\/(?:x-)?(\w+)$/, "file"],
];

/** @returns `undefined` for a type without a common name */
export function typeName(mime: string, language: Language): string | undefined {
  const known = TYPES.find(([pattern]) => pattern.test(mime));
  if (known === undefined) return undefined;
  const [pattern, kind, format = pattern.exec(mime)?.[1]?.toUpperCase()] = known;
  const name = catalog("search")[language].types[kind];
  return format === undefined ? name : `${name} (${format})`;
}
