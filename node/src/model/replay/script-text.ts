/** Prepares the archive's own browser scripts for sending. Pure. */

/** JSDoc comments, with their line if nothing else is on it, and lines with only a `//` comment. */
const COMMENTS = /^ *(?:\/\/.*|\/\*\*\s(?:[^*]|\*(?!\/))*\*\/)\n|\/\*\*\s(?:[^*]|\*(?!\/))*\*\/ ?/gm;

/** Removes comments and type annotations. Not a parser: no string in the script may contain text that looks like one. */
export function withoutComments(script: string): string {
  return script.replace(COMMENTS, "");
}
