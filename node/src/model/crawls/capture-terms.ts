/**
 * Capture options as archives send them to each other: in snake case, and only while they differ from their defaults. So an archive
 * that does not know an option takes part in exactly those campaigns and shared crawls that do not use it. Pure.
 */
import {
  byOption,
  CAPTURE_OPTIONS,
  type CaptureOption,
  type CaptureOptions,
  captureOptionsOf,
  type Separated,
  separated,
  type WithCaptureOptions,
} from "../../contract/settings/capture-options.ts";

type AsTerms<T> = { [O in keyof T as Separated<O, "_">]: T[O] };
type CaptureTerms = AsTerms<CaptureOptions>;

/** Renames the members of an object that has one for each option. */
export function asTerms<T extends { readonly [O in CaptureOption]?: unknown }>(members: T): AsTerms<T> {
  const renamed = Object.entries(members).map(([name, member]) => [separated(name, "_"), member]);
  return Object.fromEntries(renamed) as AsTerms<T>;
}

export const captureTermsOf = (source: WithCaptureOptions): CaptureTerms => asTerms(captureOptionsOf(source));

export function optionsInTerms(terms: CaptureTerms): CaptureOptions {
  return captureOptionsOf(byOption(CAPTURE_OPTIONS, (name) => terms[separated(name, "_")]) as WithCaptureOptions);
}
