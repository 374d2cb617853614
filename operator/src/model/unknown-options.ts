/** Which capture options the pods of an earlier release ignore, and where that would make them fetch too much. Pure. */
import {
  type AdminSettings,
  CAPTURE_OPTIONS,
  type CaptureOption,
  captureOptionsOf,
  fetchesMore,
  type WithCaptureOptions,
} from "@archivestream/node/contract";

/** The options that at least one pod does not know. @param reports - `undefined` stands for the first release */
export function unknownOptions(reports: readonly (AdminSettings | undefined)[]): readonly CaptureOption[] {
  const known = reports.map((one) => one?.captureOptions ?? ["depth", ...(one?.hasLinkedPages ? ["linkedPages"] : [])]);
  return CAPTURE_OPTIONS.filter((name) => !known.every((names) => names.includes(name)));
}

/** Those of the `unknown` options that one of the entries sets. */
export function ignoredOptions(
  unknown: readonly CaptureOption[],
  entries: readonly WithCaptureOptions[] = [],
): readonly CaptureOption[] {
  return unknown.filter((name) => entries.some((entry) => name in captureOptionsOf(entry)));
}

/** Whether pods would fetch more than the entry allows. It must not run then. */
export function isUnenforceable(unknown: readonly CaptureOption[], entry: WithCaptureOptions): boolean {
  return unknown.some((name) => fetchesMore(name, entry, {}));
}
