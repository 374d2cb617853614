/** Reports values of an ArchiveNode whose effect differs from what they specify. Pure. */
import { ANNOTATIONS, LABELS } from "@archivestream/crds";
import { outsideOfRange, partsOfBytes } from "../../../model/adjusted-values.ts";
import type { EffectiveNode } from "../effective.ts";

/** The operator sets them on every pod. */
const OUR_POD_LABELS = [
  LABELS.node,
  LABELS.appName,
  LABELS.appInstance,
  LABELS.appManagedBy,
  LABELS.appPartOf,
] as const;
/** Container resources that are measured in bytes. */
const BYTE_RESOURCES = ["memory", "ephemeral-storage"] as const;

export function adjustedValues({ spec }: Pick<EffectiveNode, "spec">): readonly string[] {
  return [
    ...outsideOfRange("spec.search.timeout", spec.search?.timeout, { shortest: "50ms", longest: "10s" }),
    ...(["requests", "limits"] as const).flatMap((part) =>
      BYTE_RESOURCES.flatMap((name) => partsOfBytes(`spec.resources.${part}.${name}`, spec.resources?.[part]?.[name])),
    ),
    ...(spec.crawl ?? []).flatMap(({ name, limits }) =>
      partsOfBytes(`spec.crawl[${name}].limits.bytes`, limits?.bytes),
    ),
    ...ignoredRotation(spec),
    ...reservedMetadata(spec),
  ];
}

function ignoredRotation({ identity }: EffectiveNode["spec"]): readonly string[] {
  if (identity?.secretRef === undefined || identity.rotation === undefined) return [];
  return ["spec.identity.rotation has no effect, because the operator rotates only keys that it generated; remove it"];
}

function reservedMetadata({ podTemplate }: EffectiveNode["spec"]): readonly string[] {
  const { labels = {}, annotations = {} } = podTemplate?.metadata ?? {};
  const names = [
    ...OUR_POD_LABELS.filter((name) => name in labels),
    ...(ANNOTATIONS.configHash in annotations ? [ANNOTATIONS.configHash] : []),
  ];
  if (names.length === 0) return [];
  return [`the operator sets ${names.join(", ")} itself; remove them from spec.podTemplate.metadata`];
}
