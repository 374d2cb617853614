/**
 * Rewrites the URLs of a page that is shown on its own host: links, forms and frames point to the hosts of other
 * archived sites. All other URLs stay unchanged, because the service worker handles them. Pure.
 */
import type { Purpose } from "../../contract/collections/replay-path.ts";
import {
  type ArchivedSite,
  linkRoot,
  policySource,
  type SiteSpace,
  siteAddress,
  siteOrigin,
} from "../../model/replay/site-host.ts";
import type { PageAddresses, PageLocation } from "../rewriting/archived-addresses.ts";

/** Browsers strip these characters from URLs. */
const STRIPPED = /[\t\n\r]/g;
const HOST = /^(?:https?:)?[\\/]{2,}[^\\/?#]*/i;

/**
 * Icons, manifests, embedded documents, video and audio, which browsers fetch without the service worker, and SVG
 * sprites, which they load only from the page's own origin.
 */
const BYPASSING_WORKER: ReadonlySet<string> = new Set([
  "audio oe",
  "embed oe",
  "link im",
  "link oe",
  "object oe",
  "source oe",
  "use im",
  "video oe",
]);

export class SiteAddresses implements PageAddresses {
  readonly #space: SiteSpace;
  readonly #place: PageLocation;

  constructor(space: SiteSpace, place: PageLocation) {
    this.#space = space;
    this.#place = place;
  }

  of(address: string, purpose: Purpose, element = ""): string | undefined {
    if (!isChanged(purpose, element)) return undefined;
    const written = address.replace(STRIPPED, "").trim();
    const target = HOST.test(written) ? URL.parse(written, this.#place.url) : null;
    if (target === null) return undefined;
    const { collection, timestamp } = this.#place;
    const shown = siteOrigin(this.#space, { collection, timestamp, origin: target.origin });
    // The rest stays unchanged, because browsers encode it in the character set of the page.
    if (shown !== undefined) return written.replace(HOST, shown);
    return siteAddress(this.#space, this.#place, target, purpose === "if");
  }

  rebase(address: string): string | undefined {
    return this.of(address, "mp");
  }
}

/** Frames and media, which need the name of their site even if their URL is relative. */
const NAMED = /^(?:audio|embed|i?frame|object|source|video)$/;

/**
 * The same for the replay host. Links within the site get its origin. Links to other sites get that of the archive, so
 * that the page's scripts treat them as external; `in-site-navigation.js` opens them on the replay host.
 */
export class SharedHostAddresses implements PageAddresses {
  readonly #space: SiteSpace;
  readonly #site: ArchivedSite;
  #base: string;
  #hasOwnBase = false;

  constructor(space: SiteSpace, site: ArchivedSite, pageUrl: string) {
    this.#space = space;
    this.#site = site;
    this.#base = site.origin + (URL.parse(pageUrl)?.pathname ?? "/");
  }

  of(address: string, purpose: Purpose, element = ""): string | undefined {
    if (!isChanged(purpose, element)) return undefined;
    const written = address.replace(STRIPPED, "").trim();
    const isAbsolute = HOST.test(written);
    if (!isAbsolute && (!NAMED.test(element) || /^(?:#|$)/.test(written))) return undefined;
    const target = URL.parse(written, this.#base);
    if (target === null || !/^https?:$/.test(target.protocol)) return undefined;
    if (purpose !== "mp") return siteAddress(this.#space, this.#site, target);
    const isOwn = target.origin === this.#site.origin;
    return written.replace(HOST, isOwn ? policySource(this.#space) : linkRoot(this.#space, this.#site) + target.origin);
  }

  /** A base on another site stays, because paths that begin with a slash would lose the name of that site. */
  rebase(address: string): string | undefined {
    const base = URL.parse(address, this.#base);
    const shown = base?.origin === this.#site.origin ? this.of(address, "mp") : undefined;
    if (!this.#hasOwnBase) this.#base = base?.href ?? this.#base;
    this.#hasOwnBase = true;
    return shown;
  }
}

function isChanged(purpose: Purpose, element: string): boolean {
  return purpose === "mp" || purpose === "if" || BYPASSING_WORKER.has(`${element} ${purpose}`);
}
