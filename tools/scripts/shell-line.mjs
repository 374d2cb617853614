/** Writes a command so that a person can paste it into a shell. */

/** @param {string[]} words */
export const shellLine = (...words) =>
  words.map((word) => (/^[\w./:=,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(" ");
