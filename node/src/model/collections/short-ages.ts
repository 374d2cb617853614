/** Finds an embargo or an age of some minutes, because people write `6m` for six months. Pure. */

interface Ages {
  readonly embargoSeconds?: number | undefined;
  readonly visibilityRules?: readonly string[] | undefined;
}

/** Ten years. */
const MAX_MONTHS = 120;

/** An embargo arrives as seconds, so `1h` counts as `60m`. A rule keeps its text. */
export function doubtfulMinutes({ embargoSeconds = 0, visibilityRules = [] }: Ages): number | undefined {
  const minutes = embargoSeconds / 60;
  if (minutes > 0 && minutes <= MAX_MONTHS && Number.isInteger(minutes)) return minutes;
  const typed = /\s(?:newer|older)=(\d+)m(?:\s|$)/.exec(visibilityRules.join("\n"))?.[1];
  return typed === undefined ? undefined : Number(typed);
}

/** It suggests days, because Kubernetes objects take no months. */
export function minutesWarning(collection: string, ages: Ages = {}): string | undefined {
  const minutes = doubtfulMinutes(ages);
  if (minutes === undefined) return undefined;
  return `the embargo or a rule of ${collection} has the age ${minutes}m, which means minutes: for months, write ${minutes * 31}d`;
}
