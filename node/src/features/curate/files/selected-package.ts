/** Opens the WACZ file of a site or a period, for the route and for the operation. */
import Type, { type Static, type TObject } from "typebox";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { PackageSelection, PackageService } from "../../../archive/archive.ts";
import { AccessError } from "../../../archive/errors.ts";
import { type CurrentCaller, originalSources } from "../../../archive/original-sources.ts";
import { addressOfSite, SITE_URL } from "../../../contract/collections/site-address.ts";
import { typedDate } from "../../../web/requests/typed-date.ts";
import { SITE_TEXT, siteAndPeriod } from "../../../web/requests/typed-selection.ts";

export const SELECTION = {
  site: Type.Optional(
    Type.String({
      ...SITE_URL,
      description: SITE_TEXT,
    }),
  ),
  from: Type.Optional(typedDate("Only captures from this time on")),
  to: Type.Optional(typedDate("Only captures up to this time, inclusive")),
};

/** @returns `undefined` for the whole collection @throws {HttpProblem} `bad-query` */
export function selectionOf(
  collection: string,
  typed: Static<TObject<typeof SELECTION>>,
): PackageSelection | undefined {
  const { site, from, to } = siteAndPeriod(typed);
  return (site ?? from ?? to) === undefined ? undefined : { collection, site, from, to };
}

export function packageName({ collection, site }: PackageSelection): string {
  const part = site === undefined ? "period" : addressOfSite(site).replace(/[^\w.]+/g, "-");
  return `${collection}-${part.slice(0, 100).replace(/-$/, "")}.wacz`;
}

/** It needs the same right as whole files, for as long as it is read. */
export function openSelection(
  { access, packages }: { readonly access: AccessPolicy; readonly packages: PackageService },
  selection: PackageSelection,
  currentCaller: CurrentCaller,
  signal: AbortSignal,
): Promise<AsyncGenerator<Uint8Array, void>> {
  const { collection } = selection;
  const permitted = () => {
    const caller = currentCaller();
    if (caller === undefined) throw new AccessError("AUTH_REQUIRED", {});
    access.downloadable(caller, collection);
    return caller;
  };
  return packages.ofSelection(selection, originalSources(access, permitted), signal);
}
