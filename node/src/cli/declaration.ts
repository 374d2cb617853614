/**
 * How a command is declared. The parser, the help, `docs/reference/command-line.md` and the type of the command's input
 * are all derived from the declaration. Pure.
 */
import type { Io } from "./command-io.ts";
import type { Server } from "./server-client.ts";

/**
 * Help texts by `--flag`, `--option VALUE` (the last one counts), or `--option VALUE...` (may be repeated). A value
 * named `BOOLEAN` arrives as `true`, `false` or an empty text, however it was spelt.
 */
export type Options = Readonly<Record<string, string | { readonly required: string }>>;

export interface Declaration {
  /** The first sentence is the summary in the list of commands. */
  readonly description: string;
  /** `NAME` is required, `[NAME]` is optional, `NAME...` takes one or more, and `[NAME...]` any number. */
  readonly operands?: readonly string[];
  readonly options?: Options;
  /** The first Ctrl-C aborts its `signal`, instead of ending the process. */
  readonly isInterruptible?: true;
  /** Its operation is `localOnly`. The options for a server are not offered, but accepted: the archive explains its refusal. */
  readonly isLocalOnly?: true;
}

/** A declaration whose operands and options give `run` the type of its input. `run` returns the exit code. */
export interface Declared<Operands extends readonly string[], Own extends Options, Context> extends Declaration {
  readonly operands?: Operands;
  readonly options?: Own;
  readonly run: (input: Input<{ operands: Operands; options: Own }>, context: Context) => Promise<number>;
}

export interface Command extends Declaration {
  /** It also takes `TARGET_OPTIONS`. */
  readonly hasTarget?: true;
  /** @param server - replaces the archive that the options name */
  readonly run: (input: never, io: Io, server?: Server) => Promise<number>;
}

/** Declares a command that works without an archive, or on a data folder. Others use `archiveCommand`. */
export function command<const Operands extends readonly string[] = [], const Own extends Options = NoOptions>(
  declared: Declared<Operands, Own, Io>,
): Command {
  return declared;
}

export type NoOptions = Record<never, never>;

/** By name. A name of two words is a command in a group, such as `peer add`. */
export type Commands = Readonly<Record<string, Command>>;

export const DATA = { "--data DIR": "The data folder. Default: `ARCHIVE_DATA`." } as const;
export const TARGET_OPTIONS = {
  "--data DIR": "The data folder of an archive on this machine. Default: `ARCHIVE_DATA`.",
  "--server URL": "The address of an archive on any machine. Default: `ARCHIVE_SERVER`.",
  "--token-file FILE": "A file with the token for the server. Default: `ARCHIVE_TOKEN`, or else `ARCHIVE_TOKEN_FILE`.",
  "--ca-file FILE":
    "The server's own certificate, or that of its CA (PEM). Default: public and system CAs, and `ARCHIVE_CA_FILE`.",
  "--allow-http": "Send the token to another machine without encryption. Default: `ARCHIVE_ALLOW_HTTP`.",
} as const;
export const JSON_OUTPUT = { "--json": "Print JSON, also for errors." } as const;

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
export type Input<D> = (D extends { readonly options: infer O }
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

export function optionsOf({ options = {} }: Pick<Declaration, "options">): readonly DeclaredOption[] {
  return Object.entries(options).map(([key, help]) => ({
    term: key.replace(/\.{3}$/, ""),
    help: typeof help === "string" ? help : help.required,
    isRequired: typeof help !== "string",
    isRepeatable: key.endsWith("..."),
  }));
}

/** Those of `TARGET_OPTIONS` that help and completion offer. */
export function offeredTargetOptions({ hasTarget, isLocalOnly }: Command): Options {
  if (hasTarget !== true) return {};
  return isLocalOnly ? DATA : TARGET_OPTIONS;
}

/** More optional options than this are abbreviated in the synopsis. */
const MAX_LISTED = 6;

/** What follows the name of the command in its usage line. */
export function synopsisOf(declaration: Command): string {
  const options = optionsOf(declaration);
  const optional = options
    .filter(({ isRequired }) => !isRequired)
    .map(({ term, isRepeatable }) => `[${term}]${isRepeatable ? "..." : ""}`);
  const required = options.filter(({ isRequired }) => isRequired).map(({ term }) => term);
  const listed = optional.length > MAX_LISTED ? ["[OPTIONS]"] : optional;
  const archive = declaration.isLocalOnly ? "[--data DIR]" : "(--data DIR | --server URL)";
  const target = declaration.hasTarget ? [archive] : [];
  return [...(declaration.operands ?? []), ...target, ...required, ...listed].join(" ");
}

export function summaryOf({ description }: Declaration): string {
  return /^.*?[.](?= |$)/.exec(description)?.[0] ?? description;
}

/** The option that sets a field: `--time-zone` for `timeZone`. */
export function optionOf(field: string): string {
  return `--${field.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}
