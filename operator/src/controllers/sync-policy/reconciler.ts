/**
 * Writes the status of a SyncPolicy from its state at the nodes of its namespace. The nodes execute it from their
 * documents.
 */
import type { SyncPolicy, SyncPolicyStatus } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { DONE, type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { untilRefreshMs } from "./peers.ts";
import { policyStatus } from "./status.ts";
import type { PolicyView } from "./view.ts";

export interface SyncPolicyReconcilerDeps {
  readonly policies: { get(key: ObjectKey): SyncPolicy | undefined };
  /** Undefined when the policy is gone or being deleted, or when another operator reports on it. */
  readonly view: (policy: SyncPolicy) => PolicyView | undefined;
  /** @returns the requeue delay in milliseconds if the write was deferred, or a Warning is held */
  readonly writeStatus: (
    policy: SyncPolicy,
    status: SyncPolicyStatus,
    signal: AbortSignal,
  ) => Promise<number | undefined>;
  readonly now: () => Date;
}

export function createSyncPolicyReconciler(deps: SyncPolicyReconcilerDeps): Reconciler {
  return async (key, signal) => {
    const policy = deps.policies.get(key);
    const view = policy === undefined ? undefined : deps.view(policy);
    if (policy === undefined || view === undefined) return DONE;
    const now = deps.now();
    const status = policyStatus({ ...view, now });
    return requeueAfter(await deps.writeStatus(policy, status, signal), untilRefreshMs(status, now));
  };
}
