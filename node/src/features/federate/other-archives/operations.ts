/** The operations on archives that speak Memento or CDX. */

import Type from "typebox";
import type { ChangeDetails } from "../../../archive/edits/audit-log.ts";
import { OtherArchiveSchema, type OtherArchiveSetting } from "../../../contract/settings/other-archives.ts";
import type { FederationEditors } from "../../../federation/settings/editors.ts";
import { PeerRowSchema } from "../../../federation/settings/peer-rows.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { entryRemoved } from "../../../operations/preview.ts";
import { OwnerSchema } from "../../../operations/setting-operations.ts";
import type { Services } from "../../services.ts";
import { typedFields } from "../peers/schemas.ts";
import type { FeatureNeeds } from "./needs.ts";

/** A stopped node has no clients for `otherArchives`. */
interface Needs extends Partial<Pick<Services, "otherArchives">> {
  readonly federation: FederationEditors;
}

const operation = operationsWith<Needs>();
const OfArchive = Type.Object({ id: Type.String({ minLength: 1, maxLength: 63, description: "Id of the archive" }) });
const fields = typedFields(["url", "protocol", "name", "replayUrl", "requestsPerMinute", "suspend"]);
const RowSchema = Type.Object({
  entry: OtherArchiveSchema,
  name: Type.String({ description: "The name that readers see" }),
  owner: OwnerSchema,
  state: Type.Enum(["unknown", "reachable", "paused", "failing", "suspended"], {
    description: "`unknown`: not asked yet. `paused`: it has asked for fewer requests",
  }),
  problem: Type.Optional(Type.String({ description: "In English" })),
});

const OF_ARCHIVE = {
  whenStopped: "federation",
  // Without a key, because `other-archive-add` finds its entry by the address.
  version: {
    read: (
      { federation }: Needs,
      { id }: { readonly id?: string; readonly url?: unknown },
    ): OtherArchiveSetting | undefined => federation.settings.otherArchives.find(({ key }) => key === id)?.value,
  },
} as const;

export const OTHER_ARCHIVE_OPERATIONS = {
  "other-archive-list": operation.readOnly({
    whenStopped: "federation",
    summary: "All Memento and CDX archives, with their state",
    output: Type.Array(RowSchema),
    run: async ({ federation, otherArchives }) => federation.otherArchives.list(otherArchives),
    http: { route: "GET /api/v1/other-archives", list: { name: "archives", keyOf: ({ entry }) => entry.id } },
  }),
  "peer-list-all": operation.readOnly({
    whenStopped: "federation",
    summary: "All peers, and all Memento and CDX archives",
    output: Type.Object({ peers: Type.Array(PeerRowSchema), others: Type.Array(RowSchema) }),
    run: async ({ federation, otherArchives }) => ({
      peers: federation.peers.list(),
      others: federation.otherArchives.list(otherArchives),
    }),
  }),
  "other-archive-show": operation.readOnly({
    ...OF_ARCHIVE,
    summary: "One Memento or CDX archive, with its state",
    input: OfArchive,
    output: RowSchema,
    run: async ({ federation, otherArchives }, { id }) => federation.otherArchives.get(id, otherArchives),
    http: "GET /api/v1/other-archives/:id",
  }),
  "other-archive-save": operation({
    ...OF_ARCHIVE,
    summary: "Create or replace the entry of a Memento or CDX archive",
    description: "The addresses that readers look up are then sent to it.",
    input: OtherArchiveSchema,
    output: RowSchema,
    run: async ({ federation, otherArchives }, entry, { author }) => {
      await federation.otherArchives.replace(entry, author);
      return federation.otherArchives.get(entry.id, otherArchives);
    },
    audit: (_input, { entry }) => changeOf("save-other-archive", entry),
    http: "PUT /api/v1/other-archives/:id",
    sentBack: { at: ["entry"] },
  }),
  "other-archive-add": operation({
    ...OF_ARCHIVE,
    summary: "Add a Memento or CDX archive, with an id that is made from its host",
    description: "Adding an address again changes its entry, and switches it on.",
    input: Type.Object({ url: Type.String({ description: "Its address, or the id of a well-known archive" }), fields }),
    output: OtherArchiveSchema,
    run: ({ federation }, { url, fields }, { author }) => federation.otherArchives.add({ ...fields, url }, author),
    audit: (_input, entry) => changeOf("save-other-archive", entry),
  }),
  "other-archive-set": operation({
    ...OF_ARCHIVE,
    summary: "Change some settings of a Memento or CDX archive",
    input: Type.Object({ ...OfArchive.properties, fields }),
    output: OtherArchiveSchema,
    run: ({ federation }, { id, fields }, { author }) => federation.otherArchives.change(id, fields, author),
    audit: (_input, entry) => changeOf("save-other-archive", entry),
  }),
  "other-archive-remove": operation({
    ...OF_ARCHIVE,
    summary: "Remove a Memento or CDX archive, and keep the captures that were copied from it",
    input: OfArchive,
    output: OtherArchiveSchema,
    run: ({ federation }, { id }, { author }) => federation.otherArchives.remove(id, author),
    preview: async ({ federation }, { id }) => entryRemoved(federation.otherArchives.editable(id).key, true),
    audit: (_input, entry) => changeOf("remove-other-archive", entry),
    http: { route: "DELETE /api/v1/other-archives/:id", status: 204 },
  }),
  "other-archive-check": operationsWith<FeatureNeeds>().readOnly({
    summary: "Send a test request to a Memento or CDX archive",
    input: OfArchive,
    output: RowSchema,
    timeoutMs: 45_000,
    run: ({ federation, otherArchives }, { id }, { signal }) =>
      federation.otherArchives.check(id, otherArchives, signal),
    http: "POST /api/v1/other-archives/:id/check",
  }),
};

function changeOf(action: ChangeDetails["action"], { id, url, suspend }: OtherArchiveSetting): ChangeDetails {
  return { action, subject: `${id} at ${url}${suspend === true ? ", suspended" : ""}` };
}
