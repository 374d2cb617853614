/** The commands that list, describe and feature the sites of a collection. */
import Type, { type Static } from "typebox";
import { isDarkCopy } from "../../archive/access.ts";
import type { ArchiveServices } from "../../archive/archive.ts";
import type { Curator } from "../../archive/collections/site-notes.ts";
import type { SiteListing } from "../../archive/services/site-list.ts";
import { SiteNoteSchema, siteEntryKey, typedHost } from "../../contract/settings/sites.ts";
import { SITE_ORDERS } from "../../contract/site-orders.ts";
import { ControlError } from "../../operations/errors.ts";

type SiteParts = Pick<ArchiveServices, "settings" | "siteList" | "siteNotes"> & Pick<Curator, "changes">;

export interface SiteContext {
  /** @throws {Error} for a stopped node */
  readonly sites: () => SiteParts;
}

const collection = Type.String({ minLength: 1, maxLength: 63 });
const host = Type.String({ minLength: 1, maxLength: 2048 });

export const SITE_SCHEMAS = {
  "site-list": Type.Object({
    collection,
    sort: Type.Optional(Type.Enum(SITE_ORDERS)),
    q: Type.Optional(Type.String({ maxLength: 200 })),
    offset: Type.Integer({ minimum: 0, maximum: 1e9 }),
    limit: Type.Integer({ minimum: 1, maximum: 1_000 }),
  }),
  "site-set": Type.Object({ collection, host, note: SiteNoteSchema }),
  "site-reset": Type.Object({ collection, host }),
} as const;

export interface SiteResults {
  readonly "site-list": SiteListing;
  /** Whether the list has the site. */
  readonly "site-set": boolean;
  /** Whether there was a note. */
  readonly "site-reset": boolean;
}

type Run<C extends keyof SiteResults> = (
  context: SiteContext,
  params: Static<(typeof SITE_SCHEMAS)[C]>,
  signal: AbortSignal,
) => Promise<SiteResults[C]>;

export const SITE_COMMANDS: { readonly [C in keyof SiteResults]: Run<C> } = {
  "site-list": ({ sites }, { collection: name, ...query }, signal) => {
    if (isDarkCopy(known(sites(), name))) throw refused(`"${name}" is a dark copy, which nobody may read`);
    return sites().siteList.list(name, query, signal);
  },
  "site-set": async ({ sites }, params, signal) => {
    const parts = sites();
    if (known(parts, params.collection).mirror !== undefined) throw refused("a mirror is read-only");
    const site = { collection: params.collection, host: typedHost(params.host) };
    const before = parts.settings.get("sites", siteEntryKey(site.collection, site.host))?.value;
    await parts.siteNotes.save({ ...before, ...params.note, ...site }, { author: "", changes: parts.changes });
    const found = await parts.siteList.find(site.collection, site.host, signal);
    return found.site !== undefined || found.isUpdating;
  },
  "site-reset": ({ sites }, params) => {
    const { siteNotes, changes, settings } = sites();
    if (settings.get("collections", params.collection)?.value.mirror !== undefined)
      throw refused("a mirror is read-only");
    return siteNotes.remove({ ...params, host: typedHost(params.host) }, { author: "", changes });
  },
};

const refused = (problem: string) => new ControlError("BAD_COLLECTION_CHANGE", { problem });

function known({ settings }: SiteParts, name: string) {
  const entry = settings.get("collections", name);
  if (entry === undefined) throw new ControlError("COLLECTION_UNKNOWN", { collection: name });
  return entry.value;
}
