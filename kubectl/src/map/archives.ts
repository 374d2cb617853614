/** The archives of all contexts, and which archive a node id or a FederationPeer stands for. Pure. */
import type { ArchiveNode, FederationPeer, SyncPolicy } from "@archivestream/crds";
import type { KubeObject } from "../cluster.ts";
import { conditionOf, isOutdated } from "../conditions.ts";
import { operatorState } from "../status/operator-outage.ts";
import type { MapArchive, MapContext } from "./federation-map.ts";

/** What was read from one context. */
export interface Reading extends MapContext {
  readonly objects: readonly KubeObject[];
  /** Undefined if they could not be read. */
  readonly leases: readonly KubeObject[] | undefined;
}

export interface Member extends MapArchive {
  readonly node: ArchiveNode & KubeObject;
}

/** The objects of one namespace of one context. */
export interface Namespace {
  readonly context: string;
  readonly members: readonly Member[];
  readonly peers: readonly (FederationPeer & KubeObject)[];
  readonly policies: readonly (SyncPolicy & KubeObject)[];
}

/** Two contexts can lead to one cluster. Its objects then count for the first. */
export function namespacesOf(readings: readonly Reading[], nowMs: number): readonly Namespace[] {
  const seen = new Set<string>();
  const isNew = ({ metadata: { uid } }: KubeObject) => uid === undefined || (!seen.has(uid) && seen.add(uid));
  const fresh = readings.map((reading) => ({ ...reading, objects: reading.objects.filter(isNew) }));
  const nodes = fresh.flatMap(({ objects }) => objects.filter(({ kind }) => kind === "ArchiveNode"));
  const namesakes = Map.groupBy(nodes, ({ metadata }) => metadata.name);
  return fresh.flatMap(({ name: context, objects, leases }) =>
    [...Map.groupBy(objects, ({ metadata }) => metadata.namespace).values()].map((own) => {
      const ofKind = <T>(wanted: string) => own.filter(({ kind }) => kind === wanted) as (T & KubeObject)[];
      const members = ofKind<ArchiveNode>("ArchiveNode").map((node): Member => {
        const { namespace, name } = node.metadata;
        const id = `${context}/${namespace}/${name}`;
        const label = namesakes.get(name)?.length === 1 ? name : id;
        return { id, label, context, nodeID: node.status?.nodeID, ...stateOf(node, leases, nowMs), node };
      });
      const [peers, policies] = [ofKind<FederationPeer>("FederationPeer"), ofKind<SyncPolicy>("SyncPolicy")];
      return { context, members, peers, policies };
    }),
  );
}

export const outdatedReason = ({ status }: KubeObject): string => (status === undefined ? "NoStatus" : "Outdated");

function stateOf(
  node: Member["node"],
  leases: Reading["leases"],
  nowMs: number,
): Pick<MapArchive, "state" | "reason" | "peers"> {
  if (isOutdated(node)) return { state: "Unknown", reason: outdatedReason(node) };
  if (operatorState(node, leases, nowMs) !== "running") return { state: "Unknown", reason: "NoOperator" };
  if (node.spec.suspend === true) return { state: "Unknown", reason: "Suspended" };
  if (node.spec.replicas === 0) return { state: "Hibernated" };
  const { status = "Unknown", reason = "Pending" } = conditionOf(node, "Ready") ?? {};
  const { total = 0, ready: reached = 0 } = node.status?.federation?.peers ?? {};
  const reachable = conditionOf(node, "PeersReachable")?.status;
  const peers = reachable === "Unknown" ? {} : { peers: { total, reached, isCutFromSome: reachable === "False" } };
  if (status === "True") return { state: "Ready", ...peers };
  return { state: status === "False" ? "Problem" : "Unknown", reason, ...peers };
}

/** Matches by node id. An archive that is in no context is added as an outside archive when it is first asked for. */
export class Directory {
  readonly #byId = new Map<string, Member>();
  readonly #byNodeID = new Map<string, Member>();
  readonly #outside = new Map<string, MapArchive>();

  constructor(members: readonly Member[]) {
    // Later entries win: a present id over a former one, and a running archive over its stopped twin.
    const ordered = members.toSorted((a, b) => Number(a.state === "Ready") - Number(b.state === "Ready"));
    for (const one of ordered) for (const id of one.node.status?.formerNodeIDs ?? []) this.#byNodeID.set(id, one);
    for (const one of ordered) {
      this.#byId.set(one.id, one);
      if (one.nodeID !== undefined) this.#byNodeID.set(one.nodeID, one);
    }
  }

  get outside(): readonly MapArchive[] {
    return [...this.#outside.values()];
  }

  member(id: string): Member | undefined {
    return this.#byId.get(id);
  }

  ofNodeID(anyCase: string, name = "archive"): MapArchive {
    const nodeID = anyCase.toLowerCase();
    // A peer chooses its own name, so the label also has its id.
    return this.#byNodeID.get(nodeID) ?? this.#outsider(nodeID, `${name} (${nodeID.slice(0, 8)})`, nodeID);
  }

  ofPeer(context: string, { metadata, spec, status }: FederationPeer): MapArchive {
    const name = status?.displayName ?? metadata.name;
    const nodeID = status?.successor?.nodeID ?? spec.nodeID ?? status?.invitation?.nodeID;
    if (nodeID !== undefined) return this.#byNodeID.get(spec.nodeID ?? "") ?? this.ofNodeID(nodeID, name);
    if (spec.url !== undefined) return this.#outsider(spec.url, `${name} (${spec.protocol})`);
    const { namespace = metadata.namespace, name: referenced } = spec.nodeRef ?? metadata;
    const id = `${context}/${namespace}/${referenced}`;
    return (spec.nodeRef && this.member(id)) ?? this.#outsider(id, `${name} (${id})`);
  }

  #outsider(key: string, label: string, nodeID?: string): MapArchive {
    const archive = this.#outside.get(key) ?? { id: `outside/${key}`, label, nodeID, state: "Outside" };
    this.#outside.set(key, archive);
    return archive;
  }
}
