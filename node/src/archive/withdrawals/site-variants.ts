/**
 * Finds what the withdrawal of a site such as `club.php?id=7` misses. Its ranges follow the sorted parameters, so they lack
 * `club.php?action=print&id=7`, which belongs to the site too.
 */
import { type AddressInTime, siteWithdrawalAddress, withdrawnSite } from "../../model/takedowns/address-in-time.ts";
import { keysBeginning } from "../catalog/key-ranges.ts";
import { hiddenCaptures, hidingOf } from "./hidden-captures.ts";
import { shownCaptures } from "./hidden-preview.ts";

/** @returns the addresses of the further withdrawals that hide all stored captures of the site */
export async function siteVariants(
  index: Parameters<typeof shownCaptures>[0],
  collection: string,
  withdrawn: AddressInTime,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const [page, query] = withdrawnSite(withdrawn.address)?.split("?") ?? [];
  if (query === undefined) return [];
  const own = hiddenCaptures(withdrawn);
  const [first] = own;
  if (first === undefined) return [];
  const [path, wanted] = partsOf(first.keyFrom);
  const { hides } = hidingOf(own);
  const ranges = [{ ...first, ...keysBeginning(`${path}?`) }];
  const found = new Set<string>();
  for await (const { urlkey } of shownCaptures(index, { collection, ranges, before: [] }, signal)) {
    const [, parameters] = partsOf(urlkey);
    if (hides(urlkey, undefined) || !wanted.every((one) => parameters.includes(one))) continue;
    const leading = parameters.slice(0, parameters.findLastIndex((one) => wanted.includes(one)) + 1);
    found.add(siteWithdrawalAddress(`${page}?${leading.join("&")}`));
  }
  return [...found];
}

function partsOf(key: string): readonly [path: string, parameters: readonly string[]] {
  const [path = "", query = ""] = key.split(/\?(.*)/s);
  return [path, query.split("&")];
}
