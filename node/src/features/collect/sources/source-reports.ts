/** Adds the sources whose files stay in place to the status of the admin port. */

import type { SettingsView } from "../../../archive/settings/settings.ts";
import type { AdminStatus } from "../../../contract/admin/admin-api.ts";
import { MAX_REPORTED_SOURCES, type SourceReport } from "../../../contract/reports/in-place-status.ts";
import type { SourceService } from "./source-service.ts";
import { NOTHING_READ } from "./source-view.ts";

interface Parts {
  readonly settings: Pick<SettingsView, "list">;
  readonly sources: Pick<SourceService, "statusOf">;
  readonly monotonicMs: () => number;
}

/** Each change of a number causes a write to the Kubernetes API. */
const HOLD_MS = 30_000;

/** Progress is repeated for a while. The first estimate, and anything that changes a condition, is reported at once. */
export function sourceReports({ settings, sources, monotonicMs }: Parts): () => Pick<AdminStatus, "sources"> {
  let held = { reports: [] as SourceReport[], states: "", untilMs: 0 };
  const reportOf = (name: string): SourceReport => {
    const { inPlace = NOTHING_READ, checkedMs } = sources.statusOf(name) ?? {};
    return { name, isKnown: checkedMs !== undefined || inPlace.pendingFiles > 0, ...inPlace };
  };
  return () => {
    const inPlace = settings.list("sources").filter((source) => source.inPlace === true);
    const reports = inPlace.slice(0, MAX_REPORTED_SOURCES).map(({ name }) => reportOf(name));
    const states = JSON.stringify(reports.map(stateOf));
    if (states !== held.states || monotonicMs() >= held.untilMs)
      held = { reports, states, untilMs: monotonicMs() + HOLD_MS };
    return reports.length === 0 ? {} : { sources: held.reports };
  };
}

function stateOf(report: SourceReport): readonly unknown[] {
  const { name, isKnown, unreachable, copy, files, pendingFiles, changedFiles, missingFiles } = report;
  const flags = [pendingFiles, changedFiles, missingFiles].map((count) => count > 0);
  return [name, isKnown, unreachable, copy && [files > 0, copy.problem], flags, "remainingSeconds" in report];
}
