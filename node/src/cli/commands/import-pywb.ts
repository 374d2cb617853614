/**
 * `archive-node import pywb`: prints the plan, and writes it as declared entries. A node applies the collections and
 * sources of one file or ArchiveNode in one step, so no file is served before its rules.
 */

import { chmod, chown, readdir, readFile, realpath, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { isRestricted } from "../../contract/collections/collection-rules.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import { decodeSavedText, evidentEncoding } from "../../contract/input/saved-text.ts";
import { ArchiveNodeDocument, type Claim } from "../../features/collect/pywb-import/archive-node-document.ts";
import { ConfigDocument } from "../../features/collect/pywb-import/entries.ts";
import { codeOf, Installation } from "../../features/collect/pywb-import/installation.ts";
import { isValidName } from "../../features/collect/pywb-import/names.ts";
import { type Plan, type PlanOptions, planImport } from "../../features/collect/pywb-import/plan.ts";
import { StartError } from "../../platform/config/errors.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { callRunningNode } from "../../start/control/control-client.ts";
import { print, printData } from "../command-io.ts";
import { type Commands, command, type Input, JSON_OUTPUT } from "../declaration.ts";
import { readInput } from "../input-file.ts";
import { accessLevelOf } from "../option-values.ts";
import { planText } from "./import-plan.ts";

type ImportInput = Input<typeof IMPORT_PYWB>;
type Existing = PlanOptions["existing"][number] & {
  /** The import would replace restrictions that it has not made. */
  readonly isProtected: boolean;
};

/** The file or ArchiveNode that gets the entries. */
interface Target {
  readonly document: ConfigDocument;
  /** @returns the text for standard output */
  readonly finish: () => Promise<string>;
}

const badUsage = (reason: string, cause?: unknown) => new StartError("BAD_USAGE", { reason }, { cause });

const IMPORT_PYWB = {
  description:
    "Translates a pywb installation to collections, access rules and sources whose files stay in place. `DIR` is " +
    "the folder in which pywb runs, and is only read. Prints the plan and what cannot be translated; without " +
    "`--config` or `--archive-node` it does nothing else. Exits with 1 if it had to keep a collection private.",
  operands: ["DIR"],
  options: {
    "--config FILE": "Creates this configuration file for `serve`, or updates the imported entries in it.",
    "--archive-node FILE":
      "Reads the manifest of an ArchiveNode (`-`: standard input), and prints it with the imported entries. The plan goes to standard error.",
    "--claim NAME=FOLDER...": "With `--archive-node`: a PersistentVolumeClaim, and where it is mounted now.",
    "--claims-in FOLDER": "With `--archive-node`: each folder in this one is the claim of that name.",
    "--data DIR":
      "The data folder of the running archive. The import then refuses to replace its mirrors or the restricted collections that users manage.",
    "--access LEVEL":
      "`Public`, `Federation` or `Private`. Default: the level that a collection has already, otherwise `Private`.",
    "--all-files":
      "Also publish files that no local index of pywb names, and remote ones, which are not compared with it.",
    "--user NAME...": "Adds a private collection with the rules for this user of pywb.",
    "--collection NAME...": "Imports only this collection.",
    "--rename OLD=NEW...": "Another name for a collection. Links with the old one keep working.",
    "--custodian NAME=NODE_ID...":
      "With `--config` or `--archive-node`: lets this peer mirror a restricted collection.",
    "--pywb-path PATH": "The path of `DIR` in pywb's settings, such as `/webarchive` in its container.",
    "--pywb-config FILE": "pywb's settings, if they are not `config.yaml` in `DIR`.",
    ...JSON_OUTPUT,
  },
  isInterruptible: true,
} as const;

export const COMMANDS: Commands = {
  "import pywb": command({
    ...IMPORT_PYWB,
    run: async (input, { show, json, stdout, stderr, signal }) => {
      checkCombination(input);
      const installation = await openInstallation(input);
      const destination = await openTarget(input);
      const existing = await existingCollections(input, destination?.document);
      const plan = await planImport(installation, planOptions(input, existing), signal);
      const notes = input.archiveNode === undefined && !json ? stdout : stderr;
      if (json) await show(plan);
      else await print(notes, planText(plan));
      checkPlan(plan, existing, input.dir);
      if (destination === undefined) await print(notes, "Nothing was changed. To apply this, add --config FILE.\n");
      else {
        destination.document.apply(plan, custodiansOf(input, plan));
        await printData(json ? stderr : stdout, await destination.finish());
        await print(notes, leftOver(plan, destination.document, input));
      }
      return plan.collections.some(({ closedBecause }) => closedBecause.length > 0)
        ? EXIT_CODES.damaged
        : EXIT_CODES.ok;
    },
  }),
};

function checkCombination({ config, archiveNode, custodian, json }: ImportInput): void {
  if (json && archiveNode !== undefined) throw badUsage("give either --json or --archive-node");
  if (config !== undefined && archiveNode !== undefined) throw badUsage("give either --config or --archive-node");
  if ((config ?? archiveNode) === undefined && custodian.length > 0)
    throw badUsage("--custodian needs --config or --archive-node");
}

async function openInstallation({ dir, pywbPath, pywbConfig, claimsIn }: ImportInput): Promise<Installation> {
  const folder = resolve(dir);
  await readdir(folder).catch((error: unknown) => {
    const advice =
      claimsIn === undefined ? "" : "; list the claim in spec.allowInBrowser.claimNames of the ArchiveNode";
    throw badUsage(`${folder} cannot be read: ${codeOf(error)}${advice}`, error);
  });
  const { env: environment } = process;
  const configFile = pywbConfig ?? environment["PYWB_CONFIG_FILE"];
  return Installation.open({ folder, pywbPath: pywbPath && resolve(pywbPath), configFile, environment });
}

async function openTarget(input: ImportInput): Promise<Target | undefined> {
  const { config: file, archiveNode } = input;
  if (archiveNode !== undefined) {
    const object = new ArchiveNodeDocument(archiveNode, rewritableText(archiveNode, await readInput(archiveNode)));
    return { document: object.entries, finish: async () => object.manifest(await claimsOf(input)) };
  }
  if (file === undefined) return undefined;
  const document = await readDocument(file);
  return { document, finish: () => save(file, document) };
}

async function readDocument(file: string): Promise<ConfigDocument> {
  const bytes = await readFile(file).catch((cause: unknown) => {
    if (codeOf(cause) === "ENOENT") return Buffer.alloc(0);
    throw new StartError("BAD_CONFIG", { file, reason: `cannot be read: ${codeOf(cause)}` }, { cause });
  });
  return new ConfigDocument(file, rewritableText(file, bytes));
}

function rewritableText(file: string, bytes: Uint8Array): string {
  if (evidentEncoding(bytes) !== undefined) return decodeSavedText(bytes);
  throw new StartError("BAD_CONFIG", { file, reason: "cannot be updated: save it as UTF-8 first" });
}

/** Those of the file, and those of the running archive. */
async function existingCollections(
  { data }: ImportInput,
  document: ConfigDocument | undefined,
): Promise<readonly Existing[]> {
  const imported = document?.importedNames();
  const written = (document?.list("collections") ?? []).map(({ name, access, aliases }) => ({
    name: String(name),
    access: accessLevelOf(typeof access === "string" ? access : "Private"),
    ...(Array.isArray(aliases) && { aliases: aliases.map(String) }),
    isProtected: imported?.has(name) !== true,
  }));
  if (data === undefined) return written;
  const running = await callRunningNode(resolve(data), "collection-list", {});
  if (running === undefined) throw badUsage(`no node runs on ${data}; start it, or leave out --data for a new archive`);
  const others = running.result.filter(({ key }) => !written.some(({ name }) => name === key));
  return [
    ...written,
    // The ArchiveNode decides about those of the operator.
    ...others.map(({ value, owner }) => ({
      ...value,
      isProtected: owner !== "operator" && (isRestricted(value) || owner === "peer"),
    })),
  ];
}

function planOptions(input: ImportInput, existing: readonly Existing[]): PlanOptions {
  const renamed = new Map(pairsOf("--rename OLD=NEW", input.rename));
  const invalid = [...renamed.values()].find((name, at, all) => !isValidName(name) || all.indexOf(name) !== at);
  if (invalid !== undefined) {
    throw badUsage(`--rename: ${invalid} is reserved or used twice, or has other characters than a-z, 0-9, - and _`);
  }
  const access = input.access === undefined ? undefined : accessLevelOf(input.access);
  return { access, hasAllFiles: input.allFiles, users: input.user, only: input.collection, renamed, existing };
}

function checkPlan({ collections }: Plan, existing: readonly Existing[], folder: string): void {
  if (collections.length === 0)
    throw badUsage(`${folder} has no collections of pywb; name the folder in which pywb runs`);
  const taken = collections.find(({ name }) => existing.some((one) => one.isProtected && one.name === name));
  if (taken === undefined) return;
  throw badUsage(`the archive has another collection named ${taken.name}; add --rename ${taken.pywbName}=NEW`);
}

function pairsOf(option: string, typed: readonly string[]): readonly (readonly [string, string])[] {
  return typed.map((pair) => {
    const [, name, value] = /^([^=]+)=(.+)$/s.exec(pair) ?? [];
    if (name === undefined || value === undefined) throw badUsage(`expected ${option}`);
    return [name, value];
  });
}

async function claimsOf({ claim, claimsIn }: ImportInput): Promise<readonly Claim[]> {
  const mounted =
    claimsIn === undefined ? [] : (await readdir(claimsIn)).map((name) => [name, join(claimsIn, name)] as const);
  return [...mounted, ...pairsOf("--claim NAME=FOLDER", claim)].map(([name, folder]) => ({
    name,
    folder: resolve(folder),
  }));
}

function custodiansOf({ custodian }: ImportInput, { collections }: Plan): ReadonlyMap<string, readonly string[]> {
  const custodians = new Map<string, readonly string[]>();
  for (const [name, typed] of pairsOf("--custodian NAME=NODE_ID", custodian)) {
    const nodeId = parseHash(typed);
    if (nodeId === undefined) throw badUsage("--custodian: a node id has 64 characters of 0-9 and a-f");
    if (!collections.some((one) => one.name === name))
      throw badUsage(`--custodian: no imported collection is named ${name}`);
    custodians.set(name, [...(custodians.get(name) ?? []), nodeId]);
  }
  return custodians;
}

/** Replaces the file in one step. A node that runs as another user can still read it. @returns what was done */
async function save(file: string, document: ConfigDocument): Promise<string> {
  if ((await readIfExists(file)) === document.toString()) return `${file} is up to date.\n`;
  const path = await realpath(file).catch(() => resolve(file));
  const before = await stat(path).catch(() => undefined);
  await writeDurably(path, document.toString()).catch((cause: unknown) => {
    throw new StartError("BAD_CONFIG", { file, reason: `cannot be written: ${codeOf(cause)}` }, { cause });
  });
  await chmod(path, before?.mode ?? 0o644);
  if (before !== undefined && process.getuid?.() === 0) await chown(path, before.uid, before.gid);
  return `Wrote ${file}. A node that runs with --config ${file} applies it within seconds.\n`;
}

function leftOver({ collections }: Plan, document: ConfigDocument, { collection: only }: ImportInput): string {
  const names = [...document.importedNames()].filter((name) => !collections.some((one) => one.name === name));
  if (only.length > 0 || names.length === 0) return "";
  return `Imported earlier, and still served under their last rules: ${names.join(", ")}. Remove them if pywb no longer has them.\n`;
}
