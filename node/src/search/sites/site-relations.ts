/**
 * Connects the earlier and later addresses of sites for one reader. A site is named only if the reader may read its
 * collection and that collection lists it. A chain ends at a collection that the reader may not read.
 */
import type { ListedSite, RelatedSite, SiteRelations } from "../../archive/services/site-list.ts";
import type { SettingsView } from "../../archive/settings/settings.ts";
import { addressOfSite, parseSite, type Site } from "../../contract/collections/site-address.ts";
import { chainFrom, refKey, type SiteRef } from "../../contract/collections/site-continuation.ts";
import type { SiteSetting } from "../../contract/settings/sites.ts";

interface RelationSources {
  readonly settings: Pick<SettingsView, "list" | "get">;
  readonly isReadable: (collection: string) => boolean;
  /** Those of the sites that the collection lists. */
  readonly listed: (collection: string, sites: readonly Site[]) => Promise<readonly ListedSite[]>;
}

const MAX_EARLIER = 32;
const continuing = new WeakMap<readonly SiteSetting[], readonly SiteSetting[]>();

/** @returns the relations of each address, in the same order */
export async function siteRelations(
  sources: RelationSources,
  collection: string,
  addresses: readonly string[],
): Promise<readonly SiteRelations[]> {
  const links = readableLinks(sources);
  if (links.length === 0) return [];
  const next = new Map(links.map(({ from, to }) => [refKey(from), to]));
  const previous = Map.groupBy(links, ({ to }) => refKey(to));
  const chains = addresses.map((address) => {
    const site = { collection, address };
    const { later, isLoop } = chainFrom(site, (one) => next.get(refKey(one)));
    if (isLoop) return { later: [], earlier: [] };
    const found = [site];
    for (const one of found)
      found.push(...(previous.get(refKey(one)) ?? []).slice(0, MAX_EARLIER + 1 - found.length).map(({ from }) => from));
    return { later, earlier: found.slice(1) };
  });
  const shown = await listedAmong(
    sources,
    chains.flatMap(({ later, earlier }) => [...later, ...earlier]),
  );
  const visible = (sites: readonly SiteRef[]) => sites.flatMap((site) => shown.get(refKey(site)) ?? []);
  return chains.map(({ later, earlier }) => {
    const [continuesAt, continues] = [visible(later).at(-1), visible(earlier)];
    return { ...(continuesAt && { continuesAt }), ...(continues.length > 0 && { continues }) };
  });
}

function readableLinks({ settings, isReadable }: RelationSources): readonly { from: SiteRef; to: SiteRef }[] {
  const all = settings.list("sites");
  const notes = continuing.get(all) ?? all.filter(({ continuesAt }) => continuesAt !== undefined);
  continuing.set(all, notes);
  return notes.flatMap(({ collection, continuesAt, ...site }) => {
    const target = continuesAt?.collection ? localName(settings, collection, continuesAt.collection) : collection;
    if (continuesAt === undefined || target === undefined || !isReadable(collection) || !isReadable(target)) return [];
    return { from: { collection, address: addressOfSite(site) }, to: { ...continuesAt, collection: target } };
  });
}

/** The notes of a mirror name the owner's collections. Here, such a name means the mirror of that collection, if there is one. */
function localName(settings: RelationSources["settings"], collection: string, named: string): string | undefined {
  const owner = settings.get("collections", collection)?.value.mirror?.owner;
  if (owner === undefined) return named;
  return settings.list("collections").find(({ mirror }) => mirror?.owner === owner && mirror.collection === named)
    ?.name;
}

async function listedAmong({ listed }: RelationSources, sites: readonly SiteRef[]) {
  const shown = new Map<string, RelatedSite>();
  for (const [collection, refs] of Map.groupBy(sites, (site) => site.collection)) {
    const wanted = [...new Set(refs.map(({ address }) => address))].flatMap((one) => parseSite(one).site ?? []);
    for (const { title, first, last, ...site } of await listed(collection, wanted)) {
      const related = { collection, address: addressOfSite(site), title, first, last };
      shown.set(refKey(related), related);
    }
  }
  return shown;
}
