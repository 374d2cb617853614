/** Who may keep the collections of an ArchiveNode, how many copies are wanted, and how many exist. */
import { byteCount, count, nodeID, reference } from "../schema/formats.ts";
import { atomicList, boolean, cel, type Docs, enumOf, mapList, object, string } from "../schema/structure.ts";
import { copyCounts } from "../sync-policy/transfer.ts";

/** Where the fields of a collection are. */
export interface RulePlace {
  /** Prefix of the ids of their rules. */
  readonly id: string;
  /** Prefix of their names in messages. */
  readonly path: string;
}

const archives = ({ id, path }: RulePlace, field: string, docs: Docs) =>
  atomicList(
    docs,
    object(
      {
        description: "One archive.",
        cel: [
          cel({
            id: `${id}-${field}-one-of`,
            rule: "has(self.peerRef) != has(self.nodeID)",
            message: `each item of ${path}${field} must have exactly one of peerRef and nodeID`,
          }),
        ],
      },
      {
        optional: {
          peerRef: reference({ description: "Its FederationPeer. The item has no effect until that has a node id." }),
          nodeID: nodeID({ description: "Its node id." }),
        },
      },
    ),
    { maxItems: 64 },
  );

export const custodians = (place: RulePlace) =>
  archives(place, "custodians", {
    description:
      "Trusted peers that may mirror every file, even if the collection is private, embargoed or partly excluded. They show only what this archive shows to the public. The files are not encrypted, so the administrators of these archives can read them.",
    absent: "None.",
  });

export const holders = (place: RulePlace) =>
  archives(place, "holders", {
    description: "The only peers that may mirror the collection, besides its custodians and campaign participants.",
    absent: "Every peer that may download its files.",
  });

export const copies = ({ id, path }: RulePlace) =>
  copyCounts(
    { id: `${id}-copies-order`, field: `${path}copies` },
    {
      description:
        "How many archives, including this one, should hold each file. Defaults adapt so that `minCopies` ≤ `targetCopies` ≤ `maxCopies`. Mirrors with `divided` follow these numbers. The CopiesSufficient condition reports fewer than `minCopies` verified copies.",
      absent: "3 in a group; otherwise the `replication` of a SyncPolicy that covers the collection, if any.",
    },
    { minCopies: "2; in a group, `targetCopies`.", targetCopies: "3; in a group, `minCopies` if that is set." },
  );

export const copyState = enumOf(
  {
    description:
      "`TooFew`: some files have fewer verified copies than `minCopies`. `Unattainable`: there are fewer known holders than that. `Unverified`, only from pods of 0.2: enough only with the copies of holders that are too old. `Unknown`: there is no reliable count.",
  },
  ["Unattainable", "TooFew", "Unverified", "Unknown", "Enough", "NoMinimum"],
);

export const copyFigures = {
  safety: enumOf({ description: "The state of the collection. The first three are problems." }, [
    "damaged",
    "orphaned",
    "at-risk",
    "unknown",
    "copying",
    "single-copy",
    "safe",
  ]),
  minCopies: count({ description: "Minimum number of copies." }),
  targetCopies: count({ description: "Desired number of copies." }),
  holders: count({
    description:
      "Trusted peers and group members that keep it, even if unreachable, and this archive unless it has only the index.",
  }),
  fewestCopies: count({ description: "The number of verified copies that every file has." }),
  filesAtRisk: count({ description: "Files with fewer verified copies than `minCopies`, or with none." }),
  bytesAtRisk: byteCount({ description: "Their size." }),
  sharedMachine: string(
    {
      description:
        "The machine on which most holders have all their pods. Affects no condition and no count of copies.",
      absent: "No two holders are known to share a machine.",
    },
    { maxLength: 253 },
  ),
  holdersOnSharedMachine: count({ description: "The number of holders on `sharedMachine`, at least 2." }),
};

export const collectionCopies = mapList(
  {
    description:
      "The copy map of each collection, the worst `state` first; at most 32. Absent if the archive has no peers and wants no copies. `kubectl archive copies` shows the holders and the files at risk.",
  },
  "name",
  object(
    { description: "One collection." },
    {
      required: {
        name: string({ description: "Its name in this archive." }, { minLength: 1, maxLength: 63 }),
        state: copyState,
      },
      optional: {
        mirror: boolean({ description: "It is a mirror of another archive's collection." }),
        ...copyFigures,
        files: count({ description: "Its files." }),
        bytes: byteCount({ description: "Their size." }),
      },
    },
  ),
  { maxItems: 32 },
);
