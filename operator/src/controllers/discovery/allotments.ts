/**
 * Caches the allotment of each ArchiveNode until one of its inputs changes, and counts objects that are not in the
 * cache yet.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { LastResponses } from "@archivestream/kube-runtime/client/last-responses.ts";
import { keyOf, keyText } from "@archivestream/kube-runtime/client/objects.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import type { Neighbourhood } from "../../model/neighbourhoods.ts";
import { type Allotment, type AllotmentInput, allotmentOf } from "./allotment.ts";
import type { DesiredPeer } from "./desired-peer.ts";
import { withListedPeers } from "./listed-discoveries.ts";
import { LAG_MS } from "./reconciler.ts";

export interface AllotmentsDeps {
  readonly neighbourhood: (namespace: string) => Neighbourhood;
  readonly reports: (node: string) => readonly FederationReports[];
  readonly listed: (node: ArchiveNode) => ReadonlySet<string> | undefined;
  readonly clock: Pick<Clock, "monotonicMs">;
}

export class Allotments {
  readonly #deps: AllotmentsDeps;
  readonly #cache = new WeakMap<ArchiveNode, { readonly input: AllotmentInput; readonly allotment: Allotment }>();
  readonly #writes: LastResponses<undefined>;
  /** Objects that are being created, or were just created. */
  #inFlight: readonly DesiredPeer[] = [];

  constructor(deps: AllotmentsDeps) {
    this.#deps = deps;
    this.#writes = new LastResponses(deps.clock, LAG_MS);
  }

  /** What the node's pods report, with the peers of its allow lists among the discoveries. */
  reportsOf(node: ArchiveNode): readonly FederationReports[] {
    return this.#deps.reports(keyText(node.metadata)).map((one) => withListedPeers(one, this.#deps.listed(node)));
  }

  of(node: ArchiveNode): Allotment {
    const { namespace } = node.metadata;
    const { peers } = this.#deps.neighbourhood(namespace);
    const reports = this.reportsOf(node);
    const known = this.#cache.get(node);
    const inFlight = this.#notYetCached(namespace, peers);
    const input = { node, reports, peers, inFlight, listed: this.#deps.listed(node) };
    if (known !== undefined && isSame(known.input, input)) return known.allotment;
    const allotment = allotmentOf(input);
    this.#cache.set(node, { input, allotment });
    return allotment;
  }

  /** Call this before creating an object. It then counts against the limit, even before it appears in the cache. */
  creating(object: DesiredPeer): void {
    this.#inFlight = [...this.#inFlight, object];
    this.#writes.put(keyText(keyOf(object)), { version: NO_VERSION, cached: undefined, note: undefined });
  }

  #notYetCached(namespace: string, peers: AllotmentInput["peers"]): readonly DesiredPeer[] {
    if (this.#inFlight.length === 0) return [];
    const isInNamespace = ({ metadata }: DesiredPeer) => metadata.namespace === namespace;
    const cachedVersions = new Map(peers.map(({ name, object }) => [name, object.metadata.resourceVersion]));
    const isLagging = (object: DesiredPeer) =>
      this.#writes.compare(keyText(keyOf(object)), cachedVersions.get(object.metadata.name)).shown === "lagging";
    this.#inFlight = this.#inFlight.filter((object) => !isInNamespace(object) || isLagging(object));
    return this.#inFlight.filter(isInNamespace);
  }
}

/** Matches no resource version, so any cached version of the object ends the wait. */
const NO_VERSION = "";

function isSame(one: AllotmentInput, other: AllotmentInput): boolean {
  const sameItems = (a: readonly unknown[], b: readonly unknown[]) =>
    a.length === b.length && a.every((part, index) => part === b[index]);
  return (
    one.peers === other.peers &&
    one.listed === other.listed &&
    sameItems(one.reports, other.reports) &&
    sameItems(one.inFlight, other.inFlight)
  );
}
