/** The schemas of the routes and operations on sites. */
import Type from "typebox";
import { ListedSiteSchema, SiteDetailsSchema } from "../../../archive/services/site-list.ts";
import { SITE_HOST, SITE_LIMITS } from "../../../contract/settings/sites.ts";
import { SITE_ORDERS } from "../../../model/sites/site-orders.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";

export const SITES_PATH = "/api/v1/collections/:collection/sites";

export const LISTING_FIELDS = {
  sites: Type.Array(ListedSiteSchema, { description: "One page of the list" }),
  total: Type.Integer({ description: "Sites that match" }),
};
export const Updating = Type.Boolean({ description: "Sites may be missing, or have more captures than listed" });
export const Details = Type.Object({ ...ListedSiteSchema.properties, ...SiteDetailsSchema.properties });
export const SiteQuery = Type.Object({
  q: Type.Optional(
    Type.String({ maxLength: 200, description: "Words in the address, title, creator, subjects or description" }),
  ),
  year: Type.Optional(Type.Integer({ minimum: 1000, maximum: 9999, description: "With a capture in this year" })),
  sort: Type.Optional(Type.Enum(SITE_ORDERS, { description: "Default: `featured` first, then by captures" })),
  offset: Type.Integer({ minimum: 0, maximum: 1e9, default: 0, description: "Sites to skip" }),
  limit: Type.Integer({ minimum: 1, maximum: 1_000, default: 100, description: "Sites to list" }),
});
export const Note = Type.Object({
  title: Type.Optional(Type.String({ ...SITE_LIMITS.title, description: "Replaces the title of its front page" })),
  description: Type.Optional(Type.String({ ...SITE_LIMITS.description, description: "Shown on its card and page" })),
  featured: Type.Optional(Type.Boolean({ description: "List it first" })),
  unlisted: Type.Optional(Type.Boolean({ description: "Leave it out of the list. Its captures stay visible" })),
});
export const SiteParams = Type.Object({
  collection: CollectionName,
  host: Type.String({ ...SITE_HOST, description: "In lower case, with the port if its URLs have one" }),
});
