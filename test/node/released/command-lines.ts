/** Reads the operands and options of commands from help texts, and makes command lines that use them. Pure. */

/** In the notation of the help. An option that may be repeated ends in `...`. */
export interface Synopsis {
  readonly command: string;
  readonly operands: readonly string[];
  readonly required: readonly string[];
  readonly optional: readonly string[];
}

/** Neither option is required by itself. */
const TARGET = " (--data DIR | --server URL)";

/** No option is marked as repeatable, because the help does not always say so. */
export function synopsisIn(help: string, command: string): Synopsis {
  const usage = new RegExp(`^usage: archive-node ${command}(.*)$`, "m").exec(help)?.[1]?.replace(TARGET, "");
  if (usage === undefined) throw new Error(`this is not the help of "${command}":\n${help}`);
  const [operands = ""] = usage.split(/ \[?--| \[OPTIONS/);
  const options = [...help.matchAll(/^ {2}(--[a-z0-9-]+(?: \S+)?) {2}/gm)].map(([, term = ""]) => term);
  const required = options.filter((term) => usage.includes(` ${term}`));
  return {
    command,
    operands: operands.split(" ").filter((word) => word !== ""),
    required,
    optional: options.filter((term) => !required.includes(term)),
  };
}

/** Values that a user might give, by option or else by placeholder. */
const VALUES: Readonly<Record<string, string>> = {
  "--from TIME": "2014-05-31",
  "--time TIME": "2014-05-31",
  "--to TIME": "2014-05-31",
  "--node-id ID": "a".repeat(64),
  BOOLEAN: "true",
  CIDR: "127.0.0.0/8",
  COLOR: "#8a1538",
  CRON: "30 2 * * *",
  DATE: "2014-05-31",
  HASH: "a".repeat(64),
  "HOST:PORT": "127.0.0.1:8443",
  LEVEL: "Private",
  N: "3",
  NUMBER: "3",
  ORDER: "newest",
  ROLE: "reader",
  SCOPE: "host",
  SIZE: "500GB",
  "--featured STATE": "on",
  "--full-text STATE": "off",
  TIME: "5m",
  TIMES: "22:00-06:00",
  URL: "https://example.org/",
};

function sampleOf(term: string): string {
  const placeholder = term.split(" ").at(-1) ?? "";
  const [choice = ""] = placeholder.split("|");
  return VALUES[term] ?? VALUES[placeholder] ?? (choice === choice.toUpperCase() ? "sample" : choice);
}

/** The arguments for one use of an option. */
export function optionArguments(term: string): readonly string[] {
  const [flag = "", placeholder] = term.split(" ");
  return placeholder === undefined ? [flag] : [flag, sampleOf(term.replace(/\.{3}$/, ""))];
}

function operandArguments(operand: string): readonly string[] {
  const value = sampleOf(operand.replaceAll(/[[\].]/g, ""));
  return operand.includes("...") ? [value, value] : [value];
}

/** With only what is required. */
export function shortestLine({ command, operands, required }: Synopsis): readonly string[] {
  const needed = operands.filter((operand) => !operand.startsWith("[")).map((operand) => operand.replace("...", ""));
  return [...command.split(" "), ...needed.flatMap(operandArguments), ...required.flatMap(optionArguments)];
}

/** The shortest line, one with all operands, and each option as `--option VALUE` and as `--option=VALUE`. */
export function linesOf(synopsis: Synopsis): readonly (readonly string[])[] {
  const { command, operands, required, optional } = synopsis;
  const shortest = shortestLine(synopsis);
  return [
    shortest,
    [...command.split(" "), ...required.flatMap(optionArguments), ...operands.flatMap(operandArguments)],
    ...optional.map((term) => [...shortest, ...optionArguments(term)]),
    ...optional.filter((term) => term.includes(" ")).map((term) => [...shortest, optionArguments(term).join("=")]),
  ];
}

/** Whether a second use of an option adds to the first. */
export async function isRepeatable(
  synopsis: Synopsis,
  term: string,
  parse: (args: readonly string[]) => unknown,
): Promise<boolean> {
  const once = [...shortestLine(synopsis), ...optionArguments(term)];
  return JSON.stringify(await parse(once)) !== JSON.stringify(await parse([...once, ...optionArguments(term)]));
}
