/** Configures `commander` from the declarations of the commands, to parse arguments and to write the help. */

import { Command, CommanderError, type HelpConfiguration, InvalidArgumentError, Option } from "commander";
import { parseBoolean } from "../platform/config/boolean-input.ts";
import { badUsage, StartError } from "../platform/config/errors.ts";
import {
  type Commands,
  type DeclaredOption,
  offeredTargetOptions,
  optionsOf,
  summaryOf,
  synopsisOf,
  TARGET_OPTIONS,
} from "./declaration.ts";

export interface Invocation {
  readonly name: string;
  readonly input: object;
}

const FOOTER = `
archive-node COMMAND --help shows the options of a command.
With --data, the commands crawl URL, crawl continue, session, peer, policy, relay, withdraw and withdraw-page
work whether a node is running or not, except peer check, peer invite and peer accept.
A running read replica forwards commands to the primary, except verify and replica allow.
`;

/** Lists the commands of groups with their full names, and writes values without angle brackets. */
const HELP: HelpConfiguration = {
  helpWidth: 100,
  styleTitle: (title) => title.toLowerCase(),
  visibleCommands: (parent) => runnableBelow(parent),
  subcommandTerm: (command) => nameOf(command),
  optionTerm: ({ flags }) => withoutBrackets(flags),
  optionDescription: ({ description }) => description,
};

/** @throws {StartError} `BAD_USAGE` */
export function parse(commands: Commands, args: readonly string[]): Invocation {
  const program = createProgram(commands, args);
  try {
    program.parse(args, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    throw usageError(commandNamedBy(program, args), error);
  }
  const command = commandNamedBy(program, args);
  const operands = command.registeredArguments.map((one, at): [string, unknown] => [
    one.name().toLowerCase(),
    command.processedArgs[at],
  ]);
  return { name: nameOf(command), input: { ...command.opts(), ...Object.fromEntries(operands) } };
}

/** The `--help` text for these arguments: one command, the commands of a group such as `peer`, or all commands. */
export function helpText(commands: Commands, args: readonly string[], footer = FOOTER): string {
  const words = args.filter((arg) => !arg.startsWith("-") && arg !== "help");
  const command = commandNamedBy(createProgram(commands, args), words);
  if (command.parent === null && words.length > 0)
    throw badUsage(`unknown command "${String(words[0])}"; see archive-node help --all`);
  return `${command.helpInformation().replaceAll("`", "")}${isRunnable(command) ? "" : footer}`;
}

function createProgram(commands: Commands, args: readonly string[]): Command {
  const program = new Command("archive-node")
    .description("A web archive in one program.")
    .usage("COMMAND [OPTIONS]")
    .helpOption(false)
    .helpCommand(false)
    .enablePositionalOptions()
    .configureHelp(HELP)
    .configureOutput({ writeErr: () => undefined })
    .exitOverride();
  for (const [name, declaration] of Object.entries(commands)) {
    let command = program;
    for (const word of name.split(" "))
      command = childOf(command, word) ?? command.command(word).usage(program.usage());
    configure(command, declaration, args);
  }
  return program;
}

function configure(command: Command, declaration: Commands[string], args: readonly string[]): void {
  command.description(declaration.description).summary(summaryOf(declaration)).usage(synopsisOf(declaration));
  for (const operand of declaration.operands ?? [])
    command.argument(operand.startsWith("[") ? operand : `<${operand}>`);
  for (const option of optionsOf(declaration)) command.addOption(createOption(option, args));
  for (const option of declaration.hasTarget ? optionsOf({ options: TARGET_OPTIONS }) : []) {
    const isOffered = option.term in offeredTargetOptions(declaration);
    command.addOption(createOption(option, args).helpGroup("Archive:").hideHelp(!isOffered));
  }
  // Without an action, a command that is also a group, such as `identity`, would require a subcommand.
  command.action(() => {
    // As in `identity --data DIR rotate`, where the subcommand would not get the option.
    const name = nameOf(command);
    if (!name.split(" ").every((word, at) => args[at] === word)) throw badUsage(`write the options after "${name}"`);
  });
}

function createOption({ term, help, isRequired, isRepeatable }: DeclaredOption, args: readonly string[]): Option {
  const option = new Option(term.replace(/ (.+)/, " <$1>"), help).makeOptionMandatory(isRequired);
  if (!term.includes(" ")) return option.default(false);
  if (isRepeatable) option.default([]);
  return option.argParser((value, previous: unknown) => {
    // Otherwise `--data --json` would create a folder named `--json`.
    if (/^-./.test(value) && !args.includes(`${option.long}=${value}`)) {
      throw new InvalidArgumentError(`If this is the value, write ${option.long}=${value}`);
    }
    if (term.endsWith(" BOOLEAN")) return booleanText(term.replace(/ .*/, ""), value);
    return isRepeatable ? [...(previous as readonly string[]), value] : value;
  });
}

function booleanText(option: string, typed: string): string {
  const value = typed.trim() === "" ? "" : parseBoolean(typed);
  if (value === undefined) throw badUsage(`${option}: expected on or off, true or false, or yes or no`);
  return String(value);
}

function usageError(command: Command, error: CommanderError): StartError {
  const quoted = withoutBrackets(/'(.*)'/.exec(error.message)?.[1] ?? "");
  const reasons: Readonly<Record<string, string>> = {
    "commander.missingArgument": `${quoted} is missing`,
    "commander.missingMandatoryOptionValue": `${quoted} is missing`,
    "commander.help": `unknown command "${nameOf(command)}"`,
  };
  if (isRunnable(command) && error.message.startsWith("error: unknown option '--server"))
    return badUsage(`${nameOf(command)} works on the files of this machine, and cannot use --server`);
  const reason = reasons[error.code] ?? error.message.replace(/^error: /, "").replaceAll("\n", " ");
  const usage = `\nusage: archive-node ${nameOf(command)} ${command.usage()}`;
  const advice = isRunnable(command) ? usage : "; see archive-node help";
  return new StartError("BAD_USAGE", { reason: `${reason}${advice}` }, { cause: error });
}

/** The deepest command that the first words name. */
function commandNamedBy(parent: Command, [word, ...rest]: readonly string[]): Command {
  const child = childOf(parent, word);
  return child === undefined ? parent : commandNamedBy(child, rest);
}

function childOf(parent: Command, word: string | undefined): Command | undefined {
  return parent.commands.find((command) => command.name() === word);
}

function runnableBelow(parent: Command): Command[] {
  return parent.commands.flatMap((command) => [...(isRunnable(command) ? [command] : []), ...runnableBelow(command)]);
}

function isRunnable(command: Command): boolean {
  return command.summary() !== "";
}

/** Without the name of the program. */
function nameOf(command: Command): string {
  return command.parent === null ? "" : `${nameOf(command.parent)} ${command.name()}`.trimStart();
}

function withoutBrackets(flags: string): string {
  return flags.replaceAll(/[<>]/g, "");
}
