/** The address of a record, as its writer meant it. Pure. */
import { fieldOf } from "./header-field.ts";

/** A host, perhaps with a port, and the character after it. */
const BARE_HOST = /^(?:\/\/)?(?:[\p{L}\p{N}_-]{1,63}\.){1,40}[\p{L}\p{N}-]{1,63}(?::\d{1,5}(?=\/|$))?(?:(\/)|\?|$)/u;
export const HTTP_TYPES: ReadonlySet<string> = new Set(["response", "request", "revisit"]);
const LINKS = ["warc-refers-to", "warc-refers-to-target-uri", "warc-concurrent-to"];

export const lacksScheme = (uri: string): boolean => BARE_HOST.test(uri);

/**
 * Removes the angle brackets of old writers, and adds `http://` to a web address without a scheme, which leaves its key as it
 * is. A record that is no HTTP message may have the name of a file instead, such as `shot.png`. So it needs a path, and must not
 * name another record, with which it would no longer be hidden.
 */
export function targetUriOf(
  written: string | undefined,
  type: string,
  fields: readonly (readonly [string, string])[],
): string | undefined {
  const uri = written?.startsWith("<") === true ? written.slice(1).replace(/>$/, "") : written;
  const host = BARE_HOST.exec(uri ?? "");
  if (uri === undefined || host === null) return uri;
  const isWeb = HTTP_TYPES.has(type) || (host[1] === "/" && LINKS.every((name) => fieldOf(fields, name) === undefined));
  return isWeb ? `http://${uri.replace(/^\/\//, "")}` : uri;
}
