/** The pods that the operator polls, and their desired documents. Pure. */
import { type ArchiveNode, LABELS } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import { podHost } from "../../cluster/names.ts";
import type { PodObject } from "../../cluster/workload-objects.ts";
import { primaryPod, primaryRecord } from "../../model/primary-record.ts";
import type { IssuedSettings } from "../issued-documents.ts";
import type { AdminTarget } from "./client.ts";

export interface PolledPod extends AdminTarget {
  /** `namespace/name` of the ArchiveNode. */
  readonly node: string;
  readonly podName: string;
  /** The primary ingests files and communicates with peers. The others are read replicas. */
  readonly isPrimary: boolean;
  readonly uid: string;
  /** As reported by the kubelet. A pod that becomes ready is polled immediately, regardless of earlier failures. */
  readonly ready: boolean;
  /** A terminating pod does not count as ready. It is polled because it may take part in a switchover. */
  readonly isTerminating?: true;
  /** Identifies the last step of a promotion, or the termination of the primary that may begin one. */
  readonly promotion?: { readonly step: string; readonly isUnderWay: boolean };
  /** Node id of the identity in its Secrets, once known. The pod uses it when the kubelet has updated the mount. */
  readonly nodeID: string | undefined;
  /** The desired documents. They are pushed to a pod with a lower sequence. */
  readonly documents: WantedDocuments | undefined;
  /** Pushed in the same way. */
  readonly settings?: IssuedSettings | undefined;
  /** The pod gets the trust document only through its volume, which takes up to two minutes. */
  readonly takesTrustFromVolume?: true;
}

interface WantedDocuments {
  readonly trust: { readonly sequence: number; readonly text: string };
  readonly federation: { readonly sequence: number; readonly text: string };
}

/** Those pods of a node that have an address. */
export function polledPods(
  owner: ArchiveNode,
  pods: readonly PodObject[],
  { port, nodeID, documents, settings }: Pick<PolledPod, "port" | "nodeID" | "documents" | "settings">,
): readonly PolledPod[] {
  const { namespace, name: node, annotations } = owner.metadata;
  const record = primaryRecord(annotations);
  const primary = primaryPod({ name: node, primary: record });
  const leaving = pods.find(({ metadata }) => metadata.name === primary && metadata.deletionTimestamp !== undefined);
  const promotion = {
    step: [record.term, record.state, leaving?.metadata.uid].join(),
    isUnderWay: record.state !== "Active" || leaving !== undefined,
  };
  return pods.flatMap(({ metadata: { name, uid, labels, deletionTimestamp }, status }) => {
    if (labels?.[LABELS.node] !== node) return [];
    if (uid === undefined || status?.podIP === undefined) return [];
    return {
      pod: `${namespace}/${name}`,
      podName: name,
      isPrimary: name === primary,
      node: keyText(owner.metadata),
      uid,
      ready: status.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false,
      ...(deletionTimestamp === undefined ? {} : { ready: false, isTerminating: true as const }),
      ...(pods.length > 1 ? { promotion } : {}),
      address: status.podIP,
      port,
      serverName: podHost(node, name, namespace),
      documents,
      settings,
      nodeID,
      ...(owner.spec.trust?.revocation?.push === "Disabled" ? { takesTrustFromVolume: true as const } : {}),
    };
  });
}
