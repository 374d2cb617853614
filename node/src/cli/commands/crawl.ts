/** `archive-node crawl URL`: archives a page, or a site, and prints the URL of the copy. */

import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { isStartFailure } from "../../collect/browser/start-failure.ts";
import type { CrawlInput, CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import { CrawlError } from "../../collect/crawl/errors.ts";
import { type ReportLine, reportLines, seedLines, trapLine } from "../../collect/crawl/report/crawl-report.ts";
import { archivedPath } from "../../contract/collections/replay-path.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { EncodingError } from "../../contract/input/saved-text.ts";
import { CRAWL_FIELDS, withCrawlFields } from "../../contract/settings/crawl-fields.ts";
import { continuesJunk, cutOffBy, needsBudget } from "../../model/crawls/crawl-requests.ts";
import { badUsage, StartError } from "../../platform/config/errors.ts";
import { shellWord } from "../../platform/shell-word.ts";
import { inUnicode } from "../../platform/url-lists/list-encoding.ts";
import {
  AS_SEEDS,
  asWritten,
  readUrlFields,
  readUrlFile,
  skippedText,
  type UrlList,
} from "../../platform/url-lists/url-list.ts";
import { type ArchiveIo, archiveCommand, changing, showing } from "../archive-command.ts";
import { type CommandIo, redrawLine, warn } from "../command-io.ts";
import { onNodeOrLocally } from "../data-folder.ts";
import type { Command, Commands, Input } from "../declaration.ts";
import { ENCODING_OPTION, readInput } from "../input-file.ts";
import { given } from "../option-values.ts";
import type { StartedCrawl } from "../stopped/stopped-crawls.ts";
import { columnsOf, tableOf } from "../table.ts";
import { boundOptions, crawlOptionsOf, requireValues, switchOptions } from "./crawl-options.ts";
import { showOmissions } from "./omissions.ts";

const POLL_MS = 250;

type SeedSource = { readonly file: string; readonly encoding: string | undefined } | { readonly url: string };

const CRAWL = {
  description:
    "Archives a page with its resources, and prints the URL of the archived copy. Uses the running node if " +
    "there is one. Ctrl-C stops the crawl and keeps what was fetched.",
  operands: ["[URL]"],
  options: {
    "--list FILE":
      "Archive the URLs in this file, up to 1,000: text, CSV, XLSX or a bookmark export. `-` reads standard input.",
    ...ENCODING_OPTION,
    "--dry-run": "Print the URLs that are understood and what is skipped, and fetch nothing. Needs no archive.",
    "--trial": "Only the staff sees the captures, until you keep them with `archive-node trial keep`.",
    "--title TEXT": "What pages and notifications call the crawl. Default: its URLs.",
    "--browser": "Open pages in Chromium, for sites that are rendered by scripts.",
    "--skip-controls": "With `--browser`: do not try the search, menus, tabs and other controls of pages.",
    "--read-only-post URL...":
      "With `--browser`: a `POST` request to this URL only reads, so controls may send it. A URL that ends in `/` " +
      "includes all below it.",
    "--step STEP...":
      'With `--browser`: `click SELECTOR`, `type "TEXT" into SELECTOR` or `wait SELECTOR`, on the pages that begin with ' +
      "the URL, or with that of a preceding `on URL`. In a `select`, `type` chooses that option. " +
      "Steps can change the site. For administrators.",
    "--scope SCOPE":
      "Links to follow: `page` for none, `prefix` for those below the folder of the URL, `host`, or `domain`. " +
      "Default: `page`.",
    ...switchOptions("crawl", ""),
    ...boundOptions("crawl"),
    "--exclude PATTERN...": "Do not fetch URLs that contain a match of this regular expression.",
    "--ignore-robots HOST...":
      "Do not obey the `robots.txt` of this host: `example.org`, `*.example.org` with its subdomains, or `*` for all. For administrators.",
    "--max-pages N": "End after this many pages, such as `500` or `20k`, and those in progress. Default: 10,000.",
    "--max-size SIZE": "End after receiving this much, such as `500MB` or `2GiB`. Default: `10GiB`.",
    "--max-time TIME": "End after this long, such as `90s` or `1h30m`. Default: `24h`.",
    "--max-host-pages N":
      "Request no further page from a host after this many. Requests in progress are completed. Default: no limit.",
    "--max-host-size SIZE":
      "Request nothing more from a host after this much. Responses in progress are stored whole. Default: no limit.",
    "--delay TIME":
      "Delay between two requests to a host, such as `500ms`. Default: `1s`, and none for a single page. With `--server`: `1s` to `1m`. Most resources that a browser loads are exempt.",
    "--per-host N":
      "Concurrent requests per host, up to 16; `--server` accepts only 1. Default: 1, and 6 for a single page.",
    "--collection NAME": "Collection in which to store the files. Default: the node's first collection.",
    "--session NAME": "Saved session to use; see `archive-node session`.",
    "--publish": "With a login or a password: store the pages although the collection is not private.",
    "--private-networks":
      "With `--server`: allow seeds in private networks, as `--data` always does. For administrators.",
    "--proxy URL": "Proxy for this crawl instead of the node's, such as `http://proxy.example.org:3128`.",
    "--proxy-credentials DIR": "Folder with the files `username` and `password` for `--proxy`. Needs `--data`.",
  },
  isInterruptible: true,
} as const;

export const COMMANDS: Commands = {
  crawl: archiveCommand({
    ...CRAWL,
    run: async (input, io) => {
      const source = sourceOf(input);
      const { urls, credentials } = await seedsOf(source);
      const [first, ...moreSeeds] = urls.map(asWritten);
      if (first === undefined) throw badUsage("the list has no http or https URL");
      const settings = settingsOf(input, urls);
      if (input.dryRun) return io.show([first, ...moreSeeds], [first, ...moreSeeds].join("\n"));
      const named = io.target();
      const folder = "dataDir" in named ? named.dataDir : "";
      const request = {
        seed: first,
        ...(moreSeeds.length === 0 ? {} : { moreSeeds }),
        ...(credentials && { credentials }),
        ...(input.privateNetworks && "url" in named && { networks: "private" as const }),
        ...settings,
      };
      await using started = await start(io, request);
      const status = await followCrawl(started, io);
      const { seed, timestamp, trialId: collection = status.collection } = status;
      warn(reportOf(status));
      // The address that a node knows for itself may not work on another machine.
      const webUrl = "url" in named ? named.url.replace(/\/+$/, "") : started.webUrl();
      const url = timestamp && `${webUrl ?? ""}${archivedPath(collection, timestamp, seed)}`;
      await io.show({ ...status, cutOffBy: cutOffBy(status), url }, url);
      if (url && webUrl === undefined) warn(`to read it: archive-node serve --data ${shellWord(folder)}`);
      return exitCodeOf(status, moreSeeds.length > 0, io.signal.aborted);
    },
  }),
  "crawl list": archiveCommand({
    description:
      "Lists the crawls with their state, and the sites that are being crawled. `--json` has only the crawls. Needs a running node.",
    run: async (_input, { call, json, show }) => {
      const crawls = await call("crawl-list", {});
      const table = tableOf(crawls, {
        ID: "id",
        STATE: (status) => (status.isPaused ? "paused" : stateOf(status)),
        ...columnsOf("pages", "bytes", "collection", "seed"),
        PROBLEM: (status) => lacksOf(status).join(", "),
        TITLE: ({ settings }) => settings.title ?? "",
      });
      const running = json ? undefined : await call("site-running", {});
      if (!running?.sites.length) return show(crawls, table);
      const sites = tableOf(running.sites, {
        SITE: "address",
        STATE: ({ waitsFor }) => (waitsFor === undefined ? "running" : `waiting (${waitsFor})`),
        ...columnsOf("pages", "collection"),
      });
      return show(crawls, crawls.length === 0 ? sites : `${table}\n${sites}`);
    },
  }),
  "crawl show": onCrawl("crawl-status", "Prints the progress of a crawl."),
  "crawl pause": onCrawl("crawl-pause", "Suspends the run and the schedule of a crawl."),
  "crawl resume": onCrawl("crawl-resume", "Continues a paused crawl."),
  "crawl stop": onCrawl(
    "crawl-stop",
    "Ends the run of a crawl, and discards its queue. The captures and the schedule stay.",
  ),
  "crawl repeat": archiveCommand({
    description: "Runs a crawl again.",
    operands: ["ID"],
    options: { "--only-changes": "Stores only what has changed, as a scheduled run does. Default: stores everything." },
    run: async ({ id, onlyChanges }, { call, show }) => {
      const status = await call("crawl-repeat", { id, ...(onlyChanges && { onlyChanges }) });
      return show(status, reportOf(status));
    },
  }),
  "crawl retry": onCrawl("crawl-retry", "Fetches the URLs again that failed in the last run, in the background."),
  "crawl omissions": archiveCommand({
    description:
      "Lists for each page of a crawl what was cut short, held back or cannot be recorded, and the traps. Needs a running node.",
    operands: ["ID"],
    run: async ({ id }, io) => {
      const first = await io.call("crawl-omissions", { id });
      if (!first.isListed) warn("this volume has no list for the last run; `crawl show` prints its totals");
      const status = await io.call("crawl-status", { id });
      const traps = (status.report?.traps ?? []).filter(({ skipped }) => skipped > 0).map(trapLine);
      const notes = traps.length === 0 ? [] : [...traps.map(lineText), ...trapStep(status)];
      return showOmissions(io, first, (after) => io.call("crawl-omissions", { id, after }), notes);
    },
  }),
  "crawl continue": archiveCommand({
    description:
      "Captures the pages again that the last run cut short, with four times their budget, and fetches what a limit " +
      "left out, and then the links that were skipped as traps of tool pages. Waits for the end. Ctrl-C stops the crawl and keeps what was fetched.",
    operands: ["ID"],
    isInterruptible: true,
    run: async ({ id }, io) => {
      await using started = await start(io, id);
      const status = await followCrawl(started, io);
      await io.show({ ...status, cutOffBy: cutOffBy(status) }, reportOf(status));
      return exitCodeOf(status, true, io.signal.aborted);
    },
  }),
  "crawl delete": archiveCommand({
    hasPreview: true,
    description: "Deletes a crawl that has ended. Its captures stay.",
    operands: ["ID"],
    run: changing("crawl-delete", ({ id }) => `crawl ${id} deleted`),
  }),
};

function onCrawl(name: `crawl-${"status" | "pause" | "resume" | "stop" | "retry"}`, description: string): Command {
  const run = showing(name, (status) => `${status.isPaused ? "paused, " : ""}${reportOf(status)}`);
  return archiveCommand({ description, operands: ["ID"], run });
}

/** The state `finished` only says that no URL is left. */
function stateOf(status: Pick<CrawlStatus, "state" | "pages" | "report">): string {
  return status.state === "finished" && status.pages === 0 ? "ended without a usable page" : stateWithLimit(status);
}

function stateWithLimit(status: Pick<CrawlStatus, "state" | "report">): string {
  const limit = cutOffBy(status);
  return status.state === "finished" && limit !== undefined ? `finished (cut off by ${limit})` : status.state;
}

function exitCodeOf(status: CrawlStatus, hasMoreSeeds: boolean, isInterrupted: boolean): number {
  if (status.timestamp === undefined && !(hasMoreSeeds && status.pages > 0)) return EXIT_CODES.damaged;
  if (isInterrupted) return EXIT_CODES.interrupted;
  return status.timestamp !== undefined && status.state === "unreachable"
    ? EXIT_CODES.damaged
    : browserExitCode(status);
}

/** Single pages that hang or crash do not fail a crawl that has captured others. */
function browserExitCode({ report, trouble = "" }: CrawlStatus): number {
  const hasShownNothing = report?.captured === 0 && report.problems.some(({ kind }) => kind === "not-shown");
  return isStartFailure(trouble) || hasShownNothing ? EXIT_CODES.damaged : EXIT_CODES.ok;
}

const lineText = ({ text, example, detail }: ReportLine): string =>
  `${text}${example === undefined ? "" : `, such as ${example}`}${detail === undefined ? "" : ` (${detail})`}`;

const trapStep = (status: CrawlStatus): readonly string[] =>
  status.isOver && continuesJunk(status)
    ? [`to fetch the skipped links: archive-node crawl continue ${status.id}`]
    : [];

const trialStep = ({ id, isOver, collection, settings }: CrawlStatus): readonly string[] =>
  isOver && settings.trial === true
    ? [`to keep its trial: archive-node trial keep ${id} --collection ${collection}`]
    : [];

function reportOf(status: CrawlStatus): string {
  const lines = (status.report === undefined ? [] : reportLines(status.report)).map((line) => `  ${lineText(line)}`);
  const { id, isOver, report } = status;
  const steps = [
    ...(!report?.omissions?.some(({ kind }) => kind !== "depth") && cutOffBy(status) === undefined
      ? []
      : [`to list what each page lacks: archive-node crawl omissions ${id}`]),
    ...(isOver && needsBudget(status) ? [`to continue with a larger budget: archive-node crawl continue ${id}`] : []),
    ...trapStep(status),
    ...trialStep(status),
  ];
  const seeds = report?.seedsWithoutPage ? seedLines(report.seedsWithoutPage, isOver).map((line) => `  ${line}`) : [];
  return [summaryOf(status), ...seeds, ...lines, ...steps].join("\n");
}

/** Says how a list was read. */
async function seedsOf(source: SeedSource): Promise<UrlList> {
  const list = "file" in source ? await listIn(source.file, source.encoding) : readUrlFields([source.url], AS_SEEDS);
  const { urls, skipped } = list;
  if ("url" in source && urls.length === 0) throw new CrawlError("SEED_UNUSABLE", { seed: skipped[0]?.text ?? "" });
  if ("file" in source || urls.length + skipped.length > 1) warn(listSummary(list));
  return list;
}

async function listIn(file: string, encoding: string | undefined): Promise<UrlList> {
  const bytes = await readInput(file);
  try {
    return readUrlFile(inUnicode(bytes, encoding), undefined, AS_SEEDS);
  } catch (error) {
    if (error instanceof EncodingError) throw badUsage(`${file} cannot be read: ${error.message}`);
    throw new StartError(
      "BAD_USAGE",
      { reason: `${file} cannot be decompressed: it is damaged or too large` },
      { cause: error },
    );
  }
}

function listSummary({ urls, skipped, problems }: UrlList): string {
  const counts = `${urls.length} ${urls.length === 1 ? "URL" : "URLs"} understood, ${problems} skipped`;
  const listed = skipped.filter(({ reason }) => reason !== "header").map((entry) => `  ${skippedText(entry)}`);
  const header = listed.length < skipped.length ? ", not counting the header" : "";
  const more = problems > listed.length ? [`  and ${problems - listed.length} more`] : [];
  return `${[counts + header, ...listed, ...more].join("\n")}\n`;
}

function sourceOf({ url, list, encoding }: Input<typeof CRAWL>): SeedSource {
  if (list === undefined && url !== undefined) return { url };
  if (list !== undefined && url === undefined) return { file: list, encoding };
  const reason = url === undefined ? "URL is missing" : `unexpected argument "${url}"`;
  throw badUsage(`${reason}; see archive-node help`);
}

function settingsOf(input: Input<typeof CRAWL>, seeds: UrlList["urls"]): Omit<CrawlInput, "seed"> {
  requireValues(input, CRAWL_FIELDS);
  // The networks depend on how the archive is reached.
  const { networks: _networks, ...options } = crawlOptionsOf({ ...input, step: [] }, { scope: "Page", browser: false });
  const settings = {
    ...options,
    ...given({ collection: input.collection, trial: input.trial || undefined }),
    ...proxyOf(input),
  };
  const read = withCrawlFields({}, { step: input.step }, seeds);
  // Released programs exit with 1 for a malformed step, and not with the code for bad usage.
  if ("problem" in read) throw new CrawlError("SETTING_INVALID", { reason: read.problem });
  return { ...settings, ...(read.steps?.length ? { steps: read.steps } : {}) };
}

function proxyOf({ proxy: url, proxyCredentials }: Input<typeof CRAWL>): Pick<CrawlInput, "proxy"> {
  if (proxyCredentials === undefined) return url === undefined ? {} : { proxy: { url } };
  if (url === undefined) throw badUsage("--proxy-credentials needs --proxy");
  return { proxy: { url, credentials: resolve(proxyCredentials) } };
}

/** Shows the progress until the crawl ends. Ctrl-C ends the crawl, and what it fetched is kept. */
async function followCrawl(started: StartedCrawl, { stderr, signal }: CommandIo): Promise<CrawlStatus> {
  let status = await started.status();
  for (let stopped: Promise<void> | undefined; !status.isOver;) {
    redrawLine(stderr, summaryOf(status));
    if (signal.aborted) stopped ??= started.stop();
    await stopped;
    await delay(POLL_MS, undefined, stopped === undefined ? { signal } : {}).catch(() => undefined);
    status = await started.status();
  }
  redrawLine(stderr, "");
  return status;
}

function summaryOf(status: CrawlStatus): string {
  const { pages, bytes, excluded } = status;
  return [
    `${stateWithLimit(status)}: ${pages} ${pages === 1 ? "page" : "pages"}, ${(bytes / 1024 ** 2).toFixed(1)} MiB`,
    ...(excluded === 0 ? [] : [`${excluded} excluded by robots.txt or settings`]),
    ...lacksOf(status),
  ].join(", ");
}

function lacksOf({ failed, report, trouble }: Pick<CrawlStatus, "failed" | "report" | "trouble">): readonly string[] {
  const seeds = report?.seedsWithoutPage?.count ?? 0;
  return [
    ...(seeds === 0 ? [] : [`${seeds} ${seeds === 1 ? "seed" : "seeds"} without a page`]),
    ...(failed === 0 ? [] : [`${failed} failed`]),
    ...(report?.incomplete === undefined ? [] : [`${report.incomplete} incomplete`]),
    ...(trouble === undefined ? [] : [trouble]),
  ];
}

/** @param request - a new crawl, or the id of one that is to be continued */
function start(io: ArchiveIo, request: CrawlInput | string): Promise<StartedCrawl> {
  const named = io.target();
  return onNodeOrLocally(
    () => startOnNode(io, request),
    async () =>
      (await import("../stopped/stopped-crawls.ts")).startLocally("dataDir" in named ? named.dataDir : "", request),
  );
}

async function startOnNode(
  { callIfRunning }: ArchiveIo,
  request: CrawlInput | string,
): Promise<{ readonly result: StartedCrawl } | undefined> {
  const id =
    typeof request === "string"
      ? (await callIfRunning("crawl-continue", { id: request }))?.result.id
      : (await callIfRunning("crawl-start", request))?.result;
  if (id === undefined) return undefined;
  let webUrl: string | undefined;
  const gone = () => badUsage("the node has stopped; it resumes the crawl at its next start");
  return {
    result: {
      status: async () => {
        const status = await callIfRunning("crawl-status", { id });
        if (status === undefined) throw gone();
        webUrl = status.result.webUrl;
        return status.result;
      },
      stop: async () => {
        await callIfRunning("crawl-stop", { id });
      },
      webUrl: () => webUrl,
      [Symbol.asyncDispose]: async () => {},
    },
  };
}
