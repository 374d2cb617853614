/** Sidecars, volumes and environment of an ArchiveNode's pods. Only what Pod Security `restricted` allows has a field. */
import { dataKey, labelName, objectName, quantity } from "../schema/formats.ts";
import { atomicList, boolean, cel, enumOf, integer, map, mapList, object, string } from "../schema/structure.ts";

export const amounts = (description: string) =>
  map({ description }, quantity({ description: "Amount." }), { maxProperties: 16 });

const keyReference = (what: string) =>
  object(
    { description: `A key of a ${what}.`, atomic: true },
    {
      required: {
        name: objectName({ description: `${what}, in this namespace.` }),
        key: dataKey({ description: "Key inside it." }),
      },
    },
  );

/** @param id - prefix of the ids of its rules */
const environmentVariable = (id: string, field: string) =>
  object(
    {
      description: "One variable.",
      cel: [
        cel({
          id: `${id}-value-or-source`,
          rule: "!(has(self.value) && has(self.valueFrom))",
          message: `${field}[] must not have two values: remove value or valueFrom`,
        }),
      ],
    },
    {
      required: {
        name: string(
          { description: "Its name." },
          { minLength: 1, maxLength: 255, pattern: "^[-._a-zA-Z][-._a-zA-Z0-9]*$" },
        ),
      },
      optional: {
        value: string({ description: "Its value.", absent: "Empty, unless `valueFrom` is set." }, { maxLength: 8192 }),
        valueFrom: object(
          {
            description: "Source of the value.",
            cel: [
              cel({
                id: `${id}-one-source`,
                rule: "has(self.secretKeyRef) != has(self.configMapKeyRef)",
                message: `${field}[].valueFrom must have exactly one source: set secretKeyRef or configMapKeyRef`,
              }),
            ],
          },
          { optional: { secretKeyRef: keyReference("Secret"), configMapKeyRef: keyReference("ConfigMap") } },
        ),
      },
    },
  );

const variables = (id: string, field: string) =>
  mapList({ description: "Additional environment variables." }, "name", environmentVariable(id, field), {
    maxItems: 32,
  });

export const environment = variables("env", "podTemplate.env");

const path = (description: string) => string({ description }, { minLength: 1, maxLength: 512 });
/** The pod's volume has a prefix, and its name is a DNS label. */
const volumeName = (description: string) =>
  string({ description }, { minLength: 1, maxLength: 57, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" });

const items = (absent?: string) =>
  atomicList(
    { description: "Keys to mount.", ...(absent === undefined ? {} : { absent }) },
    object(
      { description: "One key." },
      { required: { key: dataKey({ description: "Key." }), path: path("Name of its file.") } },
    ),
    { minItems: 1, maxItems: 32 },
  );

const volume = object(
  {
    description: "One volume, with exactly one source.",
    cel: [
      cel({
        id: "volume-one-source",
        rule: "[has(self.emptyDir), has(self.configMap), has(self.secret), has(self.persistentVolumeClaim), has(self.csi)].exists_one(isSet, isSet)",
        message:
          "podTemplate.volumes[] must have exactly one source: set emptyDir, configMap, secret, persistentVolumeClaim or csi. Host paths and projected tokens are not allowed",
      }),
      cel({
        id: "volume-not-data",
        rule: "self.name != 'data'",
        message: "podTemplate.volumes[].name must not be data, which is the archive's own volume: choose another name",
        fieldPath: ".name",
      }),
      cel({
        id: "volume-no-token",
        rule: "!has(self.secret) || self.secret.items.all(item, item.key != 'token')",
        message:
          "podTemplate.volumes[].secret.items must not have the key token, which holds the API token in the Secret of a ServiceAccount: use another key",
        reason: "FieldValueForbidden",
      }),
    ],
  },
  {
    required: { name: volumeName("Its name.") },
    optional: {
      emptyDir: object(
        { description: "An empty folder that lasts as long as the pod." },
        {
          optional: {
            medium: enumOf({ description: "Where it is stored.", absent: "On disk." }, ["Memory"]),
            sizeLimit: quantity({ description: "Maximum size." }),
          },
        },
      ),
      configMap: object(
        { description: "Keys of a ConfigMap as files." },
        {
          required: { name: objectName({ description: "ConfigMap, in this namespace." }) },
          optional: { items: items("All.") },
        },
      ),
      secret: object(
        { description: "Keys of a Secret as files." },
        { required: { secretName: objectName({ description: "Secret, in this namespace." }), items: items() } },
      ),
      persistentVolumeClaim: object(
        { description: "An existing claim, which all pods mount." },
        {
          required: { claimName: objectName({ description: "Claim, in this namespace." }) },
          optional: { readOnly: boolean({ description: "Whether it is read-only.", absent: "`false`." }) },
        },
      ),
      csi: object(
        { description: "A read-only inline volume of a CSI driver, such as that of a secret store." },
        {
          required: { driver: objectName({ description: "Name of the driver." }) },
          optional: {
            volumeAttributes: map({ description: "Parameters of the driver." }, path("Value."), { maxProperties: 16 }),
          },
        },
      ),
    },
  },
);

export const volumes = mapList(
  { description: "Additional volumes, for `volumeMounts` and sidecars." },
  "name",
  volume,
  { maxItems: 16 },
);

const mountFields = {
  required: {
    name: volumeName("Name of the volume."),
    mountPath: string(
      { description: "Absolute path in the container." },
      { maxLength: 256, pattern: "^(/[.]?[^/.:][^/:]*)+/?$" },
    ),
  },
  optional: {
    subPath: path("Part of the volume to mount."),
    readOnly: boolean({ description: "Whether it is read-only.", absent: "`false`." }),
  },
};

export const volumeMounts = mapList(
  { description: "Where the archive's container mounts `volumes`." },
  "mountPath",
  object(
    {
      description: "One mount.",
      cel: [
        cel({
          id: "mount-outside-program",
          rule: "!self.mountPath.matches('^/((app|tmp|etc/archive-node|var/lib/archive-node)(/|$)|(etc|var|var/lib)/?$)')",
          message:
            "podTemplate.volumeMounts[].mountPath must not cover the archive's own folders: use a path such as /mnt/NAME",
          fieldPath: ".mountPath",
        }),
      ],
    },
    mountFields,
  ),
  { maxItems: 16 },
);

const words = (description: string) =>
  atomicList({ description, absent: "As in the image." }, string({ description: "One word." }, { maxLength: 8192 }), {
    maxItems: 64,
  });
const id = (description: string) =>
  integer({ description, absent: "That of the archive." }, { minimum: 1, maximum: 2_147_483_647 });

const sidecar = object(
  {
    description: "One container.",
    cel: [
      cel({
        id: "sidecar-own-name",
        rule: "self.name != 'archive-node'",
        message: "podTemplate.sidecars[].name must not be that of the archive's container: choose another name",
        fieldPath: ".name",
      }),
      cel({
        id: "sidecar-no-token",
        rule: "!has(self.env) || self.env.all(e, !has(e.valueFrom) || !has(e.valueFrom.secretKeyRef) || e.valueFrom.secretKeyRef.key != 'token')",
        message:
          "podTemplate.sidecars[].env must not read the key token, which holds the API token in the Secret of a ServiceAccount: use another key",
        fieldPath: ".env",
        reason: "FieldValueForbidden",
      }),
    ],
  },
  {
    required: { name: labelName({ description: "Its name." }), image: path("Its image.") },
    optional: {
      imagePullPolicy: enumOf({ description: "Image pull policy.", absent: "As in a pod." }, [
        "Always",
        "IfNotPresent",
        "Never",
      ]),
      command: words("Program and arguments."),
      args: words("Arguments."),
      env: variables("sidecar-env", "podTemplate.sidecars[].env"),
      ports: atomicList(
        { description: "TCP ports, for monitors. The NetworkPolicy does not open them." },
        object(
          { description: "One port." },
          {
            required: { containerPort: integer({ description: "Its number." }, { minimum: 1024, maximum: 65_535 }) },
            optional: { name: labelName({ description: "Its name." }) },
          },
        ),
        { maxItems: 8 },
      ),
      resources: object(
        { description: "Its resources." },
        { optional: { requests: amounts("Resource requests."), limits: amounts("Resource limits.") } },
      ),
      securityContext: object(
        { description: "It always runs without root, capabilities and privilege escalation." },
        {
          optional: {
            runAsUser: id("User id."),
            runAsGroup: id("Group id."),
            readOnlyRootFilesystem: boolean({ description: "Whether the image is read-only.", absent: "`true`." }),
          },
        },
      ),
      volumeMounts: mapList(
        {
          description:
            "Mounts of `podTemplate.volumes`, and of `data`, the archive's volume, which is always read-only.",
        },
        "mountPath",
        object({ description: "One mount." }, mountFields),
        { maxItems: 16 },
      ),
    },
  },
);

export const sidecars = mapList(
  { description: "Containers that start before the archive and stop after it." },
  "name",
  sidecar,
  { maxItems: 8 },
);
