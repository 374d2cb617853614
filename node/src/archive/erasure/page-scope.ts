/** Decides which captures an erasure removes. Pure. */

import { correctedAddress } from "../../contract/input/typed-address.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { AccessScope } from "../catalog/access.ts";
import { allowedKeys } from "../catalog/exclusion.ts";
import { type HiddenCaptures, hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";

/**
 * The captures that the erasure of a page removes from the files. These are the captures that the page's withdrawal hides, with
 * one exception: withdrawing the prefix `/ann/*` also hides `/anna`, but erasing it must not destroy `/anna`. So here a prefix
 * that ends in a slash covers only that folder.
 */
export function erasedCaptures(page: AddressInTime): readonly HiddenCaptures[] {
  return hiddenCaptures(page, (prefix) => allowedKeys(correctedAddress(page.address), prefix));
}

/**
 * Builds a filter for captures (an `AccessScope`) that hides exactly what erasing these pages would remove, and ignores the
 * rules of the collection.
 *
 * @param name - the collection, if the filter is used to query its captures
 */
export function scopeWithout(pages: readonly AddressInTime[], name = ""): AccessScope {
  return scopeHiding(pages.flatMap(erasedCaptures), name);
}

export function scopeHiding(ranges: readonly HiddenCaptures[], name = ""): AccessScope {
  return { name, cutoff: undefined, hidings: [hidingOf(ranges)] };
}
