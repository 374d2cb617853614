/** `archive-node campaign`: crawls that are divided among peers. */

import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { Accepted } from "../../contract/schemas/schema-fields.ts";
import { CAPTURE_BOUNDS, separated } from "../../contract/settings/capture-options.ts";
import type { SeedChange } from "../../features/collect/campaigns/campaign-service.ts";
import { continuationOf, limitAdvice } from "../../features/collect/campaigns/continuation.ts";
import { type ListSites, sitesCsv, sitesInBatches } from "../../features/collect/campaigns/downloads.ts";
import type { Call, OperationInput } from "../../features/operations.ts";
import { nameIn } from "../../model/crawls/campaign-names.ts";
import { type CampaignCommand, SEED_LIST_BYTES } from "../../model/crawls/campaign-requests.ts";
import { type CampaignSite, SITE_STATES } from "../../model/crawls/campaign-view.ts";
import { badUsage } from "../../platform/config/errors.ts";
import type { CampaignStatus } from "../../protocol/campaign-status.ts";
import { type ArchiveIo, archiveCommand, changing, partsOf, showing } from "../archive-command.ts";
import { print, printData, warn } from "../command-io.ts";
import type { Command, Commands, Input } from "../declaration.ts";
import { ENCODING_OPTION, readInput } from "../input-file.ts";
import { given, oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { nameOf, optionsOf, termsOf } from "./campaign-options.ts";
import { campaignsTable, campaignText, leftOutText, offersText, sitesTable } from "./campaign-tables.ts";
import { boundOptions, switchOptions } from "./crawl-options.ts";
import { showOmissions } from "./omissions.ts";
import { nodeIdsOf, peerOperand } from "./peer-operands.ts";

/** A shorter list is sent as it is, because the node starts a thread for a compressed one. */
const COMPRESSED_FROM_BYTES = 64 * 1024;
const GZIP_MAGIC = Buffer.from([0x1f, 0x8b]);

const SEEDS = {
  "--seeds FILE":
    "A list instead of `URL`: text, CSV, XLSX or a bookmark export, also with gzip. `-` reads standard input.",
  ...ENCODING_OPTION,
} as const;

const OF_THIS_ARCHIVE = {
  "--capacity N": "Sites that this archive crawls at a time. Its share of the work is proportional. Default: 8.",
  "--session NAME": "Saved session that this archive uses; see `archive-node session`.",
  "--publish BOOLEAN": "With `--session`: crawl although the collection is not private.",
} as const;

const OPTIONS = {
  "--group GROUP": "Invite the members of this group that are approved here, also later ones.",
  "--scope SCOPE": "Links to follow: `page` for none, `prefix`, `host` or `domain`. Default: `prefix`.",
  ...boundOptions("campaign"),
  "--exclude PATTERN...": "Do not fetch URLs that contain a match of this regular expression.",
  "--schedule CRON": "When to crawl, as a cron expression with five fields. Default: once, now.",
  "--time-zone NAME": "For the schedule, such as `Europe/Berlin`. Default: `UTC`.",
  "--max-host-pages N":
    "Request no further page from a host after this many. Requests in progress are completed. Default: 10,000.",
  "--max-host-size SIZE":
    "Request nothing more from a host after this much. Responses in progress are stored whole. Default: `10GiB`.",
  "--max-pages N":
    "Each participant takes no more work in a run after this many pages and those in progress, unless it has its own limit. Default: no limit.",
  "--max-size SIZE": "The same for the size, such as `500GB`, but a participant can only lower it.",
  "--max-time TIME": "Like `--max-pages`, for the duration, such as `7d`.",
  "--delay TIME": "Delay between two requests to a host, such as `500ms`. Default: `1s`.",
  "--lease TIME": "How long a participant that does not respond keeps its sites. Default: `10m`.",
  ...OF_THIS_ARCHIVE,
} as const;

const TERMS = {
  ...OF_THIS_ARCHIVE,
  "--max-pages N": "Take no more sites in a run after this many pages. Default: the limit of the campaign.",
  "--max-size SIZE": "The same for the size, such as `500GB`, but a lower limit of the campaign applies.",
  "--max-time TIME": "Like `--max-pages`, for the duration, such as `7d`.",
  "--delay TIME": "Delay between two requests to a host, if it is longer than that of the campaign.",
  "--network CIDR...": "A private network in which seeds may be. Default: only public addresses.",
} as const;

const CAMPAIGN_SITES = {
  description: "Lists each site with its state, crawler, pages, problems and copies.",
  operands: ["NAME"],
  options: {
    "--state STATE": "Only `waiting`, `blocked`, `crawling`, `stored`, `done` or `refused` sites.",
    "--crawler PEER": "Only the sites of this participant; `self` is this archive.",
    "--problems": "Only sites with problems.",
    "--find TEXT": "Only sites whose name contains this.",
    "--run RUN": "An earlier run, by its number in `campaign show`.",
    "--csv": "Print CSV.",
  },
  isInterruptible: true,
} as const;

export const COMMANDS: Commands = {
  "campaign create": archiveCommand({
    description:
      "Creates a crawl of up to a million seeds, which is divided among this archive and the invited peers that accept it. All " +
      "commands for campaigns need a running node.",
    operands: ["NAME", "[URL...]"],
    options: {
      ...SEEDS,
      "--invite PEER...": "A trusted peer that may take part: its node id or name.",
      "--collection NAME": "Collection in which to store the files. Default: the node's first collection.",
      ...switchOptions("campaign", ""),
      "--browser": "Crawl all sites with Chromium. Only participants with a browser get sites.",
      "--skip-controls": "In a browser, do not try the search, menus, tabs and other controls of pages.",
      "--private-networks":
        "With `--server`: allow seeds in private networks, as `--data` always does. For administrators.",
      ...OPTIONS,
    },
    run: async (input, { call, show, json, target }) => {
      const [name, collection] = [nameOf("NAME", input.name), nameOf("--collection", input.collection)];
      const invite = await nodeIdsOf(call, input.invite);
      const networks = input.privateNetworks && "url" in target() ? ("private" as const) : undefined;
      const creation = { ...optionsOf(input), ...given({ name, collection, invite, networks }) };
      const change = await call("campaign-create", { creation, seeds: await seedsOf(input) });
      const next = `to follow it, run archive-node campaign show ${name}`;
      warnOfSkipped(change, json);
      const leftOut = input.group && leftOutText(await call("campaign-show", { name: change.name }));
      if (leftOut && !json) warn(`not invited: ${leftOut}`);
      return show(change, `campaign ${name} created with ${seedCount(change.added)}; ${next}`);
    },
  }),
  "campaign list": archiveCommand({
    description: "Lists the campaigns that this archive owns or takes part in.",
    isInterruptible: true,
    run: showing("campaign-list", campaignsTable),
  }),
  "campaign show": archiveCommand({
    description: "Prints the progress, participants and terms of a campaign, and what waits for approval.",
    operands: ["NAME"],
    isInterruptible: true,
    run: showing("campaign-show", campaignText),
  }),
  "campaign sites": archiveCommand({
    ...CAMPAIGN_SITES,
    run: async (input, { call, show, json, stdout, signal }) => {
      const { name, csv } = input;
      if (csv && json) throw badUsage("give either --csv or --json");
      const status = await call("campaign-show", { name });
      const filter = await filterOf(call, input, status);
      const listSites: ListSites = (page) => {
        signal.throwIfAborted();
        return call("campaign-sites", { name, query: { ...filter, ...page } });
      };
      if (csv) {
        for await (const part of sitesCsv(listSites, status, "")) await printData(stdout, part);
        return EXIT_CODES.ok;
      }
      const all: CampaignSite[] = [];
      for await (const batch of sitesInBatches(listSites)) all.push(...batch);
      if (!json && input.run === undefined) for (const line of limitAdvice(status)) warn(line);
      return show(all, sitesTable(all, status));
    },
  }),
  "campaign omissions": archiveCommand({
    description:
      "Lists what was cut short, held back or cannot be recorded, for each page that this archive has crawled in the " +
      "current run, and the URLs that a limit left out.",
    operands: ["NAME", "[SITE]"],
    isInterruptible: true,
    run: async ({ name, site }, io) => {
      const wanted = { name, ...given({ site }) };
      const first = await io.call("campaign-omissions", wanted);
      if (!first.isListed) warn("this volume has no list for the run; `campaign sites` prints its totals");
      if (first.unlisted !== undefined)
        warn(`URLs that the list lacks, as after a restore or a failover: ${first.unlisted}`);
      if (first.unfinishedSites !== undefined)
        warn(`unfinished sites, which may lack more than is listed: ${first.unfinishedSites}`);
      const status = await io.call("campaign-show", { name });
      for (const { nodeId, incomplete } of first.elsewhere)
        warn(`${printable(nameIn(status, nodeId))} has its own list of incomplete or unfetched URLs: ${incomplete}`);
      for (const line of limitAdvice(status)) warn(line);
      return showOmissions(io, first, (after) => io.call("campaign-omissions", { ...wanted, after }));
    },
  }),
  "campaign seeds": archiveCommand({
    description: "Prints the seeds of a campaign, one in each line.",
    operands: ["NAME"],
    options: {
      "--pending": "Only those that wait for approval.",
      "--peer PEER": "Those of this peer's invitation `NAME`, before accepting it.",
    },
    isInterruptible: true,
    run: async ({ name, pending, peer }, io) => {
      const { call, show, json, stdout } = io;
      const owner = peer === undefined ? undefined : (await peerOperand(call, peer)).nodeId;
      const id = await (owner === undefined
        ? call("campaign-seeds", { name, isPending: pending })
        : call("campaign-offered-seeds", { peer: owner, campaign: name }));
      let all = "";
      for await (const part of partsOf(io, "campaign-seeds-read", id)) {
        if (json) all += part;
        else await print(stdout, part.split("\n").map(printable).join("\n"));
      }
      return show(all.split("\n").filter(Boolean));
    },
  }),
  "campaign add-seeds": archiveCommand({
    description: "Adds seeds, without crawling the other sites again.",
    operands: ["NAME", "[URL...]"],
    options: SEEDS,
    run: changingSeeds("campaign-add-seeds", ({ added }) => `${seedCount(added)} added to`),
  }),
  "campaign remove-seeds": archiveCommand({
    hasPreview: true,
    description: "Removes seeds. The name of a site removes all its seeds. Captures stay in the archive.",
    operands: ["NAME", "[URL...]"],
    options: SEEDS,
    run: changingSeeds("campaign-remove-seeds", ({ removed }) => `${seedCount(removed)} removed from`),
  }),
  "campaign set": archiveCommand({
    description:
      "Changes the given options of a campaign that this archive owns. An empty value removes " +
      CAPTURE_BOUNDS.map((name) => `\`--${separated(name, "-")}\`, `).join("") +
      "`--exclude`, `--schedule`, `--time-zone`, `--group`, `--session`, `--max-pages`, `--max-size` or `--max-time`.",
    operands: ["NAME"],
    options: {
      ...switchOptions("campaign", " BOOLEAN", (help) => `\`true\`: ${help.charAt(0).toLowerCase()}${help.slice(1)}`),
      "--browser BOOLEAN": "`true`: crawl all sites with Chromium.",
      "--skip-controls BOOLEAN": "`true`: in a browser, do not try the controls of pages.",
      ...OPTIONS,
    },
    run: async (input, { call, say }) => {
      const { name } = input;
      const options = optionsOf(input);
      if (Object.keys(options).length === 0) throw badUsage("give an option to change; see --help");
      await call("campaign-set", { name, options });
      return say(`campaign ${name} changed`);
    },
  }),
  "campaign invite": archiveCommand({
    description: "Invites trusted peers.",
    operands: ["NAME", "PEER..."],
    run: async (input, io) => {
      const peers = await nodeIdsOf(io.call, input.peer);
      return change(io, input.name, { action: "invite", peers }, `invited ${input.peer.join(", ")}`);
    },
  }),
  "campaign uninvite": archiveCommand({
    hasPreview: true,
    description: "Ends the invitation of peers. Their unfinished sites go to the others.",
    operands: ["NAME", "PEER..."],
    run: async (input, io) => {
      const peers = await nodeIdsOf(io.call, input.peer);
      return change(io, input.name, { action: "uninvite", peers }, `no longer invited: ${input.peer.join(", ")}`);
    },
  }),
  "campaign assign": archiveCommand({
    description: "Gives sites to one participant, for example those that refused another.",
    operands: ["NAME", "SITE..."],
    options: { "--to PEER": { required: "The participant; `self`, or `anyone` to end the assignment." } },
    run: async ({ name, site: sites, to }, io) => {
      if (to === "anyone") return change(io, name, { action: "unassign", sites }, "any participant takes these sites");
      const peers = await nodeIdsOf(io.call, [to]);
      return change(io, name, { action: "assign", sites, peers }, `these sites are assigned to ${to}`);
    },
  }),
  "campaign browser": archiveCommand({
    description: "Crawls these sites with a browser.",
    operands: ["NAME", "SITE..."],
    options: { "--off": "Crawl them without one, unless the campaign has `--browser`." },
    run: ({ name, site: sites, off }, io) =>
      change(
        io,
        name,
        { action: off ? "no-browser" : "use-browser", sites },
        `these sites need ${off ? "no" : "a"} browser`,
      ),
  }),
  "campaign retry": plain(
    "retry",
    "Tries refused sites, failed URLs and URLs beyond a limit per host again.",
    "failures are tried again",
  ),
  "campaign continue": archiveCommand({
    description:
      "Fetches what a raised limit had left out, and captures the pages again that were cut short, with four times " +
      "their budget. If it can do nothing, it fails and names the limit to raise.",
    operands: ["NAME"],
    run: async ({ name }, io) => {
      const { text } = continuationOf(await io.call("campaign-show", { name }));
      return change(io, name, { action: "continue" }, text);
    },
  }),
  "campaign pause": plain("pause", "Pauses the run and the schedule at all participants.", "paused"),
  "campaign resume": plain("resume", "Resumes a paused campaign.", "resumed"),
  "campaign stop": plain("stop", "Ends the current run at all participants.", "the run is stopped"),
  "campaign start": archiveCommand({
    description: "Starts a new run of all sites now.",
    operands: ["NAME"],
    options: { "--only-changes": "Stores only what has changed, as a scheduled run does. Default: stores everything." },
    run: ({ name, onlyChanges }, io) =>
      change(io, name, { action: "start", ...(onlyChanges && { onlyChanges }) }, "a new run has started"),
  }),
  "campaign delete": archiveCommand({
    hasPreview: true,
    description: "Deletes a campaign that this archive owns. Captures stay in the archive.",
    operands: ["NAME"],
    run: changing("campaign-delete", ({ name }) => `campaign ${name} deleted; its captures are kept`),
  }),
  "campaign offers": archiveCommand({
    description: "Lists the invitations of all trusted peers, or of one, with their estimated size.",
    operands: ["[PEER]"],
    isInterruptible: true,
    run: async ({ peer }, { call, show, json }) => {
      const asked = peer === undefined ? {} : { peer: (await peerOperand(call, peer)).nodeId };
      const found = await call("campaign-offers", asked);
      await show(found, offersText(found));
      for (const nodeId of json ? [] : found.unanswered)
        warn(`${printable(nameIn(found, nodeId))} did not respond, so its invitations are unknown`);
      return peer !== undefined && found.unanswered.length > 0 ? EXIT_CODES.damaged : EXIT_CODES.ok;
    },
  }),
  "campaign accept": archiveCommand({
    description: "Takes part in the campaign of a peer, with this archive's own limits.",
    operands: ["PEER", "CAMPAIGN"],
    options: {
      "--name NAME": "Its name in this archive. Default: `CAMPAIGN`.",
      "--collection NAME":
        "Local name of the owner's collection. Default: that of its mirror here, or else its name at the owner, if it is free.",
      "--digest DIGEST": "From `campaign offers --json`. Fails if the seeds or terms have changed since.",
      "--accept-changes":
        "Approve new seeds, wider terms (except `steps`) and further runs in advance. Limits count for each run.",
      "--keep-all": "Copy all files that this archive may hold, not only its share.",
      "--without-browser": "Take no sites that need a browser.",
      ...TERMS,
    },
    run: async (input, { call, show }) => {
      const { campaign, digest } = input;
      const local = { name: nameOf("--name", input.name), collection: nameOf("--collection", input.collection) };
      const { nodeId: peer } = await peerOperand(call, input.peer);
      const terms = termsOf({ ...input, browser: input.withoutBrowser ? "false" : undefined });
      const acceptance = { ...terms, ...given({ ...local, digest }) };
      const name = await call("campaign-accept", { peer, campaign, acceptance });
      return show({ name }, `campaign ${name} accepted; to follow it, run archive-node campaign show ${name}`);
    },
  }),
  "campaign approve": archiveCommand({
    description: "Approves the new seeds and wider terms of a peer's campaign.",
    operands: ["NAME"],
    options: { "--digest DIGEST": "From `campaign show`. Fails if there are further changes." },
    run: changing("campaign-approve", ({ name }) => `the changes of ${name} are approved`),
  }),
  "campaign set-terms": archiveCommand({
    description: "Changes the given limits of this archive in a peer's campaign. An empty value restores the default.",
    operands: ["NAME"],
    options: {
      "--accept-changes BOOLEAN":
        "`true`: approve new seeds, wider terms (except `steps`) and further runs in advance. Limits count for each run.",
      "--keep-all BOOLEAN": "`true`: copy all files that this archive may hold.",
      "--browser BOOLEAN": "`false`: take no sites that need a browser.",
      "--suspend BOOLEAN": "`true`: crawl nothing for the campaign.",
      ...TERMS,
    },
    run: async (input, { call, say }) => {
      const { name } = input;
      const { ownTerms } = await call("campaign-show", { name });
      await call("campaign-set-terms", { name, terms: termsOf(input, ownTerms) });
      return say(`the terms of this archive in ${name} are changed`);
    },
  }),
  "campaign leave": archiveCommand({
    hasPreview: true,
    description: "Leaves the campaign of a peer. Unfinished sites go to the others, and files stay.",
    operands: ["NAME"],
    run: changing("campaign-leave", ({ name }) => `this archive has left ${name}; its files are kept`),
  }),
};

async function filterOf(call: Call, input: Input<typeof CAMPAIGN_SITES>, status: CampaignStatus) {
  return given({
    // A run that begins meanwhile must not continue the list.
    run: runOf(input.run) ?? status.progress?.run,
    state: input.state === undefined ? undefined : oneOf("--state", SITE_STATES, input.state),
    crawler: input.crawler === undefined ? undefined : await participantOf(call, status.names, input.crawler),
    text: input.find,
    hasProblems: input.problems || undefined,
  });
}

/** Other participants need not be peers of this archive. */
async function participantOf(call: Call, names: Readonly<Record<string, string>>, typed: string) {
  const [nodeId] = Object.entries(names).find(([, name]) => name === typed) ?? [];
  return nodeId ?? (await peerOperand(call, typed)).nodeId;
}

function runOf(typed: string | undefined): number | undefined {
  if (typed === undefined) return undefined;
  if (/^\d{1,15}$/.test(typed)) return Number(typed);
  throw badUsage("--run: expected the number of a run; see archive-node campaign show");
}

async function change({ call, say }: ArchiveIo, name: string, command: Accepted<CampaignCommand>, done: string) {
  await call("campaign-change", { name, command });
  return say(`campaign ${name}: ${done}`);
}

/** A command that takes only the name of the campaign. */
function plain(action: CampaignCommand["action"], description: string, done: string): Command {
  return archiveCommand({ description, operands: ["NAME"], run: ({ name }, io) => change(io, name, { action }, done) });
}

type TypedSeeds = Input<{ operands: ["NAME", "[URL...]"]; options: typeof SEEDS }>;

function changingSeeds(name: `campaign-${"add" | "remove"}-seeds`, textOf: (change: SeedChange) => string) {
  return async (input: TypedSeeds, { call, show, json }: ArchiveIo): Promise<number> => {
    const change = await call(name, { name: input.name, seeds: await seedsOf(input) });
    warnOfSkipped(change, json);
    return show(change, `${textOf(change)} ${input.name}`);
  };
}

async function seedsOf({ url, seeds, encoding }: TypedSeeds): Promise<OperationInput<"campaign-add-seeds">["seeds"]> {
  if (url.length > 0 === (seeds !== undefined)) throw badUsage("give either URLs or --seeds FILE");
  if (seeds === undefined) return [...url];
  const bytes = await readInput(seeds);
  const isSentAsIs = bytes.length < COMPRESSED_FROM_BYTES || bytes.subarray(0, 2).equals(GZIP_MAGIC);
  const sent = isSentAsIs ? bytes : await promisify(gzip)(bytes, { level: 1 });
  if (sent.length <= SEED_LIST_BYTES) return { file: sent.toString("base64"), ...(encoding && { encoding }) };
  throw badUsage(`${seeds} has more than ${SEED_LIST_BYTES / 1024 ** 2} MiB after compression; add it in parts`);
}

const seedCount = (count: number): string => `${count} ${count === 1 ? "seed" : "seeds"}`;

function warnOfSkipped({ skipped, skippedExamples }: SeedChange, isInResult: boolean): void {
  if (skipped > 0 && !isInResult)
    warn([`${skipped} skipped, such as:`, ...skippedExamples.map(printable)].join("\n  "));
}
