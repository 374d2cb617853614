/**
 * The rules that `spec.networkPolicy` adds. Kubernetes reads an empty list in a rule as everything, so such a rule is
 * left out. Pure.
 */
import type { ArchiveNode } from "@archivestream/crds";

type Spec = Pick<ArchiveNode["spec"], "networkPolicy">;

const FIELDS = ["extraIngress", "extraEgress"] as const;

export function extraRules({ networkPolicy }: Spec, field: (typeof FIELDS)[number]): readonly object[] {
  const rules: readonly object[] = networkPolicy?.[field] ?? [];
  return rules.filter((rule) => emptyListOf(rule) === undefined);
}

/** A message for each rule that is left out. */
export function ignoredRules({ networkPolicy }: Spec): readonly string[] {
  if (networkPolicy?.mode === "Disabled") return [];
  return FIELDS.flatMap((field) =>
    (networkPolicy?.[field] ?? []).flatMap((rule, index) => {
      const list = emptyListOf(rule);
      if (list === undefined) return [];
      return `spec.networkPolicy.${field}[${index}].${list} is empty, so the rule allows nothing; fill the list, or remove it to allow all`;
    }),
  );
}

function emptyListOf(rule: object): string | undefined {
  return Object.entries(rule).find(([, value]) => Array.isArray(value) && value.length === 0)?.[0];
}
