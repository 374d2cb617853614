/** The operations that list, describe and feature the sites of a collection. */

import Type from "typebox";
import { isDarkCopy } from "../../../archive/access.ts";
import { type SiteNote, SiteNoteSchema, siteEntryKey } from "../../../contract/settings/sites.ts";
import { typedHost } from "../../../model/input/typed-host.ts";
import { OperationError } from "../../../operations/errors.ts";
import { contributorOf, operationsWith } from "../../../operations/operation.ts";
import { TypedName } from "../../curate/collection-settings/schemas.ts";
import { downloadsWith } from "../../downloads.ts";
import { openDublinCore } from "./downloads.ts";
import type { FeatureNeeds } from "./needs.ts";
import { LISTING_FIELDS, Note, SITES_PATH, SiteParams, SiteQuery, Updating } from "./schemas.ts";

const download = downloadsWith<FeatureNeeds>();
const operation = operationsWith<FeatureNeeds>();

const NOTE_PATH = `${SITES_PATH}/:host/note`;
const TypedSite = Type.Object({
  collection: TypedName,
  host: Type.String({ minLength: 1, maxLength: 2048, description: "The host, or a URL of the site" }),
});
const SiteWithNote = Type.Object({ ...SiteParams.properties, ...Note.properties });
const year = Type.Integer();

/** Released calls ignore the fields that they do not know, and do not return them. */
function fieldsOf({ properties }: { readonly properties: object }, note: SiteNote = {}): SiteNote {
  return Object.fromEntries(Object.entries(note).filter(([name]) => Object.hasOwn(properties, name)));
}

const reset = operation({
  summary: "Delete the title, description, subjects and other public fields of the site of a host or a URL",
  input: TypedSite,
  output: Type.Boolean({ description: "Whether there was one" }),
  ...contributorOf("collection"),
  allowsUnknown: "local",
  run: ({ siteRecords, changes }, { collection, host }, { author, caller }) =>
    siteRecords.removeNote(collection, { host: typedHost(host) }, { author, caller, changes }),
  preview: async ({ settings }, { collection, host }) => {
    const key = siteEntryKey(collection, typedHost(host));
    settings.checkOwner("sites", key);
    if (settings.get("sites", key) === undefined) return { canUndo: true };
    return { notes: [{ code: "site-description-deleted", subject: host }], canUndo: false };
  },
  audit: "by-service",
});

export const SITE_OPERATIONS = {
  "site-list": operation.readOnly({
    summary: "The sites of a collection",
    input: Type.Object({ collection: TypedName, ...SiteQuery.properties }),
    output: Type.Object({
      ...LISTING_FIELDS,
      period: Type.Optional(Type.Object({ from: year, to: year }, { description: "The first and last year" })),
      isUpdating: Updating,
    }),
    role: "reader",
    in: "any-collection",
    run: async ({ readerFor, settings }, { collection, ...query }, { caller, isLocal, signal }) => {
      const entry = settings.get("collections", collection)?.value;
      if (isLocal && entry !== undefined && isDarkCopy(entry))
        throw new OperationError("REFUSED", { message: `"${collection}" is a dark copy, which nobody may read` });
      return readerFor(caller).sites(collection, query, signal);
    },
  }),
  "site-dublin-core": download({
    summary: "Start an export of the descriptions of the listed sites as Dublin Core XML",
    description: "`export-read` returns its parts.",
    input: Type.Object({ collection: TypedName }),
    role: "reader",
    in: "any-collection",
    open: (needs, { collection }, { caller, signal, webUrl }) =>
      openDublinCore(needs.readerFor(caller), collection, webUrl ?? needs.webUrl(), signal),
  }),
  "site-set": operation({
    summary: "Change some fields of the note about a site",
    input: Type.Object({ ...TypedSite.properties, note: SiteNoteSchema }),
    output: Type.Boolean({ description: "Whether the list has the site" }),
    ...contributorOf("collection"),
    run: async (
      { unrestricted, siteRecords, changes },
      { collection, host: typed, note },
      { author, caller, signal },
    ) => {
      const host = typedHost(typed);
      await siteRecords.change(collection, [{ site: { host }, set: fieldsOf(SiteNoteSchema, note) }], {
        author,
        caller,
        changes,
      });
      // A local user may also describe the sites of a dark copy.
      const found = await unrestricted.siteList.find(collection, host, signal);
      return found.site !== undefined || found.isUpdating;
    },
    audit: "by-service",
  }),
  "site-reset": reset,
  "site-save": operation({
    summary: "Describe or feature a site",
    description:
      "Replaces these fields of the note, but keeps `unlisted` if it is left out. The site is listed once the collection shows a page of it.",
    input: SiteWithNote,
    output: SiteWithNote,
    ...contributorOf("collection"),
    run: async ({ siteRecords, settings, changes }, { collection, host, ...note }, { author, caller }) => {
      const { title = null, description = null, featured = null, unlisted } = note;
      const set = { title, description, featured, ...(unlisted !== undefined && { unlisted }) };
      await siteRecords.change(collection, [{ site: { host }, set }], { author, caller, changes });
      return { collection, host, ...fieldsOf(Note, settings.get("sites", siteEntryKey(collection, host))?.value) };
    },
    audit: "by-service",
    http: `PUT ${NOTE_PATH}`,
  }),
  "site-remove": operation({
    summary: "Delete the title, description, subjects and other public fields of a site",
    input: SiteParams,
    output: Type.Boolean({ description: "Whether there was one" }),
    ...contributorOf("collection"),
    run: reset.run,
    ...(reset.preview && { preview: reset.preview }),
    audit: "by-service",
    http: { route: `DELETE ${NOTE_PATH}`, status: 204 },
  }),
};
