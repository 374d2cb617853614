/** The commands of `archive-node campaign` that only read. */

import { nameIn } from "../contract/campaign-names.ts";
import { type CampaignSite, SITE_STATES } from "../contract/campaign-view.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { type ListSites, sitesCsv, sitesInBatches } from "../features/campaigns/downloads.ts";
import { badUsage } from "../platform/config/errors.ts";
import type { CampaignStatus } from "../protocol/campaign-status.ts";
import { given } from "./campaign-options.ts";
import { campaignsTable, campaignText, offersText, sitesTable } from "./campaign-tables.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { peerOperand } from "./peer-operands.ts";
import { printable } from "./printable.ts";

const jsonLine = (value: unknown): string => `${JSON.stringify(value)}\n`;
const printableLines = (text: string, end: string): string => text.split(end).map(printable).join(end);

export async function list({ data, json }: Input<"campaign list">, io: CommandIo): Promise<number> {
  const all = await commandOn(dataFolderOf(data), "campaign-list", {});
  await print(io.stdout, json ? jsonLine(all) : campaignsTable(all));
  return EXIT_CODES.ok;
}

export async function show({ data, name, json }: Input<"campaign show">, io: CommandIo): Promise<number> {
  const status = await commandOn(dataFolderOf(data), "campaign-show", { name });
  await print(io.stdout, json ? jsonLine(status) : campaignText(status));
  return EXIT_CODES.ok;
}

export async function offers({ data, peer, json }: Input<"campaign offers">, io: CommandIo): Promise<number> {
  const dataDir = dataFolderOf(data);
  const asked = peer === undefined ? {} : { peer: (await peerOperand(dataDir, peer)).nodeId };
  const found = await commandOn(dataDir, "campaign-offers", asked);
  await print(io.stdout, json ? jsonLine(found) : offersText(found));
  for (const nodeId of json ? [] : found.unanswered)
    await print(io.stderr, `${printable(nameIn(found, nodeId))} did not respond, so its invitations are unknown\n`);
  return EXIT_CODES.ok;
}

export async function sites(input: Input<"campaign sites">, io: CommandIo): Promise<number> {
  const { name, csv, json } = input;
  if (csv && json) throw badUsage("give either --csv or --json");
  const dataDir = dataFolderOf(input.data);
  const status = await commandOn(dataDir, "campaign-show", { name });
  const filter = await filterOf(dataDir, input, status);
  const listSites: ListSites = (page) => {
    io.signal.throwIfAborted();
    return commandOn(dataDir, "campaign-sites", { name, query: { ...filter, ...page } });
  };
  if (csv) {
    for await (const part of sitesCsv(listSites, status, ""))
      await print(io.stdout, io.stdout.isTTY === true ? printableLines(part, "\r\n") : part);
    return EXIT_CODES.ok;
  }
  const all: CampaignSite[] = [];
  for await (const batch of sitesInBatches(listSites)) all.push(...batch);
  await print(io.stdout, json ? jsonLine(all) : sitesTable(all, status));
  return EXIT_CODES.ok;
}

export async function seeds({ data, name, pending, peer }: Input<"campaign seeds">, io: CommandIo): Promise<number> {
  const dataDir = dataFolderOf(data);
  const owner = peer === undefined ? undefined : (await peerOperand(dataDir, peer)).nodeId;
  const id = await (owner === undefined
    ? commandOn(dataDir, "campaign-seeds", { name, isPending: pending })
    : commandOn(dataDir, "campaign-offered-seeds", { peer: owner, campaign: name }));
  for (;;) {
    io.signal.throwIfAborted();
    const part = await commandOn(dataDir, "campaign-seeds-read", { id });
    if (part === null) return EXIT_CODES.ok;
    await print(io.stdout, printableLines(part, "\n"));
  }
}

async function filterOf(dataDir: string, input: Input<"campaign sites">, status: CampaignStatus) {
  return given({
    // A run that begins meanwhile must not continue the list.
    run: runOf(input.run) ?? status.progress?.run,
    state: stateOf(input.state),
    crawler: input.crawler === undefined ? undefined : await participantOf(dataDir, status.names, input.crawler),
    text: input.find,
    hasProblems: input.problems || undefined,
  });
}

/** Other participants need not be peers of this archive. */
async function participantOf(dataDir: string, names: Readonly<Record<string, string>>, typed: string) {
  const [nodeId] = Object.entries(names).find(([, name]) => name === typed) ?? [];
  return nodeId ?? (await peerOperand(dataDir, typed)).nodeId;
}

function stateOf(typed: string | undefined) {
  const state = SITE_STATES.find((one) => one === typed);
  if (state !== undefined || typed === undefined) return state;
  throw badUsage(`--state: expected one of ${SITE_STATES.join(", ")}`);
}

function runOf(typed: string | undefined): number | undefined {
  if (typed === undefined) return undefined;
  if (/^\d{1,15}$/.test(typed)) return Number(typed);
  throw badUsage("--run: expected the number of a run; see archive-node campaign show");
}
