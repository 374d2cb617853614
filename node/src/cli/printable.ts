/** Texts of peers and uploads, for a terminal. */

/** Control characters and line breaks become a space, so that the text cannot control the terminal or add a line. */
export const printable = (text: string): string => text.replaceAll(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, " ");

/** The same for text of several lines: only line ends and tabs stay. Characters that reverse its direction go too. */
export const harmless = (text: string): string =>
  text.replaceAll(/(?!\r?\n|\t)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, " ");
