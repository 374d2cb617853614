/** An erasure removes exactly the captures that the withdrawal of its page hides. Pure. */
import type { AddressInTime } from "../../contract/address-in-time.ts";
import type { AccessScope } from "../catalog/access.ts";
import { hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";

/** Shows everything but these pages, whatever the rules of the collection are. */
export function scopeWithout(pages: readonly AddressInTime[], name = ""): AccessScope {
  return { name, cutoff: undefined, hidings: [hidingOf(pages.flatMap((page) => hiddenCaptures(page)))] };
}
