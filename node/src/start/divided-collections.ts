/** Determines which collections are divided among archives, and adds the captures of their other holders to CDX lists. */

import type { ArchiveServices, View } from "../archive/archive.ts";
import { type AccessScope, scopeOf } from "../archive/catalog/access.ts";
import { withoutNotes } from "../archive/catalog/notes.ts";
import type { CaptureRange, CaptureReader } from "../archive/catalog/stored-capture.ts";
import type { CdxService } from "../archive/services/cdx-service.ts";
import type { DividedCollection, DividedOf, HolderCapture } from "../archive/services/divided-collections.ts";
import { type MirrorLimit, periodOf, showsOfHolder } from "../archive/withdrawals/shown-of-holders.ts";
import type { FederationDocument } from "../contract/documents/documents.ts";
import type { PresentNodeId } from "../contract/identity/present-id.ts";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import { dividedIn } from "../federation/captures/divided-view.ts";
import type { FollowedMirrors } from "../federation/mirrors/follow/mirrors.ts";
import { matches, planTargets } from "../federation/sync/policies/plan.ts";
import { mergeCaptures, openScope } from "../replay/cdx-queries/joined-captures.ts";
import { cdxService } from "./archive/capture-services.ts";

interface DividedParts {
  readonly services: Pick<ArchiveServices, "withdrawnPages" | "holdings" | "history"> & {
    readonly collectionList: Pick<ArchiveServices["collectionList"], "all">;
  };
  readonly mirrors: Pick<FollowedMirrors, "get" | "withdrawnOf">;
  readonly federation: () => Pick<FederationDocument, "peers" | "policies"> | undefined;
  readonly nodeId: () => PresentNodeId;
}

export function dividedCollections(parts: DividedParts): DividedOf {
  return (name) => {
    const collection = parts.services.collectionList.all().find((one) => one.name === name);
    const division = collection && (collection.mirror ? ofMirror(parts, name) : byPolicy(parts, collection));
    if (collection === undefined || division === undefined) return undefined;
    const { kind, holders, allHolders, contentHolders, limit } = division;
    return {
      name,
      kind,
      holders,
      ...(allHolders && { allHolders }),
      ...(contentHolders && { contentHolders }),
      audience: collection.access === "Public" ? "public" : "member",
      period: periodOf(currentScope(parts, collection), limit),
      hasSites: limit.sites !== undefined,
      isLimited: (limit.sites ?? limit.from ?? limit.to) !== undefined,
      shown: (captures, signal) => shownIn(parts, { name, kind, limit }, captures, signal),
    };
  };
}

interface Division extends Pick<DividedCollection, "kind" | "holders" | "allHolders" | "contentHolders"> {
  readonly limit: MirrorLimit;
}

function ofMirror({ mirrors }: DividedParts, name: string): Division {
  const mirror = mirrors.get(name);
  const holders = mirror?.holders.map(({ nodeID, collection }) => ({ nodeId: nodeID, collection })) ?? [];
  return {
    kind: "mirror",
    holders: mirror?.setting.divided === true ? holders : [],
    allHolders: holders,
    ...(mirror?.isIndexOnly === true && { contentHolders: holders }),
    limit: mirror?.setting ?? {},
  };
}

function byPolicy({ federation, nodeId }: DividedParts, collection: CollectionConfig): Division | undefined {
  const { name } = collection;
  const document = federation();
  if (document?.policies.some((policy) => policy.replication && matches(policy, name)) !== true) return undefined;
  const holders = planTargets({ document, nodeId: nodeId(), collections: [collection] })
    .filter(({ policy }) => policy.replication !== undefined)
    .map(({ peer }) => ({ nodeId: peer, collection: name }));
  return { kind: "policy", holders, limit: {} };
}

function currentScope({ services }: DividedParts, collection: CollectionConfig): AccessScope {
  return scopeOf(collection, new Date(), services.withdrawnPages.hiddenIn(collection.name));
}

/** The rules are read last, because they may have changed while the holders were asked. */
async function shownIn<C extends HolderCapture>(
  parts: DividedParts,
  { name, kind, limit }: Omit<Division, "holders"> & { readonly name: string },
  captures: readonly C[],
  signal: AbortSignal,
): Promise<readonly C[]> {
  const { services, mirrors } = parts;
  const files = [...new Set(captures.flatMap(({ file }) => file ?? []))];
  const removed = files.length === 0 ? [] : [...(await services.holdings.withdrawnOf(name, files, signal))];
  const freed = await services.history.freedOf(name, removed);
  const ofOwner = kind === "mirror" && files.length > 0 ? await mirrors.withdrawnOf(name, files, signal) : [];
  const withdrawn = new Set([...removed.filter((file) => !freed.has(file)), ...ofOwner]);
  const collection = services.collectionList.all().find((one) => one.name === name);
  if (collection === undefined) return [];
  const shows = showsOfHolder(currentScope(parts, collection), limit);
  return captures.filter((capture) => !withdrawn.has(capture.file ?? "") && shows(capture));
}

type Scans = readonly ReturnType<CaptureReader["scan"]>[];

/** Views that do not ask for holders, such as those of peers, are read from the local index alone. */
export function cdxWithHolders(
  { cdx, captureLists }: Pick<ArchiveServices, "cdx" | "captureLists">,
  dividedOf: DividedOf,
  scanHolders: (divided: DividedCollection, range: CaptureRange, signal: AbortSignal) => Scans,
): CdxService {
  const serviceFor = (view: View): CdxService => {
    const divided = dividedIn(view, dividedOf);
    if (divided.length === 0) return cdx;
    const scan: CaptureReader["scan"] = (_name, range, signal) => {
      const own = view.collections.map((name) => captureLists.scan(name, range, signal));
      return mergeCaptures([...own, ...divided.flatMap((one) => scanHolders(one, range, signal))], range);
    };
    const captures = view.withNotes ? { scan } : withoutNotes({ scan });
    return cdxService(() => ({ captures, scope: openScope(view.name) }));
  };
  return {
    query: (view, ...query) => serviceFor(view).query(view, ...query),
    wayback: (view, ...query) => serviceFor(view).wayback(view, ...query),
  };
}
