/** The resource metrics API for simulated pods, which have no kubelet that metrics-server could ask. */
import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { createAuthority } from "../api-server/certificates.ts";

const GROUP = "metrics.k8s.io";
const VERSION = "v1beta1";
const API = `${GROUP}/${VERSION}`;

export interface PodUsage {
  readonly metadata: { readonly name: string };
  readonly containers: readonly { readonly name: string; readonly usage: { readonly cpu: string } }[];
}

interface MetricsApi extends AsyncDisposable {
  /** Apply them to register it with an API server on this machine. */
  readonly manifests: readonly object[];
}

export async function metricsApi(
  namespace: string,
  usageOf: (selector: string) => Promise<readonly PodUsage[]>,
): Promise<MetricsApi> {
  const respond = async ({ pathname, searchParams }: URL): Promise<object | undefined> => {
    if (pathname === `/apis/${API}`) {
      const resources = [{ name: "pods", singularName: "", namespaced: true, kind: "PodMetrics", verbs: ["list"] }];
      return { apiVersion: "v1", kind: "APIResourceList", groupVersion: API, resources };
    }
    if (!pathname.endsWith("/pods")) return undefined;
    const pods = await usageOf(searchParams.get("labelSelector") ?? "");
    const items = pods.map((pod) => ({ ...pod, timestamp: new Date().toISOString(), window: "1s" }));
    return { apiVersion: API, kind: "PodMetricsList", items };
  };
  const server = createServer(await (await createAuthority()).issueServer("metrics"), (request, response) => {
    respond(new URL(request.url ?? "", "https://localhost")).then(
      (body) => response.writeHead(body ? 200 : 404, { "content-type": "application/json" }).end(JSON.stringify(body)),
      () => response.writeHead(500).end(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const metadata = { name: "metrics", namespace };
  const service = { ...metadata, port: (server.address() as AddressInfo).port };
  return {
    manifests: [
      { apiVersion: "v1", kind: "Service", metadata, spec: { type: "ExternalName", externalName: "localhost" } },
      {
        apiVersion: "apiregistration.k8s.io/v1",
        kind: "APIService",
        metadata: { name: `${VERSION}.${GROUP}` },
        spec: {
          group: GROUP,
          version: VERSION,
          service,
          insecureSkipTLSVerify: true,
          groupPriorityMinimum: 100,
          versionPriority: 100,
        },
      },
    ],
    [Symbol.asyncDispose]: async () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
