/** `kubectl archive`: common tasks for archives in a cluster, using only kubectl. */
import { openAsBlob } from "node:fs";
import { access, constants, stat } from "node:fs/promises";
import { basename } from "node:path";
import { parseArgs } from "node:util";
import { LABELS } from "@archivestream/crds";
import { Cluster, isOutOfReach, type KubeObject, UserError } from "./cluster.ts";
import { CRAWLS, crawl } from "./crawl.ts";
import { CRAWL_OPTIONS } from "./crawl-manifest.ts";
import { identity } from "./identity.ts";
import { invitations, invite, revoke } from "./invitations.ts";
import { inPrimary } from "./node-command.ts";
import { CLUSTER_OPTIONS, type PassedCommand, passedCommand } from "./passed-commands.ts";
import { promote } from "./promote.ts";
import { statusLines } from "./status.ts";
import { type UploadOutcome, type UploadResponse, uploadOutcome } from "./upload-outcome.ts";
import { linesOf, why } from "./why.ts";

const HELP = `kubectl archive COMMAND [-n NAMESPACE] [--context CONTEXT] [--kubeconfig FILE]

  status [-A]                        archives, peers, policies and crawls, their problems, and each primary
  why KIND/NAME                      why an object is not ready, down to the cause, and what to do
  why federationpeer/NAME            the same, with a test of each step of the connection
  why SHA256                         why a file was not copied
  upload ARCHIVE FILE... [-c NAME]   stores WARC, ARC and WACZ files; -c: the collection, default: the first one
  crawl URL... [-c NAME] [--follow]  creates a Crawl; --follow: shows its progress until it ends;
                                     --archive NAME: where it runs, repeated for a campaign;
                                     --scope page|prefix|host|domain, default: page; --depth N;
                                     --max-pages N; --browser; --session NAME; --schedule CRON;
                                     --name NAME; --dry-run: only prints the Crawl
  campaign ARCHIVE [COMMAND...]      lists its campaigns, or runs a command of archive-node campaign
  check ARCHIVE URL [OPTION...]      replays a page, and prints the resources that it lacks
  coverage ARCHIVE FILE [OPTION...]  which archives hold the sites in a local file
  copy ARCHIVE [COMMAND...]          lists its copies from Memento and CDX archives, or runs a command
                                     of archive-node copy
  invite ARCHIVE                     prints an invitation for one other archive; --name: your name for
                                     that archive; --expires: how long it is valid, default: 7d;
                                     --offer COLLECTION: asks it to mirror this collection
  invitations ARCHIVE [--json]       lists its invitations, and who has used them
  revoke ARCHIVE ID                  revokes an invitation that has not been used
  copies ARCHIVE [COLLECTION]        how many verified copies its files have, and where; --at-risk: lists
                                     the files with too few; --json
  copies ARCHIVE verify COLLECTION   makes the holders check their copies now
  copies ARCHIVE report COLLECTION   prints a dated, signed report; --format html or csv
  mirror ARCHIVE                     lists its mirrors
  mirror ARCHIVE show NAME           the state of a mirror, and the changes that await consent
  mirror ARCHIVE consent NAME ID     accepts such a change
  mirror ARCHIVE adopt NAME          makes the mirror of a lost owner a collection of this archive
  mirror ARCHIVE COMMAND...          any other command of archive-node mirror, such as offers PEER
  collection ARCHIVE holders NAME    which holders have confirmed the current rules of a collection
  collection ARCHIVE admit NAME PEER lets a trusted peer mirror a restricted collection
  collection ARCHIVE reopen NAME     opens a collection that waits for its holders after a restore
  collection ARCHIVE restore ADDRESS rebuilds its collections from the mirrors at this address
  source ARCHIVE [show NAME]         its sources, with the progress of a load and the files that have problems
  import ARCHIVE pywb CLAIM[/DIR]    prints the ArchiveNode with the collections of a pywb installation
                                     from a claim of spec.allowInBrowser; options as for archive-node
  identity export ARCHIVE FILE       writes its identity key to a new file, encrypted with a passphrase;
                                     --passphrase-file FILE: reads it there instead of asking
  identity import ARCHIVE FILE       creates the Secret from which a new ArchiveNode takes this identity
  backup ARCHIVE                     makes a backup now
  backups ARCHIVE                    lists the backups in its bucket, with their numbers of files
  promote ARCHIVE [POD]              makes a read replica the primary, after stating what could be lost;
                                     --dry-run: only states it; --yes: accepts a loss without asking
  logs ARCHIVE [-f]                  logs of all pods of an archive
`;

const KINDS = ["archivenodes", "federationpeers", "syncpolicies", CRAWLS];
const WEB_PORT = 8080;

async function status(cluster: Cluster, allNamespaces: boolean): Promise<number> {
  const scope = allNamespaces ? ["--all-namespaces"] : [];
  const objects = await cluster.list(KINDS.join(), ...scope).catch((error: unknown) => {
    if (!isOutOfReach(error)) throw error;
    return visibleObjects(cluster, scope);
  });
  process.stdout.write(`${statusLines(objects, allNamespaces).join("\n")}\n`);
  return 0;
}

/** A team may see only Crawls, and an earlier operator has none. @throws {UserError} if no kind can be listed */
async function visibleObjects(cluster: Cluster, scope: readonly string[]): Promise<readonly KubeObject[]> {
  const lists = await Promise.all(KINDS.map((kind) => cluster.list(kind, ...scope).catch((error: Error) => error)));
  const errors = lists.filter((list) => list instanceof Error);
  const fatal = errors.length === KINDS.length ? errors[0] : errors.find((error) => !isOutOfReach(error));
  if (fatal !== undefined) throw fatal;
  const missing = KINDS.filter((_kind, index) => lists[index] instanceof Error);
  process.stderr.write(`Not shown, because they are forbidden or not installed: ${missing.join(", ")}\n`);
  return lists.flatMap((list) => (list instanceof Error ? [] : list));
}

async function upload(cluster: Cluster, archive: string, files: readonly string[], chosen?: string): Promise<number> {
  const { spec } = await cluster.get("archivenode", archive);
  const [first] = (spec?.["collections"] ?? []) as readonly { readonly name: string }[];
  const collection = chosen ?? first?.name ?? "default";
  const { data } = await cluster.get("secret", `${archive}-access`);
  const token = Buffer.from(data?.["token"] ?? "", "base64").toString();
  let exitCode = 0;
  await cluster.forwarded(archive, WEB_PORT, async (url) => {
    for (const file of files) {
      const outcome = await store(`${url}/api/v1/collections/${encodeURIComponent(collection)}/warcs`, token, file);
      process.stdout.write(`${file}: ${outcome.text} in ${collection}\n`);
      for (const warning of outcome.warnings) process.stderr.write(`${file}: ${warning}\n`);
      if (!outcome.isComplete) exitCode = 1;
    }
  });
  return exitCode;
}

async function contentOf(file: string): Promise<Blob> {
  try {
    await access(file, constants.R_OK);
    if ((await stat(file)).isFile()) return await openAsBlob(file);
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
  throw new UserError(`${file} is not a regular file`);
}

/** @throws {UserError} why the file was rejected */
async function store(url: string, token: string, file: string): Promise<UploadOutcome> {
  const body = await contentOf(file);
  const query = new URLSearchParams({ filename: basename(file) }).toString();
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`${url}?${query}`, { method: "POST", headers, body });
  const { title, detail, ...accepted } = (await response.json()) as UploadResponse &
    Partial<Record<"title" | "detail", string>>;
  if (!response.ok) throw new UserError(`${file}: ${[title, detail].filter(Boolean).join(": ")}`);
  return uploadOutcome(response.status, accepted);
}

const TEXT = { type: "string" } as const;
const OPTIONS = {
  ...CLUSTER_OPTIONS,
  ...CRAWL_OPTIONS,
  "passphrase-file": TEXT,
  collection: { ...TEXT, short: "c" },
  name: TEXT,
  expires: TEXT,
  offer: { ...TEXT, multiple: true },
  json: { type: "boolean" },
  "all-namespaces": { type: "boolean", short: "A" },
  follow: { type: "boolean", short: "f" },
  help: { type: "boolean", short: "h" },
  yes: { type: "boolean", short: "y" },
  "dry-run": { type: "boolean" },
} as const;

interface Invocation {
  readonly cluster: Cluster;
  /** The first argument, which for most commands is an archive. */
  readonly name: string;
  readonly files: readonly string[];
  readonly options: ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>["values"];
}

async function execInPrimary({ cluster, name }: Invocation, command: string): Promise<number> {
  return cluster.show(...inPrimary(await cluster.get("archivenode", name), command));
}

/** Each resolves with the exit code. */
const COMMANDS: Readonly<Record<string, (invocation: Invocation) => Promise<number>>> = {
  status: ({ cluster, options }) => status(cluster, options["all-namespaces"] === true),
  why: async ({ cluster, name }) => {
    process.stdout.write(`${linesOf(await why(cluster, name)).join("\n")}\n`);
    return 0;
  },
  upload: ({ cluster, name, files, options }) => upload(cluster, name, files, options.collection),
  crawl: ({ cluster, name, files, options }) => crawl(cluster, [name, ...files], options),
  identity: ({ cluster, name, files: [archive = "", file = ""], options }) =>
    identity(cluster, name, { archive, file, passphraseFile: options["passphrase-file"] }),
  invite: ({ cluster, name, options }) => invite(cluster, name, options),
  invitations: ({ cluster, name, options }) => invitations(cluster, name, options.json === true),
  revoke: ({ cluster, name, files }) => revoke(cluster, name, files.join(" ")),
  backup: (invocation) => execInPrimary(invocation, "backup"),
  backups: (invocation) => execInPrimary(invocation, "backups"),
  promote: ({ cluster, name, files: [pod], options }) =>
    promote(cluster, name, { pod, isConfirmed: options.yes === true, isDryRun: options["dry-run"] === true }),
  logs: ({ cluster, name, options }) => {
    const flags = ["--prefix", "--all-containers", "--max-log-requests=64", "--tail=200"];
    return cluster.show("logs", `--selector=${LABELS.node}=${name}`, ...flags, ...(options.follow ? ["-f"] : []));
  },
};
/** Minimum number of arguments for each command. */
const MIN_ARGUMENTS: Readonly<Record<string, number>> = { status: 0, upload: 2, revoke: 2, identity: 3 };

async function runInPod(passed: PassedCommand): Promise<number> {
  const cluster = new Cluster(passed.clusterOptions);
  const archive = await cluster.get("archivenode", passed.archive);
  const [exec = "", ...others] = inPrimary(archive, ...passed.args);
  if (passed.readsArchive) return cluster.showSending(JSON.stringify(archive), exec, "--stdin", ...others);
  if (passed.input === undefined) return cluster.show(exec, ...others);
  return cluster.showReading(passed.input, exec, "--stdin", ...others);
}

async function run(args: readonly string[]): Promise<number> {
  const passed = passedCommand(args);
  if (passed !== undefined) return runInPod(passed);
  const { values: options, positionals } = parseArgs({ args: [...args], allowPositionals: true, options: OPTIONS });
  const [commandName = "", name = "", ...files] = positionals;
  const command = options.help !== true && Object.hasOwn(COMMANDS, commandName) ? COMMANDS[commandName] : undefined;
  if (command === undefined || positionals.length - 1 < (MIN_ARGUMENTS[commandName] ?? 1)) {
    process.stdout.write(HELP);
    return options.help === true || commandName === "" || commandName === "help" ? 0 : 2;
  }
  const { namespace, context, kubeconfig } = options;
  const shared = Object.entries({ namespace, context, kubeconfig }).flatMap(([option, value]) =>
    value === undefined ? [] : [`--${option}=${value}`],
  );
  return command({ cluster: new Cluster(shared), name, files, options });
}

try {
  process.exitCode = await run(process.argv.slice(2));
} catch (error) {
  const isUserError = error instanceof UserError || (error as NodeJS.ErrnoException).code?.startsWith("ERR_PARSE_ARGS");
  process.stderr.write(`${isUserError ? (error as Error).message : String((error as Error).stack)}\n`);
  process.exitCode = 1;
}
