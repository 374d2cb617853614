/** Recognises a query that is an address, or the beginning of one. Pure. */

const ADDRESS = /^(?:https?:\/\/\S+|[\p{L}\p{N}-]+(?:\.[\p{L}\p{N}-]+)+(?::\d+)?(?:\/\S*)?)$/iu;

export const isAddress = (q: string): boolean => ADDRESS.test(q.trim());

/** The filter for the pages whose address begins with a prefix such as `example.org/news/*`. */
export function filterOfPrefix(q: string): string | undefined {
  const prefix = /^(.+)\*$/.exec(q.trim())?.[1];
  // `node.js*` is a word.
  if (!prefix?.includes("/") || !isAddress(prefix)) return undefined;
  return `site:${prefix.replace(/^https?:\/\//i, "").replace(/[()"]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`)}`;
}
