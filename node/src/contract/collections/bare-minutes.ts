/** Finds an embargo or an age in a rule that is typed with the unit `m`, because people write `6m` for six months. Pure. */

export interface TypedAges {
  readonly embargo?: unknown;
  readonly visibilityRules?: unknown;
}

/** Beside hours or seconds, as in `1h30m`, it can only mean minutes. */
export const hasBareMinutes = (age: string): boolean => /\d ?m(?![a-z])/.test(age) && !/\d ?[hs]/i.test(age);

/** @returns the first such age, as it is typed */
export function bareMinutesIn({ embargo, visibilityRules }: TypedAges): string | undefined {
  const rules = [visibilityRules].flat().filter((rule) => typeof rule === "string");
  const options = rules.flatMap((rule) => rule.trim().split(/\s+/).slice(2));
  const ages = options.flatMap((option) => /^(?:newer|older)=(.*)/.exec(option)?.[1] ?? []);
  return [typeof embargo === "string" ? embargo : "", ...ages].find(hasBareMinutes);
}

/** It suggests days and seconds, because Kubernetes objects take no other names for these units. */
export function minutesAdvice(age: string): string {
  const count = Number(/([\d.]+) ?m(?![a-z])/.exec(age)?.[1]);
  const [days, seconds] = [Math.ceil(count * 31), Math.ceil(count * 60)];
  return `the m in ${age.slice(0, 30)} can mean months or minutes: write ${days}d for ${count} months, or ${seconds}s for ${count} minutes`;
}
