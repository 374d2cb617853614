/** Describes a source for the API and the command line. Pure. */
import type { Entry } from "../../../archive/settings/settings.ts";
import { locationText, type SourceConfig, SourceConfigSchema } from "../../../contract/settings/sources.ts";
import type { SourceView } from "../../../model/files/source-view.ts";
import { withMaskedQueries } from "./saved-queries.ts";
import type { SourceStatus } from "./source-service.ts";

/** An entry may have others, such as a password that was written there by mistake. */
const LOCATION_FIELDS = SourceConfigSchema.properties.from.anyOf.flatMap(({ properties }) => Object.keys(properties));

export const NOTHING_READ = {
  files: 0,
  bytes: 0,
  pendingFiles: 0,
  pendingBytes: 0,
  growingFiles: 0,
  changedFiles: 0,
  missingFiles: 0,
};

/** @param status - `undefined` if it has not started */
export function viewOf({ value, owner }: Entry<SourceConfig>, status: SourceStatus | undefined): SourceView {
  const { state = "checking", problems = [], checkedMs, nextCheckMs, importedFiles, inPlace } = status ?? {};
  const { from, schedule, timeZone, copy } = withMaskedQueries(value);
  return {
    name: value.name,
    collection: value.collection,
    from: Object.fromEntries(Object.entries(from).filter(([name]) => LOCATION_FIELDS.includes(name))),
    ...(schedule !== undefined && { schedule }),
    ...(timeZone !== undefined && { timeZone }),
    ...(copy !== undefined && { copy }),
    location: locationText(value),
    managedBy: owner,
    state,
    ...(checkedMs !== undefined && { checkedAt: new Date(checkedMs).toISOString() }),
    ...(nextCheckMs !== undefined && { nextCheckAt: new Date(nextCheckMs).toISOString() }),
    ...(importedFiles !== undefined && { importedFiles }),
    problems: [...problems],
    // Without this member, a view that is sent back would start a copy.
    ...(value.inPlace === true && { inPlace: inPlace ?? NOTHING_READ }),
  };
}
