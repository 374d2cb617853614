/**
 * Rewrites the URLs of a page that is shown on its own host: links, forms and frames point to the hosts of other
 * archived sites. All other URLs stay unchanged, because the service worker handles them. Pure.
 */
import type { Purpose } from "../../contract/replay-path.ts";
import { type SiteSpace, siteAddress, siteOrigin } from "../../contract/site-host.ts";
import type { PageAddresses, PageLocation } from "../rewriting/archived-addresses.ts";

/** Browsers strip these characters from URLs. */
const STRIPPED = /[\t\n\r]/g;
const HOST = /^(?:https?:)?[\\/]{2,}[^\\/?#]*/i;

/** Icons, manifests, embedded documents, video and audio, which browsers fetch without the service worker. */
const BYPASSING_WORKER: ReadonlySet<string> = new Set([
  "audio oe",
  "embed oe",
  "link im",
  "link oe",
  "object oe",
  "source oe",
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
    if (purpose !== "mp" && purpose !== "if" && !BYPASSING_WORKER.has(`${element} ${purpose}`)) return undefined;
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
