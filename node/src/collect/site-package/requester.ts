/** Tells from a recorded request who made it. A document is a page or a frame. Pure. */
import type { HeaderField } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";

export interface Requester {
  /** The address of the document, style sheet or script. `undefined` if none was sent, or the request is unknown. */
  readonly referer: string | undefined;
  /** Browsers tell other hosts only the origin of a document. */
  readonly isOrigin: boolean;
  /** The origin of the document, which some requests state besides the `Referer`. */
  readonly origin: string | undefined;
  /** Whether the request was read, and has no credentials. */
  readonly isAnonymous: boolean;
  /** Whether it asked for a page or a frame by its type. */
  readonly acceptsPage: boolean;
  /** Whether a browser opened the address as a page of its own, or prepared to. */
  readonly isNavigation: boolean;
  /** False if it may be a crawler that followed a link. */
  readonly isFromInsidePage: boolean;
  /** Whether the browser said that it is a part of a document. Otherwise it may have followed a link. */
  readonly isEmbedded: boolean;
}

/** @param request - absent if it was not recorded, or cannot be read */
export function requesterOf(request?: readonly HeaderField[]): Requester {
  const field = (name: string): string => fieldOf(request ?? [], name) ?? "";
  const url = URL.parse(field("referer") || field("origin"));
  const acceptsPage = /text\/html/.test(field("accept"));
  const isPrefetchedPage = /prefetch/.test(field("sec-purpose") || field("purpose")) && acceptsPage;
  const isNavigation = field("sec-fetch-dest") === "document" || isPrefetchedPage;
  // Browsers send `Sec-Fetch-Dest` only to secure origins. A crawler that follows a link sends a `Referer` too, but unlike
  // a browser it asks for no language.
  const isBrowser = field("sec-fetch-dest") !== "" || (field("referer") !== "" && field("accept-language") !== "");
  return {
    referer: url?.href,
    isOrigin: url?.pathname === "/" && url.search === "",
    origin: URL.parse(field("origin"))?.origin,
    isAnonymous: request !== undefined && field("cookie") === "" && field("authorization") === "",
    acceptsPage,
    isNavigation,
    isFromInsidePage: isBrowser && !isNavigation,
    isEmbedded: field("sec-fetch-dest") !== "" && !isNavigation,
  };
}
