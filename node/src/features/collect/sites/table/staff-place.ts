/** Finds out what the user may do with some sites, and whose captures are hidden already. */
import type { FastifyRequest } from "fastify";
import type { FeatureNeeds } from "../needs.ts";
import { hidesTrouble, isHidingAsked, openWithdrawals } from "../takeover/hiding.ts";
import type { TableRow } from "./schemas.ts";
import type { StaffPlace } from "./state-items.ts";

export function placeOf(
  needs: FeatureNeeds,
  request: FastifyRequest,
  collection: string,
  sites: readonly Pick<TableRow, "address" | "status">[],
): Omit<StaffPlace, "view"> {
  const openOf = openWithdrawals(needs, collection);
  const addresses = (all: readonly { readonly address: string }[]) => new Set(all.map(({ address }) => address));
  return {
    collection,
    formToken: request.formToken,
    mayHide: needs.access.isManageable(needs.callerOf(request), collection),
    hidden: addresses(sites.filter(({ address, status }) => hidesTrouble(openOf(address), status))),
    closed: addresses(sites.filter(({ address }) => openOf(address).length > 0)),
    asked: addresses(needs.siteRecords.list(collection).filter((record) => isHidingAsked(needs, record))),
  };
}
