/** Declares the commands for campaigns. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const SEEDS = {
  "--seeds FILE": "A list instead of `URL`: text, CSV or a bookmark export, also with gzip. `-` reads standard input.",
} as const;

const OF_THIS_ARCHIVE = {
  "--capacity N": "Sites that this archive crawls at a time. Its share of the work is proportional. Default: 8.",
  "--session NAME": "Saved session that this archive uses; see `archive-node session`.",
} as const;

const OPTIONS = {
  "--scope SCOPE": "Links to follow: `page` for none, `prefix`, `host` or `domain`. Default: `prefix`.",
  "--depth N": "Follow at most this many links from a seed. Default: no limit.",
  "--exclude PATTERN...": "Do not fetch URLs that contain a match of this regular expression.",
  "--schedule CRON": "Crawl at these times: five fields, in UTC. Default: once, now.",
  "--max-host-pages N": "Fetch at most this many pages from each host. Default: 10,000.",
  "--max-host-size SIZE": "Receive at most this much from each host. Default: `10GiB`.",
  "--max-pages N": "Pages of each participant in a run, unless it has its own limit. Default: no limit.",
  "--max-size SIZE": "The same for the size, such as `500GB`.",
  "--max-time TIME": "The same for the duration, such as `7d`.",
  "--delay TIME": "Delay between two requests to a host, such as `500ms`. Default: `1s`.",
  "--lease TIME": "How long a participant that does not respond keeps its sites. Default: `10m`.",
  ...OF_THIS_ARCHIVE,
} as const;

const TERMS = {
  ...OF_THIS_ARCHIVE,
  "--max-pages N": "Take no more sites in a run after this many pages. Default: the limit of the campaign.",
  "--max-size SIZE": "The same for the size, such as `500GB`.",
  "--max-time TIME": "The same for the duration, such as `7d`.",
  "--delay TIME": "Least delay between two requests to a host. Default: that of the campaign.",
  "--network CIDR...": "A private network in which seeds may be. Default: only public addresses.",
} as const;

const named = <const D extends string>(description: D) => ({ description, operands: ["NAME"], options: DATA }) as const;

export const CAMPAIGN_COMMANDS = {
  "campaign create": {
    description:
      "Creates a crawl of up to a million seeds, which is divided among the invited peers that accept it. All " +
      "commands for campaigns need a running node.",
    operands: ["NAME", "[URL...]"],
    options: {
      ...DATA,
      ...SEEDS,
      "--invite PEER...": "A trusted peer that may take part: its node id or name.",
      "--collection NAME": "Collection in which to store the files. Default: the node's first collection.",
      "--browser": "Open all pages in Chromium. Only participants with a browser get sites.",
      "--skip-controls": "In a browser, do not try the search, menus, tabs and other controls of pages.",
      ...OPTIONS,
      ...JSON_OUTPUT,
    },
  },
  "campaign list": {
    description: "Lists the campaigns that this archive owns or takes part in.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "campaign show": {
    description: "Prints the progress, participants and terms of a campaign, and what waits for approval.",
    operands: ["NAME"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "campaign sites": {
    description: "Lists each site with its state, crawler, pages, problems and copies.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--state STATE": "Only `waiting`, `blocked`, `crawling`, `stored`, `done` or `refused` sites.",
      "--crawler PEER": "Only the sites of this participant; `self` is this archive.",
      "--problems": "Only sites with problems.",
      "--find TEXT": "Only sites whose name contains this.",
      "--run RUN": "An earlier run, by its number in `campaign show`.",
      "--csv": "Print CSV.",
      ...JSON_OUTPUT,
    },
  },
  "campaign seeds": {
    description: "Prints the seeds of a campaign, one in each line.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--pending": "Only those that wait for approval.",
      "--peer PEER": "Those of this peer's invitation `NAME`, before accepting it.",
    },
  },
  "campaign add-seeds": {
    description: "Adds seeds. Only their sites are crawled.",
    operands: ["NAME", "[URL...]"],
    options: { ...DATA, ...SEEDS, ...JSON_OUTPUT },
  },
  "campaign remove-seeds": {
    description: "Removes seeds. The name of a site removes all its seeds. Captures stay in the archive.",
    operands: ["NAME", "[URL...]"],
    options: { ...DATA, ...SEEDS, ...JSON_OUTPUT },
  },
  "campaign set": {
    description:
      "Changes the given options of a campaign that this archive owns. An empty value removes `--depth`, " +
      "`--exclude`, `--schedule`, `--session`, `--max-pages`, `--max-size` or `--max-time`.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--browser BOOLEAN": "`true`: open all pages in Chromium.",
      "--skip-controls BOOLEAN": "`true`: in a browser, do not try the controls of pages.",
      ...OPTIONS,
    },
  },
  "campaign invite": { description: "Invites trusted peers.", operands: ["NAME", "PEER..."], options: DATA },
  "campaign uninvite": {
    description: "Ends the invitation of peers. Their unfinished sites go to the others.",
    operands: ["NAME", "PEER..."],
    options: DATA,
  },
  "campaign assign": {
    description: "Gives sites to one participant, for example those that refused another.",
    operands: ["NAME", "SITE..."],
    options: { ...DATA, "--to PEER": { required: "The participant; `self`, or `anyone` to end the assignment." } },
  },
  "campaign browser": {
    description: "Crawls these sites with a browser.",
    operands: ["NAME", "SITE..."],
    options: { ...DATA, "--off": "Crawl them without one." },
  },
  "campaign retry": named("Tries refused sites and failed URLs again."),
  "campaign pause": named("Pauses the run and the schedule at all participants."),
  "campaign resume": named("Resumes a paused campaign."),
  "campaign stop": named("Ends the current run at all participants."),
  "campaign start": named("Starts a new run of all sites now."),
  "campaign delete": named("Deletes a campaign that this archive owns. Captures stay in the archive."),
  "campaign offers": {
    description: "Lists the invitations of all trusted peers, or of one, with their estimated size.",
    operands: ["[PEER]"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "campaign accept": {
    description: "Takes part in the campaign of a peer, with this archive's own limits.",
    operands: ["PEER", "CAMPAIGN"],
    options: {
      ...DATA,
      "--name NAME": "Its name in this archive. Default: `CAMPAIGN`.",
      "--collection NAME": "Local name of the owner's collection. Default: the owner's name, if it is free.",
      "--digest DIGEST": "From `campaign offers --json`. Fails if the seeds or terms have changed since.",
      "--accept-changes": "Approve new seeds and a wider scope in advance.",
      "--keep-all": "Copy all files of the collection, not only this archive's share.",
      "--without-browser": "Take no sites that need a browser.",
      ...TERMS,
      ...JSON_OUTPUT,
    },
  },
  "campaign approve": {
    description: "Approves the new seeds and wider terms of a peer's campaign.",
    operands: ["NAME"],
    options: { ...DATA, "--digest DIGEST": "From `campaign show`. Fails if there are further changes." },
  },
  "campaign set-terms": {
    description: "Changes the given limits of this archive in a peer's campaign. An empty value restores the default.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--accept-changes BOOLEAN": "`true`: approve new seeds and a wider scope in advance.",
      "--keep-all BOOLEAN": "`true`: copy all files of the collection.",
      "--browser BOOLEAN": "`false`: take no sites that need a browser.",
      "--suspend BOOLEAN": "`true`: crawl nothing for the campaign.",
      ...TERMS,
    },
  },
  "campaign leave": named("Leaves the campaign of a peer. Unfinished sites go to the others, and files stay."),
} as const satisfies Declarations;
