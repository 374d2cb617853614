/** The part of an ArchiveNode's status that is about copies, mirrors and transfers, from the primary's reports. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import { type CopySummary, type StoppedPeer, shortId } from "@archivestream/node/contract";
import { boundedCount } from "../../../model/amounts.ts";
import { awaited, consentVerdict, copiesVerdict, keptIfStored, listed } from "../../../model/copy-conditions.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import { copyFiguresOf } from "../../../model/reported-figures.ts";
import type { ResolvedPeer } from "../../../model/resolved-peers.ts";
import { given } from "../../../model/speed-limits.ts";
import { transferStatus } from "../../../model/transfer-status.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, primaryResponse, reportOf } from "../observed.ts";
import type { PeeringInput } from "./peering.ts";
import { type Decision, verdict } from "./verdict.ts";

export interface Copies {
  readonly status: Pick<ArchiveNodeStatus, "collections" | "collectionsOmitted" | "transfer">;
  readonly conditions: readonly Decision[];
}

interface CopiesInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly peering: Pick<PeeringInput, "node" | "neighbourhood" | "reports">;
}

const COLLECTIONS_SHOWN = 32;
const TYPES = ["CopiesSufficient", "CopyingStopped", "ConsentPending"] as const;
const NOTHING: Copies = { status: {}, conditions: [] };

export function copiesOf({ node, observed, peering }: CopiesInput): Copies {
  const stored = peering.node.status ?? {};
  const { peers } = peering.neighbourhood;
  const response = primaryResponse(node, observed)?.status;
  const primary = observed.pods.find(({ name, ready }) => ready && name === primaryPod(node));
  if (primary === undefined || reportOf(observed, primary)?.state === "unreachable") return unknownCopies(stored);
  // Reports are not read from an archive that has no use for them.
  if (response !== undefined && !response.keepsCopies && (response.keepsCopies === undefined || peers.length === 0))
    return NOTHING;
  const { collections: report, policies } = peering.reports.find(({ collections }) => collections) ?? {};
  if (report === undefined)
    return {
      status: {
        ...given("collections", stored.collections),
        ...given("collectionsOmitted", stored.collectionsOmitted),
      },
      conditions: keptIfStored(TYPES, stored.conditions),
    };
  const here = <T extends object>(one: T) => ({ ...one, node: node.name });
  const collections = report.copies
    .slice(0, COLLECTIONS_SHOWN)
    .map((one) => ({ ...collectionStatus(one), ...observed.facts.sharedMachines?.[one.collection] }));
  const collectionsOmitted = boundedCount(report.copiesOmitted + report.copies.length - collections.length);
  return {
    status: { collections, collectionsOmitted, ...transferStatus(report.transfers) },
    conditions: [
      copiesVerdict(report.copies.filter(({ isMirror }) => !isMirror).map(here)),
      stoppedVerdict(policies?.stoppedPeers ?? [], peers),
      consentVerdict(report.mirrors.map(here)),
    ].filter((one) => one !== undefined),
  };
}

/** While the primary is down or unreachable, the stored numbers are no evidence. */
function unknownCopies({ collections, collectionsOmitted, conditions = [] }: ArchiveNodeStatus): Copies {
  const unknown = collections?.map(({ name }) => ({ name, state: "Unknown" as const }));
  return {
    status: { ...given("collections", unknown), ...given("collectionsOmitted", collectionsOmitted) },
    conditions: keptIfStored(TYPES, conditions).map((one) =>
      one.type === "CopiesSufficient" ? awaited(one.type) : one,
    ),
  };
}

type CollectionCopies = NonNullable<ArchiveNodeStatus["collections"]>[number];

function collectionStatus(summary: CopySummary): CollectionCopies {
  return {
    name: summary.collection,
    state: summary.state,
    ...(summary.isMirror && { mirror: true }),
    ...copyFiguresOf(summary),
  };
}

function stoppedVerdict(stopped: readonly StoppedPeer[], peers: readonly ResolvedPeer[]): Decision | undefined {
  if (stopped.length === 0) return undefined;
  const names = new Map(peers.map(({ nodeID, name }) => [nodeID, name]));
  const facts = stopped.map(({ peer, collection }) => `${names.get(peer) ?? shortId(peer)} cannot copy ${collection}`);
  const message = `because of restrictions, ${listed(facts.toSorted())}; add the peer to custodians of the collection, and ask it to convert its policy to a mirror with takeOver, which copies nothing again`;
  return verdict("CopyingStopped", "True", "Restricted", message);
}
