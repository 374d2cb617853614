/** Separates the arguments for kubectl and the plugin from those of a command of the archive. Pure. */
import { parseArgs } from "node:util";
import { CRAWL_OPTIONS } from "./crawl-manifest.ts";

const TEXT = { type: "string" } as const;
const FLAG = { type: "boolean" } as const;
const CLUSTER_OPTIONS = { namespace: { ...TEXT, short: "n" }, context: TEXT, kubeconfig: TEXT } as const;

/** Those of the plugin's own commands, and those that may precede ARCHIVE. */
export const OPTIONS = {
  ...CLUSTER_OPTIONS,
  ...CRAWL_OPTIONS,
  "token-file": TEXT,
  "passphrase-file": TEXT,
  collection: { ...TEXT, short: "c" },
  name: TEXT,
  expires: TEXT,
  offer: { ...TEXT, multiple: true },
  json: FLAG,
  output: { ...TEXT, short: "o" },
  selector: { ...TEXT, short: "l" },
  "fail-on-problems": FLAG,
  patch: FLAG,
  adopt: TEXT,
  accept: TEXT,
  cancel: FLAG,
  timeout: TEXT,
  "all-namespaces": { ...FLAG, short: "A" },
  follow: { ...FLAG, short: "f" },
  help: { ...FLAG, short: "h" },
  yes: { ...FLAG, short: "y" },
  "dry-run": FLAG,
} as const;

/** `kubectl archive WORD ARCHIVE REST...` */
export interface CommandLine {
  readonly word: string;
  /** Empty if it is missing. */
  readonly archive: string;
  readonly rest: readonly string[];
  /** The operands among `rest`, and the values of options that only the command knows. */
  readonly operands: readonly string[];
  /** The names of all options that were given. */
  readonly options: ReadonlySet<string>;
  /** For kubectl, such as `--namespace=archives`. */
  readonly clusterOptions: readonly string[];
  readonly tokenFile: string | undefined;
}

export function commandLineOf(args: readonly string[]): CommandLine {
  const { tokens } = parseArgs({ args: [...args], options: OPTIONS, strict: false, tokens: true });
  const [word, archive, ...operands] = tokens.filter((token) => token.kind === "positional");
  const options = tokens.filter((token) => token.kind === "option");
  // What is not taken here reaches the command, which refuses it. So `-n`, `-dryrun` and `-n --dry-run` change nothing.
  const withValue = options.filter(
    ({ value, inlineValue }) => value !== undefined && (inlineValue || !/^-./.test(value)),
  );
  const forCluster = withValue.filter(({ name }) => Object.hasOwn(CLUSTER_OPTIONS, name));
  const tokenFiles = withValue.filter(({ name }) => name === "token-file");
  const taken = [...forCluster, ...tokenFiles]
    .filter(({ index, rawName }) => args[index]?.startsWith(rawName))
    .flatMap(({ index, inlineValue }) => [index, inlineValue ? index : index + 1]);
  const used = new Set([word?.index, archive?.index, ...taken]);
  const short = new Set(options.filter(({ rawName }) => rawName === "-c").map(({ index }) => index));
  const spelt = args.map((arg, index) =>
    short.has(index) ? arg.replace(/^-c$/, "--collection").replace(/^-c/, "--collection=") : arg,
  );
  return {
    word: word?.value ?? "",
    archive: archive?.value ?? "",
    rest: spelt.filter((_arg, index) => !used.has(index)),
    operands: operands.map(({ value }) => value),
    options: new Set(options.map(({ name }) => name)),
    clusterOptions: forCluster.map(({ name, value = "" }) => `--${name}=${value}`),
    tokenFile: tokenFiles.at(-1)?.value,
  };
}

/** These stand for the commands of `peer`. */
export const INVITATION_WORDS: readonly string[] = ["invite", "invitations", "revoke"];
const LISTED_BY_DEFAULT: readonly string[] = ["mirror", "source", "campaign", "copy", "group", "decision"];

/** The arguments of `archive-node`. */
export function nodeArguments({ word, rest }: Pick<CommandLine, "word" | "rest">): readonly string[] {
  if (INVITATION_WORDS.includes(word)) return ["peer", word, ...rest];
  return rest.length === 0 && LISTED_BY_DEFAULT.includes(word) ? [word, "list"] : [word, ...rest];
}
