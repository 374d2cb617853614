/** Describes a source for the API and the command line. Pure. */
import type { Entry } from "../../archive/settings/settings.ts";
import { locationText, type SourceConfig } from "../../contract/settings/sources.ts";
import type { SourceView } from "../../contract/source-view.ts";
import type { SourceStatus } from "./source-service.ts";

/** @param status - `undefined` if it has not started */
export function viewOf({ value, owner }: Entry<SourceConfig>, status: SourceStatus | undefined): SourceView {
  const { state = "checking", problems = [], checkedMs, nextCheckMs, importedFiles, inPlace } = status ?? {};
  return {
    name: value.name,
    collection: value.collection,
    location: locationText(value),
    managedBy: owner,
    state,
    ...(checkedMs !== undefined && { checkedAt: new Date(checkedMs).toISOString() }),
    ...(nextCheckMs !== undefined && { nextCheckAt: new Date(nextCheckMs).toISOString() }),
    ...(importedFiles !== undefined && { importedFiles }),
    problems: [...problems],
    ...(inPlace && { inPlace }),
  };
}
