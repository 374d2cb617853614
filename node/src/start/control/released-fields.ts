/**
 * Finds input that the control socket of a release of 0.1 would ignore. Pure.
 *
 * `released-fields.json` has the fields of each command, under the release that added or changed it, oldest first. It is
 * final, because later releases refuse unknown fields themselves.
 */
import FIELDS from "./released-fields.json" with { type: "json" };

export type LenientRelease = keyof typeof FIELDS;

/** @returns a path such as `fields/timeZone`; `undefined` also if the release refuses the whole command */
export function ignoredField(release: LenientRelease, command: string, input: unknown): string | undefined {
  const changes = Object.values<Readonly<Record<string, string>>>(FIELDS);
  const upTo = changes.slice(0, Object.keys(FIELDS).indexOf(release) + 1);
  const known = upTo.findLast((commands) => Object.hasOwn(commands, command))?.[command]?.split(" ");
  if (known === undefined) return undefined;
  const isWithin = (inner: string, outer: string) => `${inner}/`.startsWith(`${outer}/`);
  return askedIn(input, []).find((path) => !known.some((field) => isWithin(path, field) || isWithin(field, path)));
}

/** A switch that is off and an empty list ask for nothing. */
function askedIn(value: unknown, path: readonly string[]): readonly string[] {
  if (value === undefined || value === false) return [];
  if (Array.isArray(value)) return [...new Set(value.flatMap((item) => askedIn(item, path)))];
  if (typeof value !== "object" || value === null) return [path.join("/")];
  return Object.entries(value).flatMap(([name, member]) => askedIn(member, [...path, name]));
}
