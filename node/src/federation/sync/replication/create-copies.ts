/** Creates the components for placement, audits and promises, and the store of wanted files that they share. */

import type { PageWithdrawalService } from "../../../archive/services/withdrawal-service.ts";
import { hidesCaptures } from "../../../contract/collections/collection-rules.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import type { FederationDocument, PolicyEntry } from "../../../contract/documents/documents.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { copyCountsOf } from "../../../contract/settings/policies.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { MirrorPlan } from "../mirrors/mirror-source.ts";
import { matches } from "../policies/plan.ts";
import type { ReportedTarget } from "../report.ts";
import type { PeerLists } from "../target/peer-lists.ts";
import { WantedStore } from "../wanted/store.ts";
import type { AuditOutcome } from "./audit-peer.ts";
import { AuditResults } from "./audit-results.ts";
import { CopyKeeping, type CopyKeepingParts } from "./copy-keeping.ts";
import { CopyPlacement, type CopySites } from "./copy-placement.ts";
import type { Custody } from "./restricted-files.ts";
import { markExcessCopies, SpareCopies } from "./spare-copies.ts";

export interface CopiesParts
  extends Pick<CopyKeepingParts, "calls" | "signer" | "serviceKeyOf" | "evidence" | "hasMirrors"> {
  readonly archive: CopyKeepingParts["archive"] & { readonly withdrawnPages: Pick<PageWithdrawalService, "of"> };
  readonly presentId?: (nodeId: string) => string;
  readonly config: NodeConfig;
  readonly sites: CopySites;
  readonly lists: Pick<PeerLists, "pages" | "select">;
  /** Names of the collections whose files trusted peers may copy. */
  readonly shared: () => readonly string[];
  readonly mayCopy: (peer: string, collection: string) => boolean;
  readonly mirrorOf: (collection: string) => MirrorPlan | undefined;
  readonly collections: () => readonly CollectionConfig[];
  readonly federation: () => FederationDocument | undefined;
  /** Aborts background work. */
  readonly lifetime: AbortSignal;
  readonly metrics: { readonly audited: (outcome: AuditOutcome) => void };
  readonly logger: Logger;
}

/** The puller, which is created after these components. */
interface Copying {
  readonly targets: readonly ReportedTarget[];
  readonly wake: () => void;
}

/** Default when no policy sets `minCopies`. */
const MIN_COPIES = 2;
const SELECT_MS = 30_000;

export interface Copies {
  readonly store: WantedStore;
  readonly placement: CopyPlacement;
  readonly keeping: CopyKeeping;
  readonly spare: SpareCopies;
}

export function createCopies(parts: CopiesParts, copying: () => Copying): Copies {
  const { config, federation, metrics, logger } = parts;
  const store = new WantedStore(dataFiles(config.dataDir).wanted, (error) =>
    logger.warn({ err: error }, "the list of wanted files is unreadable; rebuilding it from the peers' lists"),
  );
  const clocks = { nowMs: () => Date.now(), monotonicMs: () => performance.now(), random: () => Math.random() };
  const auditResults = new AuditResults(dataFiles(config.dataDir).audits, clocks.nowMs);
  const targets = () => copying().targets;
  const regions = regionsOf(federation);
  const sites: CopySites = {
    own: async () => ({ ...(await parts.sites.own()), region: federation()?.region }),
    of: (peer) => ({ ...parts.sites.of(peer), region: regions().get(peer) }),
  };
  const entryOf = (collection: string) => parts.collections().find(({ name }) => name === collection);
  // A mirror that is not followed has no plan, and no policy applies to it either.
  const mirrorOf = (collection: string): Pick<MirrorPlan, "sources" | "copies" | "mayDeleteSurplus"> | undefined =>
    parts.mirrorOf(collection) ?? (entryOf(collection)?.mirror && { sources: [] });
  const keeping = new CopyKeeping({
    ...parts,
    ...clocks,
    store,
    auditResults,
    audited: metrics.audited,
    nameOf: parts.sites.nameOf,
    isTrusted: (peer) => parts.sites.of(peer).isTrusted,
    peers: () => (federation()?.peers ?? []).flatMap((peer) => (peer.suspend === true ? [] : peer.nodeID)),
    collections: () => auditedCollections(parts),
    mayAudit: (peer, collection) => parts.shared().includes(collection) || parts.mayCopy(peer, collection),
    sourcesOf: (collection) => mirrorOf(collection)?.sources.map(({ peer }) => peer),
    minCopiesOf: (collection) => minCopiesOf(collection, entryOf(collection), federation()?.policies),
  });
  const excess = {
    store,
    lists: {
      pages: (peer: string, collection: string, signal: AbortSignal) => {
        const source = parts.mirrorOf(collection)?.sources.find((one) => one.peer === peer);
        return parts.lists.pages(peer, source?.collection ?? collection, signal);
      },
    },
    collections: () => parts.collections().map(({ name }) => name),
    maxCopiesOf: (collection: string) => {
      const plan = mirrorOf(collection);
      if (plan === undefined) return maxCopiesOf(collection, federation()?.policies);
      return plan.mayDeleteSurplus === true ? plan.copies?.maxCopies : undefined;
    },
    holdersOf: (collection: string) => placement.holdersOf(collection),
  };
  const spare = new SpareCopies({
    ...excess,
    keeping,
    logger,
    markExcess: (signal) => markExcessCopies(excess, signal),
  });
  const placement: CopyPlacement = new CopyPlacement({
    ...clocks,
    sites,
    store,
    logger,
    targets,
    heldOf: (collection, hashes) => parts.archive.holdings.heldOf(collection, hashes, parts.lifetime),
    evidence: parts.evidence,
    custodyOf: (collection) => custodyOf(parts, entryOf(collection)),
    isVetted: (peer) => auditResults.isVetted(peer),
    wake: () => copying().wake(),
    changed: () => spare.check(),
  });
  return { store, placement, keeping, spare };
}

function custodyOf(parts: CopiesParts, entry: CollectionConfig | undefined): Custody | undefined {
  const { archive, lists, lifetime, logger, presentId = (nodeId) => nodeId } = parts;
  if (entry?.mirror === undefined) return undefined;
  const custodians = entry.mirror.custodians.map((nodeId) => presentId(nodeId));
  if (!custodians.includes(parts.signer().nodeId)) return undefined;
  const withdrawals = archive.withdrawnPages.of(entry.name).length;
  if (withdrawals === 0 && !hidesCaptures(entry)) return undefined;
  return {
    owner: presentId(entry.mirror.owner),
    custodians,
    version: JSON.stringify([entry, withdrawals]),
    restrictedAt: async (peer, hashes) => {
      const source = parts.mirrorOf(entry.name)?.sources.find((one) => one.peer === peer);
      const request = { collection: source?.collection ?? entry.name, hashes: [...hashes] };
      const signal = anySignal([lifetime, AbortSignal.timeout(SELECT_MS)]);
      try {
        return (await lists.select(peer, request, signal)).restricted;
      } catch (error) {
        logger.debug({ err: error, peer }, "could not ask which files need a custodian; will retry");
        return undefined;
      }
    },
  };
}

/** The region of each peer. Called per peer, so it is cached until the document changes. */
function regionsOf(federation: CopiesParts["federation"]): () => ReadonlyMap<string, string | undefined> {
  let read: FederationDocument | undefined;
  let regions: ReadonlyMap<string, string | undefined> = new Map();
  return () => {
    const now = federation();
    if (now !== read) regions = new Map((now?.peers ?? []).map(({ nodeID, region }) => [nodeID, region]));
    read = now;
    return regions;
  };
}

/** Those that all trusted peers may copy, and those with custodians. */
function auditedCollections({ shared, collections }: CopiesParts): readonly string[] {
  const inCustody = collections().filter(
    ({ mirror, custodians = [] }) => mirror !== undefined || custodians.length > 0,
  );
  return [...new Set([...shared(), ...inCustody.map(({ name }) => name)])];
}

/**
 * The owner's number applies. Without one, it is the highest `minCopies` of all matching policies, whether or not they
 * currently copy anything.
 */
function minCopiesOf(
  collection: string,
  entry: CollectionConfig | undefined,
  policies: readonly PolicyEntry[] = [],
): number {
  const copies = (entry?.mirror ?? entry)?.copies;
  if (copies !== undefined) return copyCountsOf(copies).minCopies;
  const required = policies
    .filter((policy) => matches(policy, collection))
    .flatMap(({ replication }) => replication?.minCopies ?? []);
  return required.length === 0 ? MIN_COPIES : Math.max(...required);
}

/** @returns `undefined` if no policy matches, or if one has every node copy every file */
function maxCopiesOf(collection: string, policies: readonly PolicyEntry[] = []): number | undefined {
  const allowed = policies
    .filter((policy) => matches(policy, collection))
    .map(({ replication }) => replication?.maxCopies ?? Number.POSITIVE_INFINITY);
  const highest = Math.max(0, ...allowed);
  return highest > 0 && Number.isFinite(highest) ? highest : undefined;
}
