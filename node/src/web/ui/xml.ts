/** Turns the result of an `html` template into XML text. The escaping of HTML is also valid in XML. Pure. */
import type { Html } from "./html.ts";

/**
 * Matches the characters that XML forbids even as references such as `&#1;`, mainly control characters. Text from archived
 * pages may contain them, so they are removed.
 */
const NOT_XML = /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;

export const xmlText = ({ text }: Html): string => text.replace(NOT_XML, "");
