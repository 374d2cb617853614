/** Renders the chart's admission policies with `helm` and applies them to a test's API server. */

import { waitUntil } from "../wait-until.ts";
import type { ApiUser } from "./api-user.ts";
import { type Manifest, renderIn } from "./chart.ts";
import { pathOf } from "./kinds-in-cluster.ts";

/** Policies and bindings of a release in `namespace`; `values` are written as for `helm --set`. */
export async function renderPolicies(namespace: string, values: readonly string[]): Promise<readonly Manifest[]> {
  return (await renderIn(namespace, values)).filter(({ kind }) => kind.startsWith("ValidatingAdmission"));
}

const PLURALS: Readonly<Record<string, string>> = {
  ValidatingAdmissionPolicy: "validatingadmissionpolicies",
  ValidatingAdmissionPolicyBinding: "validatingadmissionpolicybindings",
};

/** API path of a policy or a binding. */
export function policyPath({ kind, metadata }: Manifest): string {
  return `/apis/admissionregistration.k8s.io/v1/${PLURALS[kind] ?? kind}/${metadata.name}`;
}

/** Applies the policies as an administrator, whom they treat as an ordinary user. */
export async function applyPolicies(person: ApiUser, policies: readonly Manifest[]): Promise<void> {
  for (const policy of policies) {
    const { status, body } = await person.ask({
      method: "PATCH",
      path: `${policyPath(policy)}?fieldManager=test&force=true`,
      contentType: "application/apply-patch+yaml",
      body: policy,
    });
    if (status >= 300) throw new Error(`${policy.metadata.name}: ${status} ${body.message ?? ""}`);
  }
}

/** Waits until a user cannot create a discovered peer: the API server loads policies asynchronously. */
export async function policiesEnforced(person: ApiUser, namespace: string): Promise<void> {
  const body = {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "FederationPeer",
    metadata: { name: "probe" },
    spec: { nodeID: "0".repeat(64), origin: "Discovered" },
  };
  const path = `${pathOf("FederationPeer", namespace)}?dryRun=All`;
  const isRefused = async () => (await person.ask({ method: "POST", path, body })).status === 403;
  await waitUntil("the policies to be enforced", isRefused, { deadlineMs: 60_000 });
}
