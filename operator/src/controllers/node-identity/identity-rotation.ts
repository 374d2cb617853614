/**
 * Moves a node to a new identity key when `spec.identity.rotation` changes, or reports why its Secret cannot be
 * updated.
 */
import type { ArchiveNode } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { forbiddenMessage } from "../../model/kstatus.ts";
import { encode, IDENTITY_FILES, type Identity, rotateIdentity, type SecretData } from "./identity-key.ts";
import type { IdentitySecretDeps } from "./identity-secret-store.ts";

/**
 * Writes what the rotation changes in the Secret.
 *
 * @returns the Secret after the write, undefined when nothing is due; or why the API server rejects the change. The
 *   node keeps its key then, and works as before.
 */
export async function rotate(
  deps: IdentitySecretDeps,
  node: ArchiveNode,
  { secret, identity }: { readonly secret: SecretObject; readonly identity: Identity },
  signal: AbortSignal,
): Promise<SecretObject | { readonly refusal: string | undefined } | undefined> {
  const change = rotationChange(node, identity, deps.now());
  if (change === undefined) return undefined;
  if (secret.immutable !== true) {
    try {
      return await deps.secrets.replaceData(secret, change, signal);
    } catch (error) {
      if (!(error instanceof KubeError) || (error.code !== "FORBIDDEN" && error.code !== "INVALID")) throw error;
      return refusal(node, secret, forbiddenMessage(error.details.message ?? error.details.reason ?? ""));
    }
  }
  const remedy = "recreate the Secret with the same data and without `immutable: true`";
  return refusal(node, secret, `the Secret is immutable; ${remedy}, or revert spec.identity.rotation`);
}

/** Without a rotation in the spec, only a bookkeeping write failed, which is not worth reporting. */
function refusal({ spec }: ArchiveNode, { metadata }: SecretObject, why: string) {
  if (spec.identity?.rotation === undefined) return { refusal: undefined };
  return { refusal: `the node keeps its identity key, because Secret ${metadata.name} cannot be updated: ${why}` };
}

/**
 * What has to change in the Secret because of `spec.identity.rotation`. A Secret that was restored by hand does not
 * record for which value its key was made. That is assumed to be the value in the spec, so that a restored node keeps
 * its identity. A second move waits until the status shows the first one, because status and peers follow one move at a
 * time.
 */
function rotationChange(node: ArchiveNode, identity: Identity, now: Date): SecretData | undefined {
  const wanted = node.spec.identity?.rotation;
  if (identity.rotation === undefined) return { [IDENTITY_FILES.rotation]: encode(wanted ?? "") };
  if (wanted === undefined || !isRotationDue(node, identity)) return undefined;
  return node.status?.nodeID === identity.nodeID ? rotateIdentity(identity, wanted, now) : undefined;
}

/** Whether the spec asks for another identity key than the Secret has. */
export function isRotationDue({ spec }: ArchiveNode, { rotation }: Identity): boolean {
  const wanted = spec.identity?.rotation;
  return wanted !== undefined && rotation !== undefined && wanted !== rotation;
}
