/** Texts of peers and uploads, for a terminal. */

/** Control characters and line breaks become a space, so that the text cannot control the terminal or add a line. */
export const printable = (text: string): string => text.replaceAll(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, " ");
