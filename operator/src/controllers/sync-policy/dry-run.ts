/** What a dry-run policy would copy, summed over all matched nodes. Pure. */
import type { SyncPolicyStatus } from "@archivestream/crds";
import { isDryRun } from "../../model/resolved-policies.ts";
import type { PolicyView } from "./view.ts";

type Counted = Pick<SyncPolicyStatus, "dryRun">;

/** The stored value is kept until a node has reported, as after a restart of this process. */
export function dryRunOf({ policy, nodes }: Pick<PolicyView, "policy" | "nodes">): Counted {
  if (!isDryRun(policy)) return {};
  const active = nodes.filter(({ pairs }) => pairs > 0);
  const reported = active.flatMap(({ dryRun }) => dryRun ?? []);
  const { metadata, status } = policy.object;
  const stored = status?.observedGeneration === metadata.generation ? status?.dryRun : undefined;
  if (reported.length === 0) return stored === undefined ? {} : { dryRun: stored };
  // A node that has not responded since a restart may be included in the stored value.
  if (reported.length < active.length && stored !== undefined && stored.incomplete !== true) return { dryRun: stored };
  const isComplete = reported.length === active.length && reported.every((one) => one.isComplete);
  return {
    dryRun: {
      files: reported.reduce((sum, { files }) => sum + files, 0),
      // File sizes are reported by peers and are untrusted.
      bytes: Math.min(
        Number.MAX_SAFE_INTEGER,
        reported.reduce((sum, { bytes }) => sum + bytes, 0),
      ),
      ...(isComplete ? {} : { incomplete: true }),
    },
  };
}

const UNITS = ["bytes", "kB", "MB", "GB", "TB", "PB"] as const;

export function dryRunMessage({ dryRun }: Counted): string {
  const next = "set spec.mode to Enforce to start copying";
  if (dryRun === undefined) return `the nodes are counting what would be copied; ${next}`;
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, dryRun.bytes)) / 3));
  const size = `${Number((dryRun.bytes / 1_000 ** power).toPrecision(3))} ${UNITS[power]}`;
  const least = dryRun.incomplete === true ? "at least " : "";
  return `${least}${dryRun.files} files (${size}) would be copied; ${next}`;
}
