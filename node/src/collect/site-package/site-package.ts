/**
 * Writes a site or a period of a collection as a WACZ file that replays alone. The selected captures are the visible ones
 * of that site and period. `needed-captures.ts` adds their resources, and `site-warc.ts` writes all of them into one new
 * WARC file. What crawlers wrote about pages is left out, because logs, lists and screenshots also show other content.
 */
import type { PackageSelection } from "../../archive/archive.ts";
import { isVisible } from "../../archive/catalog/access.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { AccessError } from "../../archive/errors.ts";
import type { OriginalSources } from "../../archive/services/raw-capture-service.ts";
import { addressOfSite } from "../../contract/collections/site-address.ts";
import { compareLines } from "../../replay/cdx-queries/cdxj.ts";
import { ReplayError } from "../../replay/errors.ts";
import { recordKey } from "../../replay/originals.ts";
import { Description, SOFTWARE } from "../../replay/wacz/wacz-description.ts";
import { packageEnd, pageLines } from "../../replay/wacz/wacz-export.ts";
import { ZipWriter } from "../../replay/wacz/zip-writer.ts";
import { NeededCaptures, type SiteParts } from "./needed-captures.ts";
import { RecentReads } from "./recent-reads.ts";
import { type Search, siteScope } from "./site-scope.ts";
import { SITE_FILE, SiteWarc } from "./site-warc.ts";

/** Half of the records that a file may have, which leaves room for resources and originals. */
const MAX_SELECTED = 100_000;
const FETCHED: ReadonlySet<string> = new Set(["response", "revisit", "resource"]);
const BATCH = 1_000;

/** The result throws while it is read, as soon as a collection whose content it has hides more than at the start. */
export async function sitePackage(
  parts: SiteParts,
  selection: PackageSelection,
  sources: OriginalSources,
  signal: AbortSignal,
): Promise<AsyncGenerator<Uint8Array, void>> {
  const { collection } = selection;
  // Before the rules are read, so that no change goes unnoticed.
  const { collections: readable, confirm } = sources();
  const scope = parts.scopeOf(collection);
  if (scope === undefined) throw new AccessError("COLLECTION_UNKNOWN", { collection });
  const search = { scope, site: siteScope(selection.site, parts.siteList.recorded(collection)), readable, signal };
  const selected = await selectedCaptures(parts, search, selection);
  const confirmed = async function* () {
    await using reads = new RecentReads(parts.integrity.open);
    const reading = { ...parts, integrity: reads };
    const warc = new SiteWarc(reading, search);
    for await (const chunk of packageOf(reading, search, { selection, selected, warc })) {
      for (const name of warc.collections) confirm(name);
      yield chunk;
    }
  };
  return confirmed();
}

/** Oldest first. */
async function selectedCaptures(
  { index }: SiteParts,
  { scope, site, signal }: Search,
  { collection, from, to }: PackageSelection,
): Promise<readonly StoredCapture[]> {
  const selected: StoredCapture[] = [];
  const isSelected = (one: StoredCapture) => FETCHED.has(one.type) && site.has(one.url) && isVisible(scope, one);
  for (const keys of site.ranges) {
    for await (const batch of index.scan(
      collection,
      { ...keys, timeFrom: from, timeTo: to, descending: false },
      signal,
    ))
      if (selected.push(...batch.filter(isSelected)) > MAX_SELECTED)
        throw new ReplayError("SELECTION_TOO_LARGE", { most: MAX_SELECTED, what: "captures" });
  }
  if (selected.length === 0) throw new ReplayError("NOTHING_SELECTED", { collection });
  return selected.sort((a, b) => Number(a.timestamp) - Number(b.timestamp));
}

async function* packageOf(
  parts: SiteParts,
  search: Search,
  { selection, selected, warc }: { selection: PackageSelection; selected: readonly StoredCapture[]; warc: SiteWarc },
): AsyncGenerator<Uint8Array, void> {
  const { collection, from, to } = selection;
  const site = selection.site && `${selection.site.isDomain ? "*." : ""}${addressOfSite(selection.site)}`;
  const created = new Date();
  const isPart = await parts.holdsPart(collection);
  const [zip, described, needed] = [new ZipWriter(created), new Description(), new NeededCaptures(parts, search)];
  const path = `archive/${SITE_FILE}`;
  const file = warc.file([`software: ${SOFTWARE}`, `isPartOf: ${collection}`], needed.of(selected), needed.spellings);
  yield* zip.entry(path, described.noted({ path }, file), { isPacked: false });
  described.unreadableCaptures = warc.unreadable;
  described.partlyReadCaptures = [...needed.partlyRead].filter((record) => warc.written.has(record)).length;
  described.unassignedResources = needed.unnamed.unassigned;

  // The titles are not those of the search index, which may be of another time.
  const pages = selected.filter((one) => needed.pages.has(recordKey(one)) && warc.written.has(recordKey(one)));
  const titles = new Map(pages.toReversed().map((one) => [one.urlkey, needed.pages.get(recordKey(one)) ?? ""]));
  const listed = inIndexOrder(pages.map((one) => ({ ...one, mime: "text/html", status: 200 })));
  const title = site ?? collection;
  const about = { title, created, isPart, revisits: warc.withoutOriginal, selection: { collection, site, from, to } };
  const end = { entries: [[...warc.written.values()]], pages: pageLines(listed, new Set(), async () => titles), about };
  yield* packageEnd(parts, { zip, described, ...end });
}

async function* inIndexOrder<C extends StoredCapture>(captures: C[]): AsyncGenerator<readonly C[], void> {
  captures.sort((a, b) => compareLines(a.urlkey, b.urlkey) || compareLines(a.timestamp, b.timestamp));
  for (let at = 0; at < captures.length; at += BATCH) yield captures.slice(at, at + BATCH);
}
