/** Quotes a value in a command that a message suggests, so that the command can be pasted into a shell. */
export const shellWord = (text: string): string =>
  /^[\w/.:-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
