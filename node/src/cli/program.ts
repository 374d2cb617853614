/** Configures `commander` from the declarations of the commands, to parse arguments and to write the help. */
import { Command, CommanderError, type HelpConfiguration, InvalidArgumentError, Option } from "commander";
import { StartError } from "../platform/config/errors.ts";
import { COMMANDS, type Input, type Name } from "./declarations/all-commands.ts";
import { type Declaration, type DeclaredOption, optionsOf, summaryOf, synopsisOf } from "./declarations/declaration.ts";

export interface Invocation<N extends Name = Name> {
  readonly name: N;
  readonly input: Input<N>;
}

const FOOTER = `
archive-node COMMAND --help shows the options of a command.
The commands crawl, session, peer, policy, relay, withdraw and withdraw-page work whether a node is running on the data folder or not,
except peer check, peer invite and peer accept.
A running read replica forwards commands to the primary, except verify.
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
export function parseArguments(args: readonly string[]): Invocation {
  const program = createProgram(args);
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
  return { name: nameOf(command), input: { ...command.opts(), ...Object.fromEntries(operands) } } as Invocation;
}

/** The `--help` text for these arguments: one command, the commands of a group such as `peer`, or all commands. */
export function helpText(args: readonly string[]): string {
  const words = args.filter((arg) => !arg.startsWith("-") && arg !== "help");
  const command = commandNamedBy(createProgram(args), words);
  return `${command.helpInformation().replaceAll("`", "")}${isRunnable(command) ? "" : FOOTER}`;
}

function createProgram(args: readonly string[]): Command {
  const program = new Command("archive-node")
    .description("A web archive in one program.")
    .usage("COMMAND [OPTIONS]")
    .helpOption(false)
    .helpCommand(false)
    .enablePositionalOptions()
    .configureHelp(HELP)
    .configureOutput({ writeErr: () => undefined })
    .exitOverride();
  const all = Object.entries<Declaration>(COMMANDS);
  // Configuring all commands would add several milliseconds to each start.
  const named = all.filter(([name]) => name.split(" ")[0] === args[0]);
  for (const [name, declaration] of named.length > 0 ? named : all) {
    let command = program;
    for (const word of name.split(" "))
      command = childOf(command, word) ?? command.command(word).usage(program.usage());
    configure(command, declaration, args);
  }
  return program;
}

function configure(command: Command, declaration: Declaration, args: readonly string[]): void {
  command.description(declaration.description).summary(summaryOf(declaration)).usage(synopsisOf(declaration));
  for (const operand of declaration.operands ?? [])
    command.argument(operand.startsWith("[") ? operand : `<${operand}>`);
  for (const option of optionsOf(declaration)) command.addOption(createOption(option, args));
  // Without an action, a command that is also a group, such as `identity`, would require a subcommand.
  command.action(() => undefined);
  // `commander` requires the options of a group for its subcommands too, which have their own.
  command.hook("preSubcommand", (group) => {
    for (const option of group.options) option.makeOptionMandatory(false);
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
    return isRepeatable ? [...(previous as readonly string[]), value] : value;
  });
}

function usageError(command: Command, error: CommanderError): StartError {
  const quoted = withoutBrackets(/'(.*)'/.exec(error.message)?.[1] ?? "");
  const reasons: Readonly<Record<string, string>> = {
    "commander.missingArgument": `${quoted} is missing`,
    "commander.missingMandatoryOptionValue": `${quoted} is missing`,
    "commander.help": `unknown command "${nameOf(command)}"`,
  };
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
  return Object.hasOwn(COMMANDS, nameOf(command));
}

/** Without the name of the program. */
function nameOf(command: Command): string {
  return command.parent === null ? "" : `${nameOf(command.parent)} ${command.name()}`.trimStart();
}

function withoutBrackets(flags: string): string {
  return flags.replaceAll(/[<>]/g, "");
}
