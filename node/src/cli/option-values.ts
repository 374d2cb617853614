/** Reads the values of options. Each function throws `BAD_USAGE` for an invalid one. Pure. */
import { badUsage } from "../platform/config/errors.ts";

const ACCESS_LEVELS = ["Public", "Federation", "Private"] as const;

/** Case does not matter. */
export function oneOf<const T extends string>(option: string, values: readonly T[], typed: string): T {
  const value = values.find((one) => one.toLowerCase() === typed.toLowerCase());
  if (value === undefined) throw badUsage(`${option} is one of ${values.join(", ")}`);
  return value;
}

export const accessLevelOf = (typed: string) => oneOf("--access", ACCESS_LEVELS, typed);

export function numberOf(option: string, typed: string | number, least: number, most: number): number {
  const value = typed === "" ? Number.NaN : Number(typed);
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  throw badUsage(`${option} is a number from ${least} to ${most}`);
}

/** Leaves out the members that are `undefined`. */
export const given = <T extends object>(value: T): { [K in keyof T]?: Exclude<T[K], undefined> } =>
  Object.fromEntries(Object.entries(value).filter(([, member]) => member !== undefined)) as never;

/** The options that were given, as the fields of a form. The values of a repeated one become lines. */
export function givenFields(
  options: Readonly<Record<string, string | readonly string[] | undefined>>,
): Record<string, string> {
  const all = Object.entries(options).map(([name, value = []]) => [name, [value].flat()] as const);
  return Object.fromEntries(all.flatMap(([name, values]) => (values.length === 0 ? [] : [[name, values.join("\n")]])));
}
