/** Entries of the kind `sites`: what curators say about a site of a collection. */
import Type, { type Static } from "typebox";
import type { EntryKind } from "./entry-kind.ts";
import { NAME } from "./fields.ts";

export const MAX_DECLARED_SITES = 1_000;
export const SITE_HOST = { pattern: "^([-_.a-z0-9]+|\\[[.:0-9a-f]+\\])(:[0-9]{1,5})?$", maxLength: 260 } as const;
export const SITE_LIMITS = { title: { maxLength: 200 }, description: { maxLength: 2_000 } } as const;

export const SiteNoteSchema = Type.Object({
  title: Type.Optional(
    Type.String({ ...SITE_LIMITS.title, description: "Title of the site.", "x-absent": "that of its front page" }),
  ),
  description: Type.Optional(
    Type.String({ ...SITE_LIMITS.description, description: "Shown on its card and its page.", "x-absent": "none" }),
  ),
  featured: Type.Optional(Type.Boolean({ description: "List it first.", "x-absent": "false" })),
  unlisted: Type.Optional(
    Type.Boolean({
      description: "Leave it out of the list of sites. Its captures can still be found and read.",
      "x-absent": "false",
    }),
  ),
});
export type SiteNote = Static<typeof SiteNoteSchema>;

export const SiteSettingSchema = Type.Object({
  collection: Type.String({ ...NAME, description: "The collection that has the site." }),
  host: Type.String({ ...SITE_HOST, description: "Host in lower case, with the port if its URLs have one." }),
  ...SiteNoteSchema.properties,
});
export type SiteSetting = Static<typeof SiteSettingSchema>;

/** Like the keys of captures, a site does not depend on `www.`. */
export const plainHost = (host: string): string => host.replace(/^www\d*\./, "");

export const siteEntryKey = (collection: string, host: string): string => `${collection}/${plainHost(host)}`;

export const SITES: EntryKind<SiteSetting> = {
  schema: SiteSettingSchema,
  editKind: "site",
  keyOf: ({ collection, host }) =>
    typeof collection === "string" && typeof host === "string" ? siteEntryKey(collection, host) : undefined,
  collectionOf: ({ collection }) => collection,
};
