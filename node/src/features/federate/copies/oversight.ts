/** Selects the copy maps for a caller. A map is for the administrators of a collection, also of a dark copy. */
import type { Caller } from "../../../archive/caller.ts";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Services } from "../../services.ts";

export const OVERSIGHT = {
  role: "administrator",
  in: "any-collection",
  allowsMirrors: true,
  runsOn: "primary",
} as const;

export function overseenSummaries(
  { access, copies }: Pick<Services, "access" | "copies">,
  caller: Caller,
): readonly CopySummary[] {
  const allowed = new Set(access.allOverseeable(caller).map(({ name }) => name));
  return copies.summaries().filter(({ collection }) => allowed.has(collection));
}

/** A collection can be deleted after its access was checked. */
export function found<T>(collection: string, value: T | undefined): T {
  if (value === undefined) throw new OperationError("COLLECTION_UNKNOWN", { collection });
  return value;
}
