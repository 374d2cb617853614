/** Runs the declarations of the command line on this machine, as with `--server`, over a port-forward. */
import { Agent } from "node:https";
import {
  type Command,
  type CommandOutput,
  type Commands,
  createClient,
  errorDocument,
  exitCodeOf,
  fetchWith,
  helpText,
  type Io,
  LOOKUPS,
  loadCommands,
  messageOf,
  optionsOf,
  parse,
  processIo,
  runDeclared,
  type Server,
} from "@archivestream/node/cli";
import { ArchiveError } from "@archivestream/node/client";
import { PORTS } from "@archivestream/node/contract";
import { type Cluster, UserError } from "./cluster.ts";
import type { Task } from "./pod-command.ts";
import { PortForward, unreachable } from "./port-forward.ts";
import { secretToken, tokenFor } from "./token.ts";

export interface LocalTask extends Task {
  /** Replaces the text of each result. */
  readonly textOf?: (data: unknown) => string;
}

/** The archive has carried out nothing of the command, so it can be run in the pod. */
export interface NeedsPod {
  readonly reason: string;
}

interface Connection {
  readonly server: Server;
  readonly isFromSecret: boolean;
  /** How many requests of the command were sent, apart from lookups. */
  readonly requests: () => number;
}

const FOOTER =
  "\nARCHIVE follows the first word: kubectl archive peer ARCHIVE list. --help shows the options of a command.\n";

/** The groups that work with an archive. @param word - the first word of one group; default: all */
async function offeredCommands(word?: string): Promise<Commands> {
  const all = Object.entries(await loadCommands(word));
  const wordOf = (name: string) => name.replace(/ .*/, "");
  const words = new Set(all.flatMap(([name, { hasTarget }]) => (hasTarget ? wordOf(name) : [])));
  return Object.fromEntries(all.filter(([name]) => words.has(wordOf(name)) && (word ?? wordOf(name)) === wordOf(name)));
}

/** Without the options that name an archive. */
function asInPlugin(commands: Commands): Commands {
  return Object.fromEntries(
    Object.entries(commands).map(([name, { hasTarget: _hasTarget, ...command }]) => [name, command]),
  );
}

function inPluginSpelling(text: string): string {
  // The plugin's `rebuild` stops the archive itself.
  const forCluster = text.replaceAll(
    /(stop the node and )?run archive-node rebuild( --data DIR)?( \(in Kubernetes[^)]*\))?/g,
    "run archive-node rebuild",
  );
  return forCluster.replaceAll(/archive-node (help|COMMAND|[a-z][a-z-]*)(?= |$)/gm, (_, word: string) =>
    word === "help" ? "kubectl archive help" : `kubectl archive ${word} ARCHIVE`,
  );
}

export async function isOffered(word: string): Promise<boolean> {
  return Object.keys(await offeredCommands(word)).length > 0;
}

/** @param words - those of a command or a group; none for all commands */
export async function helpFor(words: readonly string[]): Promise<string> {
  return inPluginSpelling(helpText(asInPlugin(await offeredCommands(words[0])), words, FOOTER));
}

/** The words that can follow these, and the options of the command that they name. */
export async function choicesAfter(words: readonly string[]): Promise<readonly string[]> {
  const commands = await offeredCommands(words[0]);
  const names = Object.keys(commands).map((name) => name.split(" "));
  const next = names.flatMap((name) => (words.every((word, at) => name[at] === word) && name[words.length]) || []);
  const command = commands[words.slice(0, 2).join(" ")] ?? commands[words[0] ?? ""] ?? {};
  return [...next, ...optionsOf(command).map(({ term }) => term.replace(/ .*/, ""))];
}

/** @returns the exit code @throws {UserError} */
export async function runLocally(cluster: Cluster, task: LocalTask): Promise<number | NeedsPod> {
  const forward = new PortForward(cluster, task.archive);
  try {
    return await runThrough(forward, cluster, task);
  } catch (error) {
    if (error instanceof UserError) throw error;
    const { code, message, field } = (await errorDocument(error)).error;
    const facts = { code, field, exitCode: exitCodeOf(error), prefix: "archive-node: " };
    throw new UserError(inPluginSpelling(message), facts);
  } finally {
    forward.close();
  }
}

async function runThrough(forward: PortForward, cluster: Cluster, task: LocalTask): Promise<number | NeedsPod> {
  const commands = await offeredCommands(task.args[0]);
  const { name, input } = parse(asInPlugin(commands), task.args);
  const command = commands[name] as Command;
  const ioOf = (signal: AbortSignal) => ioFor(task, "json" in input && input.json === true, signal);
  if (!command.hasTarget) return runDeclared(command, input, ioOf);
  const connection = await connect(forward, cluster, task);
  if ("reason" in connection) return connection;
  // As in the pod, the campaigns of those who can read the archive's Secret may reach private networks.
  const defaults = name === "campaign create" && connection.isFromSecret ? { privateNetworks: true } : {};
  try {
    return await runDeclared(command, { ...input, ...defaults }, ioOf, connection.server);
  } catch (error) {
    if (error instanceof ArchiveError && error.code === "unreachable")
      throw unreachable(task.archive, messageOf(error.cause));
    // An earlier request may have changed something, and standard input cannot be read twice.
    const isRepeatable = connection.requests() === 1 && !task.args.some((arg) => /^(--[a-z-]+=)?-$/.test(arg));
    if (!isRepeatable || !(error instanceof ArchiveError) || error.code !== "local-only") throw error;
    return { reason: `the archive does not allow this ${name} over its API` };
  }
}

function ioFor({ args, onOutput, textOf }: LocalTask, json: boolean, signal: AbortSignal): Io {
  const write: CommandOutput["write"] = (text, done) => {
    onOutput?.(text);
    done();
    return true;
  };
  const io = processIo(json, signal, onOutput && { write });
  // Its results name the next command. Those of other commands can hold archived text, which must stay as it is.
  if (args[0] === "group")
    return { ...io, show: (data, text = "", ...notes) => io.show(data, inPluginSpelling(text), ...notes) };
  if (textOf === undefined) return io;
  return { ...io, show: (data, _text, ...notes) => io.show(data, json ? "" : textOf(data), ...notes) };
}

async function connect(forward: PortForward, cluster: Cluster, task: Task): Promise<Connection | NeedsPod> {
  const { archive, usesSecret = false } = task;
  const { name, namespace } = archive.metadata;
  // Requests name the Service, so that links and the notes of unfinished uploads never have the forwarded port.
  const service = new URL(`http://${name}.${namespace}.svc:${PORTS.web}`);
  const { publicURL = service.origin } = (archive.spec?.["endpoint"] ?? {}) as { readonly publicURL?: string };
  const send = fetchWith(new Agent());
  let requests = 0;
  try {
    const found = usesSecret ? secretToken(cluster, archive) : tokenFor(cluster, archive);
    const [{ token, isFromSecret }] = await Promise.all([found, forward.origin()]);
    const client: NonNullable<Server["client"]> = createClient({
      server: service.origin,
      token,
      allowHttp: true,
      fetch: async (url, request) => {
        if (![...LOOKUPS].some((lookup) => url.endsWith(`/${lookup}`))) requests += 1;
        const headers = { ...request.headers, host: service.host };
        return send((await forward.origin()) + url.slice(service.origin.length), { ...request, headers });
      },
    });
    const server = { url: publicURL, tokenFile: undefined, caFile: undefined, client };
    return { server, isFromSecret, requests: () => requests };
  } catch (error) {
    // A role with only pods/exec can still run commands in the pod.
    if (error instanceof UserError && error.code === "forbidden") return { reason: error.message };
    throw error;
  }
}
