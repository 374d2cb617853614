/** The schemas of the routes and operations on sites. */
import Type from "typebox";
import { SITE_HOST, SITE_LIMITS } from "../../contract/settings/sites.ts";
import { SITE_ORDERS } from "../../contract/site-orders.ts";
import { CollectionName } from "../../web/responses/schemas.ts";

export const SITES_PATH = "/api/v1/collections/:collection/sites";

const time = (description: string) => Type.String({ description: `${description}, 14 digits` });
const Page = { url: Type.String({ description: "As it was captured" }), timestamp: time("Time of the capture") };
const Site = {
  host: Type.String({ description: "With the port, if its URLs have one" }),
  title: Type.String({ description: "The curator's, or that of the front page. It can be empty" }),
  description: Type.String({ description: "The curator's. It can be empty" }),
  featured: Type.Boolean({ description: "Whether curators feature it" }),
  front: Type.Object(Page, { description: "The latest full capture of its front page" }),
  first: time("Time of the first capture of a page"),
  last: time("Time of the last one"),
  pages: Type.Integer({ description: "Distinct URLs of HTML pages and PDF files" }),
  captures: Type.Integer({ description: "Successful captures of these pages" }),
};
export const LISTING_FIELDS = {
  sites: Type.Array(Type.Object(Site), { description: "One page of the list" }),
  total: Type.Integer({ description: "Sites that match" }),
};
export const Updating = Type.Boolean({ description: "Sites may be missing, or have more captures than listed" });
const captures = Type.Integer({ description: "Successful captures" });
const title = Type.String({ description: "Empty if the page has none, or could not be read in time" });
export const Details = Type.Object({
  ...Site,
  years: Type.Array(Type.Object({ year: Type.Integer({ description: "In UTC" }), captures }), {
    description: "The years with captures",
  }),
  versions: Type.Array(Type.Object(Page), { description: "Up to 12 different captures of the front page" }),
  mainPages: Type.Array(Type.Object({ ...Page, title, captures }), {
    description: "Up to 12 pages, from the root down",
  }),
});
export const SiteQuery = Type.Object({
  q: Type.Optional(Type.String({ maxLength: 200, description: "Words in the host, title or description" })),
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
