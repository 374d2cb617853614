/**
 * The rules that `spec.networkPolicy` adds. Kubernetes reads an empty list in a rule as everything, so such a rule is
 * left out. Pure.
 */

import type { ArchiveNode } from "@archivestream/crds";
import { maskedNetwork } from "@archivestream/node/contract";

type Spec = Pick<ArchiveNode["spec"], "networkPolicy">;
type Peer = { readonly ipBlock?: { readonly cidr: string; readonly except?: readonly string[] } };

const FIELDS = ["extraIngress", "extraEgress"] as const;

export function extraRules({ networkPolicy }: Spec, field: (typeof FIELDS)[number]): readonly object[] {
  const rules: readonly { readonly from?: readonly Peer[]; readonly to?: readonly Peer[] }[] =
    networkPolicy?.[field] ?? [];
  return rules
    .filter((rule) => emptyListOf(rule) === undefined)
    .map(({ from, to, ...rule }) => ({
      ...rule,
      ...(from && { from: maskedPeers(from) }),
      ...(to && { to: maskedPeers(to) }),
    }));
}

export function maskedPeers(peers: readonly Peer[]): readonly Peer[] {
  return peers.map(({ ipBlock, ...peer }) => {
    if (ipBlock === undefined) return peer;
    const except = ipBlock.except?.map(maskedNetwork);
    return { ...peer, ipBlock: { cidr: maskedNetwork(ipBlock.cidr), ...(except && { except }) } };
  });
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
