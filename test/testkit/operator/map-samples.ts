/** Objects with statuses, as `kubectl archive map` reads them. */
import { hash } from "node:crypto";
import type { KubeObject } from "../../../kubectl/src/cluster.ts";
import type { Reading } from "../../../kubectl/src/map/archives.ts";

export const NOW_MS = Date.parse("2027-01-01T00:00:00Z");
const LEASE = { renewTime: new Date(NOW_MS).toISOString(), leaseDurationSeconds: 15 };

export const nodeIdOf = (name: string): string => hash("sha256", name);

export function object(kind: string, name: string, spec: object, status: object): KubeObject {
  const metadata = { name, namespace: "archives", generation: 1, labels: { name } };
  return { kind, metadata, spec: { ...spec }, status: { observedGeneration: 1, ...status } };
}

export function archive(name: string, total: number, ready: number, status: object = {}): KubeObject {
  const lacking = { status: "False", reason: ready === 0 ? "NoneReachable" : "SomeUnreachable" };
  const reachable = total === ready ? { status: "True", reason: "AllReachable" } : lacking;
  const conditions = [
    { type: "Ready", status: "True", reason: "Ready" },
    { type: "PeersReachable", ...reachable, message: `${ready} of ${total} peers respond` },
  ];
  const federation = { peers: { total, ready } };
  return object("ArchiveNode", name, {}, { nodeID: nodeIdOf(name), federation, conditions, ...status });
}

export function peer(name: string, matched: number, connected: number, spec: object = {}, status: object = {}) {
  const failed = { status: "False", reason: "DialFailed", message: `${name}.example.org:8443 does not respond` };
  const conditions = [{ type: "Reachable", ...(connected > 0 ? { status: "True", reason: "Connected" } : failed) }];
  const observed = { admission: "Approved", nodes: { matched, connected }, conditions, ...status };
  return object("FederationPeer", name, { nodeID: nodeIdOf(name), ...spec }, observed);
}

export function mirror(at: string, owner: string, collection: string): KubeObject {
  const spec = { mirror: { name: `${owner}-${collection}`, peerRef: { name: owner }, collection } };
  const targets = [{ node: at, mirror: { state: "Following" } }];
  return object("SyncPolicy", `${at}-${owner}`, spec, {
    targets,
    mirror: { owner: { peer: owner, nodeID: nodeIdOf(owner) } },
  });
}

export function context(name: string, objects: readonly KubeObject[]): Reading {
  return { name, objects, leases: [object("Lease", "archive-operator", LEASE, {})] };
}

/** All archives peer with each other. Each has a collection, and mirrors that of one in the other cluster. */
export function twoClusters(north: readonly string[], south: readonly string[], isCut: boolean): readonly Reading[] {
  const cluster = (name: string, own: readonly string[], others: readonly string[]) => {
    const total = own.length - 1 + others.length;
    const collections = [{ name: "web", state: "Enough", safety: "safe", fewestCopies: 2 }];
    return context(name, [
      ...own.map((one) => archive(one, total, isCut ? own.length - 1 : total, { collections })),
      ...own.map((one) => peer(one, own.length - 1, own.length - 1)),
      ...others.map((one) => peer(one, own.length, isCut ? 0 : own.length)),
      ...own.map((one, at) => mirror(one, others[at] ?? "", "web")),
    ]);
  };
  return [cluster("north", north, south), cluster("south", south, north)];
}
