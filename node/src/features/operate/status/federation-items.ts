/** Describes peers, policies and copies for the pages that show them. Pure. */

import { NO_ADDRESS } from "../../../contract/identity/federation-url.ts";
import type { AdminPeers, MissingReason, SyncTarget } from "../../../contract/reports/federation-reports.ts";
import type { GroupView } from "../../../contract/reports/group-view.ts";
import type { PeerRow } from "../../../federation/settings/peer-rows.ts";
import { safetyIn } from "../../../model/collections/read-safety.ts";
import { urlText } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import type { Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { peerPath, policyPath } from "../../../web/ui/paths.ts";
import { naming } from "../../../web/ui/slots.ts";
import { transferProgress } from "../../../web/ui/transfer-progress.ts";
import { findingOf } from "../../federate/copies/map-items.ts";
import { safetyLabel } from "../../federate/copies/safety-items.ts";
import { type ArchiveState, type FederationState, isProblem, STATE_TEXTS, type StateItem } from "./archive-state.ts";
import { absenceOf } from "./cause-items.ts";
import { commandsFor } from "./commands.ts";

type Peer = AdminPeers["peers"][number];

export function peerItems(page: FederationState, language: Language): readonly StateItem[] {
  // A peer that has changed its key may have an entry under each id.
  const once = new Map(page.peers.peers.map((peer) => [peer.successor ?? peer.nodeID, peer]));
  const peers = Array.from(once.values(), (peer) => ({
    name: page.peerName(peer.nodeID),
    path: peerPath(peer.nodeID),
    facts: [routeFact(peer, language), ...peerFacts(peer.successor ?? peer.nodeID, peer.advertised?.version, language)],
    ...peerState(peer, page, language),
  }));
  const addresses = page.peers.addresses.map((address) => addressItem(address, language));
  return [...peers, ...addresses, ...applicants(page, language)];
}

/** A member that has been away for the whole grace period needs more than a look at the firewall. */
export function withLostMembers(
  peers: readonly StateItem[],
  groups: readonly GroupView[],
  language: Language,
): readonly StateItem[] {
  const lost = groups.flatMap(({ members }) => members.filter(({ health }) => health === "lost"));
  const t = STATE_TEXTS[language].peers;
  return peers.map((item) => {
    const member = lost.find(({ nodeId }) => absenceOf(nodeId) === item.origin);
    return member === undefined ? item : { ...item, nextStep: member.isGivenUp ? t.givenUpStep : t.lostStep };
  });
}

/** The same for rows of the list of peers, which also has those that are discovered, only trusted or only blocked. */
export function peerRowItems<R extends PeerRow>(
  rows: readonly R[],
  page: FederationState,
  language: Language,
): readonly (readonly [R, StateItem])[] {
  const reported = new Map(page.peers.peers.map((peer) => [peer.nodeID, peer]));
  const pending = { state: STATE_TEXTS[language].peers.pending, level: "waiting" } as const;
  return rows.map((row) => {
    const { node_id: nodeID, state, trust, admission } = row;
    const peer: Peer = reported.get(nodeID) ?? { nodeID, state, trust };
    const facts = [
      row.endpoint === null ? undefined : addressFact(row.endpoint, language),
      routeFact(row, language),
      ...peerFacts(peer.successor ?? nodeID, peer.advertised?.version, language),
    ];
    const condition = admission === "pending" ? pending : peerState(peer, page, language);
    return [row, { name: page.peerName(nodeID), path: peerPath(nodeID), facts, ...condition, command: undefined }];
  });
}

function routeFact({ route }: Pick<Peer, "route">, language: Language): Part {
  return route && STATE_TEXTS[language].peers.routes[route];
}

function peerFacts(nodeId: string, version: string | undefined, language: Language): readonly Part[] {
  const t = STATE_TEXTS[language].node;
  return [t.id(urlText(nodeId)), version === undefined ? undefined : t.version(version)];
}

function peerState(
  peer: Peer,
  { trust, federation, owner }: FederationState,
  language: Language,
): Omit<StateItem, "name"> {
  const t = STATE_TEXTS[language].peers;
  const { nodeID, state, failure, banned } = peer;
  if (trust?.revoked.includes(nodeID) === true) return { state: t.blocked, level: "waiting" };
  const isSuspended = federation?.peers.some((entry) => entry.nodeID === nodeID && entry.suspend === true);
  if (isSuspended === true) return { state: t.suspended, level: "waiting" };
  const command = commandsFor(owner).diagnosePeer;
  const text = `The peer ${peer.name ?? peer.endpoint ?? nodeID} is unreachable${failure ? `: ${failure.message}` : ""}`;
  const notice = state === "dead" ? ({ event: "peer-unreachable", key: `peer ${nodeID}`, text } as const) : undefined;
  const unreachable = {
    level: "peer-unreachable",
    command,
    notice,
    origin: absenceOf(peer.successor ?? nodeID),
  } as const;
  if (failure !== undefined) {
    return { ...unreachable, state: t.failed, reason: inEnglish(failure.message), nextStep: t.steps[failure.reason] };
  }
  if (state === "dead") return { ...unreachable, state: t.states.dead, nextStep: t.steps.DialFailed };
  if (banned !== undefined) {
    const nextStep = t.bannedStep(FORMATS[language].dateTime(banned.until));
    return { level: "peer-banned", command, state: t.banned, reason: inEnglish(banned.reason), nextStep };
  }
  return { state: t.states[state], level: state === "alive" ? "good" : "waiting" };
}

/** A peer that is configured without a node id. */
function addressItem({ address, claims, failure }: AdminPeers["addresses"][number], language: Language): StateItem {
  const t = STATE_TEXTS[language].peers;
  const name = URL.parse(address)?.host ?? address;
  if (failure !== undefined) {
    const nextStep = t.steps[failure.reason];
    return { name, state: t.failed, level: "peer-unreachable", reason: inEnglish(failure.message), nextStep };
  }
  if (claims === undefined) return { name, state: t.states.unknown, level: "waiting" };
  const facts = peerFacts(claims, undefined, language);
  return { name, state: t.identified, level: "peer-unconfirmed", facts, nextStep: t.identifiedStep };
}

/** Anyone can create identities, so the number that is shown is limited. */
export const SHOWN_APPLICANTS = 10;

/** Archives that contacted a private archive and are not admitted yet. */
export function applicantsOf({
  discoveries,
  trust,
  federation,
}: ArchiveState): ArchiveState["discoveries"]["discoveries"] {
  if (trust?.mode === "Public" || federation?.discovery?.mode === "Observe") return [];
  return discoveries.discoveries.filter(({ source, certified }) => source === "handshake" && certified !== true);
}

function applicants(page: FederationState, language: Language): readonly StateItem[] {
  const { owner, peerName } = page;
  const { peers: t, more } = STATE_TEXTS[language];
  const waiting = applicantsOf(page);
  const shown = waiting.slice(0, SHOWN_APPLICANTS).map(
    ({ nodeID, endpoints }): StateItem => ({
      name: peerName(nodeID),
      path: peerPath(nodeID),
      state: t.pending,
      level: "peer-unconfirmed",
      facts: [endpoints[0] && addressFact(endpoints[0], language), ...peerFacts(nodeID, undefined, language)],
      nextStep: t.pendingStep,
      command: commandsFor(owner).approvePeer?.(nodeID),
    }),
  );
  const omitted = waiting.length - shown.length;
  return omitted === 0 ? shown : [...shown, { name: more(omitted), state: t.pending, level: "waiting" }];
}

export function copyItems(page: FederationState, language: Language): readonly StateItem[] {
  const { copies: t, more } = STATE_TEXTS[language];
  const { policies, dryRuns = [] } = page.policies;
  const itemsOf = ({ name, targets, targetsOmitted, mirrors }: (typeof policies)[number]): readonly StateItem[] => {
    const policy = { name: t.policy(name), level: "waiting" } as const;
    const mirrored = mirrors && { ...policy, state: t.mirrored, reason: t.mirroredReason(mirrors.join(", ")) };
    const obstacles = [...obstacleItems(name, targets, page, language), ...(mirrored ? [mirrored] : [])];
    if (targets.length + obstacles.length === 0) return [{ ...policy, state: t.idle, reason: t.idleReason }];
    // A policy that both copies and announces reports each target twice, the worse state first.
    const distinct = Map.groupBy(targets, ({ peer, collection }) => `${peer}/${collection}`);
    const items = [...distinct.values()].flatMap(([target]) =>
      target ? targetItem(name, target, page, language) : [],
    );
    return [
      ...obstacles,
      ...transferItems(name, page, language),
      ...items,
      ...(targetsOmitted === 0 ? [] : [{ ...policy, state: more(targetsOmitted) }]),
    ];
  };
  const active = policies.flatMap((policy) => {
    // Users choose the names of their policies freely, so these never appear in a command.
    const command = policy.uid === undefined ? undefined : commandsFor(page.owner).diagnosePolicy?.(policy.name);
    const path = policyPath(policy.name);
    return itemsOf(policy).map((item) => ({
      ...item,
      path,
      command: item.command ?? (isProblem(item.level) ? command : undefined),
    }));
  });
  const tried = dryRuns.map(
    ({ name, files, bytes, isComplete }): StateItem => ({
      name: t.policy(name),
      path: policyPath(name),
      state: t.dryRun,
      level: "waiting",
      facts: [t.wouldCopy(files, FORMATS[language].size(bytes))],
      reason: isComplete ? undefined : t.dryRunIncomplete,
    }),
  );
  return [...active, ...tried, ...stoppedPeerItems(page, language)];
}

function transferItems(policy: string, { transfers = [] }: FederationState, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].copies;
  return transfers
    .filter(({ kind, name }) => kind === "policy" && name === policy)
    .map((progress) => ({
      name: t.transfer(policy, progress.collection),
      state: t.states.Syncing,
      level: "waiting",
      reason: transferProgress(progress, language),
    }));
}

/** Peers that the restrictions of this archive keep from copying. */
export function stoppedPeerItems(page: FederationState, language: Language): readonly StateItem[] {
  const t = STATE_TEXTS[language].copies;
  return (page.policies.stoppedPeers ?? []).map(({ peer, collection }) => ({
    name: t.copyAtPeer(collection, page.peerName(peer)),
    label: naming((name) => t.copyAtPeer(name, page.peerName(peer)), collection),
    path: peerPath(peer),
    state: t.restricted,
    level: "copying-stopped",
    reason: t.stoppedPeerReason,
    nextStep: t.stoppedPeerStep,
  }));
}

const SHOWN_PAUSED_PEERS = 10;

/** Causes in this archive for which a policy has no targets: unknown collections, and blocked or suspended peers. */
function obstacleItems(
  policy: string,
  targets: readonly SyncTarget[],
  page: FederationState,
  language: Language,
): readonly StateItem[] {
  const { copies: t, more } = STATE_TEXTS[language];
  const { peers = [], policies = [] } = page.federation ?? {};
  const entry = policies.find(({ name }) => name === policy);
  if (entry === undefined) return [];
  const name = t.policy(policy);
  const unknown = (entry.include ?? []).filter((collection) => !page.collections.includes(collection));
  const lacking: StateItem = {
    name,
    state: t.unknownCollection,
    level: "copying-failed",
    reason: t.unknownCollectionReason(unknown.join(", ")),
    nextStep: t.unknownCollectionStep,
  };
  const blocked = new Set(page.trust?.revoked);
  const suspended = new Set(peers.filter(({ suspend }) => suspend === true).map(({ nodeID }) => nodeID));
  const reported = new Set(targets.map(({ peer }) => peer));
  const selected = entry.peers ?? peers.map(({ nodeID }) => nodeID);
  const paused = selected.filter((peer) => !reported.has(peer) && (blocked.has(peer) || suspended.has(peer)));
  const shown = paused.slice(0, SHOWN_PAUSED_PEERS).map((peer): StateItem => {
    const reason = blocked.has(peer) ? t.peerBlocked : t.peerSuspended;
    return { name, state: t.paused, level: "waiting", reason: reason(page.peerName(peer)) };
  });
  const omitted = paused.length - shown.length;
  return [
    ...(unknown.length === 0 ? [] : [lacking]),
    ...shown,
    ...(omitted === 0 ? [] : [{ name, state: more(omitted), level: "waiting" } as const]),
  ];
}

/** Copies stay missing for these reasons until an administrator acts. The others are temporary or intended. */
const NEEDS_ACTION: ReadonlySet<MissingReason | undefined> = new Set<MissingReason>([
  "refused",
  "disk-reserve",
  "collection-quota",
  "access-wider",
  "corrupt",
  "disputed",
  "bad-schedule",
  "failed",
]);

function targetItem(policy: string, target: SyncTarget, page: FederationState, language: Language): StateItem {
  const t = STATE_TEXTS[language].copies;
  const { peer, collection, state, reason } = target;
  const steps: Partial<Record<MissingReason, string>> = t.steps;
  const item = {
    name: t.target(policy, collection, page.peerName(peer)),
    state: t.states[state],
    facts: progressOf(policy, target, page, language),
    reason: reason && t.reasons[reason],
    nextStep: reason && steps[reason],
  };
  if (target.isRestricted === true) return { ...item, ...restrictedState(target, page, language) };
  if (state === "Synced") return { ...item, level: "good", ...shortageOf(collection, page, language) };
  const level = copyLevel(target);
  return { ...item, level, nextStep: item.nextStep ?? (isProblem(level) ? t.steps.failed : undefined) };
}

export function copyLevel({ state, reason }: Pick<SyncTarget, "state" | "reason">): StateItem["level"] {
  if (state === "Failed" || NEEDS_ACTION.has(reason)) return "copying-failed";
  return state === "Synced" ? "good" : "waiting";
}

/** A policy has nothing left to copy, but is not up to date. The collection's own item asks for attention. */
function shortageOf(collection: string, { copySummaries }: FederationState, language: Language): Partial<StateItem> {
  const summary = copySummaries.find((one) => one.collection === collection);
  if (summary?.state !== "TooFew" && summary?.state !== "Unattainable") return {};
  return { state: safetyLabel(safetyIn(summary), language), level: "waiting", reason: findingOf(summary, language) };
}

function restrictedState(
  { peer, collection, reason }: SyncTarget,
  { owner }: FederationState,
  language: Language,
): Omit<StateItem, "name"> {
  const t = STATE_TEXTS[language].copies;
  const isWider = reason === "access-wider";
  return {
    state: t.restricted,
    level: "copying-stopped",
    reason: isWider ? t.reasons[reason] : t.restrictedReason,
    nextStep: `${isWider ? t.steps[reason] : t.restrictedStep} ${t.convertStep}`,
    command: commandsFor(owner).convertPolicy(peer, collection),
  };
}

function progressOf(
  policy: string,
  { peer, collection }: SyncTarget,
  { copies = [] }: FederationState,
  language: Language,
): readonly Part[] {
  const t = STATE_TEXTS[language].copies;
  const line = copies.find((each) => each.name === policy && each.peer === peer && each.collection === collection);
  if (line === undefined || line.held === null || line.wanted === null) return [];
  const remaining =
    line.missing_bytes === undefined ? undefined : t.remaining(FORMATS[language].size(line.missing_bytes));
  return [t.progress(line.held, line.wanted), remaining];
}

function addressFact(endpoint: string, language: Language): Part {
  return endpoint === NO_ADDRESS ? STATE_TEXTS[language].peers.noAddress : urlText(endpoint);
}
