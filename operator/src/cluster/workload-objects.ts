/** The fields of StatefulSets, claims and pods that the operator reads. */
import type { KubeObject, ObjectMeta } from "@archivestream/kube-runtime/client/objects.ts";
import { CONFIG_VOLUME, SETTINGS_VOLUME } from "./names.ts";

export interface StatefulSetObject extends KubeObject {
  readonly spec: {
    readonly replicas?: number;
    readonly updateStrategy?: { readonly type?: string; readonly rollingUpdate?: { readonly partition?: number } };
    readonly template?: {
      readonly metadata?: Pick<ObjectMeta, "annotations">;
      readonly spec?: {
        readonly containers?: readonly { readonly image?: string }[];
        readonly volumes?: readonly PodVolumeObject[];
      };
    };
    readonly volumeClaimTemplates?: readonly ClaimTemplateObject[];
  };
  readonly status?: {
    readonly observedGeneration?: number;
    readonly replicas?: number;
    readonly readyReplicas?: number;
    readonly updatedReplicas?: number;
    readonly updateRevision?: string;
    readonly currentRevision?: string;
  };
}

interface PodVolumeObject {
  readonly name: string;
  readonly secret?: { readonly secretName: string; readonly items?: readonly { readonly key: string }[] };
}

/** Whether it is the spec of an archive's pod that gets no settings document. Only earlier operators wrote those. */
export function readsEntriesFromFile({ volumes = [] }: { readonly volumes?: readonly PodVolumeObject[] }): boolean {
  const has = (name: string) => volumes.some((volume) => volume.name === name);
  return has(CONFIG_VOLUME) && !has(SETTINGS_VOLUME);
}

export interface ClaimObject extends KubeObject {
  readonly spec: ClaimSpec & { readonly volumeName?: string };
  readonly status?: { readonly phase?: string; readonly capacity?: { readonly storage?: string } };
}

export interface PodObject extends KubeObject {
  /** The cache keeps no volumes, and sets `readsEntriesFromFile` in their place. */
  readonly spec?: {
    readonly nodeName?: string;
    readonly volumes?: readonly PodVolumeObject[];
    readonly readsEntriesFromFile?: true;
  };
  readonly status?: PodStatus & { readonly podIP?: string; readonly phase?: string };
}

export interface ClaimTemplateObject {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: ClaimSpec;
}

interface ClaimSpec {
  readonly accessModes?: readonly string[];
  readonly storageClassName?: string;
  readonly resources?: { readonly requests?: { readonly storage?: string } };
}

export interface PodStatus {
  /** RFC 3339: when the kubelet accepted the pod. */
  readonly startTime?: string;
  readonly conditions?: readonly PodCondition[];
  /** Of sidecars. */
  readonly initContainerStatuses?: readonly ContainerStatus[];
  readonly containerStatuses?: readonly ContainerStatus[];
}

interface PodCondition {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  /** RFC 3339. */
  readonly lastTransitionTime?: string;
}

export interface ContainerStatus {
  readonly name?: string;
  readonly image?: string;
  readonly restartCount?: number;
  readonly state?: {
    readonly waiting?: { readonly reason?: string; readonly message?: string };
    readonly running?: { readonly startedAt?: string };
  };
  readonly lastState?: { readonly terminated?: Terminated };
}

interface Terminated {
  readonly reason?: string;
  readonly exitCode?: number;
  /** The tail of the container's log. */
  readonly message?: string;
}
