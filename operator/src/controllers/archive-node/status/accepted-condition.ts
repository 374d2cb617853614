/** The `Accepted` condition: whether the spec is valid, and which of its fields have no effect or another one than they specify. Pure. */

import { ANNOTATIONS, type ArchiveNodeConditionType, type ArchiveNodeReason, LABELS } from "@archivestream/crds";
import { bareMinutesIn, minutesAdvice, mistypedRule } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { isUrl } from "../../../cluster/peer-address.ts";
import { outsideOfRange, partsOfBytes } from "../../../model/adjusted-values.ts";
import { listed } from "../../../model/copy-conditions.ts";
import type { Verdict } from "../../../model/kstatus.ts";
import { hasBackups } from "../destinations.ts";
import { type EffectiveNode, storageProblem } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { bucketFailoverObstacle } from "../promotion/bucket-failover.ts";
import { ignoredRules } from "../resources/extra-rules.ts";
import { timeoutsRefusal } from "../resources/route-timeouts.ts";
import { hasTlsRoute, isRouted } from "../resources/routes.ts";
import { scheduleProblem } from "../schedules.ts";
import { collectionOf } from "../settings/collections.ts";
import type { VolumeGrowth } from "../volumes/volume-growth.ts";
import { unconfirmedOpenSearch } from "./backend-conditions.ts";
import { type Blocked, invalidEntriesMessage } from "./blocked.ts";
import { immutableSettingsMessage } from "./storage-conditions.ts";
import { verdict } from "./verdict.ts";

interface AcceptedInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly growth: VolumeGrowth;
  readonly blocked: Blocked | undefined;
}

export function acceptedCondition(input: AcceptedInput): Verdict<ArchiveNodeConditionType> {
  const { node, blocked } = input;
  if (blocked?.reason === "InvalidSpec") return verdict("Accepted", "False", "InvalidSpec", blocked.message);
  const advertised = node.spec.endpoint?.advertised;
  if (advertised !== undefined && !isUrl(advertised)) {
    const message = `spec.endpoint.advertised is not a valid URL, so the Service's in-cluster name is advertised to peers; use https://, a host, and a port if it is not 443`;
    return verdict("Accepted", "False", "InvalidSpec", message);
  }
  const tooSmall = input.growth.step === "rejected" ? undefined : storageProblem(node);
  const problem = tooSmall ?? invalidEntriesMessage(node) ?? scheduleProblem(node);
  if (problem !== undefined) return verdict("Accepted", "False", "InvalidSpec", problem);
  return acceptedWithNotes(input);
}

type Note = readonly [reason: ArchiveNodeReason<"Accepted">, message: string];

/** All notes are in the message; the reason is that of the first. */
function acceptedWithNotes(input: AcceptedInput): Verdict<ArchiveNodeConditionType> {
  const notes = notesOn(input);
  const [reason] = notes[0] ?? [];
  if (reason === undefined)
    return verdict("Accepted", "True", "Accepted", "the spec is valid, and all fields take effect");
  return verdict("Accepted", "True", reason, notes.map(([, message]) => message).join("; "));
}

function notesOn({ node, observed }: AcceptedInput): readonly Note[] {
  const notes: Note[] = [];
  if (node.spec.crawl?.length && !node.capabilities.includes("crawl")) {
    const message = `the crawls in spec.crawl do not run, because spec.capabilities does not include crawl; add it there, or remove the crawls`;
    notes.push(["CrawlsOff", message]);
  }
  if (node.unknownPeers.length > 0) {
    const message = `spec.collections names FederationPeer ${listed(node.unknownPeers)} as custodian or holder, which has no effect until that exists, has a node id and applies to this archive`;
    notes.push(["PeerNotFound", message]);
  }
  const unconfirmed = unconfirmedOpenSearch(node);
  if (unconfirmed !== undefined) notes.push(["OpenSearchNotEnabled", unconfirmed]);
  const obstacle = bucketFailoverObstacle({ node, observed });
  if (obstacle !== undefined && node.spec.failover?.promotableReplica === true)
    notes.push(["PromotionNotSupported", `spec.failover.promotableReplica has no effect, because ${obstacle}`]);
  const unrouted = unroutedMessage(node, observed);
  if (unrouted !== undefined) notes.push(["GatewayIncomplete", unrouted]);
  if (isRouted(node) && timeoutsRefusal(node, observed.httpRoute) !== undefined) {
    const message = `the Gateway or its version of the Gateway API does not support timeouts in HTTPRoutes, so its own timeout may end long downloads and uploads; raise it there. To try again: kubectl delete httproute ${childNames(node.name).service}`;
    notes.push(["GatewayIncomplete", message]);
  }
  const adjusted = [...mistypedExclusions(node), ...adjustedValues(node)];
  notes.push(...adjusted.map((message): Note => ["ValuesAdjusted", message]));
  const kept = immutableSettingsMessage(node, observed);
  if (kept !== undefined) notes.push(["VolumesKept", kept]);
  return notes;
}

/** Of the spec alone: the rules that an ArchiveCollection adds are not for the readers of the ArchiveNode. */
function mistypedExclusions({ spec }: EffectiveNode): readonly string[] {
  return (spec.collections ?? []).flatMap((collection) => {
    const age = bareMinutesIn(collection);
    if (age !== undefined)
      return `in spec.collections[${collection.name}], ${minutesAdvice(age)}. Until then it is private`;
    const found = mistypedRule(collectionOf(collection, () => undefined));
    if (found === undefined) return [];
    return `in spec.collections[${collection.name}], ${found.problem}. Until then it hides more than intended`;
  });
}

/** Explains why `spec.endpoint.gateway` does not produce its routes, and how to fix that. */
function unroutedMessage(node: EffectiveNode, { optionalKinds }: ObservedState): string | undefined {
  if (node.spec.endpoint?.gateway === undefined) return undefined;
  const wanted = hasTlsRoute(node) ? (["TLSRoute", "HTTPRoute"] as const) : (["HTTPRoute"] as const);
  const missing = wanted.filter((kind) => !optionalKinds.has(kind));
  if (missing.join() === "TLSRoute")
    return "this cluster has no TLSRoute of gateway.networking.k8s.io/v1, so peers cannot connect to spec.endpoint.advertised; replace it by spec.endpoint.publicURL, at which they use the HTTPRoute, or install Gateway API 1.5 or newer";
  if (missing.length > 0)
    return `this cluster has no ${missing.join(" and no ")} of gateway.networking.k8s.io/v1, so no such route is created for spec.endpoint.gateway; install Gateway API 1.5 or newer`;
  if (isRouted(node)) return undefined;
  return "no routes are created for spec.endpoint.gateway, because without a host name they would match requests for other applications; set spec.endpoint.publicURL or spec.endpoint.advertised to a URL with a host name";
}

/** The operator sets them on every pod. */
const OUR_POD_LABELS = [
  LABELS.node,
  LABELS.appName,
  LABELS.appInstance,
  LABELS.appManagedBy,
  LABELS.appPartOf,
] as const;
/** Container resources that are measured in bytes. */
const BYTE_RESOURCES = ["memory", "ephemeral-storage"] as const;

export function adjustedValues({ spec }: Pick<EffectiveNode, "spec">): readonly string[] {
  return [
    ...outsideOfRange("spec.search.timeout", spec.search?.timeout, { shortest: "50ms", longest: "10s" }),
    ...(["requests", "limits"] as const).flatMap((part) =>
      BYTE_RESOURCES.flatMap((name) => partsOfBytes(`spec.resources.${part}.${name}`, spec.resources?.[part]?.[name])),
    ),
    ...(spec.crawl ?? []).flatMap(({ name, limits }) =>
      partsOfBytes(`spec.crawl[${name}].limits.bytes`, limits?.bytes),
    ),
    ...ignoredRotation(spec),
    ...ignoredBackup(spec),
    ...ignoredMaxUnavailable(spec),
    ...ignoredRules(spec),
    ...reservedMetadata(spec),
  ];
}

function ignoredRotation({ identity }: EffectiveNode["spec"]): readonly string[] {
  if (identity?.secretRef === undefined || identity.rotation === undefined) return [];
  return ["spec.identity.rotation has no effect, because the operator rotates only keys that it generated; remove it"];
}

function ignoredBackup(spec: EffectiveNode["spec"]): readonly string[] {
  const { schedule, request, restore } = spec.backup ?? {};
  if (hasBackups(spec) || (schedule ?? request ?? restore) === undefined) return [];
  return ["spec.backup has no effect without a destination; set spec.backup.destinationRef"];
}

function ignoredMaxUnavailable({ updateStrategy }: EffectiveNode["spec"]): readonly string[] {
  if (updateStrategy?.maxUnavailable === undefined) return [];
  return ["spec.updateStrategy.maxUnavailable has no effect, because pods are replaced one at a time; remove it"];
}

function reservedMetadata({ podTemplate }: EffectiveNode["spec"]): readonly string[] {
  const { labels = {}, annotations = {} } = podTemplate?.metadata ?? {};
  const names = [
    ...OUR_POD_LABELS.filter((name) => name in labels),
    ...(ANNOTATIONS.configHash in annotations ? [ANNOTATIONS.configHash] : []),
  ];
  if (names.length === 0) return [];
  return [`the operator sets ${names.join(", ")} itself; remove them from spec.podTemplate.metadata`];
}
