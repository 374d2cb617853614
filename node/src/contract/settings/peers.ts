/** Entries of the kind `peers`. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { ConditionalEntrySchema, FederationPeerEntrySchema, NodeIdSchema } from "../documents/documents.ts";
import type { EntryKind, Members } from "./entry-kind.ts";

const { nodeID: _nodeID, ...CONNECTION } = FederationPeerEntrySchema.properties;
const { nodeID: _trusted, ...CONDITIONS } = ConditionalEntrySchema.properties;

export const PeerSettingSchema = Type.Object({
  nodeID: Type.String({
    ...NodeIdSchema,
    description: "Its node id. An entry with the id of this archive only sets the `name` and `region` of this archive.",
  }),
  ...Type.Partial(Type.Object(CONNECTION)).properties,
  blocked: Type.Optional(
    Type.Boolean({ description: "Refuses the peer, whatever else admits it.", "x-absent": "false" }),
  ),
  trust: Type.Optional(
    Type.Array(Type.Partial(Type.Object(CONDITIONS)), {
      description:
        "Conditions for admitting it. One item that it meets is enough. With an empty list it is not trusted.",
      "x-absent": "it is trusted by its key and `pins`",
    }),
  ),
});
export type PeerSetting = Static<typeof PeerSettingSchema>;

export const PEERS: EntryKind<PeerSetting> = {
  schema: PeerSettingSchema,
  editKind: "peer",
  keyOf: ({ nodeID }) => nodeID,
  keyField: "nodeID",
  prevails: ({ blocked }) => blocked === true,
  fallback: withRestrictionsOf,
};

/** A block or suspension applies even if the rest of the entry is invalid, and so does a mistyped one. */
function withRestrictionsOf(valid: PeerSetting | undefined, written: Members): PeerSetting | undefined {
  const { nodeID, blocked = false, suspend = false } = written;
  if (!Value.Check(NodeIdSchema, nodeID)) return undefined;
  if (blocked !== false) return { ...(valid ?? { nodeID }), blocked: true };
  return valid !== undefined && suspend !== false ? { ...valid, suspend: true } : valid;
}
