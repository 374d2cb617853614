/** Small parts that the parsers of settings typed by people have in common. Pure. */

/** What a parser returns in place of a value if the typed text is invalid. `problem` gives the reason, in English. */
export class Refused {
  readonly problem: string;
  constructor(problem: string) {
    this.problem = problem;
  }
}

export const itemsOf = (text: string, separator: RegExp): string[] => [
  ...new Set(text.split(separator).flatMap((item) => item.trim() || [])),
];

/** Copies an object without the properties whose value is `undefined`. Returns `undefined` if no property is left. */
export function withoutAbsent(members: Readonly<Record<string, unknown>>): object | undefined {
  const present = Object.entries(members).filter(([, value]) => value !== undefined);
  return present.length === 0 ? undefined : Object.fromEntries(present);
}
