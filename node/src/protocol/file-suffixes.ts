/** The media types that file name extensions stand for, in the index and in queries. Pure. */

const OPEN_XML = "application/vnd.openxmlformats-officedocument";
const OPEN_DOCUMENT = "application/vnd.oasis.opendocument";
export const DOCUMENT_SUFFIXES: ReadonlyMap<string, string> = new Map([
  ["pdf", "application/pdf"],
  ["docx", `${OPEN_XML}.wordprocessingml.document`],
  ["pptx", `${OPEN_XML}.presentationml.presentation`],
  ["xlsx", `${OPEN_XML}.spreadsheetml.sheet`],
  ["odt", `${OPEN_DOCUMENT}.text`],
  ["odp", `${OPEN_DOCUMENT}.presentation`],
  ["ods", `${OPEN_DOCUMENT}.spreadsheet`],
  ["epub", "application/epub+zip"],
]);

/** File name extensions that are not also the subtype of their media type. */
const OTHER_SUFFIXES: ReadonlyMap<string, readonly string[]> = new Map([
  ["doc", ["application/msword"]],
  ["ppt", ["application/vnd.ms-powerpoint"]],
  ["xls", ["application/vnd.ms-excel"]],
  ["htm", ["html"]],
  ["txt", ["text/plain"]],
  ["md", ["markdown"]],
  ["rss", ["rss+xml"]],
  ["atom", ["atom+xml"]],
  ["svg", ["svg+xml"]],
  ["jpg", ["jpeg", "jpg"]],
  ["tif", ["tiff"]],
  ["mp3", ["audio/mpeg", "mp3"]],
]);

/** The media types or subtypes that a file name extension stands for; `undefined` if it needs no translation. */
export function mediaTypesOfSuffix(written: string): readonly string[] | undefined {
  const suffix = written.toLowerCase();
  if (/^(?:pdf|html|xml|json|csv|rtf|zip|png|gif|jpeg|mp4)$/.test(suffix)) return [suffix];
  const document = DOCUMENT_SUFFIXES.get(suffix);
  return document === undefined ? OTHER_SUFFIXES.get(suffix) : [document];
}
