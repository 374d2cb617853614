/** Decides which addresses belong to the site of a package. Pure. */
import { surt } from "../../archive/captures/surt.ts";
import type { AccessScope } from "../../archive/catalog/access.ts";
import { type KeyRange, keysBeginning } from "../../archive/catalog/key-ranges.ts";
import {
  addressOfSite,
  plainHost,
  type SelectedSite,
  type Site,
  siteFinder,
} from "../../contract/collections/site-address.ts";

export interface SiteScope {
  /** The parts of the index that have all its captures, and few others. */
  readonly ranges: readonly KeyRange[];
  readonly has: (url: string) => boolean;
}

export interface Search {
  readonly scope: AccessScope;
  readonly site: SiteScope;
  /** Collections that may have the originals of revisits. */
  readonly readable: readonly string[];
  readonly signal: AbortSignal;
}

export const isWeb = (url: string): boolean => /^(?:https?|ftp):\/\//i.test(url);

/**
 * A site is selected without its subdomains, other ports and the sites within it, which may have other owners.
 *
 * @param site - absent: all web addresses
 * @param recorded - the sites into which curators have divided the collection's hosts
 */
export function siteScope(site: SelectedSite | undefined, recorded: readonly Site[]): SiteScope {
  if (site === undefined) return { ranges: [keysBeginning("")], has: isWeb };
  if (site.isDomain !== true) {
    const [folder = ""] = surt(`http://${site.host}${site.path ?? "/"}`).split("?");
    const find = siteFinder([...recorded.filter((other) => addressOfSite(other) !== addressOfSite(site)), site]);
    return { ranges: [keysBeginning(folder)], has: (url) => isWeb(url) && find(url) === site };
  }
  const [hostKey = ""] = surt(`http://${site.host}/`).split(")");
  const domain = plainHost(site.host);
  return {
    ranges: [")", ",", ":"].map((next) => keysBeginning(hostKey + next)),
    has: (url) => isWeb(url) && `.${URL.parse(url)?.hostname.replace(/\.$/, "")}`.endsWith(`.${domain}`),
  };
}
