/**
 * Exports what users have entered about a collection's websites, such as titles and crawl schedules, as the lists `spec.sites`
 * and `spec.siteRecords` of an ArchiveCollection manifest.
 */
import { isDeepStrictEqual } from "node:util";
import { specProblem } from "@archivestream/crds";
import { hostMatcher, type SiteCareSetting, startUrlOf, type UserSetting } from "@archivestream/node/contract";
import type { Draft } from "./draft.ts";
import { durationOf, looksSecret, quantityOf, setOf, unlessEmpty } from "./values.ts";

/** The fields that an item of `spec.sites` can hold. A site with other fields goes into `spec.siteRecords`. */
const HOST_NOTE = ["collection", "host", "title", "description", "featured", "unlisted"];
const MAX_ITEMS = { sites: 256, siteRecords: 1_000 } as const;
/**
 * The size limits for the spec of one ArchiveCollection, and for those of one archive together. Both leave a margin below the
 * real limits: a client-side `kubectl apply` accepts an object of 256 KiB, and if the objects of one archive exceed 512 KiB
 * together, the operator closes the largest collection.
 */
const MAX_BYTES = { object: 192 * 1024, archive: 384 * 1024 } as const;

interface ExportedSites {
  readonly lists: { readonly [L in keyof typeof MAX_ITEMS]: readonly object[] | undefined };
  readonly settings: readonly UserSetting[];
  /**
   * The collection names that `allowInCollections.crawls` of the ArchiveNode must list: this collection's name if an exported
   * site has a crawl frequency, uses private networks or ignores robots.txt, and otherwise none.
   */
  readonly crawls: readonly string[];
  readonly note: string | false;
}

const sizeOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));

/**
 * Exports as many of the collection's sites as fit into its ArchiveCollection. The remaining sites are reported as left out.
 * They stay stored in the archive, as settings that users have made there.
 */
export function exportSites(draft: Draft, core: { readonly collectionName: string }): ExportedSites {
  const all = [...draft.open("sites"), ...openCare(draft, core.collectionName)];
  const lists = { sites: [] as object[], siteRecords: [] as object[] };
  const exported: typeof all = [];
  const others = [
    ...draft.existing("ArchiveCollection"),
    ...draft.manifests.filter(({ kind }) => kind === "ArchiveCollection"),
  ];
  let room = Math.min(MAX_BYTES.object, MAX_BYTES.archive - sizeOf(others.map(({ spec }) => spec))) - sizeOf(core);
  const own = all.filter(({ value }) => value.collection === core.collectionName);
  for (const parts of Map.groupBy(own, ({ key }) => key).values()) {
    const record = withoutRelation(Object.assign({}, ...parts.map(({ value }) => value)) as SiteCareSetting);
    const { list, item } = placeOf(record, lists.sites.length);
    const isFull = lists[list].length >= MAX_ITEMS[list] || sizeOf(item) > room;
    const problem = isFull ? "the list of sites is too long" : itemProblem(list, item, record);
    if (problem === undefined) {
      lists[list].push(item);
      exported.push(...parts);
      room -= sizeOf(item);
    } else for (const part of parts) draft.omit(part, `no ArchiveCollection can hold it: ${problem}`);
  }
  const has = (field: keyof SiteCareSetting) => exported.some(({ value }) => field in value);
  return {
    lists: { sites: setOf(lists.sites), siteRecords: setOf(lists.siteRecords) },
    settings: exported,
    crawls: (["frequency", "networks", "ignoreRobots"] as const).some(has) ? [core.collectionName] : [],
    note: has("privateNote") && "It has the private notes on its sites: check who can read the repository.",
  };
}

/** The archive keeps it, also when a manifest declares the site. */
function withoutRelation(record: SiteCareSetting & { readonly continuesAt?: object }): SiteCareSetting {
  const { continuesAt: _continuesAt, ...others } = record;
  return others;
}

function placeOf(record: SiteCareSetting, hostNotes: number) {
  const isHostNote = hostNotes < MAX_ITEMS.sites && Object.keys(record).every((field) => HOST_NOTE.includes(field));
  return isHostNote
    ? { list: "sites" as const, item: { ...record, collection: undefined } }
    : { list: "siteRecords" as const, item: itemOf(record) };
}

function itemProblem(list: string, item: object, { path = "" }: SiteCareSetting): string | undefined {
  if (looksSecret(path)) return "its address may have a secret";
  return specProblem("ArchiveCollection", { nodeRef: { name: "any" }, access: "Public", [list]: [item] });
}

/**
 * Returns the `siteCare` settings that are still to be exported. Such a setting has the private fields of a site: its staff
 * note and how it is crawled. This collection's settings are first checked, and reported as left out if their URL may contain a
 * secret or the ArchiveNode does not permit their crawl.
 */
function openCare(draft: Draft, collection: string) {
  for (const setting of draft.open("siteCare").filter(({ value }) => value.collection === collection)) {
    const obstacle = obstacleOf(draft, setting.value);
    if (obstacle !== undefined) draft.omit(setting, obstacle);
  }
  return draft.open("siteCare");
}

function obstacleOf({ archive: { spec } }: Draft, care: SiteCareSetting): string | undefined {
  const { networks: allowed = [], ignoreRobots = [] } = spec.allowInCrawls ?? {};
  const { networks } = care;
  if (care.draft !== undefined) return "it is on trial; keep its trial first";
  if (looksSecret(startUrlOf(care))) return "its URL may have a secret";
  if (care.frequency && spec.capabilities?.includes("crawl") === false)
    return "spec.capabilities of the ArchiveNode lacks crawl";
  if (care.ignoreRobots && !hostMatcher(ignoreRobots)(URL.parse(startUrlOf(care))?.hostname ?? ""))
    return "it ignores robots.txt; list its host in spec.allowInCrawls.ignoreRobots";
  if (networks === undefined) return undefined;
  if (allowed.length === 0)
    return "it may fetch from private networks; list those that it needs in spec.allowInCrawls.networks";
  const isSame = networks === "private" || isDeepStrictEqual(new Set(networks), new Set(allowed));
  return isSame ? undefined : "its networks differ from spec.allowInCrawls.networks";
}

function itemOf(record: SiteCareSetting): object {
  const {
    collection: _collection,
    addedAt: _addedAt,
    host,
    path = "",
    frequency,
    limits,
    networks,
    ...others
  } = record;
  return {
    address: host + path,
    ...others,
    frequency: frequency?.replace(/^./, (first) => first.toUpperCase()),
    limits: unlessEmpty({
      pages: limits?.pages,
      bytes: quantityOf(limits?.bytes),
      duration: durationOf(limits?.seconds),
    }),
    privateNetworks: networks === undefined ? undefined : true,
  };
}
