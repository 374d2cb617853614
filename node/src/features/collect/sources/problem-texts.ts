/** The wording of the problems of a source. Pure. */

const MAX_NAMED = 5;

/** The query of a URL may be a signature, such as a SAS token, and the target of a redirect may have a password. */
export function withoutSecrets(text: string): string {
  return text.replaceAll(/\/\/[^\s/?]*@/g, "//").replaceAll(/\?\S+/g, "");
}

/** @param count - if the entries are only examples */
export function listText(heading: string, entries: readonly string[], count = entries.length): string | undefined {
  const named = entries.slice(0, MAX_NAMED);
  const more = count > named.length ? ` and ${count - named.length} more` : "";
  return entries.length === 0 ? undefined : `${heading} ${named.join(", ")}${more}`;
}
