/** Decides which of the first steps of a new archive are done. Pure. */
import type { IdentityExportState } from "../../../contract/identity/identity-export.ts";
import type { ArchiveState } from "../status/archive-state.ts";

export interface FirstStep {
  readonly name: "name" | "collection" | "content" | "partner" | "backup" | "key";
  readonly isDone: boolean;
  /** An archive can be used without it. */
  readonly isOptional: boolean;
}

export interface SetupFacts extends Pick<ArchiveState, "status"> {
  readonly identityExport?: IdentityExportState;
  readonly isNamed: boolean;
  /** There is a collection other than the undescribed default one. */
  readonly hasCollection: boolean;
  readonly files: number;
  readonly partners: number;
}

export function firstSteps(facts: SetupFacts): readonly FirstStep[] {
  const { hasKey = false, exportedAt } = facts.identityExport ?? {};
  return [
    { name: "name", isDone: facts.isNamed, isOptional: false },
    { name: "collection", isDone: facts.hasCollection, isOptional: false },
    { name: "content", isDone: facts.files > 0, isOptional: false },
    { name: "partner", isDone: facts.partners > 0, isOptional: true },
    { name: "backup", isDone: facts.status.backup?.lastSuccess !== undefined, isOptional: true },
    ...(hasKey ? [{ name: "key", isDone: exportedAt !== undefined, isOptional: true } as const] : []),
  ];
}
