/** The operations that give a collection another owner. Their service writes the audit log. */
import Type from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { text } from "../../../contract/schemas/schema-fields.ts";
import { NAME } from "../../../contract/settings/fields.ts";
import { operationsWith, type Previewed } from "../../../operations/operation.ts";
import { Named, NoResult } from "../../../operations/setting-operations.ts";
import { siteHandoverNotes } from "../../collect/sites/records/handover-notes.ts";
import type { Services } from "../../services.ts";

const operation = operationsWith<Pick<Services, "groups" | "settings">>();

const CHANGE = { role: "administrator", audit: "by-service" } as const;
const PATH = "/api/v1/groups/:name/handovers/:collection";
const OfCollection = Type.Object({
  ...Named.properties,
  collection: Type.String({ maxLength: 1_000, description: "A collection of this archive in the group" }),
});

export const HANDOVER_OPERATIONS = {
  "group-hand-over": operation({
    ...CHANGE,
    summary: "Offer a collection to an approved member as its new owner",
    description:
      "Once that member has accepted it and has all files, the collection becomes a read-only mirror here. " +
      "`handovers` of the group has the progress.",
    input: Type.Object({
      ...OfCollection.properties,
      member: Type.String({ ...NodeIdSchema, description: "Node id of the new owner" }),
    }),
    output: NoResult,
    run: async ({ groups }, { name, collection, member }, { author }) =>
      (await groups.handovers()).offer(name, collection, member, author),
    preview: async ({ groups, settings }, { name, collection: subject, member }): Promise<Previewed> => {
      (await groups.handovers()).check(name, member, subject);
      const notes = (["handed-over", "becomes-mirror"] as const).map((code) => ({ code, subject }));
      return { notes: [...notes, ...siteHandoverNotes(settings, subject)], canUndo: false };
    },
    http: { route: `PUT ${PATH}`, status: 202 },
  }),
  "group-cancel-handover": operation({
    ...CHANGE,
    summary: "Cancel the offer of a collection",
    description: "Fails once the collection is signed over.",
    input: OfCollection,
    output: NoResult,
    run: async ({ groups }, { name, collection }, { author }) =>
      (await groups.handovers()).cancel(name, collection, author),
    http: `DELETE ${PATH}`,
  }),
  "group-accept": operation({
    ...CHANGE,
    summary: "Accept a collection that its owner offers to this archive",
    description: "This archive becomes its owner once it has all files, and the owner has signed it over.",
    input: Type.Object({
      ...Named.properties,
      mirror: Type.String({ maxLength: 1_000, description: "Its local name" }),
      as: Type.Optional(
        Type.String({
          ...NAME,
          description:
            "Its new name. Default: the owner's if that is free and it was never this archive's, else the mirror's",
        }),
      ),
    }),
    output: Type.Object({ collection: text("The name that it will have") }),
    run: async ({ groups }, { name, ...offered }, { author, signal }) => ({
      collection: await (await groups.handovers()).accept(name, offered, author, signal),
    }),
    http: { route: "PUT /api/v1/groups/:name/copies/:mirror/acceptance", status: 202 },
  }),
};
