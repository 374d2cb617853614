/** `kubectl archive`: tasks in a cluster, and the commands of `archive-node` for its archives, using only kubectl. */
import "./node-version.ts";
import { parseArgs } from "node:util";
import { LABELS } from "@archivestream/crds";
import packageJson from "../package.json" with { type: "json" };
import { localCommands, runCommand } from "./archive-command.ts";
import { type CommandLine, commandLineOf, INVITATION_WORDS, nodeArguments, OPTIONS } from "./arguments.ts";
import { Cluster, isOutOfReach, UserError } from "./cluster.ts";
import { COMPLETE, COMPLETION_PROGRAM, completions } from "./completion.ts";
import { crawl } from "./crawl.ts";
import { exportManifests } from "./export/command.ts";
import { HELP } from "./help.ts";
import { identity } from "./identity.ts";
import { invitationCommand, isAboutInvitations } from "./invitations.ts";
import { map } from "./map/command.ts";
import { importInPod } from "./pod-command.ts";
import { promote } from "./promote.ts";
import { rebuild } from "./rebuild/command.ts";
import { report } from "./report/command.ts";
import { status } from "./status/command.ts";
import { sync } from "./sync.ts";
import { jsonText, print } from "./terminal.ts";
import { upload } from "./upload.ts";
import { type Finding, linesOf, why } from "./why.ts";

const USAGE = 2;
const REPORT_OPTIONS = ["namespace", "context", "kubeconfig", "token-file", "all-namespaces", "output"];
const MAP_OPTIONS = [
  "namespace",
  "context",
  "kubeconfig",
  "all-namespaces",
  "json",
  "output",
  "timeout",
  "fail-on-problems",
];
const SYNC_OPTIONS = ["namespace", "context", "kubeconfig", "timeout", "json", "output"];
const REBUILD_OPTIONS = ["namespace", "context", "kubeconfig", "yes", "adopt", "accept", "cancel"];

function printed(text: string, exitCode = 0): number {
  print(text);
  return exitCode;
}

/** @throws {UserError} for another format */
function isJson({ json = false, output }: Invocation["options"]): boolean {
  if (output === undefined || output === "json") return json || output === "json";
  throw new UserError("--output: expected json", { code: "BAD_USAGE" });
}

interface Invocation {
  readonly cluster: Cluster;
  /** The first argument, which for most commands is an archive. */
  readonly name: string;
  readonly files: readonly string[];
  readonly options: ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>["values"];
}

/** The commands that work with Kubernetes objects. Each resolves with the exit code. */
const CLUSTER_COMMANDS: Readonly<Record<string, (invocation: Invocation) => Promise<number>>> = {
  status: ({ cluster, options }) =>
    status(cluster, {
      isAllNamespaces: options["all-namespaces"] === true,
      selector: options.selector,
      isJson: isJson(options),
      failsOnProblems: options["fail-on-problems"] === true,
    }),
  map: async ({ cluster, name, options }) => {
    if (name !== "" || Object.keys(options).some((option) => !MAP_OPTIONS.includes(option))) {
      const usage = "expected: map [--context CONTEXT]... [-A] [-o json|svg] [--timeout DURATION] [--fail-on-problems]";
      throw new UserError(usage, { code: "BAD_USAGE", exitCode: USAGE });
    }
    return map(cluster, {
      isAllNamespaces: options["all-namespaces"] === true,
      output: options.output ?? (options.json ? "json" : undefined),
      timeout: options.timeout,
      failsOnProblems: options["fail-on-problems"] === true,
    });
  },
  why: async ({ cluster, name, options }) => {
    const textOf = isJson(options) ? jsonText : (findings: readonly Finding[]) => linesOf(findings).join("\n");
    return printed(textOf(await why(cluster, name)));
  },
  report: async ({ cluster, name, files, options }) => {
    const unknown = Object.keys(options).find((option) => !REPORT_OPTIONS.includes(option));
    if (unknown !== undefined) throw new UserError(`report has no --${unknown}`, { code: "BAD_USAGE" });
    if (files.length > 0) throw new UserError("expected: report [ARCHIVE] [--output FILE]", { code: "BAD_USAGE" });
    const scope = { archive: name || undefined, isAllNamespaces: options["all-namespaces"] === true };
    return report(cluster, scope, options.output);
  },
  crawl: ({ cluster, name, files, options }) => crawl(cluster, [name, ...files], options),
  export: async ({ cluster, name, files, options }) => {
    if (options.json || options.output !== undefined || files.length > 0)
      throw new UserError("expected: export ARCHIVE [--patch]", { code: "BAD_USAGE" });
    return exportManifests(cluster, name, options.patch === true);
  },
  identity: async ({ cluster, name, files: [archive = "", file = ""], options }) => {
    if (options["dry-run"]) throw new UserError("identity has no --dry-run", { code: "BAD_USAGE" });
    return identity(cluster, name, { archive, file, passphraseFile: options["passphrase-file"] });
  },
  promote: ({ cluster, name, files: [pod], options }) =>
    promote(cluster, name, { pod, isConfirmed: options.yes === true, isDryRun: options["dry-run"] === true }),
  rebuild: async ({ cluster, name, files, options }) => {
    if (files.length > 0 || Object.keys(options).some((option) => !REBUILD_OPTIONS.includes(option))) {
      const usage = "expected: rebuild ARCHIVE [--yes] [--adopt COLLECTION] [--accept ID] [--cancel]";
      throw new UserError(usage, { code: "BAD_USAGE" });
    }
    return rebuild(cluster, name, options);
  },
  sync: async ({ cluster, name, files, options }) => {
    if (files.length > 0 || Object.keys(options).some((option) => !SYNC_OPTIONS.includes(option)))
      throw new UserError("expected: sync POLICY [--timeout DURATION]", { code: "BAD_USAGE", exitCode: USAGE });
    return sync(cluster, name, { timeout: options.timeout, isJson: isJson(options) });
  },
  logs: async ({ cluster, name, options }) => {
    const flags = ["--prefix", "--all-containers", "--max-log-requests=64", "--tail=200"];
    const args = ["logs", `--selector=${LABELS.node}=${name}`, ...flags, ...(options.follow ? ["-f"] : [])];
    return (await cluster.attached(args)).code ?? 1;
  },
};
const OWN_WORDS = [...Object.keys(CLUSTER_COMMANDS), ...INVITATION_WORDS, "import", "completion", "help"];
/** Minimum number of arguments for each command. */
const MIN_ARGUMENTS: Readonly<Record<string, number>> = {
  status: 0,
  map: 0,
  report: 0,
  upload: 2,
  revoke: 2,
  identity: 3,
};

/** `status`, `export` and `crawl` are commands of an archive too. */
async function isClusterCommand(
  cluster: Cluster,
  { word, archive, rest, operands, options }: CommandLine,
): Promise<boolean> {
  if (word === "export") return !["collection", "query", "rows"].some((option) => options.has(option));
  if (word === "status") return archive === "";
  if (word !== "crawl" || rest.length === 0 || !/^[a-z][a-z\d-]*$/.test(archive))
    return Object.hasOwn(CLUSTER_COMMANDS, word);
  // After a mistyped archive, the words of `crawl ARCHIVE stop ID` would be crawled as hosts.
  if (/^(list|show|pause|resume|stop|repeat|retry|delete)$/.test(operands[0] ?? "")) return false;
  const named = await cluster.find("archivenode", archive).catch((error: unknown) => {
    if (!isOutOfReach(error)) throw error;
  });
  return named === undefined;
}

async function helpFor({ word, archive, operands, options }: CommandLine): Promise<string> {
  const typed = [word, archive, ...operands].filter(Boolean).slice(word === "help" ? 1 : 0);
  const [first = "", ...others] = typed;
  if (first === "" && !options.has("all")) return HELP;
  const local = await localCommands();
  if (first === "") return local.helpFor([]);
  const [group = "", ...words] = nodeArguments({ word: first, rest: [""] }).filter(Boolean);
  const isOwn = others.length === 0 && Object.hasOwn(CLUSTER_COMMANDS, first);
  if (isOwn || !(await local.isOffered(group))) return HELP;
  // ARCHIVE may be left out.
  const subcommands = await local.choicesAfter([group]);
  return local.helpFor([group, ...words, ...others.filter((one) => subcommands.includes(one))]);
}

/** Whether it names a command, with enough arguments to find its archive. */
async function isComplete({ word, archive, operands }: CommandLine): Promise<boolean> {
  if ((archive === "" ? 0 : 1 + operands.length) < (MIN_ARGUMENTS[word] ?? 1)) return false;
  return OWN_WORDS.includes(word) || (await localCommands()).isOffered(word);
}

/** The output of a command line that needs no archive. */
async function informationFor(args: readonly string[], line: CommandLine): Promise<string | undefined> {
  const { word, options } = line;
  const { version } = packageJson;
  if (word === COMPLETE) return (await completions(args.slice(1), OWN_WORDS)).join("\n");
  if (word === "" && options.has("version"))
    return options.has("json") ? JSON.stringify({ version }) : `kubectl-archive ${version}`;
  if (word === "" || word === "help" || options.has("help")) return helpFor(line);
  return word === "completion" ? COMPLETION_PROGRAM : undefined;
}

async function run(args: readonly string[], line: CommandLine): Promise<number> {
  const { word, archive, operands, options } = line;
  const information = await informationFor(args, line);
  if (information !== undefined) return printed(information);
  if (!(await isComplete(line))) {
    if (!options.has("json")) return printed(HELP, USAGE);
    const facts = { code: "BAD_USAGE", exitCode: USAGE };
    throw new UserError("an unknown command, or too few arguments; see kubectl archive help", facts);
  }
  const cluster = new Cluster(line.clusterOptions, line.tokenFile);
  const own = (await isClusterCommand(cluster, line)) ? CLUSTER_COMMANDS[word] : undefined;
  if (own !== undefined) {
    const { values } = parseArgs({ args: [...args], allowPositionals: true, options: OPTIONS });
    return own({ cluster, name: archive, files: operands, options: values });
  }
  if (word === "upload") return upload(cluster, line);
  if (isAboutInvitations(line)) return invitationCommand(cluster, line);
  const object = await cluster.get("archivenode", archive);
  if (word === "import") return importInPod(cluster, object, line.rest);
  return runCommand(cluster, { archive: object, args: nodeArguments(line) });
}

function asUserError(error: unknown): UserError {
  if (error instanceof UserError) return error;
  const { code, message, stack } = error as NodeJS.ErrnoException;
  return code?.startsWith("ERR_PARSE_ARGS")
    ? new UserError(message, { code: "BAD_USAGE" })
    : new UserError(String(stack));
}

const args = process.argv.slice(2);
const line = commandLineOf(args);
try {
  process.exitCode = await run(args, line);
} catch (error) {
  const { code, message, field, prefix, exitCode } = asUserError(error);
  print(line.options.has("json") ? jsonText({ error: { code, message, field } }) : prefix + message, process.stderr);
  process.exitCode = exitCode;
}
