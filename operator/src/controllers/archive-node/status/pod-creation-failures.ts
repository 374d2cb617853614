/**
 * Explains why the cluster creates no pod, and what to do about it, from the Events of the StatefulSet controller.
 * Pure.
 *
 * The admission plug-ins of Kubernetes give no error codes, so their messages are matched by text. A message that is
 * not recognised is passed on as it is.
 */
import { QUOTA_DETAILS } from "@archivestream/kube-runtime/client/api-errors.ts";

type Explain = (match: RegExpExecArray) => string;

const EXPLANATIONS: readonly (readonly [message: RegExp, Explain])[] = [
  [
    /serviceaccount "([^"]+)" not found/,
    ([, name]) => `ServiceAccount ${name} is missing; create it, or correct spec.podTemplate.serviceAccountName`,
  ],
  [
    /no PriorityClass with name (\S+) was found/,
    ([, name]) => `PriorityClass ${name} is missing; create it, or correct spec.podTemplate.priorityClassName`,
  ],
  [
    QUOTA_DETAILS,
    ([, quota, requested]) =>
      `ResourceQuota ${quota} is exceeded by the request for ${requested}; raise that quota, free some of it, or lower spec.resources`,
  ],
  [
    /failed quota: ([^:]+): must specify (.+)$/,
    ([, quota, missing]) =>
      `ResourceQuota ${quota} admits only pods that specify ${missing}; set them in spec.resources`,
  ],
  [
    /((?:maximum|minimum) [a-z0-9./-]+ usage per \S+ is .+|[a-z0-9./-]+ max limit to request ratio .+)$/,
    ([, limits]) =>
      `a LimitRange refuses the pod: ${limits?.replace(/^\[|\]$/g, "")}; change spec.resources, or that LimitRange: kubectl get limitrange`,
  ],
  [
    /admission webhook "([^"]+)" denied the request:? ?(.*)$/,
    ([, webhook, why]) =>
      `admission webhook ${webhook} refuses the pod: ${why === "" ? "no reason given" : why}; change the spec or that policy`,
  ],
  [
    /failed calling webhook "([^"]+)"/,
    ([, webhook]) =>
      `admission webhook ${webhook} does not respond, so no pod can be created; check the service behind it: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations`,
  ],
  [
    /(ValidatingAdmissionPolicy '[^']+').*?denied request:? ?(.*)$/,
    ([, policy, why]) => `${policy} refuses the pod: ${why}; change the spec or that policy`,
  ],
  [
    /(violates PodSecurity .+)$/,
    ([, why]) => `the pod ${why}; change the label pod-security.kubernetes.io/enforce of the namespace`,
  ],
  [
    /pvc (\S+) is being deleted/,
    ([, claim]) =>
      `no pod can be created while claim ${claim} is being deleted; kubectl describe pvc ${claim} says what still uses it`,
  ],
];

/** @param message - message of an Event FailedCreate of the StatefulSet */
export function explainCreateFailure(message: string, set: string): string {
  const text = message.replace(/^create (?:Pod|Claim) .*? failed error: /, "");
  for (const [pattern, explain] of EXPLANATIONS) {
    const match = pattern.exec(text);
    if (match !== null) return explain(match);
  }
  return `no pod can be created: ${text}; kubectl describe statefulset ${set}`;
}
