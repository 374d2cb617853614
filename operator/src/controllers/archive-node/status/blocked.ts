/** Decides which failures need manual intervention, and how the node's status reports them. Pure. */
import type { ArchiveNodeReason } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import { forbiddenMessage, isPolicyRefusal } from "../../../model/kstatus.ts";
import type { EffectiveNode } from "../effective.ts";
import { ArchiveNodeError } from "../errors.ts";

/** A failure that blocks reconciliation of a node. */
export interface Blocked {
  readonly reason: ArchiveNodeReason<"Stalled">;
  readonly message: string;
  readonly cause: unknown;
}

/** Where values of the spec end up in a document, if the path differs from that in the spec. */
const FIELDS: readonly (readonly [written: RegExp, field: string])[] = [
  [/^config\.collections(\[\d+\])?\.embargoSeconds$/, "spec.collections$1.embargo"],
  [/^config\.(collections|capabilities|watches)/, "spec.$1"],
  [/^config\.objectStore/, "spec.storage.objectStore"],
  [/^config\.openSearch/, "spec.index.openSearch"],
  [/^config\.crawls/, "spec.crawl"],
  [/^config\.publicUrl/, "spec.endpoint.publicURL"],
  [/^config\.replayHost/, "spec.endpoint.replayHost"],
  [/^config\.archivedSites/, "spec.endpoint.archivedSites"],
  [/^config\.sources(\[\d+\])(\.from.*)?/, "spec.ingest$1"],
  [/^config\.appearance/, "spec.appearance"],
  [/^config\.roles/, "spec.login.roles"],
  [/^config\.notifications\[0\]/, "spec.notifications"],
  [/^trust\.(mode|require)/, "spec.trust.$1"],
];

/** @returns undefined for failures that may be transient */
export function blockedBy(error: unknown): Blocked | undefined {
  if (error instanceof ArchiveNodeError) return blockedByControllerError(error);
  if (!(error instanceof KubeError)) return undefined;
  const detail = error.details.message ?? error.details.reason ?? "";
  if (error.code === "FORBIDDEN" || (error.code === "INVALID" && isPolicyRefusal(detail)))
    return { reason: "Forbidden", message: forbiddenMessage(detail), cause: error };
  if (error.code !== "INVALID") return undefined;
  const message = `the API server rejected an object generated from the spec: ${detail}; change that field`;
  return { reason: "InvalidSpec", message, cause: error };
}

function blockedByControllerError(error: ArchiveNodeError): Blocked {
  if (error.code === "CHILD_NOT_OWNED") {
    const { kind, name, owner } = error.details;
    const message = `${kind} ${name} exists and belongs to ${owner}; delete or rename it, or rename this ArchiveNode`;
    return { reason: "ChildNotOwned", message, cause: error };
  }
  const { document, path, problem } = error.details;
  const message = `this release does not accept the value of ${fieldOf(document, path)}: ${problem}; change that field, or upgrade the operator`;
  return { reason: "InvalidSpec", message, cause: error };
}

const NAMED_ENTRIES = 5;

/** @returns undefined if all entries are valid */
export function invalidEntriesMessage({ invalidEntries }: Pick<EffectiveNode, "invalidEntries">): string | undefined {
  if (invalidEntries.length === 0) return undefined;
  const named = invalidEntries
    .slice(0, NAMED_ENTRIES)
    .map(({ document, path, problem }) => `${fieldOf(document, path)}: ${problem}`);
  const others = invalidEntries.length > NAMED_ENTRIES ? `; and ${invalidEntries.length - NAMED_ENTRIES} more` : "";
  return `this release does not accept the value of ${named.join("; of ")}${others}; change that field, or upgrade the operator. Until then the entry keeps its last valid value with the new restrictions, and a collection that has never been valid is private`;
}

/** `config`, `/collections/0/access` -> `spec.collections[0].access` */
function fieldOf(document: string, path: string): string {
  const written = `${document}${path.replace(/\/(\d+)/g, "[$1]").replaceAll("/", ".")}`;
  const known = FIELDS.find(([pattern]) => pattern.test(written));
  return known === undefined ? written : written.replace(...known);
}
