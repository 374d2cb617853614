/** The configuration from which Kustomize learns which fields of our kinds name other objects. Pure and deterministic. */
import type { KindDefinition } from "./kind.ts";
import { API_VERSION } from "./labels.ts";
import { type JsonSchema, walk } from "./schema/json-schema.ts";

const [GROUP = ""] = API_VERSION.split("/");

interface Target {
  /** Absent: the core group. */
  readonly group?: string;
  readonly kind: string;
  /** Matches the paths of the fields that name it. A test checks that every name of an object in the schemas has one. */
  readonly paths: RegExp;
}

/**
 * Groups and collections are missing on purpose: fields have their names in the archive, which need not be those of
 * their objects.
 */
const TARGETS: readonly Target[] = [
  {
    kind: "Secret",
    paths:
      /\/(((secret|secretKey|credentials|ca|caBundle|url|allowList|destination|backup|invitation)Refs?|pullSecrets|additionalCAs)\/name|secretName)$/,
  },
  { kind: "ConfigMap", paths: /\/(seedsRefs?|catalogRef|caBundleRefs|additionalCAs|configMap|configMapKeyRef)\/name$/ },
  { kind: "PersistentVolumeClaim", paths: /\/claimNames?$/ },
  { kind: "ServiceAccount", paths: /\/serviceAccountName$/ },
  { group: GROUP, kind: "ArchiveNode", paths: /\/((nodeRef|nodes|invitedBy)\/name|nodeName|assign\/node)$/ },
  { group: GROUP, kind: "FederationPeer", paths: /\/((peerRef|invite)\/name|allowIn\w+\/peers|assign\/peer)$/ },
  { group: GROUP, kind: "FederationGroup", paths: /\/groupRef\/name$/ },
  { group: "storage.k8s.io", kind: "StorageClass", paths: /\/storage\/className$/ },
  { group: "scheduling.k8s.io", kind: "PriorityClass", paths: /\/priorityClassName$/ },
  { group: "node.k8s.io", kind: "RuntimeClass", paths: /\/runtimeClassName$/ },
  { group: "gateway.networking.k8s.io", kind: "Gateway", paths: /\/parentRefs\/name$/ },
  { group: "cert-manager.io", kind: "Issuer", paths: /\/issuerRef\/name$/ },
  { group: "cert-manager.io", kind: "ClusterIssuer", paths: /\/issuerRef\/name$/ },
];

/** Kustomize enters lists by itself. */
export const kustomizePath = (path: string): string => `spec${path.replaceAll("[]", "").replaceAll(".", "/")}`;

/**
 * Paths end at the name, also if a namespace is beside it. Given the whole reference, Kustomize would write namespaces
 * too, even in a build that renames nothing.
 */
export function nameReferences(kinds: readonly KindDefinition[]) {
  const fields = kinds.flatMap(({ kind, spec }) =>
    walk(spec as JsonSchema)
      .filter(({ schema }) => schema.type === "string")
      .map(({ path }) => ({ group: GROUP, kind, path: kustomizePath(path) })),
  );
  return {
    nameReference: TARGETS.map(({ paths, ...target }) => ({
      ...target,
      ...(target.group === undefined && { version: "v1" }),
      fieldSpecs: fields.filter(({ path }) => paths.test(path)),
    })),
  };
}
