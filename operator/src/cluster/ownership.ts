/**
 * Sets and checks the labels and owner reference that mark an object as belonging to an ArchiveNode. None of the
 * ArchiveNode's own metadata is copied. Pure.
 */
import { API_VERSION, FIELD_MANAGERS, LABEL_VALUES, LABELS } from "@archivestream/crds";
import type { OwnerReference } from "@archivestream/kube-runtime/client/objects.ts";

/** Options of a merge patch by the ArchiveNode controller. */
export const MERGE_PATCH = { contentType: "application/merge-patch+json", fieldManager: FIELD_MANAGERS.node } as const;

/** An object to apply: exactly the fields this operator owns. */
export interface Child {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ChildMetadata;
  readonly [field: string]: unknown;
}

export interface ChildMetadata {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly OwnerReference[];
}

/** Identifies the owning ArchiveNode. */
interface Owner {
  readonly name: string;
  readonly uid: string;
}

/** The labels by which Services, StatefulSet and policies find the pods. Immutable once a StatefulSet exists. */
export function podSelector(node: string): Readonly<Record<string, string>> {
  return { [LABELS.appName]: LABEL_VALUES.appName, [LABELS.node]: node };
}

/**
 * App name of browser pods. It differs from that of archive pods, so the archive's Services and policies do not select
 * them.
 */
export const BROWSER_APP = "archive-browser";

export function browserPodSelector(node: string): Readonly<Record<string, string>> {
  return { [LABELS.appName]: BROWSER_APP, [LABELS.appInstance]: node };
}

/**
 * `app.kubernetes.io/instance` is left out on purpose: Argo CD uses it to track what it may prune, and an Application
 * is often named like the archive in it.
 */
export function childLabels(node: string): Readonly<Record<string, string>> {
  return {
    ...podSelector(node),
    [LABELS.appManagedBy]: LABEL_VALUES.appManagedBy,
    [LABELS.appPartOf]: LABEL_VALUES.appPartOf,
  };
}

/** @param controller - false for an object that several ArchiveNodes own together */
export function ownerReference({ name, uid }: Owner, controller = true): OwnerReference {
  return { apiVersion: API_VERSION, kind: "ArchiveNode", name, uid, controller, blockOwnerDeletion: true };
}

export function childMetadata(node: Owner & { readonly namespace: string }, name: string): ChildMetadata {
  return { name, namespace: node.namespace, labels: childLabels(node.name), ownerReferences: [ownerReference(node)] };
}

interface OwnedMetadata {
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly ownerReferences?: readonly Pick<OwnerReference, "uid" | "controller">[] | undefined;
}

/** @param owner - UID; undefined owns nothing */
export function isOwnedBy({ ownerReferences = [] }: OwnedMetadata, owner: string | undefined): boolean {
  return ownerReferences.some(({ uid }) => uid === owner);
}

/**
 * Whether a child has our labels but no owner, so that only this node can adopt it. Objects restored by a backup tool
 * are in this state.
 *
 * @param labels - the labels that the operator sets on the child; they identify the node
 */
export function isOrphan(live: OwnedMetadata, labels: Readonly<Record<string, string>>): boolean {
  if (live.ownerReferences?.some(({ controller }) => controller === true) === true) return false;
  return Object.entries(labels).every(([label, value]) => live.labels?.[label] === value);
}
