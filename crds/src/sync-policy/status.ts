/**
 * Status of a SyncPolicy: what it matches, which nodes have taken it, how its runs end, and the state of a mirror.
 */
import { SYNC_POLICY_CONDITIONS, type SyncPolicyConditionType } from "../conditions.ts";
import {
  byteCount,
  conditions,
  count,
  nodeID,
  objectName,
  observedGeneration,
  sequence,
  time,
} from "../schema/formats.ts";
import { boolean, enumOf, mapList, object, string } from "../schema/structure.ts";
import { transferProgress } from "../schema/transfer-progress.ts";
import { mirrorAtNode, mirrorStatus } from "./mirror.ts";

const CONDITION_TYPES = Object.keys(SYNC_POLICY_CONDITIONS) as SyncPolicyConditionType[];

export const SyncPolicyStatusSchema = object(
  { description: "What the operator observed." },
  {
    optional: {
      observedGeneration: observedGeneration(),
      matched: object(
        { description: "What the selectors match." },
        {
          optional: {
            nodes: count({ description: "ArchiveNodes." }),
            peers: count({ description: "FederationPeers." }),
            pairs: count({ description: "Pairs of node and peer." }),
          },
        },
      ),
      programmed: object(
        { description: "Nodes that have loaded the policy." },
        { optional: { nodes: count({ description: "How many." }) } },
      ),
      conflicts: object(
        { description: "Where another policy wins." },
        { optional: { pairs: count({ description: "Pairs." }) } },
      ),
      targets: mapList(
        { description: "Matched nodes, those with a problem first; at most 32." },
        "node",
        object(
          { description: "One node." },
          {
            required: { node: objectName({ description: "ArchiveNode." }) },
            optional: {
              sequence: sequence({ description: "Sequence of the federation document that introduced the policy." }),
              observed: sequence({ description: "Lowest sequence that any of its pods uses, at most `sequence`." }),
              state: enumOf({ description: "The most severe state of its peers and collections." }, [
                "Failed",
                "Incomplete",
                "Syncing",
                "Pending",
                "Synced",
              ]),
              reason: string(
                { description: "Why files are missing, as one word; the most severe reason." },
                { maxLength: 64 },
              ),
              mirror: mirrorAtNode,
            },
          },
        ),
        { maxItems: 32 },
      ),
      targetsOmitted: count({ description: "Matched nodes that are not in `targets`." }),
      peers: mapList(
        { description: "Peers from which files are copied, those with a problem first; at most 32." },
        "nodeID",
        object(
          { description: "One peer, at the matched node where it fares worst." },
          {
            required: { nodeID: nodeID({ description: "Its node id." }) },
            optional: {
              name: objectName({ description: "Its FederationPeer." }),
              lastSuccessTime: time({
                description:
                  "When a run last left no file to copy. While runs succeed, it is written at most once an hour.",
              }),
              problem: enumOf({ description: "As the reasons of the PeersFailing condition." }, ["Failing", "Stale"]),
              reason: string({ description: "Why runs fail, as one word." }, { maxLength: 64 }),
            },
          },
        ),
        { maxItems: 32 },
      ),
      peersOmitted: count({ description: "At least so many peers are not in `peers`." }),
      peersUpdateTime: time({
        description: "When `peers` was last updated. Newer times alone wait for an hour after it.",
      }),
      lastRun: object(
        { description: "Written when the result changes." },
        {
          optional: {
            result: enumOf({ description: "Result of the runs." }, ["Succeeded", "Partial", "Failed"]),
            since: time({ description: "Since when runs have had this result." }),
          },
        },
      ),
      requestedRun: object(
        { description: "The run that the annotation `archivestream.io/sync-request` has started." },
        {
          required: {
            request: string({ description: "The value of the annotation, up to 128 characters." }, { maxLength: 128 }),
            result: enumOf(
              {
                description:
                  "`Deferred`: files wait for a window or the daily quota. `Refused`: the policy, or the part that the message names, cannot make such a run.",
              },
              ["Running", "Succeeded", "Deferred", "Failed", "Refused"],
            ),
            message: string({ description: "What the run waits for, or how it ended." }, { maxLength: 1024 }),
          },
        },
      ),
      dryRun: object(
        { description: "What would be copied if `spec.mode` were `Enforce`; counted again every hour." },
        {
          required: {
            files: count({ description: "Files that the matched nodes lack." }),
            bytes: byteCount({ description: "Their size." }),
          },
          optional: {
            incomplete: boolean({ description: "Some node has not counted yet, or cannot read a peer's list." }),
          },
        },
      ),
      mirror: mirrorStatus,
      transfer: transferProgress("The transfers of the policy at all nodes."),
      conditions: conditions(CONDITION_TYPES),
    },
  },
);
