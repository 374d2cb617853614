/** Optional third-party CRDs, without their schemas: those of the Prometheus operator and of cert-manager. */
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { put } from "../operator/operator-installation.ts";
import { waitUntil } from "../wait-until.ts";

/** An operator checks about once a minute whether a missing kind has been installed. */
export const KIND_CHECK_MS = 70_000;
const SERVED = { deadlineMs: 60_000 };

export const SERVICE_MONITOR_KIND = kind("monitoring.coreos.com", "ServiceMonitor");
export const CERTIFICATE_KIND = kind("cert-manager.io", "Certificate");

function kind(group: string, name: string) {
  const singular = name.toLowerCase();
  const plural = `${singular}s`;
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: "Namespaced",
      names: { kind: name, listKind: `${name}List`, plural, singular },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
        },
      ],
    },
  };
}

interface KindDefinition extends KubeObject {
  readonly spec: {
    readonly group: string;
    readonly names: { readonly plural: string };
    readonly versions: readonly { readonly name: string; readonly served: boolean }[];
  };
}

/** Installs CRDs and waits until the API server serves them; idempotent. */
export async function installKinds(client: KubeClient, signal: AbortSignal, ...kinds: readonly KubeObject[]) {
  for (const kind of kinds) {
    // A busy API server may close the connection without a response.
    const isInstalled = () => put(client, kind, signal).then(() => true);
    await waitUntil(`${kind.metadata.name} to be installed`, isInstalled, SERVED);
  }
  for (const { spec } of kinds as readonly KindDefinition[]) {
    const version = spec.versions.find(({ served }) => served)?.name ?? "";
    const path = `/apis/${spec.group}/${version}/${spec.names.plural}`;
    const isServed = async () => (await client.request({ method: "GET", path }, signal)) !== undefined;
    await waitUntil(`${spec.names.plural} to be served`, isServed, SERVED);
  }
}
