/** Decides whether to approve a discovered peer by a node's rule, or to revoke such an approval. Pure. */
import { API_VERSION, LABEL_VALUES, LABELS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import {
  certificateRuleCovers,
  isAdmittedByListOnly,
  isAdmittedByRule,
  isMarked,
  proposes,
} from "../../model/admission-rule.ts";
import { discoveriesById } from "../../model/report-index.ts";
import {
  type DiscoveryView,
  isForeign,
  type Reporter,
  replacements,
  reportStateOf,
  type StoredPeer,
} from "./desired-peer.ts";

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
  const { stored } = view;
  if (stored === undefined || isForeign(stored)) return undefined;
  // A user-written object for the same archive takes precedence.
  if (replacements(view).length > 0) return undefined;
  // An explicit `Pending` is a decision too: to wait.
  const isDecided = stored.spec.admission !== undefined && !isAdmittedByRule(stored);
  if (isDecided) return isMarked(stored) ? applied(stored, undefined) : undefined;
  const rule = admittingRule(view, stored);
  const isSame = rule === storedRule(stored) && isMarked(stored) === (rule !== undefined);
  return isSame ? undefined : applied(stored, rule);
}

/** An approval for a certificate also counts for the nodes that list the peer. */
type Rule = "certificate" | "list";

function storedRule(stored: StoredPeer): Rule | undefined {
  if (!isAdmittedByRule(stored)) return undefined;
  return isAdmittedByListOnly(stored) ? "list" : "certificate";
}

function admittingRule(view: DiscoveryView, stored: StoredPeer): Rule | undefined {
  const { reporters, nodeID } = view;
  const before = storedRule(stored);
  const sawCertificate = (reporter: Reporter) =>
    reportStateOf(reporter, view) === "vouches" &&
    reporter.reports.some(({ discoveries }) => discoveries && discoveriesById(discoveries).get(nodeID)?.certified);
  const covering = reporters.filter(({ node }) => certificateRuleCovers(node, stored));
  if (covering.some((reporter) => before === "certificate" || sawCertificate(reporter))) return "certificate";
  // A list that could not be read changes nothing.
  const lists = ({ node, listed }: Reporter) => proposes(node) && (listed?.has(nodeID) ?? before === "list");
  return reporters.some(lists) ? "list" : undefined;
}

function applied({ metadata }: StoredPeer, rule: Rule | undefined): RuleAdmission {
  const { namespace, name, uid, resourceVersion } = metadata;
  const labels = {
    [LABELS.admittedBy]: LABEL_VALUES.admittedByRule,
    ...(rule === "list" && { [LABELS.admittedFor]: LABEL_VALUES.admittedForList }),
  };
  return {
    apiVersion: API_VERSION,
    kind: "FederationPeer",
    metadata: {
      // The version makes the write fail when a person has decided meanwhile, so that their decision is seen first.
      namespace,
      name,
      uid,
      ...(resourceVersion === undefined ? {} : { resourceVersion }),
      ...(rule === undefined ? {} : { labels }),
    },
    spec: rule === undefined ? {} : { admission: "Approved" },
  };
}
