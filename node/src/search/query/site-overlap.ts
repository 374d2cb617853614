/** Finds out cheaply that matches of several collections are different pages: pages of different sites are. Pure. */
import { asciiHost } from "../../contract/ascii-host.ts";
import type { DocColumns } from "./doc-columns.ts";

/** Hosts whose pages can have the same keys are one site. */
export function siteOfHost(host: string): string {
  const ascii = /^[a-z0-9.-]*$/.test(host) ? host : asciiHost(host);
  return ascii.replace(/^(?:www\d*\.)+|\.$/g, "");
}

/** With more hosts, the check would slow the query down. */
const MAX_HOSTS = 2_000;

/** Whether it is certain that no site has documents in two collections. */
export function hasSeparateSites(docs: Uint32Array, columns: DocColumns): boolean {
  const { host, hosts } = columns;
  const byHost = new Map<number, number | undefined>();
  for (const doc of docs) {
    const id = host[doc] ?? 0;
    const { collection } = columns.kindOf(doc);
    const known = byHost.get(id);
    if (known === undefined) byHost.set(id, collection);
    else if (known !== collection) return false;
    if (byHost.size > MAX_HOSTS) return false;
  }
  const bySite = new Map<string, number | undefined>();
  for (const [id, name] of byHost) {
    const site = siteOfHost(hosts.value(id));
    if ((bySite.get(site) ?? name) !== name) return false;
    bySite.set(site, name);
  }
  return true;
}
