/**
 * Validates the entries of a collection's `exclude` list. An entry that would exclude nothing, or something unintended,
 * is rejected: by the operator before it writes the configuration, and by the node at startup.
 */

const HOST = "[a-z0-9\\u0080-\\uffff_.-]+";
const PORT = "(?::\\d{1,5})?";
/** A trailing `*` is allowed but redundant, since every entry is a prefix. */
const REST = "(?:[/?][^\\s#*]*)?\\*?";

const FORMS: readonly RegExp[] = [
  // `https://example.org/private`
  new RegExp(`^[a-z][a-z0-9+.-]*://(?:${HOST}|\\[[0-9a-f:.]+\\])${PORT}${REST}$`, "i"),
  // `example.org/private`. The host must contain a dot, or `private` would count as a host.
  new RegExp(`^(?=[^/?]*\\.)${HOST}${PORT}${REST}$`, "i"),
  // `*.example.org`: the host and its subdomains.
  new RegExp(`^(?:https?://)?\\*\\.${HOST}/?$`, "i"),
  // `org,example)/private`, `org,example,` and, with brackets, `http://(org,example,)/private`
  /^(?:[a-z][a-z0-9+.-]*:\/\/\()?(?=[^)/]*[,)])[a-z0-9_-]+(?:,[a-z0-9_-]+)*,?(?::\d{1,5})?(?:\)(?:\/[^\s#*]*\*?)?)?$/i,
  // Records that are not web pages.
  /^(?:dns|filedesc|warcinfo|urn|screenshot|thumbnail|text|metadata):[^\s#*]+\*?$/i,
];

/** Returns why the entry excludes nothing, or `undefined` if it is valid. */
export function exclusionProblem(text: string): string | undefined {
  if (FORMS.some((form) => form.test(text))) return undefined;
  const shown = JSON.stringify(text.slice(0, 80));
  if (/^\p{Quotation_Mark}/u.test(text)) return `${shown} would exclude nothing: remove its quotation marks`;
  if (/\p{Cf}/u.test(text)) return `${shown} would exclude nothing: it has an invisible character, so type it again`;
  return `${shown} would exclude nothing: use a URL or URL prefix (https://example.org/private), a host (example.org), a host with its subdomains (*.example.org), or a SURT prefix (org,example)/private)`;
}

/** Returns the JSON pointer and problem of the first invalid exclusion in a configuration. */
export function collectionExclusionProblem({
  collections,
}: {
  readonly collections: readonly { readonly exclude: readonly string[] }[];
}): { readonly path: string; readonly problem: string } | undefined {
  for (const [index, { exclude }] of collections.entries())
    for (const [position, text] of exclude.entries()) {
      const problem = exclusionProblem(text);
      if (problem !== undefined) return { path: `/collections/${index}/exclude/${position}`, problem };
    }
  return undefined;
}
