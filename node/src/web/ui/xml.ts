/** Turns a template into XML, which escapes text as HTML does. Pure. */
import type { Html } from "./html.ts";

/** These characters are removed. Archived pages may contain them, but XML does not allow them, not even as references. */
const NOT_XML = /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;

export const xmlText = ({ text }: Html): string => text.replace(NOT_XML, "");
