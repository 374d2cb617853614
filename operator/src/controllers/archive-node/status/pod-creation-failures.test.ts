/** Messages of Kubernetes about pods that it cannot create, and how the status explains them. */
import { expect, test } from "vitest";
import { explainCreateFailure } from "./pod-creation-failures.ts";

const create = (said: string) => `create Pod alpha-0 in StatefulSet alpha failed error: ${said}`;

test.each<[said: string, text: string]>([
  [
    create(
      'pods "alpha-0" is forbidden: error looking up service account archives/robot: serviceaccount "robot" not found',
    ),
    "ServiceAccount robot is missing; create it, or correct spec.podTemplate.serviceAccountName",
  ],
  [
    create('pods "alpha-0" is forbidden: no PriorityClass with name gold was found'),
    "PriorityClass gold is missing; create it, or correct spec.podTemplate.priorityClassName",
  ],
  [
    create('pods "alpha-0" is forbidden: exceeded quota: few, requested: pods=1, used: pods=7, limited: pods=7'),
    "ResourceQuota few is exceeded by the request for pods=1; raise that quota, free some of it, or lower spec.resources",
  ],
  [
    'create Claim data-alpha-0 for Pod alpha-0 in StatefulSet alpha failed error: persistentvolumeclaims "data-alpha-0" is forbidden: exceeded quota: disk, requested: requests.storage=10Gi, used: requests.storage=0, limited: requests.storage=1Gi',
    "ResourceQuota disk is exceeded by the request for requests.storage=10Gi; raise that quota, free some of it, or lower spec.resources",
  ],
  [
    create('pods "alpha-0" is forbidden: failed quota: few: must specify limits.memory for: archive-node'),
    "ResourceQuota few admits only pods that specify limits.memory for: archive-node; set them in spec.resources",
  ],
  [
    create('pods "alpha-0" is forbidden: maximum memory usage per Container is 1Gi, but limit is 2Gi'),
    "a LimitRange refuses the pod: maximum memory usage per Container is 1Gi, but limit is 2Gi; change spec.resources, or that LimitRange: kubectl get limitrange",
  ],
  [
    create('admission webhook "team.example.org" denied the request: no label team'),
    "admission webhook team.example.org refuses the pod: no label team; change the spec or that policy",
  ],
  [
    create(
      'Internal error occurred: failed calling webhook "team.example.org": failed to call webhook: Post "https://a": refused',
    ),
    "admission webhook team.example.org does not respond, so no pod can be created; check the service behind it: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations",
  ],
  [
    create(
      "pods \"alpha-0\" is forbidden: ValidatingAdmissionPolicy 'teams' with binding 'all' denied request: no label team",
    ),
    "ValidatingAdmissionPolicy 'teams' refuses the pod: no label team; change the spec or that policy",
  ],
  [
    create('pods "alpha-0" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot != true'),
    'the pod violates PodSecurity "restricted:latest": runAsNonRoot != true; change the label pod-security.kubernetes.io/enforce of the namespace',
  ],
  [
    create("pvc data-alpha-0 is being deleted"),
    "no pod can be created while claim data-alpha-0 is being deleted; kubectl describe pvc data-alpha-0 says what still uses it",
  ],
  [create("the moon is full"), "no pod can be created: the moon is full; kubectl describe statefulset alpha"],
])("%s", (said, text) => {
  expect(explainCreateFailure(said, "alpha")).toBe(text);
});
