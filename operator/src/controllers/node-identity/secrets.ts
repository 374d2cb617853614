/** The Secrets of a node's keys as they are created. */
import type { ArchiveNode } from "@archivestream/crds";
import { type Child, childMetadata } from "../../cluster/ownership.ts";
import type { SecretData } from "./identity-key.ts";

interface NewSecret extends Child {
  readonly apiVersion: "v1";
  readonly kind: "Secret";
  readonly type: "Opaque";
  readonly data: SecretData;
}

export function childSecret({ metadata }: ArchiveNode, name: string, data: SecretData): NewSecret {
  return { apiVersion: "v1", kind: "Secret", metadata: childMetadata(metadata, name), type: "Opaque", data };
}

/** Identity and recovery key have no owner, like the volumes; data-retention.ts enforces `retention: Delete`. */
export function retainedSecret(node: ArchiveNode, name: string, data: SecretData): NewSecret {
  const secret = childSecret(node, name, data);
  const { ownerReferences: _owners, ...metadata } = secret.metadata;
  return { ...secret, metadata };
}
