/** The files that a pod mounts from Secrets and ConfigMaps. Pure. */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { PodSimulatorReader } from "../../testkit/operator/pod-mounts.ts";

interface Source {
  readonly name?: string;
  readonly secretName?: string;
  readonly items?: readonly { readonly key: string; readonly path: string }[];
  readonly optional?: boolean;
}

interface Sources {
  readonly secret?: Source;
  readonly configMap?: Source;
}

interface Volume extends Sources {
  readonly name: string;
  readonly projected?: { readonly sources: readonly Sources[] };
  readonly persistentVolumeClaim?: { readonly claimName: string };
}

export interface Container {
  readonly name: string;
  readonly command: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

export interface Pod extends KubeObject {
  readonly spec: {
    readonly hostname?: string;
    readonly subdomain?: string;
    readonly containers: readonly [Container];
    readonly volumes: readonly Volume[];
  };
  readonly status?: { readonly podIP?: string };
}

type DataObject = KubeObject & { readonly data?: Readonly<Record<string, string>> };
type Files = readonly (readonly [path: string, content: Buffer])[];

/** @returns contents by path in the container; `undefined` while a required Secret or ConfigMap is missing */
export function mountedFiles(reader: PodSimulatorReader, pod: Pod): Files | undefined {
  const { namespace = "" } = pod.metadata;
  const filesOf = (kind: "Secret" | "ConfigMap", source: Source | undefined, folder: string): Files | undefined => {
    if (source === undefined) return [];
    const name = source.secretName ?? source.name ?? "";
    const { data } = reader.get<DataObject>(kind, { namespace, name }) ?? {};
    if (data === undefined) return source.optional === true ? [] : undefined;
    const items = source.items ?? Object.keys(data).map((key) => ({ key, path: key }));
    const encoding = kind === "Secret" ? "base64" : "utf8";
    const present = items.filter(({ key }) => key in data);
    return present.map(({ key, path }) => [`${folder}/${path}`, Buffer.from(data[key] ?? "", encoding)]);
  };
  const found = pod.spec.containers[0].volumeMounts.flatMap(({ name, mountPath }) => {
    const volume = pod.spec.volumes.find((one) => one.name === name) ?? { name };
    return (volume.projected?.sources ?? [volume]).flatMap(({ secret, configMap }) => [
      filesOf("Secret", secret, mountPath),
      filesOf("ConfigMap", configMap, mountPath),
    ]);
  });
  return found.includes(undefined) ? undefined : found.flatMap((files) => files ?? []);
}
