/** Reads the peers and policies of the trust and federation documents as entries of the settings model. Pure. */
import { isDeepStrictEqual } from "node:util";
import type { FederationDocument, PolicyEntry } from "../../contract/documents/documents.ts";
import type { PeerSetting } from "../../contract/settings/peers.ts";
import type { PolicySetting } from "../../contract/settings/policies.ts";
import type { Documents } from "../gossip/members.ts";
import { entriesOf } from "../peers/trust.ts";

/** One entry for each node id that a document names. */
export function peersIn({ trust, federation }: Documents): readonly PeerSetting[] {
  const connected = new Map(federation?.peers.map((peer) => [peer.nodeID, peer]));
  const admitted = Map.groupBy(trust === undefined ? [] : entriesOf(trust), ({ nodeID }) => nodeID);
  const blocked = new Set(trust?.revoked);
  return [...new Set([...connected.keys(), ...admitted.keys(), ...blocked])].map((nodeID) => {
    const peer = connected.get(nodeID);
    const conditions = (admitted.get(nodeID) ?? []).map(({ nodeID: _nodeID, ...condition }) => condition);
    return {
      nodeID,
      ...peer,
      ...(isDeepStrictEqual(conditions, [{ pins: peer?.pins ?? [] }]) ? {} : { trust: conditions }),
      ...(blocked.has(nodeID) ? { blocked: true } : {}),
    };
  });
}

/** In the order of precedence. A policy that both pulls and announces is in two lists of the document. */
export function policiesIn(federation: FederationDocument | undefined): readonly PolicySetting[] {
  const { policies = [], announcements = [], dryRuns = [] } = federation ?? {};
  const merged: PolicySetting[] = [];
  let next = 0;
  const takePullsUpTo = (end: number) => merged.push(...policies.slice(next, end));
  for (const policy of announcements) {
    const at = policies.findIndex((one, index) => index >= next && isSame(one, policy));
    if (at !== -1) takePullsUpTo(at);
    merged.push({ ...policy, direction: at === -1 ? "Announce" : "Both" });
    next = Math.max(next, at + 1);
  }
  takePullsUpTo(policies.length);
  return withUniqueNames([...merged, ...dryRuns.map((policy) => ({ ...policy, dryRun: true }))]);
}

function isSame(one: PolicyEntry, other: PolicyEntry): boolean {
  return one.name === other.name && isDeepStrictEqual(one, other);
}

/** A document that was written by hand can have different policies of one name. */
function withUniqueNames(policies: readonly PolicySetting[]): readonly PolicySetting[] {
  const counts = new Map<string, number>();
  return policies.map((policy) => {
    const count = (counts.get(policy.name) ?? 0) + 1;
    counts.set(policy.name, count);
    return count === 1 ? policy : { ...policy, name: `${policy.name.slice(0, 245)} (${count})` };
  });
}
