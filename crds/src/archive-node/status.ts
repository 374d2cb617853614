/**
 * Status of an ArchiveNode: facts that stay the same while the archive is idle. Values that change constantly (requests,
 * latencies) are metrics.
 */
import { ARCHIVE_NODE_CONDITIONS, type ArchiveNodeConditionType } from "../conditions.ts";
import {
  address,
  conditions,
  count,
  nodeID,
  objectName,
  observedGeneration,
  quantity,
  sequence,
  time,
} from "../schema/formats.ts";
import { boolean, enumOf, mapList, object, set, string } from "../schema/structure.ts";
import { transferProgress } from "../schema/transfer-progress.ts";
import { collectionCopies } from "./copies.ts";
import { crawlResults } from "./crawl-results.ts";
import { DEFAULT_FIELDS, defaultName } from "./defaults.ts";
import { backupResults, primary, restoredFrom } from "./recovery.ts";
import { rollout } from "./rollout.ts";
import { sourceStatus } from "./source-status.ts";

const CONDITION_TYPES = Object.keys(ARCHIVE_NODE_CONDITIONS) as ArchiveNodeConditionType[];
const release = (description: string) => string({ description }, { maxLength: 64 });

const effective = object(
  { description: "Effective values, including defaults." },
  {
    optional: {
      version: release("Release of the node program."),
      image: string({ description: "Image as the pods run it." }, { maxLength: 1024 }),
      replicas: count({ description: "Desired number of pods." }),
      updateStrategy: enumOf({ description: "How pods are replaced." }, ["RollingUpdate", "OnDelete"]),
      primary: string(
        { description: "The pod that accepts writes. Absent while no pod should run." },
        { maxLength: 253 },
      ),
      ...DEFAULT_FIELDS,
      fromDefaults: set(
        { description: "Which of these come from the chart's `archiveDefaults`, wholly or in part." },
        defaultName,
        { maxItems: 8 },
      ),
    },
  },
);

const version = object(
  { description: "Progress of a rollout." },
  {
    optional: {
      current: release("Release, tag or short digest that every pod ran last."),
      target: release("Release, tag or short digest that is being rolled out."),
      updatedReplicas: count({ description: "Pods that have the latest revision of their StatefulSet." }),
    },
  },
);

const certificate = object(
  { description: "The federation port's certificate as served now." },
  {
    optional: {
      notAfter: time({ description: "When it expires." }),
      renewAfter: time({ description: "When its renewal is due." }),
      serial: string({ description: "Serial number, hexadecimal." }, { maxLength: 64 }),
    },
  },
);

const trust = object(
  { description: "The trust document: which peers are trusted." },
  {
    optional: {
      sequence: sequence({ description: "Sequence of the current document." }),
      observedSequence: sequence({ description: "Lowest sequence that any pod enforces." }),
      entries: count({ description: "Peers in it." }),
      lastPropagatedTime: time({ description: "When every pod had loaded the current document." }),
    },
  },
);

const federation = object(
  { description: "The federation document: peers and policies." },
  {
    optional: {
      configSequence: sequence({ description: "Sequence of the current document." }),
      observedConfigSequence: sequence({ description: "Lowest sequence that any pod uses." }),
      peers: object(
        { description: "Peers of this node." },
        {
          optional: {
            total: count({ description: "Approved FederationPeers, and known archives of its allow lists." }),
            ready: count({ description: "Trusted and reachable." }),
            blocked: count({ description: "Blocked by a user." }),
            discovered: count({ description: "Discovered by gossip." }),
          },
        },
      ),
    },
  },
);

const storage = object(
  { description: "Volumes of the pods." },
  {
    optional: {
      requested: quantity({ description: "Requested size." }),
      capacity: quantity({ description: "Smallest capacity of the volumes in use, except those of cache replicas." }),
      resizing: boolean({ description: "Whether a volume is growing." }),
      files: quantity({ description: "Size of the files of all collections and the trash, rounded to two digits." }),
      hadFiles: boolean({ description: "Whether the archive ever had files, so that an empty volume is a loss." }),
    },
  },
);

const backup = object(
  { description: "Backups and restores." },
  {
    optional: {
      lastSuccessTime: time({ description: "When the last backup that succeeded began." }),
      lastResult: enumOf({ description: "Result of the last backup." }, ["Succeeded", "Failed"]),
      ...backupResults,
    },
  },
);

export const ArchiveNodeStatusSchema = object(
  { description: "What the operator observed." },
  {
    optional: {
      observedGeneration: observedGeneration(),
      effective,
      replicas: count({ description: "Pods that exist." }),
      readyReplicas: count({ description: "Pods that are ready." }),
      sharedMachine: string(
        {
          description:
            "The machine on which all scheduled pods run, if there are several. With `spec.failover.promotableReplica`, cache replicas do not count. Affects no condition.",
          absent: "The archive has at most one scheduled pod, or runs on several machines.",
        },
        { maxLength: 253 },
      ),
      selector: string({ description: "Label selector of the pods, for the scale subresource." }, { maxLength: 1024 }),
      version,
      rollout,
      nodeID: nodeID({ description: "The identity that peers know: SHA-256 of the identity key." }),
      formerNodeIDs: set(
        {
          description: "Its ids before the last changes of its key. Allow lists that have one of them still apply.",
          absent: "None.",
        },
        nodeID({ description: "Node id." }),
        { maxItems: 16 },
      ),
      endpoints: mapList(
        { description: "The node's endpoints." },
        "name",
        object(
          { description: "One address." },
          {
            required: {
              name: objectName({
                description:
                  "Name of the endpoint: `federation`, `web`, `replay`, `mtls` when `spec.endpoint.mtls` opens it; `advertised` and `public` for clients outside the cluster.",
              }),
              url: address({ description: "URL." }),
            },
          },
        ),
        { maxItems: 6 },
      ),
      replay: object(
        { description: "How readers see archived pages, as the pods report it.", absent: "No pod has reported it." },
        {
          required: {
            mode: enumOf({ description: "The mode for public collections." }, ["SiteHosts", "ReplayHost", "Rewriting"]),
            message: string({ description: "What it means, and what the next better mode needs." }, { maxLength: 512 }),
          },
        },
      ),
      certificate,
      trust,
      federation,
      policies: mapList(
        { description: "SyncPolicies that select this node; the first 16." },
        "name",
        object(
          { description: "One policy." },
          {
            required: { name: objectName({ description: "Name of the SyncPolicy." }) },
            optional: { uid: string({ description: "Its UID." }, { maxLength: 64 }) },
          },
        ),
        { maxItems: 16 },
      ),
      policiesTotal: count({ description: "All SyncPolicies that select this node." }),
      collections: collectionCopies,
      collectionsOmitted: count({ description: "Collections that are not in `collections`." }),
      transfer: transferProgress("The transfers of all its policies and mirrors."),
      crawls: crawlResults,
      sources: sourceStatus,
      storage,
      backup,
      restoredFrom,
      primary,
      conditions: conditions(CONDITION_TYPES),
    },
  },
);
