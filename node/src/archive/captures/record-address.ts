/**
 * Tells from its address alone to which page a record belongs. Crawlers store a page's screenshot, text or video under an
 * address that wraps the page's, or under one that says nothing about it: `attached-records.ts` finds the page of those. Pure.
 */

/** What a crawler has fetched. `metadata://` is invented, except that Wget's logs there are known to be about no page. */
const FETCHED = /^(?:(?!metadata:)[a-z][a-z0-9+.-]*:\/\/[^/]|dns:|metadata:\/\/gnu\.org\/software\/wget\/)/i;
/** One name before the address, such as Browsertrix's `urn:text:` or Brozzler's `screenshot:`. */
export const NAMED_PAGE = /^(urn:)?[a-z-]+:(https?:\/\/.+)$/i;
/** Any number of names, such as Brozzler's `youtube-dl:00001:`. */
const AFTER_NAMES = /^[a-z-][\w+.:-]*?:((?:https?|ftp):\/\/.+)$/i;
/** Wpull's `urn:X-wpull:snapshot?url=`. */
const IN_QUERY = /^urn:[\w+.:-]+\?url=((?:https?|ftp)(?::|%3a).+)$/i;

/** A record with such an address is a page itself, or a part of that page's exchange. Only a conversion of another page is not. */
export const isFetchedAddress = (url: string): boolean => FETCHED.test(url);

/** Whether a key begins with a reversed host, as those of web addresses do. */
export const isHostKey = (urlkey: string): boolean => /^[^/]*\)\//.test(urlkey);

/** @param address - a URL or its key @returns the URL of the page, which may have more percent signs than it was fetched with */
export function wrappedPage(address: string): string | undefined {
  const escaped = IN_QUERY.exec(address)?.[1];
  // Only ASCII is decoded, because the bytes need not be UTF-8. Keys are the same with and without escapes.
  const decoded = escaped?.replace(/%([2-7][0-9a-f])/gi, (_escape, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return decoded ?? AFTER_NAMES.exec(address)?.[1];
}

/** Whether the catalog may have to say to which page a record belongs, because its key does not, or not to all releases. */
export const mayBeAttached = (url: string | undefined): boolean =>
  url === undefined || !(isFetchedAddress(url) || NAMED_PAGE.test(url));
