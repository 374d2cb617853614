/** Opens the download of a collection's site descriptions as Dublin Core XML, for library catalogues. */
import type { Reader } from "../../../archive/reader.ts";
import type { Download } from "../../downloads.ts";
import { dublinCore } from "./dublin-core.ts";
import { SiteListError } from "./errors.ts";

/**
 * Opens the export of the site descriptions that the reader may see. It is refused while the list of sites is being updated
 * and may be incomplete, because a library catalogue that imports the file would take a missing site for a deleted one.
 */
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
