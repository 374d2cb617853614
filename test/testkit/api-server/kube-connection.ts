/** The operator's Kubernetes client, connected to a test's API server or its proxy. */

import { createKubeClient, type KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import { NO_KUBE_METRICS } from "@archivestream/kube-runtime/client/metrics.ts";
import type { ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { createTransport } from "@archivestream/kube-runtime/client/transport.ts";
import { OPEN_FENCE, type WriteFence } from "@archivestream/kube-runtime/client/write-fence.ts";

export interface KubeConnection extends AsyncDisposable {
  readonly client: KubeClient;
}

export const CONFIG_MAPS: ResourceType = {
  group: "",
  version: "v1",
  kind: "ConfigMap",
  plural: "configmaps",
  namespaced: true,
};

export const NAMESPACES: ResourceType = {
  group: "",
  version: "v1",
  kind: "Namespace",
  plural: "namespaces",
  namespaced: false,
};

export function connectTo(url: string, fence: WriteFence = OPEN_FENCE): KubeConnection {
  const transport = createTransport({
    credentials: { load: async () => ({ server: url, tls: {} }) },
    userAgent: "archive-operator-test",
    fence,
    metrics: NO_KUBE_METRICS,
    clock: systemClock,
  });
  return { client: createKubeClient(transport), [Symbol.asyncDispose]: () => transport.close() };
}
