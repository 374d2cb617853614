/** RBAC permissions: whether the API server enforces them yet, and which of them are used. */
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { waitUntil } from "../wait-until.ts";

const DEADLINE_MS = 60_000;

export interface PolicyRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
  readonly resourceNames?: readonly string[];
  /** By verb: why the permission is needed although no request in a node's lifecycle uses it. */
  readonly unseen?: Readonly<Record<string, string>>;
}

interface Review extends KubeObject {
  readonly status: { readonly allowed: boolean };
}

interface Right {
  readonly right: string;
  /** The name of one object; undefined: any. */
  readonly name: string | undefined;
}

export interface Granted {
  readonly user: string;
  /** Default: all of them. */
  readonly namespace?: string | undefined;
  readonly rules: readonly PolicyRule[];
  /** Permissions that the user must not have, except those in `rules`. */
  readonly beyond?: readonly PolicyRule[];
}

/** The API server authorizes from caches of Roles and bindings, so changes take effect after a short delay. */
export async function untilGranted(
  client: KubeClient,
  { user, namespace, rules, beyond = [] }: Granted,
  signal: AbortSignal,
): Promise<void> {
  const wanted = rules.flatMap(namedRightsOf).map((one) => ({ ...one, allowed: true }));
  const granted = new Set(wanted.map(({ right }) => right));
  const others = beyond.flatMap(namedRightsOf).filter(({ right }) => !granted.has(right));
  const path = "/apis/authorization.k8s.io/v1/subjectaccessreviews";
  const isAsGranted = async ({ right, name, allowed }: Right & { readonly allowed: boolean }) => {
    const [place = "", verb] = right.split(" ");
    const [group, resource, subresource] = place.split("/");
    const resourceAttributes = { group, resource, subresource, name, verb, namespace };
    const body = {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SubjectAccessReview",
      spec: { user, resourceAttributes },
    };
    const { status } = (await client.request({ method: "POST", path, body }, signal)) as Review;
    return status.allowed === allowed;
  };
  let left = [...wanted, ...others.map((one) => ({ ...one, allowed: false }))];
  const areAll = async () => {
    // The others are checked only after the first has the expected result.
    if (left[0] !== undefined && !(await isAsGranted(left[0]))) return false;
    const answers = await Promise.all(left.map(isAsGranted));
    left = left.filter((_one, index) => answers[index] !== true);
    return left.length === 0;
  };
  await waitUntil(`${user} to have the rights that were granted`, areAll, { deadlineMs: DEADLINE_MS, signal });
}

function namedRightsOf(rule: PolicyRule): readonly Right[] {
  const names = rule.resourceNames ?? [undefined];
  return rightsOf(rule).flatMap((right) => names.map((name) => ({ right, name })));
}

/** `apiGroup/resource verb` of every permission in the rule. */
function rightsOf(rule: PolicyRule): readonly string[] {
  return rule.apiGroups.flatMap((group) =>
    rule.resources.flatMap((resource) => rule.verbs.map((verb) => `${group}/${resource} ${verb}`)),
  );
}

/** Permissions of the rules that are not in `seen` and have no stated justification. */
export function unusedPermissions(rules: readonly PolicyRule[], seen: ReadonlySet<string>): readonly string[] {
  return rules.flatMap((rule) =>
    rightsOf(rule).filter((right) => !seen.has(right) && rule.unseen?.[right.split(" ")[1] ?? ""] === undefined),
  );
}
