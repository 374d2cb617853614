/** The condition `IdentityNotExported`, from the primary's report and the annotation of the identity Secret. Pure. */
import type { Condition } from "@archivestream/crds";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, primaryResponse } from "../observed.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

const TYPE = "IdentityNotExported";

interface ExportInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns undefined unless an export is known to be due */
export function exportCondition({ node, observed }: ExportInput, before: readonly Condition[]): Decision | undefined {
  const { identity } = observed.facts;
  const isPresent = identity?.state === "present";
  if (isPresent && identity.isExported === true) return undefined;
  const status = primaryResponse(node, observed)?.status;
  if (!isPresent || status === undefined || status.phase === "Starting") {
    return before.some(({ type }) => type === TYPE)
      ? storedOrPending(TYPE, "waiting for the pod to report")
      : undefined;
  }
  if (status.isMirrored !== true && status.backup === undefined) return undefined;
  const message = `backups and mirrors do not contain the identity key, and the archive cannot be fully restored without it; run kubectl archive identity export ${node.name} FILE`;
  return verdict(TYPE, "True", "ExportDue", message);
}
