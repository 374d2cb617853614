/** `kubectl archive copies`, `mirror`, `collection`, `source`, `campaign`, `check`, `copy`, `coverage` and `import`: commands of the node, whose arguments are passed on unchanged. Pure. */
import { parseArgs } from "node:util";
import { UserError } from "./cluster.ts";

const PASSED = ["copies", "mirror", "collection", "source", "campaign", "check", "copy", "coverage", "import"];
const TEXT = { type: "string" } as const;
export const CLUSTER_OPTIONS = { namespace: { ...TEXT, short: "n" }, context: TEXT, kubeconfig: TEXT } as const;

export interface PassedCommand {
  readonly archive: string;
  /** For kubectl, such as `--namespace=archives`. */
  readonly clusterOptions: readonly string[];
  /** The arguments of `archive-node`. */
  readonly args: readonly string[];
  /** A local file that the command reads as standard input; `-` is that of the plugin. */
  readonly input?: string;
  /** The command reads the ArchiveNode as standard input. */
  readonly readsArchive?: true;
}

/**
 * @returns undefined for other commands, and if the archive is missing
 * @throws {UserError}
 */
export function passedCommand(args: readonly string[]): PassedCommand | undefined {
  const { tokens } = parseArgs({ args: [...args], options: CLUSTER_OPTIONS, strict: false, tokens: true });
  const own = tokens.flatMap((one) => (one.kind === "option" && Object.hasOwn(CLUSTER_OPTIONS, one.name) ? one : []));
  const used = new Set(own.flatMap(({ index, inlineValue }) => (inlineValue ? [index] : [index, index + 1])));
  const [command = "", archive = "", ...rest] = args.filter((_arg, index) => !used.has(index));
  if (!PASSED.includes(command) || archive === "" || archive.startsWith("-")) return undefined;
  if (rest.some((arg) => /^--output(=|$)/.test(arg)))
    throw new UserError("--output would write a file in the pod; redirect the output instead: > FILE");
  const clusterOptions = own.map(({ name, value = "" }) => `--${name}=${value}`);
  if (command === "import") return { archive, clusterOptions, args: importArguments(rest), readsArchive: true };
  if (command === "coverage") {
    const [input = "--", ...options] = rest;
    if (/^-./.test(input)) throw new UserError("expected: kubectl archive coverage ARCHIVE FILE, and then the options");
    return { archive, clusterOptions, args: [command, "-", ...options], input };
  }
  const isListing = rest.length === 0 && ["mirror", "source", "campaign", "copy"].includes(command);
  return { archive, clusterOptions, ...withSeedsAsInput([command, ...(isListing ? ["list"] : rest)]) };
}

/** Where the operator mounts the claims of `spec.allowInBrowser`. */
const CLAIMS = "/etc/archive-node/allowed/volumes";

/** The pod reads the installation, so that the import sees exactly the files that the archive can read. */
function importArguments([system = "", place = "-", ...options]: readonly string[]): readonly string[] {
  if (place.startsWith("-")) throw new UserError("expected: kubectl archive import ARCHIVE pywb CLAIM[/FOLDER]");
  return ["import", system, `${CLAIMS}/${place}`, "--archive-node", "-", "--claims-in", CLAIMS, ...options];
}

/** The file of `--seeds` is on this machine, not in the pod. */
function withSeedsAsInput(typed: readonly string[]): Pick<PassedCommand, "args" | "input"> {
  const args = typed.flatMap((arg) => (arg.startsWith("--seeds=") ? ["--seeds", arg.slice("--seeds=".length)] : arg));
  const at = args.lastIndexOf("--seeds") + 1;
  const input = at === 0 ? undefined : args[at];
  return input === undefined ? { args } : { args: args.with(at, "-"), input };
}
