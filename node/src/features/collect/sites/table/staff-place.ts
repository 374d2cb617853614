/** Finds out what the user may do with some sites, and whose captures are hidden already. */
import type { FastifyRequest } from "fastify";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import { firstMoment, siteWithdrawalAddress } from "../../../../model/takedowns/address-in-time.ts";
import type { FeatureNeeds } from "../needs.ts";
import type { TableRow } from "./schemas.ts";
import type { StaffPlace } from "./state-items.ts";

export function placeOf(
  { access, callerOf, withdrawnPages }: FeatureNeeds,
  request: FastifyRequest,
  collection: string,
  sites: readonly Pick<TableRow, "address" | "status">[],
): Omit<StaffPlace, "view"> {
  const mayHide = access.isManageable(callerOf(request), collection);
  const withdrawn = Map.groupBy(mayHide ? withdrawnPages.of(collection) : [], ({ address }) => address);
  const hidden = sites.filter(({ address, status: { sinceMs = 0 } }) =>
    withdrawn
      .get(siteWithdrawalAddress(address))
      ?.some(({ from = "", to }) => to === undefined && firstMoment(from) <= timestampOf(new Date(sinceMs))),
  );
  return { collection, formToken: request.formToken, mayHide, hidden: new Set(hidden.map(({ address }) => address)) };
}
