/** Describes the pod that runs a command of `archive-node` on one volume of a stopped archive. Pure. */
import { API_VERSION, GROUP, LABELS } from "@archivestream/crds";
import type { KubeObject } from "../cluster.ts";

export const CONTAINER = "archive-node";
export const COMPONENT = "rebuild";
/**
 * The annotation on a rebuild pod that says during which stop of the archive it was created (see `stopId`). The result of a pod
 * from an earlier stop is ignored, because the archive has run and used the volume since.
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

/**
 * An id for one period in which the archive is stopped. It contains the generation of the archive's StatefulSet, which rises
 * each time that the StatefulSet is scaled up or down, so the next stop has another id.
 */
export const stopId = ({ metadata }: KubeObject): string => `${metadata.uid}/${metadata.generation}`;
export const claimName = (member: string): string => `data-${member}`;
export const podName = ({ member, step }: VolumeTask): string => `${member}-${step}`;

/**
 * Returns the manifest of a pod that runs one task on a volume. It is based on the archive's own pod template, so the command
 * has the same image, user, mounts, credentials and scheduling rules as the archive.
 */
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
      // Name the ArchiveNode as the pod's controller. A pod without one would block `kubectl drain`, and the GitOps tool Argo
      // CD would delete it.
      ownerReferences: [{ apiVersion: API_VERSION, kind: archive.kind, name, uid, controller: true }],
    },
    spec: {
      ...spec,
      restartPolicy: "Never",
      // The pod is killed almost at once, because the commands ignore SIGTERM and are safe to repeat.
      terminationGracePeriodSeconds: 1,
      // The pod has the archive's labels, so that the archive's NetworkPolicy applies to it. But Services select pods by labels
      // too. Nobody ever sets this condition, so the pod never becomes ready, and gets no requests.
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
