/** Turns the mirrors and policies of users into SyncPolicies, and their groups into FederationGroups. */
import { rulesOf } from "./collections.ts";
import type { Draft, Manifest, Valued } from "./draft.ts";
import { type KnownPeer, PEER_LABEL, peerLabelOf } from "./peers.ts";
import { durationOf, objectName, quantityOf, setOf, unlessEmpty } from "./values.ts";

export function exportCopies(draft: Draft, peers: readonly KnownPeer[]): void {
  for (const setting of draft.open("mirrors")) exportMirror(draft, setting, peers);
  for (const setting of draft.open("policies")) exportPolicy(draft, setting, peers);
  for (const setting of draft.open("groups")) exportGroup(draft, setting);
}

function addPolicy(draft: Draft, setting: Valued<"mirrors" | "policies">, manifest: Omit<Manifest, "kind">): void {
  draft.add(setting, { ...manifest, kind: "SyncPolicy", spec: { nodeName: draft.name, ...manifest.spec } });
}

/** A bound with a time of day is not a valid date, so that the mirror is left out. */
function dateOf(digits: string | undefined, wholeDay: string): string | undefined {
  const day = digits?.slice(8) === wholeDay ? digits.slice(0, 8) : digits;
  return day?.replace(/(?<=^\d{4}|^\d{6})(?=\d)/g, "-");
}

function exportMirror(draft: Draft, setting: Valued<"mirrors">, peers: readonly KnownPeer[]): void {
  const { name, peer, sites, from, to, quota, rules, bandwidth, suspend, ...others } = setting.value;
  const owner = peers.find(({ nodeID }) => nodeID === peer);
  if (owner === undefined) {
    draft.omit(setting, `no FederationPeer that you can read has the node id of its owner, ${peer}`);
    return;
  }
  const mirror = {
    ...{ name, peerRef: { name: owner.name }, ...others, sites: setOf(sites) },
    ...{ from: dateOf(from, "000000"), to: dateOf(to, "235959"), quota: quantityOf(quota) },
    rules: rules && unlessEmpty(rulesOf(rules)),
  };
  const spec = { mirror, limits: unlessEmpty({ bandwidth: quantityOf(bandwidth) }), suspend };
  addPolicy(draft, setting, { name: objectName(draft.name, "mirror", name), spec });
}

function exportPolicy(draft: Draft, setting: Valued<"policies">, known: readonly KnownPeer[]): void {
  const {
    name,
    uid: _uid,
    request: _request,
    restores: _restores,
    createdMs: _created,
    peers,
    include,
    exclude,
    dryRun,
    onlySound,
    sameName,
    ...rest
  } = setting.value;
  const { intervalSeconds, jitterSeconds, windows, backoff, deadlineSeconds, ...more } = rest;
  const { maxBytesPerSecond, maxBytesPerDay, maxTransfers, maxItemBytes, ...others } = more;
  const unlabelled = peers?.find(
    (id) => known.find(({ nodeID }) => nodeID === id)?.labels[PEER_LABEL] !== peerLabelOf(id),
  );
  if (unlabelled !== undefined) {
    const label = `${PEER_LABEL}=${peerLabelOf(unlabelled)}`;
    draft.omit(setting, `it names the peer ${unlabelled}; give the FederationPeer of that the label ${label}`);
    return;
  }
  // `setOf` leaves an empty list out, which would select all.
  if ([peers, include, windows].some((list) => list?.length === 0)) {
    draft.omit(setting, "it names no peer, no collection, or no window");
    return;
  }
  const values = setOf(peers?.map(peerLabelOf));
  const spec = {
    peerSelector: { matchExpressions: values && [{ key: PEER_LABEL, operator: "In", values }] },
    collections: unlessEmpty({ include: setOf(include), exclude: setOf(exclude) }),
    ...others,
    interval: durationOf(intervalSeconds),
    jitter: durationOf(jitterSeconds),
    mode: dryRun === true ? "DryRun" : undefined,
    windows: windows?.map(({ maxBytesPerSecond: speed, ...window }) => ({ ...window, bandwidth: quantityOf(speed) })),
    limits: unlessEmpty({
      bandwidth: quantityOf(maxBytesPerSecond),
      dailyQuota: quantityOf(maxBytesPerDay),
      concurrency: maxTransfers,
      maxItemSize: quantityOf(maxItemBytes),
    }),
    verification: onlySound === true ? { mode: "Full" } : undefined,
    conflict: sameName && { strategy: sameName },
    failure: unlessEmpty({
      backoff: unlessEmpty({ min: durationOf(backoff?.minSeconds), max: durationOf(backoff?.maxSeconds) }),
      deadline: durationOf(deadlineSeconds),
    }),
  };
  const notes = ["Keep this name: it replaces the archive's policy with the same name."];
  addPolicy(draft, setting, { name, spec, notes });
}

function exportGroup(draft: Draft, setting: Valued<"groups">): void {
  const { name, space, joins, members, graceSeconds, approve, confirmRemovals, ...others } = setting.value;
  if (joins !== undefined && (members?.length || graceSeconds !== undefined)) {
    draft.omit(setting, "only the FederationGroup of a founder can have members and a grace period");
    return;
  }
  draft.add(setting, {
    kind: "FederationGroup",
    name: objectName(draft.name, name),
    spec: {
      ...{ nodeRef: { name: draft.name }, groupName: name, space: quantityOf(space) },
      join: joins && { nodeID: joins.nodeID, groupName: joins.group, addresses: setOf(joins.endpoints) },
      members: setOf(members?.map(({ nodeID, endpoints }) => ({ nodeID, addresses: setOf(endpoints) }))),
      gracePeriod: durationOf(graceSeconds),
      approve: setOf(approve),
      confirmRemovals: setOf(confirmRemovals),
      ...others,
    },
    notes: ["Its list of members, and the approvals that were given in the archive, stay there."],
  });
}
