/**
 * Adds the tracking variants of hidden pages to the collection's feed. Holders of earlier releases hide only the address
 * that they are given, and would confirm a takedown while they still show the page with `?fbclid=`. So the feed withdraws
 * each such stored address, for as long as its page is withdrawn or excluded.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { surt } from "../../../archive/captures/surt.ts";
import { derivedRanges, isDerivedKey } from "../../../archive/catalog/derived-keys.ts";
import { ruleSetOf } from "../../../archive/catalog/rule-set.ts";
import { variantRanges } from "../../../archive/catalog/tracked-keys.ts";
import type { HiddenCaptures } from "../../../archive/withdrawals/hidden-captures.ts";
import { addressProblem, firstMoment, hasInvalidDate, lastMoment } from "../../../contract/address-in-time.ts";
import type { CollectionChange } from "../../../protocol/collection-feed.ts";

export type VariantServices = Pick<ArchiveServices, "collectionList" | "withdrawnPages">;

const ADDRESS_CHARS = 2_048;
/** The period of a rule with an age is rounded to months, or its entries would change every hour. */
const MONTH_DIGITS = 6;

/** @param published - the present entries, which can name captures that a restored catalog no longer knows */
export async function variantEntries(
  { collectionList, withdrawnPages }: VariantServices,
  collection: string,
  published: Iterable<CollectionChange>,
  signal: AbortSignal,
): Promise<readonly CollectionChange[]> {
  const entry = collectionList.withTrashed().find(({ name }) => name === collection);
  const rules = entry && ruleSetOf(entry.embargoSeconds > 0 ? { ...entry, embargoSeconds: 0 } : entry, new Date());
  const told = [...published].flatMap((one) => (one.type === "page-withdrawal" ? one.address : []));
  const known = told.filter((address) => /\?.*[^*]$/.test(address)).map((address) => surt(address));
  const derived = told.filter(isDerivedKey);
  const entriesFor = async (ranges: readonly HiddenCaptures[], digits: number) => {
    const stored = await withdrawnPages.variantsOf({ collection, ranges, withFormer: true, withDerived: true }, signal);
    const all = [...stored, ...variantRanges(ranges, known), ...derivedRanges(ranges, derived)];
    return all.flatMap((range): CollectionChange | [] => {
      const address = addressOfKey(range.keyFrom);
      if (address === undefined) return [];
      const from = dateOf(range.timeFrom.slice(0, digits), firstMoment);
      const to = dateOf(range.timeTo.slice(0, digits), lastMoment);
      const period = { ...(from && { from }), ...(to && { to }) };
      const isTold = withdrawnPages.noticeFor([collection], address) !== undefined;
      return { type: "page-withdrawal", address, ...period, withdrawn: true, tell_readers: isTold };
    });
  };
  return [
    ...(await entriesFor(rules?.ranges() ?? [], rules?.isMoving ? MONTH_DIGITS : 14)),
    ...(await entriesFor(withdrawnPages.hiddenIn(collection)?.ranges() ?? [], 14)),
  ];
}

/**
 * Rebuilds an address from a key, because the catalog has only the keys of freed files. A key that is too long for an
 * address becomes a prefix.
 */
export function addressOfKey(key: string): string | undefined {
  // Such a key is its own address. It cannot be shortened, because a prefix must be that of a web address.
  if (isDerivedKey(key)) return key.length <= ADDRESS_CHARS && !key.endsWith("*") ? key : undefined;
  const [, labels = "", port = "", rest = ""] = /^(.*?)(:\d+)?\)(.*)$/s.exec(key) ?? [];
  // Keys have IPv6 addresses without brackets, so the last group can look like a port.
  const named = `${labels.split(",").reverse().join(".")}${port}`;
  const hosts = labels.includes(":") ? [`[${labels}${port}]`, `[${labels}]${port}`] : [named];
  const path = rest.replaceAll("*", "%2a");
  const urls = hosts.flatMap((host) => [`https://${host}${path}`, `http://${host}${path}`]);
  const prefix = `${key.slice(0, ADDRESS_CHARS - 1).replace(/\*.*|%.?$|&[^=]*$/, "")}*`;
  const exact = urls.filter((url) => url.length <= ADDRESS_CHARS && surt(url) === key);
  return [...exact, prefix].find((address) => addressProblem({ address }) === undefined);
}

/**
 * Shortens a bound of a period until it is a valid date, which can only widen the period.
 *
 * @returns `undefined` for an open end
 */
function dateOf(bound: string, padded: (digits: string) => string): string | undefined {
  if (padded(bound) === padded("")) return undefined;
  return [14, 12, 10, 8, 6, 4].map((end) => bound.slice(0, end)).find((from) => !hasInvalidDate({ address: "", from }));
}
