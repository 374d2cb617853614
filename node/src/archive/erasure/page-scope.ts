/** Decides which captures an erasure removes. Pure. */
import type { AddressInTime } from "../../contract/address-in-time.ts";
import { correctedAddress } from "../../contract/typed-address.ts";
import type { AccessScope } from "../catalog/access.ts";
import { allowedKeys } from "../catalog/exclusion.ts";
import { type HiddenCaptures, hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";

/**
 * The captures that an erasure removes. They are those that its withdrawal hides, except that a prefix respects a final
 * slash: withdrawing `/ann/*` also hides `/anna`, but erasing it must not destroy `/anna`.
 */
export function erasedCaptures(page: AddressInTime): readonly HiddenCaptures[] {
  return hiddenCaptures(page, (prefix) => allowedKeys(correctedAddress(page.address), prefix));
}

/** An access scope that shows everything but these pages, whatever the rules of the collection are. */
export function scopeWithout(pages: readonly AddressInTime[], name = ""): AccessScope {
  return { name, cutoff: undefined, hidings: [hidingOf(pages.flatMap(erasedCaptures))] };
}
