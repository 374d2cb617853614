/** Finds the other addresses of a collection that may belong to a page, for a curator who takes that page down. */
import { surt } from "../archive/captures/surt.ts";
import { withoutTracking } from "../archive/captures/tracking-parameters.ts";
import { keysBeginning, onlyKey } from "../archive/catalog/key-ranges.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import { erasedCaptures } from "../archive/erasure/page-scope.ts";
import type { SearchService } from "../archive/services/search-services.ts";
import { digestKey, parseDigest } from "../archive/warc/digest.ts";
import { ALL_TIMES, type HiddenCaptures, hiddenCaptures, hidingOf } from "../archive/withdrawals/hidden-captures.ts";
import { shownCaptures } from "../archive/withdrawals/hidden-preview.ts";
import { withContent } from "../archive/withdrawals/same-content.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { type AddressInTime, addressProblem, hiddenPeriod, isPrefix } from "../model/takedowns/address-in-time.ts";
import type { RelatedAddress, RelatedAddresses, RelatedSearch } from "../model/takedowns/page-withdrawal.ts";
import { anySignal } from "../platform/lifecycle/any-signal.ts";
import type { LossDeps } from "../replay/loss-preview.ts";
import { EMPTY_DIGEST, openCapture } from "../replay/raw-capture.ts";
import { DEFAULT_CAPS } from "../search/text/extraction-caps.ts";
import { extractText, hasReadableBody } from "../search/text/text-extractor.ts";
import { readPrefix, referencesOf } from "./capture-references.ts";
import { phrasesOf } from "./quoted-phrases.ts";

const LIMITS = {
  /** The limits `addresses` and `searchMs` apply separately to each search: same path, redirects, images and quotations. */
  addresses: 30,
  searchMs: 3_000,
  ownCaptures: 1_000,
  readVersions: 10,
  textBytes: 1024 ** 2,
  addressChars: 2_048,
} as const;
/** A copy shows all that the page did, so the caller can continue this search beyond its limits. */
const OF_SAME_CONTENT = { addresses: 1_000, searchMs: 20_000 } as const;
const BATCH = 1_000;
const INDEX_NAMES = ["index.html", "index.htm", "index.php", "default.aspx"];
const MEDIA = /^(?:image|audio|video)\//i;
/** Unrelated sites have the same bytes in these files, and none of them has a page's content. */
const STOCK = {
  url: /^[^?]*\/(?:robots\.txt|favicon\.ico|[^/?]*\.(?:css|m?js|woff2?|[ot]tf|eot))(?:\?|$)/i,
  mime: /^text\/css|(?:java|ecma)script|font/i,
} as const;

/** Without a collection, it is in that of the page. */
type Sighting = Pick<StoredCapture, "url" | "timestamp"> & { readonly foundIn?: string };

interface Found extends Omit<RelatedAddress, "kind"> {
  readonly key: string;
}

const placeOf = ({ collection, key }: Omit<Found, "address">): string => `${collection} ${key}`;

const isStock = ({ url, mime }: StoredCapture): boolean => STOCK.url.test(url) || STOCK.mime.test(mime);

/**
 * Lists the addresses that a takedown of a page may also have to cover: variants of its path, the same content elsewhere,
 * redirects to it, its images, and the pages that quote it. The search starts from the page's captures even if they are hidden, so that the images of a
 * page that is already withdrawn can still be found and erased.
 */
export async function relatedAddresses(
  deps: LossDeps & { readonly search: SearchService },
  collection: string,
  page: AddressInTime,
  { others, along = [], after, erased }: RelatedSearch,
  caller: AbortSignal,
): Promise<RelatedAddresses> {
  const isOnlyStored = erased !== undefined;
  const isOnlyContent = isOnlyStored || after !== undefined;
  const rangesOf = (one: AddressInTime) => (isOnlyStored ? erasedCaptures(one) : hiddenCaptures(one));
  const ranges = rangesOf(page);
  const { timeFrom, timeTo } = ranges[0] ?? ALL_TIMES;
  const isOwn = hidingOf(ranges).hides;
  const capturesIn = (among: readonly HiddenCaptures[], signal: AbortSignal) =>
    shownCaptures(deps.captures, { collection, ranges: among, before: [] }, signal);
  const found = new Map<string, RelatedAddress>();
  let isCut = false;

  const own: StoredCapture[] = [];
  for await (const capture of capturesIn(ranges, caller)) {
    isCut ||= own.push(capture) > LIMITS.ownCaptures;
    if (isCut) break;
  }
  // Whoever takes down one script or style sheet is looking for its copies.
  const isNoise = !isPrefix(page.address) && own.some(isStock) ? () => false : isStock;
  // Only captures with status 200 are compared, because redirects and error pages have the same bytes all over a site.
  const isCompared = (one: StoredCapture) => (one.status ?? 200) === 200 && !isNoise(one);
  const oldestFirst = own.filter(isCompared).sort((a, b) => Number(a.timestamp) - Number(b.timestamp));
  const versions = new Map(oldestFirst.map((one) => [digestKey(one.digest), one]));

  async function* samePath(signal: AbortSignal) {
    if (isPrefix(page.address)) return;
    const [path = ""] = surt(page.address).split("?");
    const name = INDEX_NAMES.find((one) => path.endsWith(`/${one}`)) ?? "";
    const folder = path.slice(0, path.length - name.length).replace(/\/$/, "");
    const paths = [folder.endsWith(")") ? `${folder}/` : folder, ...INDEX_NAMES.map((one) => `${folder}/${one}`)];
    const keys = [...paths.map(onlyKey), ...paths.map((one) => keysBeginning(`${one}?`))];
    yield* capturesIn(
      keys.map((one) => ({ ...one, timeFrom, timeTo })),
      signal,
    );
  }

  /** Finds other addresses with the same bytes as any capture of the page, also beyond `ownCaptures`. */
  async function* sameContent(signal: AbortSignal) {
    const digests = new Set<string>();
    const isCopy = (one: StoredCapture) => !isNoise(one) && !(isOnlyStored && one.type === "revisit");
    async function* copies() {
      for (const foundIn of [collection, ...others])
        for await (const batch of withContent(deps.captures, { collection: foundIn, digests, isAnyType: true }, signal))
          yield* batch.filter(isCopy).map(({ url, timestamp }) => ({ url, timestamp, foundIn }));
      digests.clear();
    }
    for await (const capture of capturesIn([...ranges, ...along.flatMap(rangesOf)], signal)) {
      const digest = digestKey(capture.digest);
      if (isCompared(capture) && digest !== EMPTY_DIGEST && parseDigest(digest) !== undefined) digests.add(digest);
      if (digests.size === BATCH) yield* copies();
    }
    yield* copies();
  }

  /**
   * Finds the addresses that redirect to the page, directly or in several steps. They matter because the crawler Browsertrix
   * stores a page's text and screenshot under the address that it opened, before any redirect. Only the WARC files that have
   * captures of the page are searched.
   */
  async function* redirects(signal: AbortSignal) {
    const all: StoredCapture[] = [];
    const leading = new Set<StoredCapture>();
    for await (const one of redirectsIn(deps, collection, new Set(own.map(({ hash }) => hash)), signal)) {
      all.push(one);
      if (!isOwn(targetKey(one), undefined)) continue;
      leading.add(one);
      yield one;
    }
    const byTarget = Map.groupBy(all, targetKey);
    for (const one of leading) for (const earlier of byTarget.get(one.urlkey) ?? []) leading.add(earlier);
    yield* leading;
  }

  async function* images(signal: AbortSignal) {
    const pages = [...versions.values()].filter(({ mime }) => /html|revisit/i.test(mime)).reverse();
    isCut ||= pages.length > LIMITS.readVersions;
    const seen = new Set<string>();
    for (const version of pages.slice(0, LIMITS.readVersions)) {
      await using opened = await openCapture(deps, { name: collection, cutoff: undefined }, version, signal);
      const references = await referencesOf(opened, LIMITS.textBytes);
      isCut ||= references.isCut;
      for (const url of references.embedded) {
        if (seen.has(url)) continue;
        seen.add(url);
        yield* mediaAt(url, signal);
      }
    }
  }

  async function* mediaAt(url: string, signal: AbortSignal) {
    // The catalog has no media type for a revisit. So after one capture of the URL was an image, audio or video, all later
    // captures of it count as such.
    let isMedia = false;
    for await (const capture of capturesIn([{ ...onlyKey(surt(url)), ...ALL_TIMES }], signal)) {
      isMedia ||= MEDIA.test(capture.mime);
      if (isMedia) yield capture;
    }
  }

  /** Searches the collection for phrases of the page's latest versions. Those are read from the files, as they may be hidden. */
  async function* quotations(signal: AbortSignal): AsyncIterable<Sighting> {
    const texts = [...versions.values()].filter(({ mime }) => hasReadableBody(mime) || /revisit/.test(mime)).reverse();
    isCut ||= texts.length > LIMITS.readVersions;
    const searched = new Set<string>();
    for (const version of texts.slice(0, LIMITS.readVersions)) {
      for (const phrase of await phrasesIn(deps, collection, version, signal)) {
        if (searched.has(phrase)) continue;
        searched.add(phrase);
        yield* await pagesWith(phrase, signal);
      }
    }
  }

  async function pagesWith(phrase: string, signal: AbortSignal): Promise<readonly Sighting[]> {
    const { from, to } = hiddenPeriod(page);
    const request = { q: `"${phrase}"`, collections: [collection], limit: LIMITS.addresses, offset: 0, from, to };
    const { hits, total, isCut: isLate = false } = await deps.search.search(request, signal);
    // A phrase of so many pages is most likely part of the site's template, and would crowd out the quotations.
    const isCommon = total > LIMITS.addresses;
    isCut ||= isLate || isCommon;
    return isCommon ? [] : hits;
  }

  const counts =
    erased === undefined ? (_one: Found, time: string) => time >= timeFrom && time <= timeTo : staysAfter(erased);
  const isNew = (one: Found, time: string) => !isOwn(one.key, time) && !found.has(placeOf(one)) && counts(one, time);
  const keep = (kind: RelatedAddress["kind"], one: Found) =>
    found.set(placeOf(one), { kind, collection: one.collection, address: one.address });

  async function* newAddresses(captures: AsyncIterable<Sighting>): AsyncGenerator<Found, void> {
    for await (const { url, timestamp, foundIn = collection } of captures) {
      // A final `*` is escaped, because a withdrawal would read the address as a prefix.
      const address = withoutTracking(url).replace(/\*$/, "%2A").replaceAll(" ", "%20");
      const one = { collection: foundIn, address, key: surt(address) };
      if (!isNew(one, timestamp)) continue;
      if (isOnePage(address)) yield one;
      else isCut = true;
    }
  }

  /** A timeout or a damaged file only marks the list as incomplete, because neither may prevent a takedown. */
  const cut = (): void => {
    caller.throwIfAborted();
    isCut = true;
  };

  async function add(kind: RelatedAddress["kind"], search: (signal: AbortSignal) => AsyncIterable<Sighting>) {
    const most = found.size + LIMITS.addresses;
    try {
      const signal = anySignal([caller, AbortSignal.timeout(LIMITS.searchMs)]);
      for await (const one of newAddresses(search(signal))) {
        if (found.size === most) return cut();
        keep(kind, one);
      }
    } catch {
      cut();
    }
  }

  /** Lists the copies in the order of their keys, so that a later call can go on. @returns the `after` of that call */
  async function addCopies(): Promise<string | undefined> {
    const { addresses: most, searchMs } = OF_SAME_CONTENT;
    const signal = after === undefined ? anySignal([caller, AbortSignal.timeout(searchMs)]) : caller;
    const { lowest, failure } = await lowestKeys(newAddresses(sameContent(signal)), after, most + 1);
    const listed = lowest.slice(0, most);
    for (const one of listed.flat()) keep("same-content", one);
    if (failure === undefined) return lowest.length > most ? listed.at(-1)?.[0]?.address : undefined;
    caller.throwIfAborted();
    if (after !== undefined) throw failure.error;
    // A partial search may have missed addresses before the last one that it lists.
    return "";
  }

  if (isOnlyContent) isCut = false;
  else await add("same-path", samePath);
  const next = await addCopies();
  if (!isOnlyContent) {
    await add("redirect", redirects);
    await add("image", images);
    await add("quotation", quotations);
  }
  const related = [...found.values()];
  return next === undefined ? { related, isCut } : { related, isCut: true, next, areOthersCut: isCut };
}

function staysAfter(erased: NonNullable<RelatedSearch["erased"]>): (one: Found, time: string) => boolean {
  const byCollection = [...Map.groupBy(erased, ({ collection }) => collection)];
  const hidings = new Map(byCollection.map(([name, pages]) => [name, hidingOf(pages.flatMap(erasedCaptures))]));
  return ({ collection, key }, time) => hidings.get(collection)?.hides(key, time) !== true;
}

/**
 * The first addresses after one, in the order of their keys, and each with all collections that have it. After a failure, the
 * first of those that were passed.
 */
async function lowestKeys(all: AsyncIterable<Found>, after: string | undefined, count: number) {
  const afterKey = after ? surt(after) : "";
  let kept = new Map<string, readonly Found[]>();
  const sorted = () => [...kept].sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, count);
  const lowest = () => sorted().map(([, places]) => places);
  try {
    for await (const one of all) {
      const places = kept.get(one.key) ?? [];
      if (one.key > afterKey && places.every(({ collection }) => collection !== one.collection))
        kept.set(one.key, [...places, one]);
      if (kept.size >= 2 * count) kept = new Map(sorted());
    }
    return { lowest: lowest() };
  } catch (error) {
    return { lowest: lowest(), failure: { error } };
  }
}

async function phrasesIn(deps: LossDeps, collection: string, capture: StoredCapture, signal: AbortSignal) {
  await using opened = await openCapture(deps, { name: collection, cutoff: undefined }, capture, signal);
  const contentType = fieldOf(opened.headers, "content-type");
  const mime = contentType?.split(";")[0]?.trim().toLowerCase() ?? capture.mime;
  if (!hasReadableBody(mime)) return [];
  const { bytes: body } = await readPrefix(opened, LIMITS.textBytes);
  return phrasesOf(extractText({ url: capture.url, mime, contentType, body }, DEFAULT_CAPS, () => performance.now()));
}

async function* redirectsIn({ captures }: LossDeps, collection: string, hashes: Iterable<string>, signal: AbortSignal) {
  for (const hash of hashes) {
    const file = await captures.read("blob", { collection, hash }, signal);
    for (let skip = 0; file !== undefined && skip < file.captures; skip += BATCH) {
      const batch = await captures.read("blobCaptures", { sequence: file.sequence, skip, limit: BATCH }, signal);
      yield* batch.filter((one) => one.redirect !== undefined && !isStock(one));
    }
  }
}

const targetKey = ({ redirect = "", url }: StoredCapture): string => surt(URL.parse(redirect, url)?.href ?? "");

const isOnePage = (address: string): boolean =>
  address.length <= LIMITS.addressChars && !isPrefix(address) && addressProblem({ address }) === undefined;
