/** Inputs and results of the operations on peers. */
import Type, { type TObject, type TOptional, type TString } from "typebox";
import { FederationPeerEntrySchema, NodeIdSchema, PeerNameSchema } from "../../../contract/documents/documents.ts";
import { PeerRowSchema } from "../../../federation/settings/peer-rows.ts";
import { OwnerSchema } from "../../../operations/setting-operations.ts";

/** The options of a command, or the fields of a form. */
export function typedFields<const Name extends string>(
  names: readonly Name[],
): TObject<Record<Name, TOptional<TString>>> {
  const fields = Object.fromEntries(names.map((name) => [name, Type.Optional(Type.String())]));
  return Type.Object(fields as Record<Name, TOptional<TString>>, {
    description: "Options as typed. An absent one stays as it is, and an empty one is reset",
  });
}

export const OfPeer = Type.Object({ nodeId: Type.String({ ...NodeIdSchema, description: "Node id of the peer" }) });
export const PeerFieldsSchema = typedFields(["name", "address", "region", "weight", "suspend", "index"]);

const { region, weight, suspend } = FederationPeerEntrySchema.properties;
const CONNECTION = {
  addresses: Type.Array(Type.String({ maxLength: 2048 }), {
    minItems: 1,
    maxItems: 8,
    description: "Such as `https://archive.example.org:8443`, or `none` for a peer that only calls this archive",
  }),
  region,
  weight,
  suspend,
  index: Type.Optional(Type.Boolean({ description: "Whether it has the role `index`" })),
};

export const SavedPeerSchema = Type.Object({
  ...OfPeer.properties,
  name: Type.Optional(PeerNameSchema),
  ...CONNECTION,
});

export const PeerViewSchema = Type.Object({
  ...PeerRowSchema.properties,
  ...CONNECTION,
  addresses: Type.Array(Type.String(), { description: "Those of its entry" }),
  owner: Type.Optional(OwnerSchema),
});

export const ChangedPeerSchema = Type.Object({
  peer: Type.String({ description: "Its node id, with the name that it had before the change" }),
});
