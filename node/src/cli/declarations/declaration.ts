/**
 * How a command is declared. The parser, the help, `docs/reference/command-line.md` and the type of the command's input
 * are all derived from the declaration. Pure.
 */

export interface Declaration {
  /** The first sentence is the summary in the list of commands. */
  readonly description: string;
  /** `NAME` is required, `[NAME]` is optional, `NAME...` takes one or more, and `[NAME...]` any number. */
  readonly operands?: readonly string[];
  /** Help texts by `--flag`, `--option VALUE` (the last one counts), or `--option VALUE...` (may be repeated). */
  readonly options?: Readonly<Record<string, string | { readonly required: string }>>;
}

/** By name. A name of two words is a command in a group, such as `peer add`. */
export type Declarations = Readonly<Record<string, Declaration>>;

export const DATA = { "--data DIR": { required: "The data folder." } } as const;
export const JSON_OUTPUT = { "--json": "Print JSON." } as const;

type CamelCase<S> = S extends `${infer First}-${infer Rest}` ? `${First}${Capitalize<CamelCase<Rest>>}` : S & string;
type OptionKey<S> = S extends `--${infer N} ${string}` ? CamelCase<N> : S extends `--${infer N}` ? CamelCase<N> : never;
type OptionValue<S, Help> = S extends `${string}...`
  ? readonly string[]
  : S extends `${string} ${string}`
    ? string | (Help extends string ? undefined : never)
    : boolean;
type OperandKey<S extends string> = S extends `[${infer N}]`
  ? OperandKey<N>
  : Lowercase<S extends `${infer N}...` ? N : S>;
type OperandValue<S> = S extends `${string}...` | `[${string}...]`
  ? readonly string[]
  : S extends `[${string}]`
    ? string | undefined
    : string;

/** `URL` becomes `url`, and `--node-id ID` becomes `nodeId`. */
export type InputOf<D> = (D extends { readonly options: infer O }
  ? { readonly [S in keyof O as OptionKey<S>]: OptionValue<S, O[S]> }
  : unknown) &
  (D extends { readonly operands: readonly (infer O extends string)[] }
    ? { readonly [S in O as OperandKey<S>]: OperandValue<S> }
    : unknown);

export interface DeclaredOption {
  /** As users write it: `--seed URL`. */
  readonly term: string;
  readonly help: string;
  readonly isRequired: boolean;
  readonly isRepeatable: boolean;
}

export function optionsOf({ options = {} }: Declaration): readonly DeclaredOption[] {
  return Object.entries(options).map(([key, help]) => ({
    term: key.replace(/\.{3}$/, ""),
    help: typeof help === "string" ? help : help.required,
    isRequired: typeof help !== "string",
    isRepeatable: key.endsWith("..."),
  }));
}

/** More optional options than this are abbreviated in the synopsis. */
const MAX_LISTED = 6;

/** What follows the name of the command in its usage line. */
export function synopsisOf(declaration: Declaration): string {
  const options = optionsOf(declaration);
  const optional = options
    .filter(({ isRequired }) => !isRequired)
    .map(({ term, isRepeatable }) => `[${term}]${isRepeatable ? "..." : ""}`);
  const required = options.filter(({ isRequired }) => isRequired).map(({ term }) => term);
  const listed = optional.length > MAX_LISTED ? ["[OPTIONS]"] : optional;
  return [...(declaration.operands ?? []), ...required, ...listed].join(" ");
}

export function summaryOf({ description }: Declaration): string {
  return /^.*?[.](?= |$)/.exec(description)?.[0] ?? description;
}

/** The option that sets a field: `--time-zone` for `timeZone`. */
export function optionOf(field: string): string {
  return `--${field.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}
