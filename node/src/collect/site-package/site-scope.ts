/** Decides which addresses belong to the site of a package. Pure. */
import { surt } from "../../archive/captures/surt.ts";
import { type KeyRange, keysBeginning } from "../../archive/catalog/key-ranges.ts";
import { plainHost, type Site, siteFinder } from "../../contract/collections/site-address.ts";

export interface SiteScope {
  /** The parts of the index that have all its captures, and few others. */
  readonly ranges: readonly KeyRange[];
  readonly has: (url: string) => boolean;
}

export const isWeb = (url: string): boolean => /^(?:https?|ftp):\/\//i.test(url);

/**
 * A host includes its subdomains and all ports, like `site:` in a search. An address with a port or a path names one site
 * of the collection's list, whose neighbours on that host may have other owners.
 *
 * @param site - absent: all web addresses
 */
export function siteScope(site: Site | undefined): SiteScope {
  if (site === undefined) return { ranges: [keysBeginning("")], has: isWeb };
  const [hostKey = ""] = surt(`http://${site.host}/`).split(")");
  if (site.path !== undefined || /:\d+$/.test(site.host)) {
    const [folder = ""] = surt(`http://${site.host}${site.path ?? "/"}`).split("?");
    const find = siteFinder([site]);
    return { ranges: [keysBeginning(folder)], has: (url) => isWeb(url) && find(url) !== undefined };
  }
  const domain = plainHost(site.host);
  return {
    ranges: [")", ",", ":"].map((next) => keysBeginning(hostKey + next)),
    has: (url) => isWeb(url) && `.${URL.parse(url)?.hostname.replace(/\.$/, "")}`.endsWith(`.${domain}`),
  };
}
