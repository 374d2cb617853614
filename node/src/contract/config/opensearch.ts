/** Configuration and status of the optional full-text index in OpenSearch. */
import Type, { type Static } from "typebox";

const PATH = { minLength: 1, maxLength: 4096 };

export const OpenSearchConfigSchema = Type.Object(
  {
    endpoints: Type.Array(Type.String({ pattern: "^https?://[^/?#@\\s]+(/[^?#\\s]*)?$", maxLength: 2048 }), {
      minItems: 1,
      maxItems: 8,
      description: "URLs of the cluster, without user and password. They are used in turn.",
    }),
    index: Type.String({
      pattern: "^[a-z0-9][-_a-z0-9]*$",
      maxLength: 200,
      description:
        "Name for this archive, unique in the cluster. The node uses only indexes and aliases named `INDEX.*`.",
    }),
    credentials: Type.Optional(
      Type.String({
        ...PATH,
        description: "Folder with the files `username` and `password`. Changes need no restart.",
        "x-absent": "no authentication",
      }),
    ),
    caFile: Type.Optional(
      Type.String({
        ...PATH,
        description: "File with CA certificates (PEM).",
        "x-absent": "the public and system CAs, and `outgoing.caFile`",
      }),
    ),
    shards: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 1024,
        description: "Primary shards. Applies when the index is created.",
        "x-absent": "1",
      }),
    ),
    embeddedIndex: Type.Optional(
      Type.Union([Type.Literal("Keep"), Type.Literal("Delete")], {
        description:
          "`Keep`: the index on the volume stays up to date, for failures of OpenSearch and for a rollback. `Delete`: it is deleted once OpenSearch serves searches.",
        "x-absent": "`Keep`",
      }),
    ),
  },
  {
    description: "Full-text search in OpenSearch 2.19 or 3.x: see [OpenSearch](opensearch.md).",
    "x-absent": "the embedded index on the volume",
  },
);
export type OpenSearchConfig = Static<typeof OpenSearchConfigSchema>;

/** Reasons of the condition, and label values of the metric. Add, never rename. */
export const OPENSEARCH_FAULTS = [
  "Unreachable",
  "Unauthorized",
  "Red",
  "ReadOnly",
  "Overloaded",
  "Conflict",
  "Incomplete",
  "Rejected",
] as const;
export type OpenSearchFault = (typeof OPENSEARCH_FAULTS)[number];

export const AdminOpenSearchSchema = Type.Object({
  /** `Serving`: the index is verified, and searches use it. */
  phase: Type.Union([Type.Literal("Copying"), Type.Literal("Verifying"), Type.Literal("Serving")]),
  /** Share of the files that are copied. Only from the primary, and only while it copies. */
  percent: Type.Optional(Type.Integer({ minimum: 0, maximum: 100 })),
  /** `Current`: it has caught up with the archive, so a rollback loses nothing. */
  embeddedIndex: Type.Union([Type.Literal("Current"), Type.Literal("Rebuilding"), Type.Literal("Deleted")]),
  fault: Type.Optional(
    Type.Object({
      /** One of {@link OPENSEARCH_FAULTS}; newer nodes may have more. */
      reason: Type.String({ pattern: "^[A-Z][A-Za-z]{0,63}$" }),
      message: Type.String({ maxLength: 1024 }),
    }),
  ),
});
export type AdminOpenSearch = Static<typeof AdminOpenSearchSchema>;
