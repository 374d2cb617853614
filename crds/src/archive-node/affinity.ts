/** `spec.podTemplate.affinity`, with the fields of a pod's affinity. */
import { labelSelector, objectName } from "../schema/formats.ts";
import { atomicList, enumOf, integer, object, string } from "../schema/structure.ts";

const MAX_TERMS = { maxItems: 16 };
const labelKey = (description: string) => string({ description }, { minLength: 1, maxLength: 317 });
const weight = integer({ description: "Weight of the term." }, { minimum: 1, maximum: 100 });

const requirements = (description: string) =>
  atomicList(
    { description },
    object(
      { description: "One requirement." },
      {
        required: {
          key: labelKey("Label or field."),
          operator: enumOf({ description: "How key and values relate." }, [
            "In",
            "NotIn",
            "Exists",
            "DoesNotExist",
            "Gt",
            "Lt",
          ]),
        },
        optional: {
          values: atomicList({ description: "Values." }, string({ description: "Value." }, { maxLength: 253 }), {
            maxItems: 64,
          }),
        },
      },
    ),
    MAX_TERMS,
  );

const nodeTerm = object(
  { description: "Requirements that must all hold." },
  {
    optional: {
      matchExpressions: requirements("Requirements of labels."),
      matchFields: requirements("Requirements of fields."),
    },
  },
);

const nodeAffinity = object(
  { description: "Cluster nodes on which the pods run. Also applies to the browser pod." },
  {
    optional: {
      requiredDuringSchedulingIgnoredDuringExecution: object(
        { description: "Required terms.", atomic: true },
        { required: { nodeSelectorTerms: atomicList({ description: "One must hold." }, nodeTerm, MAX_TERMS) } },
      ),
      preferredDuringSchedulingIgnoredDuringExecution: atomicList(
        { description: "Preferred terms." },
        object({ description: "One term." }, { required: { weight, preference: nodeTerm } }),
        MAX_TERMS,
      ),
    },
  },
);

const podTerm = object(
  { description: "A group of pods." },
  {
    required: { topologyKey: labelKey("Label of cluster nodes that defines a location.") },
    optional: {
      labelSelector: labelSelector({ description: "The pods.", absent: "None." }),
      namespaces: atomicList(
        { description: "Their namespaces.", absent: "This one, unless `namespaceSelector` is set." },
        objectName({ description: "Namespace." }),
        MAX_TERMS,
      ),
      namespaceSelector: labelSelector({ description: "Further namespaces.", absent: "None." }),
    },
  },
);

const podAffinity = (description: string) =>
  object(
    { description },
    {
      optional: {
        requiredDuringSchedulingIgnoredDuringExecution: atomicList(
          { description: "Required terms." },
          podTerm,
          MAX_TERMS,
        ),
        preferredDuringSchedulingIgnoredDuringExecution: atomicList(
          { description: "Preferred terms." },
          object({ description: "One term." }, { required: { weight, podAffinityTerm: podTerm } }),
          MAX_TERMS,
        ),
      },
    },
  );

export const affinity = object(
  { description: "Affinity, as in a pod." },
  {
    optional: {
      nodeAffinity,
      podAffinity: podAffinity("Pods to run near."),
      podAntiAffinity: podAffinity("Pods to keep away from."),
    },
  },
);
