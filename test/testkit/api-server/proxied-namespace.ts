/** One test's setup on a shared API server: a fresh namespace, a fault-injecting proxy, and a client that bypasses it. */
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { WriteFence } from "@archivestream/kube-runtime/client/write-fence.ts";
import type { ApiServer } from "./api-server.ts";
import { type ApiServerProxy, startApiServerProxy } from "./api-server-proxy.ts";
import { CONFIG_MAPS, connectTo, NAMESPACES } from "./kube-connection.ts";

const REMOVAL_MS = 10_000;

export interface ConfigMap extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

export interface ProxiedNamespace extends AsyncDisposable {
  readonly namespace: string;
  /** The proxy that the code under test uses. */
  readonly proxy: ApiServerProxy;
  readonly client: KubeClient;
  /** Bypasses that proxy, so that the test's own requests are neither disturbed nor counted. */
  readonly past: KubeClient;
  /** Aborts every request of the test after two minutes. */
  readonly signal: AbortSignal;
  /** Another proxy and client, to simulate another process. */
  another(fence?: WriteFence): Promise<{ readonly proxy: ApiServerProxy; readonly client: KubeClient }>;
  configMap(name: string): Promise<ConfigMap | undefined>;
  /** Patches a ConfigMap as another client, bypassing the proxy. */
  edit(name: string, patch: object): Promise<ConfigMap>;
}

export async function proxiedNamespace(server: ApiServer, fence?: WriteFence): Promise<ProxiedNamespace> {
  const stack = new AsyncDisposableStack();
  const another = async (ownFence?: WriteFence) => {
    const proxy = stack.use(await startApiServerProxy(server));
    return { proxy, client: stack.use(connectTo(proxy.url, ownFence)).client };
  };
  const { proxy, client } = await another(fence);
  const { client: past } = await another();
  const signal = AbortSignal.timeout(120_000);
  const namespace = `test-${crypto.randomUUID().slice(0, 8)}`;
  const body = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } };
  const { metadata } = await past.create(NAMESPACES, body, signal);
  stack.defer(() => removeNamespace(past, metadata));
  const target = (name: string) => ({ resource: CONFIG_MAPS, key: { namespace, name } });
  return {
    namespace,
    proxy,
    client,
    past,
    signal,
    another,
    configMap: (name) => past.get<ConfigMap>(CONFIG_MAPS, { namespace, name }, signal),
    edit: (name, patch) =>
      past.patch<ConfigMap>(
        target(name),
        patch,
        { contentType: "application/merge-patch+json", fieldManager: "somebody" },
        signal,
      ),
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

/** Leave nothing behind in an existing cluster. Errors are ignored: they would hide the test's own failure. */
async function removeNamespace(client: KubeClient, { name, uid = "" }: KubeObject["metadata"]): Promise<void> {
  const signal = AbortSignal.timeout(REMOVAL_MS);
  await client.delete({ resource: NAMESPACES, key: { namespace: "", name } }, { uid }, signal).catch(() => undefined);
}
