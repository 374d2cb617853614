/** Watch-based caches for the simulator of kubelet and node program, so that its polling causes no requests. */

import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import type { KubeObject, ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { createReflector } from "@archivestream/kube-runtime/runtime/reflector.ts";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import type { PodSimulatorReader } from "./pod-mounts.ts";

const KINDS = ["PersistentVolumeClaim", "Pod", "Secret", "ConfigMap"] as const;

export interface PodCacheOptions {
  readonly client: KubeClient;
  /** Empty means all. */
  readonly namespaces: readonly string[];
  /** Default: all objects. */
  readonly labelSelector?: string;
}

export interface PodCaches extends AsyncDisposable {
  readonly reader: PodSimulatorReader;
}

export function startPodCaches({ client, namespaces, labelSelector }: PodCacheOptions): PodCaches {
  const stop = new AbortController();
  const scopes = namespaces.length === 0 ? [undefined] : namespaces;
  const reflectors = KINDS.flatMap((kind) =>
    scopes.map((namespace) =>
      createReflector<KubeObject>({
        client,
        resource: RESOURCES[kind],
        clock: systemClock,
        log: SILENT,
        namespace,
        labelSelector,
      }),
    ),
  );
  const watching = reflectors.map((reflector) => reflector.run(stop.signal));
  const cachesOf = (kind: string) =>
    reflectors.filter(({ resource }) => resource.kind === kind).map(({ cache }) => cache);
  return {
    // Each reflector holds objects of the requested kind.
    reader: {
      list: <T extends KubeObject>(kind: string) => {
        const objects: readonly KubeObject[] = cachesOf(kind).flatMap((cache) => cache.list());
        return objects as readonly T[];
      },
      get: <T extends KubeObject>(kind: string, key: ObjectKey) =>
        cachesOf(kind)
          .map((cache) => cache.get(key))
          .find((object) => object !== undefined) as T | undefined,
    },
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await Promise.all(watching);
    },
  };
}
