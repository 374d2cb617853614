/** What the reference of each kind shows first, and which of its fields are older spellings. Paths begin below `spec`. */
import type { KindName } from "./kinds.ts";

interface Selection {
  /** At most a dozen. */
  readonly fields: readonly string[];
  readonly conditions: readonly string[];
  /** What to write instead, by path. */
  readonly older?: Readonly<Record<string, string>>;
}

export const SELECTIONS: Readonly<Record<KindName, Selection>> = {
  ArchiveNode: {
    fields: [
      "collections[].name",
      "collections[].access",
      "storage.size",
      "storage.className",
      "replicas",
      "resources",
      "endpoint.publicURL",
      "trust.allowListRefs",
      "discovery.mode",
      "allowInCrawls.collections",
      "login",
      "backup",
    ],
    conditions: ["Ready", "ProblemFree", "PeersReachable", "BackupHealthy"],
    older: {
      crawl: "a [Crawl](crawl.md), which has its own status and permissions",
      "crawl[].share": "a [Crawl](crawl.md) with several `nodes`, `invite` or `group`",
    },
  },
  FederationPeer: {
    fields: [
      "nodeRef",
      "invitationRef",
      "nodeID",
      "endpoints[].name",
      "endpoints[].url",
      "nodeName",
      "nodeSelector",
      "admission",
      "displayName",
      "roles",
      "suspend",
    ],
    conditions: ["Ready", "Trusted", "Reachable"],
  },
  SyncPolicy: {
    fields: [
      "nodeName",
      "nodeSelector",
      "mirror.name",
      "mirror.peerRef",
      "mirror.collection",
      "mirror.quota",
      "peerSelector",
      "collections.include",
      "interval",
      "schedule",
      "limits.bandwidth",
      "suspend",
    ],
    conditions: ["Ready", "CopiesSufficient", "ConsentPending"],
    older: { replication: "`mirror.divided`, with `copies` in the owner's collection" },
  },
  Crawl: {
    fields: [
      "nodes",
      "collection",
      "seeds",
      "scope",
      "depth",
      "exclude",
      "limits.pages",
      "limits.bytes",
      "browser",
      "schedule",
      "timeZone",
      "suspend",
    ],
    conditions: ["Ready", "Complete", "Failed"],
  },
  FederationGroup: {
    fields: [
      "nodeRef",
      "space",
      "members[].nodeRef",
      "members[].space",
      "invitationRef",
      "join.groupRef",
      "approve",
      "leave",
    ],
    conditions: ["Ready", "MembersReady", "CopiesSufficient", "DecisionPending"],
  },
  ArchiveCollection: {
    fields: [
      "nodeRef",
      "access",
      "description.title",
      "embargo",
      "exclude",
      "quota",
      "sources",
      "group",
      "copies.minCopies",
      "custodians",
    ],
    conditions: ["Ready", "Restricted", "CopiesSufficient"],
  },
};
