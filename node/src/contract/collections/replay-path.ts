/** The paths under which captures are found. Search hits, CDX lines, archived redirects and pages link to them. Pure. */

/**
 * Characters that would end the path early or are invalid in a path or a redirect header. A URL recorded with them is
 * found by its escaped form.
 */
const UNSAFE = /[\s\p{Cc}<>"]|[^\0-\x7f]/gu;

/** Used in place of a collection name for the captures of all archives. No collection can have this name. */
export const ALL_ARCHIVES = "memento";

/**
 * Used in place of a collection name in Wayback Machine links. It means all archives, unless a collection has this
 * name.
 */
export const WAYBACK = "web";

/** All archives without those that speak Memento or CDX, unless a collection has this name. */
export const PEER_ARCHIVES = "memento_peers";

const OTHER_ARCHIVE_PREFIX = "memento--";

/** Used in place of a collection name for the captures of one Memento or CDX archive, unless a collection has this name. */
export function otherArchiveView(id: string): string {
  return `${OTHER_ARCHIVE_PREFIX}${id.replaceAll(".", "_")}`.slice(0, 63).replace(/[-_]+$/, "");
}

/** The part of the name of such a view that stands for the archive; `undefined` for other names. */
export function otherArchiveIn(name: string): string | undefined {
  return name.startsWith(OTHER_ARCHIVE_PREFIX) ? name.slice(OTHER_ARCHIVE_PREFIX.length) : undefined;
}

/** Whether a name has the form of a view that needs other archives. */
export function isViewOfArchives(name: string): boolean {
  return name === ALL_ARCHIVES || name === PEER_ARCHIVES || otherArchiveIn(name) !== undefined;
}

/** An IndexedDB in memory, which rewritten pages load when they use one. */
export const MEMORY_DATABASE_PATH = "/.archivestream/indexeddb.js";

/**
 * The kind of resource that a browser requests, as a Wayback Machine modifier: page, framed page, style sheet, script,
 * image, other embedded object, or worker script. `xhr` is the request of a script, which gets the body unchanged.
 */
export type Purpose = "mp" | "if" | "cs" | "js" | "im" | "oe" | "wkr" | "xhr";

/**
 * @param timestamp - 14 digits
 * @param url - as recorded
 * @returns a path without a host, for whichever listener the reader came to
 */
export function replayPath(collection: string, timestamp: string, url: string): string {
  return archivedPath(collection, `${timestamp}id_`, url);
}

/** @param place - the path segment between the collection and the URL: timestamp and modifier */
export function archivedPath(collection: string, place: string, url: string): string {
  return `/${collection}/${place}/${url.toWellFormed().replace(UNSAFE, encodeURIComponent)}`;
}

/**
 * Marks the requests that a node sends to a Memento or CDX archive. If that is another node, it does not pass them on to
 * its own such archives, so that two which list each other do not loop.
 */
export const FORWARDED_LOOKUP_HEADER = "asfp-forwarded";
