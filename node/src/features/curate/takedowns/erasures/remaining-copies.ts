/** Finds where a page stays stored after its erasure: in other collections, and at other addresses. For previews. */

import type { EffectNote } from "../../../../model/collections/effects.ts";
import type { AddressInTime } from "../../../../model/takedowns/address-in-time.ts";
import type { Call } from "../../../../operations/operation.ts";
import type { FeatureNeeds } from "../needs.ts";
import { collectionsFor, otherManaged } from "../reach.ts";
import { type PageIn, someOf } from "./effects.ts";

/** The erasures of a collection that cover a page's period. */
function erasedDuring(needs: FeatureNeeds, collection: string, page: AddressInTime): readonly AddressInTime[] {
  return needs.erasureStore
    .activeIn(collection)
    .filter(({ from = page.from, to = page.to }) => from === page.from && to === page.to);
}

/** The other collections that show the page, and those of the caller that only hide it, because their files keep it too. */
export async function stillStoredIn(
  needs: FeatureNeeds,
  collection: string,
  page: AddressInTime,
  call: Call,
): Promise<readonly string[]> {
  const { withdrawnPages } = needs;
  const names = new Set(await withdrawnPages.stillShownIn(collection, page, collectionsFor(needs, call), call.signal));
  for (const name of otherManaged(needs, collection, call)) {
    if (names.has(name) || erasedDuring(needs, name, page).some(({ address }) => address === page.address)) continue;
    if ((await withdrawnPages.covered(name, page, call.signal)).captures > 0) names.add(name);
  }
  return [...names];
}

/** Gives the number of the other addresses that keep the content of pages after their erasure, and some of them. */
export async function sameContentNotes(
  needs: FeatureNeeds,
  pages: readonly [PageIn, ...PageIn[]],
  call: Pick<Call, "caller" | "signal">,
): Promise<readonly EffectNote[]> {
  const nameOf = ({ collection, address }: PageIn) =>
    collection === pages[0].collection ? address : `${collection}: ${address}`;
  const copies = new Map<string, PageIn>();
  let isCut = false;
  for (const [name, [page = pages[0], ...along]] of Map.groupBy(pages, ({ collection }) => collection)) {
    const others = otherManaged(needs, name, call);
    const erased = [...pages, ...[name, ...others].flatMap((one) => needs.erasureStore.activeIn(one))];
    const found = await needs.withdrawnPages.relatedTo(name, page, { others, along, erased }, call.signal);
    for (const one of found.related) copies.set(nameOf(one), one);
    isCut ||= found.isCut;
  }
  const left = [...Map.groupBy(copies.values(), ({ collection }) => collection).values()].flat().map(nameOf);
  const count = `${left.length}${isCut ? "+" : ""}`;
  if (count === "0") return [];
  return [{ code: "same-content", subject: left.length === 0 ? count : `${count} (${someOf(left)})` }];
}
