/** The media types of PDFs and office documents. Pure. */

/** Servers also send the new formats with the legacy Microsoft media types. */
const DOCUMENT =
  /^application\/(?:(?:x-)?pdf|epub\+zip|(?:x-)?rtf|msword|x-mimearchive|vnd\.(?:openxmlformats-officedocument|oasis\.opendocument|sun\.xml|ms-(?:word|excel|powerpoint))\b.*)$/;

export function isDocument(mime: string): boolean {
  return DOCUMENT.test(mime) || mime === "text/rtf";
}

/** Office formats that have text, but no reader here. */
const UNREAD_DOCUMENT =
  /^application\/(?:vnd\.|x-)?(?:wordperfect|ms-?(?:works|write|publisher)|(?:ms-)?visio|stardivision|star(?:writer|calc|impress)|lotus-(?:1-2-3|wordpro|freelance)|apple\.(?:pages|numbers|keynote)|iwork|hwp)/;

export const isUnreadDocument = (mime: string): boolean => UNREAD_DOCUMENT.test(mime);
