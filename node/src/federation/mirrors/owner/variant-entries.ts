/**
 * The withdrawals in a collection's feed that only accompany that of a page, or an exclusion.
 *
 * An index does not name the page of an attached record, such as a screenshot under another address. So index-only mirrors
 * need a withdrawal for each such record.
 *
 * Releases up to 52d0ad522 also published one for each URL with tracking parameters, and for Brozzler's records. Holders hide
 * those by themselves. A published entry stays while its page is hidden, because holders would take its end for a lifted takedown.
 */

import type { ArchiveServices } from "../../../archive/archive.ts";
import { isHostKey } from "../../../archive/captures/record-address.ts";
import { surt } from "../../../archive/captures/surt.ts";
import { withoutTracking } from "../../../archive/captures/tracking-parameters.ts";
import { derivedRanges, isDerivedKey } from "../../../archive/catalog/derived-keys.ts";
import { ruleSetOf } from "../../../archive/catalog/rule-set.ts";
import { variantRanges } from "../../../archive/catalog/tracked-keys.ts";
import { type HiddenCaptures, hiddenCaptures } from "../../../archive/withdrawals/hidden-captures.ts";
import type { WithdrawnPage } from "../../../archive/withdrawals/withdrawn-pages.ts";
import {
  type AddressInTime,
  addressProblem,
  firstMoment,
  hasInvalidDate,
  lastMoment,
} from "../../../model/takedowns/address-in-time.ts";
import type { CollectionChange } from "../../../protocol/collection-feed.ts";

export type VariantServices = Pick<ArchiveServices, "collectionList" | "withdrawnPages">;

const ADDRESS_CHARS = 2_048;
/**
 * The digits of a timestamp up to the month (`YYYYMM`). A rule that depends on the age of captures hides a period that moves
 * every hour. Such periods are widened to whole months, so that the withdrawals sent to holders do not change every hour too.
 */
const MONTH_DIGITS = 6;

/**
 * @param published - the entries that the feed has now
 */
export async function variantEntries(
  { collectionList, withdrawnPages }: VariantServices,
  collection: string,
  published: Iterable<CollectionChange>,
  signal: AbortSignal,
): Promise<readonly CollectionChange[]> {
  const entry = collectionList.withTrashed().find(({ name }) => name === collection);
  const rules = entry && ruleSetOf(entry.embargoSeconds > 0 ? { ...entry, embargoSeconds: 0 } : entry, new Date());
  const told = [...published].flatMap((one) => (one.type === "page-withdrawal" ? one.address : []));
  const entriesFor = entryFinder(withdrawnPages, collection, told, signal);
  return [
    ...(await entriesFor(rules?.ranges() ?? [], rules?.isMoving ? MONTH_DIGITS : 14)),
    ...(await entriesFor(withdrawnPages.hiddenIn(collection)?.own?.ranges() ?? [], 14)),
  ];
}

/**
 * For a holder: the ids of those of these withdrawals that only accompany another one of them. The feed does not mark them, and
 * a holder would not believe it, so its own catalog decides.
 */
export async function accompanyingAmong(
  withdrawnPages: VariantServices["withdrawnPages"],
  collection: string,
  pages: readonly WithdrawnPage[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const { possible = [], main = [] } = Object.groupBy(pages, (page) => (mayAccompany(page) ? "possible" : "main"));
  if (possible.length === 0) return new Set();
  const told = possible.map(({ address }) => address);
  const ranges = main.flatMap((page) => hiddenCaptures(page));
  const entries = await entryFinder(withdrawnPages, collection, told, signal)(ranges, 14);
  const nameOf = ({ address, from, to }: AddressInTime) => JSON.stringify([address, from, to]);
  const names = new Set(entries.flatMap((one) => (one.type === "page-withdrawal" ? nameOf(one) : [])));
  return new Set(possible.filter((page) => names.has(nameOf(page))).map(({ id }) => id));
}

function mayAccompany({ address, from, to }: AddressInTime): boolean {
  const key = surt(address);
  return (from?.length === 14 && from === to) || isDerivedKey(address) || withoutTracking(key) !== key;
}

/** @param told - the addresses of the published withdrawals */
function entryFinder(
  withdrawnPages: VariantServices["withdrawnPages"],
  collection: string,
  told: readonly string[],
  signal: AbortSignal,
): (ranges: readonly HiddenCaptures[], digits: number) => Promise<readonly CollectionChange[]> {
  const known = told.filter((address) => /\?.*[^*]$/.test(address)).map((address) => surt(address));
  const derived = told.filter(isDerivedKey);
  return async (ranges: readonly HiddenCaptures[], digits: number) => {
    const attached = await withdrawnPages.attachedRanges({ collection, ranges }, signal);
    const all = [...variantRanges(ranges, known), ...derivedRanges(ranges, derived)];
    const entryFor = (range: HiddenCaptures, digits: number): CollectionChange | [] => {
      const address = addressOfKey(range.keyFrom);
      if (address === undefined) return [];
      const from = dateOf(range.timeFrom.slice(0, digits), firstMoment);
      const to = dateOf(range.timeTo.slice(0, digits), lastMoment);
      const period = { ...(from && { from }), ...(to && { to }) };
      const isTold = withdrawnPages.noticeFor([collection], address) !== undefined;
      return { type: "page-withdrawal", address, ...period, withdrawn: true, tell_readers: isTold };
    };
    // The period of an attached record is never widened, because the records of other pages have the same address.
    return [...all.flatMap((range) => entryFor(range, digits)), ...attached.flatMap((range) => entryFor(range, 14))];
  };
}

/**
 * Turns a URL key (the normalised form by which captures are indexed, such as `example,a)/page`) back into an address for a
 * withdrawal. This is needed because, for the captures of freed files, the catalog keeps only the key and not the URL. If no
 * URL of at most 2,048 characters has this key, the result is a prefix of the key with a final `*`.
 */
export function addressOfKey(key: string): string | undefined {
  // Such a key is its own address. It cannot be shortened, because a prefix must be that of a web address.
  if (!isHostKey(key)) {
    const isValid = key.length <= ADDRESS_CHARS && !key.endsWith("*") && addressProblem({ address: key }) === undefined;
    return isValid ? key : undefined;
  }
  const [, labels = "", port = "", rest = ""] = /^(.*?)(:\d+)?\)(.*)$/s.exec(key) ?? [];
  // A URL key has an IPv6 host without its brackets, so a final `:80` may be the host's last group or a port. Both are tried.
  const named = `${labels.split(",").reverse().join(".")}${port}`;
  const hosts = labels.includes(":") ? [`[${labels}${port}]`, `[${labels}]${port}`] : [named];
  const path = rest.replaceAll("*", "%2a");
  const urls = hosts.flatMap((host) => [`https://${host}${path}`, `http://${host}${path}`]);
  const prefix = `${key.slice(0, ADDRESS_CHARS - 1).replace(/\*.*|%.?$|&[^=]*$/, "")}*`;
  const exact = urls.filter((url) => url.length <= ADDRESS_CHARS && surt(url) === key);
  return [...exact, prefix].find((address) => addressProblem({ address }) === undefined);
}

/**
 * Turns the first or last timestamp of a period into a valid date, by dropping digits from its end: `20241399` becomes `2024`.
 * A shorter date stands for its whole day, month or year, so this can only widen the period.
 *
 * @param padded - fills a short date up to 14 digits: `firstMoment` for the start of a period, `lastMoment` for its end
 * @returns `undefined` if the period has no limit on this side
 */
function dateOf(bound: string, padded: (digits: string) => string): string | undefined {
  if (padded(bound) === padded("")) return undefined;
  return [14, 12, 10, 8, 6, 4].map((end) => bound.slice(0, end)).find((from) => !hasInvalidDate({ address: "", from }));
}
