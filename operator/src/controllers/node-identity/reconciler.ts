/**
 * Maintains the four Secrets with a node's keys: identity, service keys, admin TLS, access token.
 *
 * They are created only with create requests, so that nothing is overwritten, and renewed with a patch conditional on
 * the version read. A missing or changed identity is reported in the status and is never regenerated.
 */

import { randomBytes } from "node:crypto";
import type { ArchiveNode } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import type { CacheState } from "@archivestream/kube-runtime/client/last-responses.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { awaitAll } from "@archivestream/kube-runtime/runtime/await-all.ts";
import { DONE, type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { KEY_FILES, tokenProblem } from "@archivestream/node/contract";
import type { NamedWatch } from "../../cluster/named-watch.ts";
import { childNames, podHost } from "../../cluster/names.ts";
import type { IdentityFact } from "../../model/facts.ts";
import { forbiddenMessage } from "../../model/kstatus.ts";
import { type EnsureDeps, ensureSecret, SECRET_LAG_MS } from "./ensure-secret.ts";
import { certificateFact, type EnsuredKeys, ensureServiceKeys } from "./ensure-service-keys.ts";
import { IdentityError } from "./errors.ts";
import { decode, encode, formerIdsOf } from "./identity-key.ts";
import { isRotationDue } from "./identity-rotation.ts";
import { ensureIdentity, type FoundIdentity, findIdentity, identitySecretName } from "./identity-secret.ts";
import { adminTlsRenewal, makeAdminTls, type OperatorAuthority } from "./operator-ca.ts";
import { inspectServiceKeys } from "./service-keys.ts";
import { certificateSecretName } from "./user-certificate.ts";

export interface NodeIdentityDeps {
  /** Addresses that a load balancer assigned to the node's Service. The certificate includes them. */
  readonly balancerHosts: (node: ArchiveNode["metadata"]) => readonly string[];
  readonly archiveNodes: { get(key: ObjectKey): ArchiveNode | undefined };
  readonly secrets: SecretStore;
  /** Watch for Secrets without our label. */
  readonly watch: NamedWatch;
  /** The operator's CA; undefined until the leader has created or read it. */
  readonly authority: () => OperatorAuthority | undefined;
  /** Called with the CA that a node has instead of ours. @returns whether another operator keeps it there */
  readonly isManagedByOtherOperator: (
    node: ArchiveNode["metadata"],
    bundle: string,
    ours: OperatorAuthority,
  ) => boolean;
  /** Called when a node was given a certificate of our CA. */
  readonly adminTlsWritten: (node: ArchiveNode["metadata"]) => void;
  /** A node that was deleted meanwhile, or recreated, has another UID or none. */
  readonly putIdentity: (node: ArchiveNode["metadata"], fact: IdentityFact) => void;
  readonly now: () => Date;
}

export type SecretStore = EnsureDeps["secrets"] & {
  forget(key: ObjectKey): void;
};

/** The admin certificate covers every pod of the node and no other names, so scaling needs no new one. */
const ANY_POD = "*";
/** Retry interval for a lost CA, or a Secret that is being created elsewhere. */
const RETRY_MS = 5_000;
/** Permissions and policies change without an event. */
const REFUSED_RECHECK_MS = 60_000;
/** While the watch of a namespace is down, Secrets that users named are read this often. */
const UNWATCHED_RECHECK_MS = 60_000;

/**
 * Recheck interval for a certificate that another operator maintains. Meanwhile the whole namespace is left to that
 * operator.
 */
const OTHER_OPERATOR_RECHECK_MS = 3_600_000;

interface Settled {
  readonly fingerprint: string;
  /** If the clock was set back since then, the due time is not valid any more. */
  readonly sinceMs: number;
  readonly dueMs: number;
  /** Node id of the identity that was found. The identity is rechecked when the status shows another one. */
  readonly nodeID: string | undefined;
}

export function createNodeIdentityReconciler(deps: NodeIdentityDeps): Reconciler {
  /** Nodes whose Secrets were found valid, and until when, by `namespace/name`. */
  const settled = new Map<string, Settled>();
  const forget = (key: ObjectKey) => {
    settled.delete(keyText(key));
    deps.watch.forget(key);
    for (const secret of keySecrets(key)) deps.secrets.forget(secret);
    return DONE;
  };
  return async (key, signal) => {
    const node = deps.archiveNodes.get(key);
    if (node === undefined || node.metadata.deletionTimestamp !== undefined) return forget(key);
    const fingerprint = fingerprintOf(deps, node);
    const nowMs = deps.now().getTime();
    const remainingMs = stillSettledMs(deps, node, { known: settled.get(keyText(key)), fingerprint, nowMs });
    if (remainingMs !== undefined) return requeueAfter(remainingMs);
    settled.delete(keyText(key));
    const { recheckMs, nodeID } = await reconcileOrReport(deps, node, signal);
    if (!areSecretsWatched(deps, node))
      return requeueAfter(Math.min(recheckMs ?? UNWATCHED_RECHECK_MS, UNWATCHED_RECHECK_MS));
    if (recheckMs !== undefined)
      settled.set(keyText(key), { fingerprint, sinceMs: nowMs, dueMs: nowMs + recheckMs, nodeID });
    return requeueAfter(recheckMs);
  };
}

/** @returns milliseconds until it is due; undefined when something must be checked now */
function stillSettledMs(
  deps: NodeIdentityDeps,
  node: ArchiveNode,
  {
    known,
    fingerprint,
    nowMs,
  }: { readonly known: Settled | undefined; readonly fingerprint: string; readonly nowMs: number },
): number | undefined {
  if (known === undefined || known.fingerprint !== fingerprint || !areSecretsWatched(deps, node)) return undefined;
  if (nowMs < known.sinceMs || nowMs >= known.dueMs) return undefined;
  const freshness = freshnessOf(deps, node, known);
  if (freshness === "changed") return undefined;
  return Math.min(known.dueMs - nowMs, freshness === "lagging" ? SECRET_LAG_MS : Infinity);
}

async function reconcileOrReport(deps: NodeIdentityDeps, node: ArchiveNode, signal: AbortSignal): Promise<Reconciled> {
  try {
    return await reconcileKeys(deps, node, signal);
  } catch (error) {
    const blocked = blockedBy(error);
    if (blocked !== undefined) deps.putIdentity(node.metadata, blocked);
    throw error; // errors that need manual intervention are also retried, with back-off
  }
}

function blockedBy(error: unknown): IdentityFact | undefined {
  if (error instanceof KubeError && error.code === "FORBIDDEN") {
    const detail = error.details.message ?? error.details.reason ?? "";
    return { state: "blocked", reason: "Forbidden", message: forbiddenMessage(detail) };
  }
  if (!(error instanceof IdentityError)) return undefined;
  const { secret, field, reason } = error.details;
  return {
    state: "blocked",
    reason: "SecretInvalid",
    message: `Secret ${secret}: ${field} ${reason}; correct or delete it`,
  };
}

/** Whether a change to the Secrets that the node references would trigger a reconcile. */
function areSecretsWatched(deps: NodeIdentityDeps, node: ArchiveNode): boolean {
  const referencesNone = node.spec.identity?.secretRef === undefined && certificateSecretName(node) === undefined;
  return referencesNone || deps.watch.isLive(node.metadata.namespace);
}

function fingerprintOf(deps: NodeIdentityDeps, node: ArchiveNode): string {
  const { metadata } = node;
  const named = [identitySecretName(node), certificateSecretName(node) ?? ""];
  return documentDigest([
    metadata.uid,
    metadata.generation,
    deps.authority()?.bundle,
    deps.balancerHosts(metadata),
    ...named.map((name) => deps.watch.version({ namespace: metadata.namespace, name })),
  ]);
}

/** Our own key Secrets. The recovery Secret is read only when the identity is created. */
function keySecrets({ namespace, name }: ObjectKey): ObjectKey[] {
  const { identity, keys, adminTls, access } = childNames(name);
  return [identity, keys, adminTls, access].map((secret) => ({ namespace, name: secret }));
}

/** Combined cache state of the node's Secrets: a changed one takes precedence, then a stale one. */
function freshnessOf(deps: NodeIdentityDeps, node: ArchiveNode, known: Settled): CacheState {
  const shown = node.status?.nodeID;
  if (shown !== undefined && shown !== known.nodeID) return "changed";
  // A Secret that a user named is followed by the watch, and is part of the fingerprint.
  const isNamed = node.spec.identity?.secretRef !== undefined;
  const found = keySecrets(node.metadata)
    .slice(isNamed ? 1 : 0)
    .map((secret) => deps.secrets.freshness(secret));
  if (found.includes("changed")) return "changed";
  return found.includes("lagging") ? "lagging" : "same";
}

interface Reconciled {
  /** Milliseconds until something is due; undefined when only an event can cause work. */
  readonly recheckMs: number | undefined;
  readonly nodeID?: string;
}

async function reconcileKeys(deps: NodeIdentityDeps, node: ArchiveNode, signal: AbortSignal): Promise<Reconciled> {
  const isSuspended = node.spec.suspend === true;
  const identity = await (isSuspended ? findIdentity : ensureIdentity)(deps, node, signal);
  const isAbsent = identity === undefined || "state" in identity;
  // A lost Secret of ours may be restored by hand, without the label that our own watch looks for.
  const isForeign = isAbsent || node.spec.identity?.secretRef !== undefined;
  const given = certificateSecretName(node);
  deps.watch.want(
    node.metadata,
    ...(isForeign ? [identitySecretName(node)] : []),
    ...(given === undefined ? [] : [given]),
  );
  if (isAbsent) {
    if (identity !== undefined) deps.putIdentity(node.metadata, identity);
    return { recheckMs: undefined };
  }
  if (isSuspended) return reportKeys(deps, node, identity, signal);
  const [keys, adminDue] = await awaitAll([
    ensureServiceKeys(deps, node, identity, signal),
    ensureAdminTls(deps, node, signal),
    ensureAccess(deps, node, signal),
  ]);
  const { nodeID, rotationRefused } = identity;
  const refused = rotationRefused === undefined ? {} : { rotationRefused };
  // The fact is published only when all Secrets are usable. If it toggled with each attempt, the node would briefly be
  // ready.
  deps.putIdentity(node.metadata, {
    state: "present",
    nodeID,
    certificate: keys.certificate,
    ...refused,
    ...detailsOf(identity),
  });
  return { recheckMs: recheckAfter(deps, node, { identity, keys, adminDue }), nodeID };
}

function detailsOf(identity: FoundIdentity): { readonly isExported?: true; readonly formerIDs?: readonly string[] } {
  const formerIDs = formerIdsOf(identity);
  return { ...(identity.isExported && { isExported: true }), ...(formerIDs.length > 0 && { formerIDs }) };
}

interface EnsuredSecrets {
  readonly identity: FoundIdentity;
  readonly keys: EnsuredKeys;
  readonly adminDue: Date | "no-authority";
}

function recheckAfter(
  { now }: NodeIdentityDeps,
  node: ArchiveNode,
  { identity, keys, adminDue }: EnsuredSecrets,
): number {
  if (adminDue === "no-authority") return RETRY_MS;
  if (identity.rotationRefused !== undefined) return REFUSED_RECHECK_MS;
  // No event fires when the status shows the identity, and the next move waits for that.
  if (isRotationDue(node, identity)) return RETRY_MS;
  const due = Math.min(keys.renewAfter.getTime(), adminDue.getTime());
  return Math.max(RETRY_MS, due - now().getTime());
}

/** Reports the keys of a suspended node. They are not renewed. */
async function reportKeys(
  deps: NodeIdentityDeps,
  node: ArchiveNode,
  identity: FoundIdentity,
  signal: AbortSignal,
): Promise<Reconciled> {
  const { metadata } = node;
  const { namespace, name } = metadata;
  const secret = childNames(name).keys;
  const data = (await deps.secrets.read({ namespace, name: secret }, signal))?.data ?? {};
  const keys = inspectServiceKeys(secret, data, identity);
  const { nodeID } = identity;
  if (keys !== "unusable")
    deps.putIdentity(metadata, {
      state: "present",
      nodeID,
      certificate: certificateFact(node, keys),
      ...detailsOf(identity),
    });
  return { recheckMs: undefined, nodeID };
}

const TOKEN_BYTES = 32;

/**
 * The bearer token for writes and Private collections. It is random at first. A token that a user has set is valid too;
 * only an empty one is replaced.
 *
 * @throws {IdentityError} the node would accept no token at all
 */
async function ensureAccess(deps: NodeIdentityDeps, node: ArchiveNode, signal: AbortSignal): Promise<void> {
  const secret = childNames(node.metadata.name).access;
  const field = KEY_FILES.accessToken;
  await ensureSecret(deps, node, secret, signal, {
    inspect: (data) => {
      const token = decode(data, field).trim();
      if (token === "") return undefined;
      const reason = tokenProblem(token);
      if (reason !== undefined) throw new IdentityError("BAD_KEY", { secret, field, reason });
      return token;
    },
    make: () => ({ [field]: encode(randomBytes(TOKEN_BYTES).toString("base64url")) }),
  });
}

async function ensureAdminTls(
  deps: NodeIdentityDeps,
  node: ArchiveNode,
  signal: AbortSignal,
): Promise<Date | "no-authority"> {
  const authority = deps.authority();
  if (authority === undefined) return "no-authority";
  const { name, namespace } = node.metadata;
  const servers = [podHost(name, ANY_POD, namespace)];
  const { secret, state } = await ensureSecret(deps, node, childNames(name).adminTls, signal, {
    inspect: (data) => {
      const found = decode(data, KEY_FILES.adminCa);
      if (found !== authority.bundle && deps.isManagedByOtherOperator(node.metadata, found, authority))
        return new Date(deps.now().getTime() + OTHER_OPERATOR_RECHECK_MS);
      const due = adminTlsRenewal(data, authority, deps.now());
      return due === "now" || due <= deps.now() ? undefined : due;
    },
    make: () => makeAdminTls(authority, servers, deps.now()),
  });
  if (state !== undefined) return state;
  deps.adminTlsWritten(node.metadata);
  const due = adminTlsRenewal(secret.data ?? {}, authority, deps.now());
  return due === "now" ? deps.now() : due;
}
