/** The health of OpenSearch and the progress of the migration to it, from what the pods report. Pure. */
import { type AdminOpenSearch, OPENSEARCH_FAULTS } from "@archivestream/node/contract";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { podResponses } from "../pod-reports.ts";
import { enabledOpenSearch } from "../resources/node-config.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface OpenSearchInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

interface PodState extends AdminOpenSearch {
  readonly pod: string;
}

/** Each change of the message causes a status write. */
const PERCENT_STEP = 5;
const WAITING = "waiting for the primary to report; it must run a release that supports OpenSearch";

export function openSearchConditions({ node, observed }: OpenSearchInput): readonly Decision[] {
  if (enabledOpenSearch(node) === undefined) return [];
  const reported = podResponses(observed).flatMap(({ pod, report: { status } }) =>
    status.openSearch === undefined ? [] : { ...status.openSearch, pod, isPrimary: status.member !== "replica" },
  );
  const primary = reported.find(({ isPrimary }) => isPrimary);
  const pods = primary === undefined ? reported : [primary, ...reported.filter((pod) => pod !== primary)];
  return [healthy(pods, primary), migrated(pods, primary)];
}

/** For the condition `Accepted`; `undefined` unless the spec names a cluster without saying whether to use it. */
export function unconfirmedOpenSearch({ spec }: Pick<EffectiveNode, "spec">): string | undefined {
  const openSearch = spec.index?.openSearch;
  if (openSearch === undefined || openSearch.enabled !== undefined) return undefined;
  return "spec.index.openSearch is not used; set spec.index.openSearch.enabled to true to migrate the full text to it, or to false to keep the embedded index";
}

function healthy(pods: readonly PodState[], primary: PodState | undefined): Decision {
  const failing = pods.find(({ fault }) => fault !== undefined);
  if (failing?.fault !== undefined) {
    const { reason, message } = failing.fault;
    const known = OPENSEARCH_FAULTS.find((name) => name === reason) ?? "Rejected";
    const fallback = failing.embeddedIndex === "Current" ? "; it searches its embedded index meanwhile" : "";
    return verdict("OpenSearchHealthy", "False", known, `pod ${failing.pod}: ${message}${fallback}`);
  }
  if (primary === undefined) return storedOrPending("OpenSearchHealthy", WAITING);
  return verdict("OpenSearchHealthy", "True", "Healthy", "no pod reports a failure of OpenSearch");
}

function migrated(pods: readonly PodState[], primary: PodState | undefined): Decision {
  if (primary === undefined) return storedOrPending("IndexMigrated", WAITING);
  if (primary.phase === "Copying") {
    const percent = Math.floor((primary.percent ?? 0) / PERCENT_STEP) * PERCENT_STEP;
    return verdict("IndexMigrated", "False", "Copying", `${percent}% of the files are copied to OpenSearch`);
  }
  if (primary.phase === "Verifying") {
    return verdict("IndexMigrated", "False", "Verifying", "the copy in OpenSearch is being verified");
  }
  const rebuilding = pods.find(({ embeddedIndex }) => embeddedIndex === "Rebuilding");
  if (rebuilding !== undefined) {
    const message = `searches use OpenSearch; pod ${rebuilding.pod} is rebuilding its embedded index, so do not roll back yet`;
    return verdict("IndexMigrated", "True", "EmbeddedIndexRebuilding", message);
  }
  if (pods.some(({ embeddedIndex }) => embeddedIndex === "Deleted")) {
    const message = "searches use OpenSearch; before a rollback, set spec.index.openSearch.embeddedIndex to Keep";
    return verdict("IndexMigrated", "True", "EmbeddedIndexDeleted", message);
  }
  const message =
    "searches use OpenSearch; set spec.index.openSearch.embeddedIndex to Delete to free the volumes, or enabled to false to roll back";
  return verdict("IndexMigrated", "True", "EmbeddedIndexKept", message);
}
