/** Opens the Dublin Core export for a reader. */
import type { Reader } from "../../archive/reader.ts";
import type { Download } from "../downloads.ts";
import { dublinCore } from "./dublin-core.ts";
import { SiteListError } from "./errors.ts";

/** Refuses while the list of sites may be incomplete, because a catalogue would take a missing record for a deleted one. */
export async function openDublinCore(
  reader: Reader,
  collection: string,
  origin: string,
  signal: AbortSignal,
): Promise<Download> {
  const sites = await reader.describedSites(collection, signal);
  if (sites === undefined) throw new SiteListError("SITES_UPDATING", {});
  return { fileName: `${collection}-sites.xml`, parts: dublinCore(sites, { collection, origin, created: new Date() }) };
}
