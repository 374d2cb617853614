/** Kind ArchiveCollection: one collection of an ArchiveNode, with permissions and a status of its own. */
import type { Static } from "typebox";
import { siteRecords } from "./archive-collection/site-records.ts";
import { ArchiveCollectionStatusSchema } from "./archive-collection/status.ts";
import { access, collectionFields, collectionName, RESERVED_IN_CEL } from "./archive-node/collection.ts";
import { source } from "./archive-node/source.ts";
import type { DeepReadonly, KindDefinition, KubernetesObject } from "./kind.ts";
import { reference } from "./schema/formats.ts";
import { type CelRule, cel, mapList, object } from "./schema/structure.ts";

const SPEC_RULES: readonly CelRule[] = [
  cel({
    id: "collection-object-stays",
    rule: "self.nodeRef == oldSelf.nodeRef && (has(self.collectionName) ? self.collectionName : '') == (has(oldSelf.collectionName) ? oldSelf.collectionName : '')",
    message: "nodeRef and collectionName are immutable: restore them, or create a new ArchiveCollection",
    reason: "FieldValueForbidden",
  }),
];

const fields = collectionFields({ id: "object-collection", path: "" });

export const ArchiveCollectionSpecSchema = object(
  { description: "The collection, its rules and its sources.", cel: SPEC_RULES },
  {
    required: {
      nodeRef: reference({
        description: "The ArchiveNode that has the collection. Its `spec.allowInCollections` must allow it. Immutable.",
      }),
      access,
    },
    optional: {
      collectionName: {
        ...collectionName(
          "object-collection",
          "collectionName",
          "Name of the collection in the archive, also the first part of its URLs unless it has a public name. Immutable.",
        ),
        "x-absent": "`metadata.name`.",
      },
      ...fields,
      quota: { ...fields.quota, "x-absent": "`allowInCollections.maxQuota` of the ArchiveNode." },
      siteRecords,
      sources: mapList(
        {
          description:
            "Sources that the archive polls for WARC and ARC files. Their names must be unique in the archive. They reach only public addresses, and what `allowInCollections` lists; they never use the cloud identity of the pods. Each Secret needs the key `host`.",
          absent: "None.",
        },
        "name",
        source("object-ingest", "sources", {}),
        { maxItems: 16 },
      ),
    },
  },
);

const ROOT_RULES: readonly CelRule[] = [
  cel({
    id: "collection-object-name",
    rule: `has(self.spec.collectionName) || (self.metadata.name.size() <= 63 && !self.metadata.name.contains('.') && !(self.metadata.name in [${RESERVED_IN_CEL}]))`,
    message:
      "metadata.name names the collection, so it must have at most 63 characters and no dot, and must not be a path of the node such as api: change it, or set collectionName",
  }),
];

const condition = (type: string, field: string) => `.status.conditions[?(@.type=="${type}")].${field}`;

export const ArchiveCollectionDefinition = {
  kind: "ArchiveCollection",
  plural: "archivecollections",
  singular: "archivecollection",
  shortNames: ["acol"],
  description: "One collection of an ArchiveNode: its description, access, rules, sources, copies and quota.",
  spec: ArchiveCollectionSpecSchema,
  status: ArchiveCollectionStatusSchema,
  rootRules: ROOT_RULES,
  columns: [
    { name: "Archive", type: "string", jsonPath: ".spec.nodeRef.name" },
    { name: "Access", type: "string", jsonPath: ".spec.access" },
    { name: "Ready", type: "string", jsonPath: condition("Ready", "status") },
    { name: "Files", type: "integer", jsonPath: ".status.files" },
    { name: "Size", type: "string", jsonPath: ".status.size", description: "Of the quota, if it has one." },
    {
      name: "Copies",
      type: "string",
      jsonPath: condition("CopiesSufficient", "reason"),
      description: "Whether it has enough verified copies.",
    },
    { name: "Problems", type: "integer", jsonPath: ".status.problemCount" },
    { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" },
    { name: "Collection", type: "string", jsonPath: ".status.collectionName", priority: 1 },
    { name: "Group", type: "string", jsonPath: ".spec.group", priority: 1 },
    { name: "Reason", type: "string", jsonPath: condition("Ready", "reason"), priority: 1 },
  ],
} as const satisfies KindDefinition;

export type ArchiveCollectionSpec = DeepReadonly<Static<typeof ArchiveCollectionSpecSchema>>;
export type ArchiveCollectionStatus = DeepReadonly<Static<typeof ArchiveCollectionStatusSchema>>;
export type ArchiveCollection = KubernetesObject<"ArchiveCollection", ArchiveCollectionSpec, ArchiveCollectionStatus>;
