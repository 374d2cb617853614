/** The operations on sources. */

import Type from "typebox";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import { ServiceUrl } from "../../../contract/config/bucket-fields.ts";
import { ScheduleZoneInput } from "../../../contract/config/time-zone.ts";
import { allowanceOf } from "../../../contract/settings/allowances.ts";
import { NAME, PATH } from "../../../contract/settings/fields.ts";
import { type SourceConfig, SourceConfigSchema } from "../../../contract/settings/sources.ts";
import { type SourceView, SourceViewSchema } from "../../../model/files/source-view.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { refuseUnknown } from "../../../operations/unknown-fields.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { storageOf } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const Named = Type.Object({ name: Type.String({ ...NAME, description: "Name of the source" }) });
/** The settings model validates the rest, and names the field. */
const Source = Type.Object({
  ...Named.properties,
  collection: CollectionName,
  inPlace: Type.Optional(Type.Boolean({ description: "Serve the files from where they are, without a copy" })),
  copy: Type.Optional(Type.Boolean({ description: "With `inPlace`: also copy them, in the background" })),
  schedule: Type.Optional(Type.String({ description: "Cron with five fields. Absent: every five minutes" })),
  timeZone: ScheduleZoneInput,
  from: Type.Unsafe<SourceConfig["from"]>(
    Type.Object({}, { additionalProperties: true, description: "The location, as in the configuration file" }),
  ),
});

const STORAGE_NOTES = { "": "", inPlace: ", in place", copy: ", in place until copied" };
const BY_NAME = { params: { source: "name" } } as const;
const version = {
  key: "name",
  read: ({ settings }: FeatureNeeds, { name }: { readonly name: string }): unknown =>
    settings.get("sources", name)?.value,
} as const;

export const SOURCE_OPERATIONS = {
  "source-list": operation.readOnly({
    summary: "Sources with their status",
    output: Type.Array(SourceViewSchema),
    run: async ({ sources }) => sources.views(),
    http: {
      route: "GET /api/v1/sources",
      list: { name: "sources", keyOf: ({ name }) => name, isWholeByDefault: true },
    },
  }),
  "source-show": operation.readOnly({
    summary: "The settings and the status of a source, with the progress of a load",
    input: Named,
    output: SourceViewSchema,
    version,
    run: async (needs, { name }) => viewOf(needs, name),
    http: { route: "GET /api/v1/sources/:source", ...BY_NAME },
  }),
  "source-add": operation({
    summary: "Create or replace a source",
    description: "It may use only what `allowInBrowser` allows.",
    input: Source,
    output: SourceViewSchema,
    version,
    run: async (needs, source, { author }) => {
      // `Source` leaves the members of the location open.
      refuseUnknown({ from: source.from }, SourceConfigSchema);
      await needs.sources.accept(source, author);
      return viewOf(needs, source.name);
    },
    audit: (source, saved) => ({ action: "save-source", ...describe(saved, storageOf(source)) }),
    http: { route: "PUT /api/v1/sources/:source", ...BY_NAME },
    sentBack: {
      // `GET` has the status of the files there.
      toInput: ({ inPlace, ...source }) => ({ ...source, inPlace: inPlace instanceof Object || inPlace }),
    },
  }),
  "source-check": operation.readOnly({
    summary: "Start a check of all files of a source",
    input: Named,
    output: SourceViewSchema,
    run: async (needs, { name }) => {
      needs.sources.checkNow(name);
      return viewOf(needs, name);
    },
    http: { route: "POST /api/v1/sources/:source/check", ...BY_NAME },
  }),
  "source-account": operation.readOnly({
    summary: "The collections of an account at a WASAPI service, such as Archive-It",
    description: "It reads the account's whole file list, and may use only what `allowInBrowser` allows.",
    input: Type.Object({
      wasapi: Type.String({ ...ServiceUrl, description: "URL of the `webdata` endpoint" }),
      credentials: Type.String({ ...PATH, description: "Folder with the credentials, as for a source" }),
    }),
    output: Type.Array(
      Type.Object({
        id: Type.String({ description: "For `sourceCollection`. Empty: files in no collection" }),
        files: Type.Integer(),
        bytes: Type.Number(),
      }),
    ),
    timeoutMs: 30 * 60_000,
    run: async ({ settings }, from, { signal }) => {
      const { accountCollections } = await import("./wasapi-collections.ts");
      return accountCollections(from, allowanceOf(settings.entries("allowInBrowser")), signal);
    },
  }),
  "source-remove": operation({
    summary: "Remove a source",
    description: "Copied files stay. Files in place are not served until it is added again. Nothing is deleted.",
    input: Named,
    output: Type.Object({
      ...SourceViewSchema.properties,
      storage: Type.Enum(["", "inPlace", "copy"], { description: "Its files stayed in place, or did until copied" }),
    }),
    version,
    run: async (needs, { name }, { author }) => {
      const view = viewOf(needs, name);
      const storage = storageOf(needs.settings.get("sources", name)?.value ?? {});
      await needs.sources.remove(name, author);
      return { ...view, storage };
    },
    preview: async (needs, { name }) => {
      const { files = 0, bytes = 0 } = viewOf(needs, name).inPlace ?? {};
      needs.settings.checkOwner("sources", name);
      const note =
        files > 0 ? ({ code: "in-place-unserved" } as const) : ({ code: "entry-removed", subject: name } as const);
      return { files, bytes, notes: [note, { code: "copies-kept" }], canUndo: true };
    },
    audit: (_input, removed) => ({ action: "remove-source", ...describe(removed, removed.storage) }),
    http: { route: "DELETE /api/v1/sources/:source", status: 204, ...BY_NAME },
  }),
};

function viewOf({ sources }: FeatureNeeds, name: string): SourceView {
  const view = sources.views().find((source) => source.name === name);
  if (view === undefined) throw new OperationError("SOURCE_UNKNOWN", { name });
  return view;
}

function describe(
  { name, collection, location }: Pick<SourceView, "name" | "collection" | "location">,
  storage: keyof typeof STORAGE_NOTES,
): Omit<ChangeDetails, "action"> {
  return { collection, subject: `${name}: ${location}${STORAGE_NOTES[storage]}` };
}
