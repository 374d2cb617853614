/** Spec of an ArchiveNode, part 4: the pods. */
import { annotationMap, duration, labels, objectName, url } from "../schema/formats.ts";
import { atomicList, cel, enumOf, integer, mapList, object, string } from "../schema/structure.ts";
import { affinity } from "./affinity.ts";
import { amounts, environment, sidecars, volumeMounts, volumes } from "./containers.ts";

export const image = object(
  {
    description: "Image of the node program.",
    absent: "The chart's `nodeImage`.",
    cel: [
      cel({
        id: "image-digest-or-tag",
        rule: "!(has(self.digest) && has(self.tag))",
        message: "image must not have both a tag and a digest: remove image.tag (or image.digest)",
      }),
    ],
  },
  {
    optional: {
      repository: string(
        { description: "Registry and path, without tag.", absent: "That of the chart's `nodeImage`." },
        { minLength: 1, maxLength: 255, pattern: "^[a-zA-Z0-9][-a-zA-Z0-9._:/]*[a-zA-Z0-9]$" },
      ),
      digest: string(
        { description: "Image digest. Preferred over a tag, because it is immutable." },
        {
          maxLength: 71,
          pattern: "^sha256:[0-9a-f]{64}$",
          expected: "sha256: and 64 hexadecimal digits in lower case",
        },
      ),
      tag: string(
        { description: "Tag.", absent: "`version`." },
        { maxLength: 128, pattern: "^[a-zA-Z0-9_][-a-zA-Z0-9_.]{0,127}$" },
      ),
      pullPolicy: enumOf({ description: "Image pull policy.", absent: "That of the chart's `nodeImage`." }, [
        "Always",
        "IfNotPresent",
        "Never",
      ]),
      pullSecrets: mapList(
        { description: "Credentials for the registry." },
        "name",
        object(
          { description: "One Secret." },
          { required: { name: objectName({ description: "Secret, in this namespace." }) } },
        ),
        { maxItems: 8 },
      ),
    },
  },
);

export const resources = object(
  {
    description: "Resources of the node's container. While indexing, it uses about 500 MB of memory.",
    absent: "The chart's `archiveDefaults.resources`, else 100m CPU and 512Mi of memory requested, no limit.",
  },
  {
    optional: {
      requests: amounts("Resource requests."),
      limits: amounts("Resource limits."),
    },
  },
);

export const browser = object(
  {
    description:
      "The pods in which Chromium opens pages for the archive. They have no secrets. Unless `networkPolicy.mode` is `Disabled`, their only network access is the connection from the archive.",
    absent: "The chart's `archiveDefaults.browser`, else the default of each field.",
  },
  {
    optional: {
      mode: enumOf(
        {
          description:
            "`Auto`: pods run only while a crawl, check or thumbnail needs a browser. `Always`: one pod keeps running, so that users do not wait for it. `Never`: the archive has no browser.",
          absent: "`Auto`.",
        },
        ["Auto", "Always", "Never"],
      ),
      maxPods: integer(
        { description: "Most pods at a time. Crawls for which they have no room wait.", absent: "1." },
        { minimum: 1, maximum: 8 },
      ),
      crawlsPerPod: integer(
        {
          description:
            "Crawls that share a pod, each with its own browser. A pod has one more browser for single pages.",
          absent: "3.",
        },
        { minimum: 1, maximum: 8 },
      ),
      scaleDownDelay: duration({
        description: "How long a pod keeps running after it was last needed.",
        absent: "`5m`.",
      }),
      resources: object(
        {
          description:
            "Resources of its container. Each crawl uses about 500 MB of memory while its browser runs. 1Gi of `ephemeral-storage` is requested unless an amount is given.",
          absent: "100m CPU and 256Mi of memory requested, at most 2Gi of memory.",
        },
        {
          optional: {
            requests: amounts("Resource requests."),
            limits: amounts("Resource limits."),
          },
        },
      ),
    },
  },
);

const constraint = object(
  { description: "As in a pod's topologySpreadConstraints; the selector is the node's pods." },
  {
    required: {
      topologyKey: string(
        { description: "Label of cluster nodes, e.g. `topology.kubernetes.io/zone`." },
        { minLength: 1, maxLength: 317 },
      ),
      maxSkew: integer({ description: "Largest difference in pods." }, { minimum: 1, maximum: 32 }),
      whenUnsatisfiable: enumOf({ description: "What happens if the constraint cannot be met." }, [
        "DoNotSchedule",
        "ScheduleAnyway",
      ]),
    },
  },
);

export const scheduling = object(
  { description: "Pod scheduling." },
  {
    optional: {
      topologySpread: object(
        {
          description: "How pods spread over zones and cluster nodes.",
          absent: "`Auto`.",
          cel: [
            cel({
              id: "topology-spread-custom",
              rule: "(has(self.mode) && self.mode == 'Custom') == has(self.constraints)",
              message:
                "scheduling.topologySpread.constraints and mode Custom require each other: set both, or remove the constraints and use Auto or Disabled",
              fieldPath: ".constraints",
            }),
          ],
        },
        {
          optional: {
            mode: enumOf(
              {
                description: "`Auto`: by zone, then by host, best effort. `Custom`: the constraints below.",
                absent: "`Auto`.",
              },
              ["Auto", "Disabled", "Custom"],
            ),
            constraints: mapList({ description: "Custom constraints." }, "topologyKey", constraint, {
              minItems: 1,
              maxItems: 4,
            }),
          },
        },
      ),
    },
  },
);

export const updateStrategy = object(
  {
    description:
      "How pods are replaced: those that are not ready first, then one at a time while all others are ready, and the primary last.",
  },
  {
    optional: {
      type: enumOf({ description: "`OnDelete` updates a pod only when you delete it.", absent: "`RollingUpdate`." }, [
        "RollingUpdate",
        "OnDelete",
      ]),
      maxUnavailable: integer(
        {
          description:
            "Deprecated, and has no effect: pods are always replaced one at a time, so that the others keep serving. Remove it.",
        },
        { minimum: 1, maximum: 32 },
      ),
      minReadySeconds: integer(
        { description: "How long the other pods must have been ready before a ready pod is replaced.", absent: "0." },
        { minimum: 0, maximum: 3600 },
      ),
    },
  },
);

const toleration = object(
  { description: "One toleration, as in a pod." },
  {
    optional: {
      key: string({ description: "Taint key.", absent: "Every key." }, { maxLength: 317 }),
      operator: enumOf({ description: "How the value compares.", absent: "`Equal`." }, ["Exists", "Equal"]),
      value: string({ description: "Taint value." }, { maxLength: 63 }),
      effect: enumOf({ description: "Taint effect.", absent: "Every effect." }, [
        "NoSchedule",
        "PreferNoSchedule",
        "NoExecute",
      ]),
      tolerationSeconds: integer(
        { description: "How long NoExecute is tolerated.", absent: "Forever." },
        { minimum: 0, maximum: 2_147_483_647 },
      ),
    },
  },
);

const webIdentity = object(
  {
    description:
      "Role of the pods at S3 services, for this ArchiveNode's buckets without access keys. The pods get a token of their ServiceAccount and exchange it for keys that are valid for an hour.",
    absent:
      "The role that the cluster gives the pods, as EKS does for a ServiceAccount with the annotation `eks.amazonaws.com/role-arn`; otherwise none.",
  },
  {
    required: { roleARN: string({ description: "The role." }, { minLength: 5, maxLength: 2048, pattern: "^arn:" }) },
    optional: {
      audience: string(
        { description: "Audience of the token, as the service expects it.", absent: "`sts.amazonaws.com`." },
        { minLength: 1, maxLength: 512 },
      ),
      endpoint: url({
        description: "URL of the STS service, which is often that of the S3 service too.",
        absent: "AWS STS in the region of the bucket.",
      }),
    },
  },
);

const texts = (description: string, maxItems: number) =>
  atomicList({ description }, string({ description: "One of them." }, { minLength: 1, maxLength: 253 }), { maxItems });

const dnsConfig = object(
  { description: "Additions to the cluster's DNS settings, as in a pod." },
  {
    optional: {
      nameservers: texts("IP addresses of name servers.", 3),
      searches: texts("Search domains.", 32),
      options: atomicList(
        { description: "Options of the resolver." },
        object(
          { description: "One option." },
          {
            required: { name: string({ description: "Such as `ndots`." }, { minLength: 1, maxLength: 63 }) },
            optional: { value: string({ description: "Its value." }, { maxLength: 63 }) },
          },
        ),
        { maxItems: 16 },
      ),
    },
  },
);

const GUID = { minLength: 36, maxLength: 36, pattern: "^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$" };

const azureIdentity = object(
  {
    description:
      "Workload identity of the pods at Azure Blob Storage, for this ArchiveNode's containers without a key or SAS token. The pods get the label `azure.workload.identity/use`, and the ServiceAccount that the operator creates gets the matching annotations. The cluster needs the webhook of Microsoft Entra Workload ID, which mounts the token.",
    absent: "None.",
  },
  {
    required: { clientID: string({ description: "Client id of the managed identity or application." }, GUID) },
    optional: { tenantID: string({ description: "Its tenant.", absent: "The tenant of the cluster." }, GUID) },
  },
);

export const podTemplate = object(
  {
    description:
      "Settings for the pods. There are none for privileges, capabilities, host paths or tokens for the Kubernetes API.",
    cel: [
      cel({
        id: "pod-mounts-known",
        rule: "!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name))",
        message: "podTemplate.volumeMounts[] must name one of podTemplate.volumes: add the volume, or correct the name",
        fieldPath: ".volumeMounts",
      }),
      cel({
        id: "sidecar-mounts-known",
        rule: "!has(self.sidecars) || self.sidecars.all(s, !has(s.volumeMounts) || s.volumeMounts.all(m, m.name == 'data' || (has(self.volumes) && self.volumes.exists(v, v.name == m.name))))",
        message:
          "podTemplate.sidecars[].volumeMounts[] must name data or one of podTemplate.volumes: add the volume, or correct the name",
        fieldPath: ".sidecars",
      }),
    ],
  },
  {
    optional: {
      metadata: object(
        { description: "Additional labels and annotations of the pods; none are copied from the ArchiveNode." },
        {
          optional: {
            labels: labels({
              description: "Labels. Those that the operator sets itself cannot be changed here.",
            }),
            annotations: annotationMap({
              description: "Annotations. Those that the operator sets itself cannot be changed here.",
            }),
          },
        },
      ),
      priorityClassName: objectName({ description: "PriorityClass." }),
      tolerations: atomicList({ description: "Tolerations." }, toleration, { maxItems: 16 }),
      nodeSelector: labels({ description: "Labels that a cluster node must have to run the pods." }),
      user: enumOf(
        {
          description:
            "The user that the pods run as. `Image`: user and group 65532, as in the image. `Platform`: the pod specifies none, and the cluster assigns one that can write to the volume, as OpenShift does.",
          absent: "As the operator was installed: `Image`, unless its chart says otherwise.",
        },
        ["Image", "Platform"],
      ),
      serviceAccountName: objectName({
        description: "ServiceAccount of the pods; no token is mounted, except for `webIdentity` and `azureIdentity`.",
        absent: "The operator creates one with the name of the ArchiveNode.",
      }),
      webIdentity,
      azureIdentity,
      env: environment,
      affinity,
      runtimeClassName: objectName({ description: "RuntimeClass of the pods, including the browser pod." }),
      supplementalGroups: atomicList(
        { description: "Additional groups of all containers, for example to read a shared volume." },
        integer({ description: "Group id." }, { minimum: 1, maximum: 2_147_483_647 }),
        { maxItems: 32 },
      ),
      dnsConfig,
      sidecars,
      volumes,
      volumeMounts,
    },
  },
);
