/**
 * Gives the Services of type LoadBalancer in a kind cluster their addresses, as MetalLB does. kube-proxy then forwards these
 * addresses, and a route on the machine of another cluster leads to them.
 */
import { setTimeout as pause } from "node:timers/promises";
import { type E2eCluster, kubectl } from "./e2e-cluster.ts";

const PENDING = `jsonpath={range .items[?(@.spec.type=="LoadBalancer")]}{.metadata.namespace} {.metadata.name} {.status.loadBalancer.ingress[0].ip}{"\\n"}{end}`;

/** @param addressOf - of the one such Service in a namespace */
export function assignAddresses(cluster: E2eCluster, addressOf: (namespace: string) => string): AsyncDisposable {
  const stop = new AbortController();
  const assign = async () => {
    for (const line of (await kubectl(cluster, ["get", "services", "-A", "-o", PENDING])).split("\n")) {
      const [namespace = "", name, address] = line.trim().split(" ");
      if (name === undefined || address !== undefined) continue;
      const status = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: addressOf(namespace) }] } } });
      await kubectl(cluster, [
        "patch",
        "service",
        name,
        "-n",
        namespace,
        "--subresource=status",
        "--type=merge",
        "-p",
        status,
      ]);
    }
  };
  const running = (async () => {
    while (!stop.signal.aborted) {
      await assign().catch((error: unknown) => console.warn(error));
      await pause(3_000);
    }
  })();
  return {
    [Symbol.asyncDispose]: () => {
      stop.abort();
      return running;
    },
  };
}
