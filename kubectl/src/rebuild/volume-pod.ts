/** Describes the pod that runs a command of `archive-node` on one volume of a stopped archive. Pure. */
import { API_VERSION, GROUP, LABELS } from "@archivestream/crds";
import type { KubeObject } from "../cluster.ts";

export const CONTAINER = "archive-node";
export const COMPONENT = "rebuild";
/**
 * Records on a pod during which stop of the archive it ran. The result of a pod from an earlier stop is ignored, because
 * the archive has used the volume since.
 */
export const STOP_ANNOTATION = `${GROUP}/stop`;

export interface StoppedArchive {
  readonly archive: KubeObject;
  readonly statefulSet: KubeObject;
}

export interface VolumeTask {
  /** The archive's pod to which the volume belongs. */
  readonly member: string;
  readonly step: "rebuild" | "review" | "accept";
  readonly args: readonly string[];
}

interface Template {
  readonly metadata: Pick<KubeObject["metadata"], "labels" | "annotations">;
  readonly spec: {
    readonly containers: readonly Readonly<Record<string, unknown>>[];
    readonly volumes: readonly object[];
  };
}

/** Identifies one stop of the archive by its StatefulSet, whose generation rises with each start or stop of the pods. */
export const stopId = ({ metadata }: KubeObject): string => `${metadata.uid}/${metadata.generation}`;
export const claimName = (member: string): string => `data-${member}`;
export const podName = ({ member, step }: VolumeTask): string => `${member}-${step}`;

/** Copies the archive's pod template, so the command has the same image, user, mounts, credentials and placement. */
export function volumePod({ archive, statefulSet }: StoppedArchive, task: VolumeTask) {
  const { metadata, spec } = (statefulSet.spec as { readonly template: Template }).template;
  const { [LABELS.appManagedBy]: _operator, ...labels } = metadata.labels ?? {};
  const { name, uid } = archive.metadata;
  const serving = ["ports", "startupProbe", "livenessProbe", "readinessProbe", "lifecycle"];
  const container = Object.entries(spec.containers.find((one) => one["name"] === CONTAINER) ?? {});
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: podName(task),
      labels: { ...labels, [LABELS.appComponent]: COMPONENT },
      annotations: { ...metadata.annotations, [STOP_ANNOTATION]: stopId(statefulSet) },
      // A pod without a controller would block a drain, and Argo CD would prune it.
      ownerReferences: [{ apiVersion: API_VERSION, kind: archive.kind, name, uid, controller: true }],
    },
    spec: {
      ...spec,
      restartPolicy: "Never",
      // The pod is killed almost at once, because the commands ignore SIGTERM and are safe to repeat.
      terminationGracePeriodSeconds: 1,
      // The pod needs the archive's labels for its NetworkPolicy. This gate never opens, so Services send it no requests.
      readinessGates: [{ conditionType: `${GROUP}/serves` }],
      containers: [
        {
          ...Object.fromEntries(container.filter(([field]) => !serving.includes(field))),
          command: ["node", "/app/node/src/main.ts"],
          args: task.args,
        },
      ],
      volumes: [...spec.volumes, { name: "data", persistentVolumeClaim: { claimName: claimName(task.member) } }],
    },
  };
}
