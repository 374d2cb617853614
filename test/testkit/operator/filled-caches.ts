/**
 * Fills the operator's caches with ArchiveNodes and their children, through the real reflectors. As a program, it prints the
 * bytes that each ArchiveNode costs: in the process of the tests, other files free memory during the measurement.
 */
import { randomUUID } from "node:crypto";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import type { KubeObject, ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import type { WatchEvent } from "@archivestream/kube-runtime/client/watch-stream.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { type Caches, createCaches } from "../../../operator/src/cluster/caches.ts";
import type { Child } from "../../../operator/src/cluster/ownership.ts";
import { DocumentIssuer } from "../../../operator/src/controllers/archive-node/documents.ts";
import { effectiveNode } from "../../../operator/src/controllers/archive-node/effective.ts";
import { plan } from "../../../operator/src/controllers/archive-node/plan.ts";
import { archiveNodeStatus } from "../../../operator/src/controllers/archive-node/status/status.ts";
import { waitUntil } from "../wait-until.ts";
import { archiveNode } from "./archive-node-builder.ts";
import { NEW_NODE_FACTS, SETTINGS } from "./archive-node-status.ts";

export const NODES = 1_000;
const CREATED = "2026-11-24T00:00:00Z";
const NOW = new Date(CREATED);

type Loose = Readonly<Record<string, unknown>> & { readonly metadata: Readonly<Record<string, unknown>> };

/** As the server would send it: with what it adds, and field managers. */
function stored(object: object, changes: Readonly<Record<string, unknown>> = {}): string {
  const { metadata, ...rest } = object as Loose;
  const added = { uid: randomUUID(), resourceVersion: randomUUID(), generation: 1, creationTimestamp: CREATED };
  const managedFields = [{ manager: "archivestream-node", fieldsV1: { "f:spec": { "f:a": {}, "f:b": {} } } }];
  return JSON.stringify({ ...rest, ...changes, metadata: { ...metadata, ...added, managedFields } });
}

/** The pod that the StatefulSet controller and the kubelet make of it. */
function podOf({ metadata, spec }: Child): string {
  const { template } = spec as { readonly template: { readonly spec: object } };
  const conditions = ["PodScheduled", "Initialized", "ContainersReady", "Ready"].map((type) => ({
    type,
    status: "True",
    lastTransitionTime: CREATED,
  }));
  const status = { phase: "Running", podIP: "198.18.0.1", conditions };
  const named = { ...metadata, name: `${metadata.name}-0` };
  return stored({ apiVersion: "v1", kind: "Pod", metadata: named, spec: { ...template.spec, nodeName: "m1" }, status });
}

/** One ArchiveNode with all its children, by kind. */
function family(index: number): ReadonlyMap<string, readonly string[]> {
  const object = archiveNode({ name: `node-${index}`, uid: randomUUID() });
  const node = effectiveNode(object, SETTINGS);
  const documents = new DocumentIssuer().issue({
    node,
    stored: { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
    createdAt: CREATED,
    now: NOW,
  });
  const { apply, pods, growth } = plan({ node, observed: NEW_NODE_FACTS, documents, settings: SETTINGS });
  const input = { node, observed: NEW_NODE_FACTS, documents, growth, blocked: undefined, now: NOW };
  const texts = new Map<string, string[]>();
  const add = (kind: string, text: string) => texts.set(kind, [...(texts.get(kind) ?? []), text]);
  add("ArchiveNode", stored(object, { status: archiveNodeStatus(object, input) }));
  for (const child of pods === undefined ? apply : [...apply, pods])
    for (const [kind, text] of served(child)) add(kind, text);
  return texts;
}

/** A child as its watch shows it, and what others make beside or of it. */
function served(child: Child): readonly (readonly [kind: string, text: string])[] {
  const { apiVersion, kind, metadata } = child;
  const isWhole = kind !== "Secret" && kind !== "ConfigMap";
  const own = [kind, stored(isWhole ? child : { apiVersion, kind, metadata })] as const;
  if (kind === "StatefulSet") return [own, ["Pod", podOf(child)]];
  if (kind !== "Secret") return [own];
  const keys = ["identity", "recovery", "keys", "admin-tls", "access"].map((name) =>
    stored({ apiVersion, kind, metadata: { ...metadata, name: `${metadata.name}-${name}` } }),
  );
  return [own, ...keys.map((text) => [kind, text] as const)];
}

/** A server that has these objects and then falls silent. */
function serverWith(families: readonly ReadonlyMap<string, readonly string[]>[]): Pick<KubeClient, "watch"> {
  return {
    watch: async <T extends KubeObject>({ kind }: ResourceType, _options: object, signal: AbortSignal) =>
      (async function* (): AsyncGenerator<WatchEvent<T>> {
        for (const one of families)
          for (const text of one.get(kind) ?? []) yield { type: "ADDED", object: JSON.parse(text) as T };
        yield { type: "BOOKMARK", resourceVersion: "1", initialEventsEnd: true };
        await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
      })(),
  };
}

function heapUsed(): number {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  collect();
  collect();
  return getHeapStatistics().used_heap_size;
}

export function emptyCaches(): Caches {
  const families = Array.from({ length: NODES }, (_, index) => family(index));
  const client = serverWith(families) as KubeClient; // reflectors only watch
  return createCaches({ client, clock: systemClock, log: SILENT, namespaces: [] });
}

export async function fill({ reflectors }: Caches, signal: AbortSignal): Promise<void> {
  for (const reflector of reflectors) void reflector.run(signal); // never rejects
  const isFull = () => reflectors.every((reflector) => reflector.cache.hasSynced);
  await waitUntil("all caches to be filled", isFull, { deadlineMs: 60_000 });
}

if (import.meta.main) {
  const stop = new AbortController();
  const caches = emptyCaches();
  const before = heapUsed();
  await fill(caches, stop.signal);
  process.stdout.write(`${(heapUsed() - before) / caches.archiveNodes.list().length}\n`);
  stop.abort();
}
