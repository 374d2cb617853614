/** The commands of `archive-node campaign` that change something. */
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { SeedChange } from "../collect/campaigns/campaign-service.ts";
import { type CampaignCommand, SEED_LIST_BYTES } from "../contract/campaign-requests.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { badUsage } from "../platform/config/errors.ts";
import type { CommandParams } from "../start/control/commands.ts";
import { given, nameOf, optionsOf, termsOf } from "./campaign-options.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { readInput } from "./input-file.ts";
import { peerOperand } from "./peer-operands.ts";
import { printable } from "./printable.ts";

/** A shorter list is sent as it is, because the node starts a thread for a compressed one. */
const COMPRESSED_FROM_BYTES = 64 * 1024;
const GZIP_MAGIC = Buffer.from([0x1f, 0x8b]);

export async function create(input: Input<"campaign create">): Promise<number> {
  const { json } = input;
  const [name, collection] = [nameOf("NAME", input.name), nameOf("--collection", input.collection)];
  const dataDir = dataFolderOf(input.data);
  const invite = await nodeIdsOf(dataDir, input.invite);
  const creation = { ...optionsOf(input), ...given({ name, collection, invite }) };
  const change = await commandOn(dataDir, "campaign-create", { creation, seeds: await seedsOf(input) });
  const next = `to follow it, run archive-node campaign show ${name}`;
  return printedChange(change, json, `campaign ${name} created with ${seedCount(change.added)}; ${next}`);
}

export async function addSeeds(input: Input<"campaign add-seeds">): Promise<number> {
  const { data, name, json } = input;
  const change = await commandOn(dataFolderOf(data), "campaign-add-seeds", { name, seeds: await seedsOf(input) });
  return printedChange(change, json, `${seedCount(change.added)} added to ${name}`);
}

export async function removeSeeds(input: Input<"campaign remove-seeds">): Promise<number> {
  const { data, name, json } = input;
  const change = await commandOn(dataFolderOf(data), "campaign-remove-seeds", { name, seeds: await seedsOf(input) });
  return printedChange(change, json, `${seedCount(change.removed)} removed from ${name}`);
}

export async function set(input: Input<"campaign set">): Promise<number> {
  const { data, name } = input;
  const options = optionsOf(input);
  if (Object.keys(options).length === 0) throw badUsage("give an option to change; see --help");
  await commandOn(dataFolderOf(data), "campaign-set", { name, options });
  return printed(`campaign ${name} changed`);
}

async function change({ data, name }: Input<"campaign pause">, command: CampaignCommand, done: string) {
  await commandOn(dataFolderOf(data), "campaign-change", { name, command });
  return printed(`campaign ${name}: ${done}`);
}

const plain = (action: CampaignCommand["action"], done: string) => (input: Input<"campaign pause">) =>
  change(input, { action }, done);
export const pause = plain("pause", "paused");
export const resume = plain("resume", "resumed");
export const stop = plain("stop", "the run is stopped");
export const start = plain("start", "a new run has started");
export const retry = plain("retry", "failures are tried again");

export async function invite(input: Input<"campaign invite">): Promise<number> {
  const peers = await nodeIdsOf(dataFolderOf(input.data), input.peer);
  return change(input, { action: "invite", peers }, `invited ${input.peer.join(", ")}`);
}

export async function uninvite(input: Input<"campaign uninvite">): Promise<number> {
  const peers = await nodeIdsOf(dataFolderOf(input.data), input.peer);
  return change(input, { action: "uninvite", peers }, `no longer invited: ${input.peer.join(", ")}`);
}

export async function assign(input: Input<"campaign assign">): Promise<number> {
  const sites = [...input.site];
  if (input.to === "anyone") return change(input, { action: "unassign", sites }, "any participant takes these sites");
  const peers = await nodeIdsOf(dataFolderOf(input.data), [input.to]);
  return change(input, { action: "assign", sites, peers }, `these sites are assigned to ${input.to}`);
}

export function browser(input: Input<"campaign browser">): Promise<number> {
  const command = {
    action: input.off ? "no-browser" : "use-browser",
    sites: [...input.site],
  } satisfies CampaignCommand;
  return change(input, command, `these sites need ${input.off ? "no" : "a"} browser`);
}

export async function remove({ data, name }: Input<"campaign delete">): Promise<number> {
  await commandOn(dataFolderOf(data), "campaign-delete", { name });
  return printed(`campaign ${name} deleted; its captures are kept`);
}

export async function accept(input: Input<"campaign accept">): Promise<number> {
  const { campaign, digest, json } = input;
  const local = { name: nameOf("--name", input.name), collection: nameOf("--collection", input.collection) };
  const dataDir = dataFolderOf(input.data);
  const { nodeId: peer } = await peerOperand(dataDir, input.peer);
  const terms = termsOf({ ...input, browser: input.withoutBrowser ? "false" : undefined });
  const acceptance = { ...terms, ...given({ ...local, digest }) };
  const name = await commandOn(dataDir, "campaign-accept", { peer, campaign, acceptance });
  if (json) return printed(JSON.stringify({ name }));
  return printed(`campaign ${name} accepted; to follow it, run archive-node campaign show ${name}`);
}

export async function approve({ data, name, digest }: Input<"campaign approve">): Promise<number> {
  await commandOn(dataFolderOf(data), "campaign-approve", { name, ...given({ digest }) });
  return printed(`the changes of ${name} are approved`);
}

export async function setTerms(input: Input<"campaign set-terms">): Promise<number> {
  const { name } = input;
  const dataDir = dataFolderOf(input.data);
  const { ownTerms } = await commandOn(dataDir, "campaign-show", { name });
  await commandOn(dataDir, "campaign-set-terms", { name, terms: termsOf(input, ownTerms) });
  return printed(`the terms of this archive in ${name} are changed`);
}

export async function leave({ data, name }: Input<"campaign leave">): Promise<number> {
  await commandOn(dataFolderOf(data), "campaign-leave", { name });
  return printed(`this archive has left ${name}; its files are kept`);
}

async function seedsOf({
  url,
  seeds,
}: Pick<Input<"campaign add-seeds">, "url" | "seeds">): Promise<CommandParams<"campaign-add-seeds">["seeds"]> {
  if (url.length > 0 === (seeds !== undefined)) throw badUsage("give either URLs or --seeds FILE");
  if (seeds === undefined) return [...url];
  const bytes = await readInput(seeds);
  const isSentAsIs = bytes.length < COMPRESSED_FROM_BYTES || bytes.subarray(0, 2).equals(GZIP_MAGIC);
  const sent = isSentAsIs ? bytes : await promisify(gzip)(bytes, { level: 1 });
  if (sent.length <= SEED_LIST_BYTES) return { file: sent.toString("base64") };
  throw badUsage(`${seeds} has more than ${SEED_LIST_BYTES / 1024 ** 2} MiB after compression; add it in parts`);
}

async function nodeIdsOf(dataDir: string, typed: readonly string[]): Promise<string[]> {
  const nodeIds: string[] = [];
  for (const one of typed) nodeIds.push((await peerOperand(dataDir, one)).nodeId);
  return nodeIds;
}

const seedCount = (count: number): string => `${count} ${count === 1 ? "seed" : "seeds"}`;

function printedChange(result: SeedChange, json: boolean, summary: string): number {
  if (json) return printed(JSON.stringify(result));
  const { skipped, skippedExamples } = result;
  if (skipped > 0) process.stderr.write(`${skipped} skipped, such as:\n`);
  for (const example of skippedExamples) process.stderr.write(`  ${printable(example)}\n`);
  return printed(summary);
}

function printed(line: string): number {
  process.stdout.write(`${line}\n`);
  return EXIT_CODES.ok;
}
