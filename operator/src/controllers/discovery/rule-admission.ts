/** Decides whether to approve a discovered peer by a node's rule, or to revoke such an approval. Pure. */
import { API_VERSION, LABEL_VALUES, LABELS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { isAdmittedByRule, isMarked, ruleCovers } from "../../model/admission-rule.ts";
import { discoveriesById } from "../../model/report-index.ts";
import { type DiscoveryView, isForeign, reportStateOf, type StoredPeer } from "./desired-peer.ts";

/** What the rule's own field manager applies: the approval and its label, or neither. */
export interface RuleAdmission extends KubeObject {
  readonly spec: { readonly admission?: "Approved" };
}

/**
 * The API server removes a field only when no other manager owns it. So a person's decision is never revoked, however
 * recent it is.
 *
 * @returns undefined when the object stays as it is
 */
export function ruleAdmission(view: DiscoveryView): RuleAdmission | undefined {
  const { stored, reporters, peers } = view;
  if (stored === undefined || isForeign(stored)) return undefined;
  // A user-written object for the same archive takes precedence.
  if (peers.some(({ origin }) => origin === "Authored")) return undefined;
  const covering = reporters.filter(({ node }) => ruleCovers(node, stored));
  if (isMarked(stored)) return isAdmittedByRule(stored) && covering.length > 0 ? undefined : applied(stored, false);
  // An explicit `Pending` is a decision too: to wait.
  if (stored.spec.admission !== undefined) return undefined;
  const isProven = covering.some(
    (reporter) =>
      reportStateOf(reporter, view) === "vouches" &&
      reporter.reports.some(
        ({ discoveries }) => discoveries && discoveriesById(discoveries).get(view.nodeID)?.certified === true,
      ),
  );
  return isProven ? applied(stored, true) : undefined;
}

function applied({ metadata }: StoredPeer, isAdmitted: boolean): RuleAdmission {
  const { namespace, name, uid, resourceVersion } = metadata;
  return {
    apiVersion: API_VERSION,
    kind: "FederationPeer",
    metadata: {
      // The version makes the write fail when a person has decided meanwhile, so that their decision is seen first.
      namespace,
      name,
      uid,
      ...(resourceVersion === undefined ? {} : { resourceVersion }),
      ...(isAdmitted ? { labels: { [LABELS.admittedBy]: LABEL_VALUES.admittedByRule } } : {}),
    },
    spec: isAdmitted ? { admission: "Approved" } : {},
  };
}
