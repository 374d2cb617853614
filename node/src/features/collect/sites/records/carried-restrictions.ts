/** Lets what is hidden of a site follow it to its new address. It becomes withdrawn pages, whoever owns the collection's rules. */

import { surt } from "../../../../archive/captures/surt.ts";
import { hiddenCaptures, hidingOf } from "../../../../archive/withdrawals/hidden-captures.ts";
import { withdrawalId } from "../../../../archive/withdrawals/withdrawn-pages.ts";
import { addressOfSite, type Site } from "../../../../contract/collections/site-address.ts";
import { EVERY_ADDRESS, parseRule } from "../../../../contract/collections/visibility-rule.ts";
import type { CollectionConfig } from "../../../../contract/settings/collections.ts";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import {
  addressProblem,
  isPrefix,
  lastMoment,
  siteWithdrawalAddress,
  withdrawnSite,
} from "../../../../model/takedowns/address-in-time.ts";
import type { PageWithdrawal } from "../../../../model/takedowns/page-withdrawal.ts";
import type { FeatureNeeds } from "../needs.ts";

export type CarryingNeeds = Pick<FeatureNeeds, "changes" | "erasureStore" | "settings" | "withdrawnPages">;
type Restriction = PageWithdrawal & { readonly skipInCrawls?: boolean | undefined; readonly isErased?: boolean };

/** Call it before the new site is stored. @throws {StorageError} */
export async function carryRestrictions(
  { changes, erasureStore, settings, withdrawnPages }: CarryingNeeds,
  old: Site & { readonly collection: string },
  next: Site,
  author: string,
): Promise<void> {
  const { collection } = old;
  const withdrawn = withdrawnPages
    .of(collection)
    // That of a whole site since some date hides what others have put at its old address.
    .filter(({ address, from, source }) => source === undefined && !(from && withdrawnSite(address)))
    .map((page) => ({
      ...page,
      skipInCrawls: erasureStore.isSkippedInCrawls(page) || undefined,
      isErased: erasureStore.isActive(page),
    }));
  const erased = new Set<string>();
  const now = timestampOf(new Date());
  for (const one of [...withdrawn, ...excludedBy(settings.get("collections", collection)?.value)]) {
    const address = lastMoment(one.to ?? "") < now ? undefined : movedAddress(one, old, next);
    if (address === undefined || addressProblem({ address }) !== undefined) continue;
    if (await withdrawnPages.carry(collection, { ...one, address }, author))
      await changes.record(author, { action: "withdraw", collection, subject: `${address}: ${one.reason}` });
    if (one.isErased) erased.add(withdrawalId({ ...one, address }));
  }
  for (const page of withdrawnPages.of(collection).filter(({ id }) => erased.has(id))) await erasureStore.inherit(page);
}

/** Exceptions are not carried, and a rule on the age of captures hides all of them. */
function excludedBy({ exclude = [], visibilityRules = [] }: Partial<CollectionConfig> = {}): readonly Restriction[] {
  const rules = visibilityRules.map(parseRule).flatMap((rule) => ("action" in rule ? rule : []));
  const excluded = [
    ...exclude.map((address) => ({ address, isExact: false })),
    ...rules.filter(({ action, address }) => action === "exclude" && address !== EVERY_ADDRESS),
  ];
  return excluded.map(({ address, isExact, ...period }) => ({
    ...("from" in period && period.from !== undefined && { from: period.from }),
    ...("to" in period && period.to !== undefined && { to: period.to }),
    address: isExact || isPrefix(address) ? address : `${address}*`,
    reason: `The rules exclude ${address}, from where its site has moved`.slice(0, 500),
    tellReaders: false,
  }));
}

const keyOf = (site: Site): string => surt(`http://${addressOfSite(site)}`).replace(/\/$/, "");

/** @returns `undefined` if the restriction does not concern the old site, or covers the new one already */
function movedAddress({ address }: Restriction, old: Site, next: Site): string | undefined {
  const ranges = hiddenCaptures({ address });
  const { hides } = hidingOf(ranges);
  const coversAll = (site: Site) => isPrefix(address) && hides(surt(`http://${addressOfSite(site)}`), undefined);
  if (coversAll(next)) return undefined;
  if (coversAll(old)) return siteWithdrawalAddress(addressOfSite(next));
  const key = keyOf(old);
  const rests = ranges.flatMap(({ keyFrom }) => (keyFrom.startsWith(key) ? keyFrom.slice(key.length) : []));
  const rest = rests.find((one) => /^(?:$|[/?&])/.test(one));
  if (rest === undefined) return undefined;
  const base = addressOfSite(next).replace(/\/$/, "");
  return `http://${base}${rest.replace(/^[?&]/, base.includes("?") ? "&" : "?")}${isPrefix(address) ? "*" : ""}`;
}
