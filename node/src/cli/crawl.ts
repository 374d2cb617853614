/** `archive-node crawl URL`: archives a page, or a site, and prints the URL of the copy. */

import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { isStartFailure } from "../collect/browser/start-failure.ts";
import type { CrawlStatus } from "../collect/crawl/crawl-service.ts";
import { CrawlError } from "../collect/crawl/errors.ts";
import { reportLines } from "../collect/crawl/report/crawl-report.ts";
import type { CrawlScope } from "../collect/crawl/scope/scope.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { archivedPath } from "../contract/replay-path.ts";
import type { CrawlInput } from "../features/crawls/schemas.ts";
import { StartError } from "../platform/config/errors.ts";
import {
  AS_SEEDS,
  asWritten,
  readUrlFields,
  readUrlFile,
  skippedText,
  type UrlList,
} from "../platform/url-lists/url-list.ts";
import { callRunningNode } from "../start/control/control-client.ts";
import { type CommandIo, print } from "./command-io.ts";
import { limitsOf } from "./crawl-limits.ts";
import { dataFolderOf, onNodeOrLocally } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { readInput } from "./input-file.ts";
import type { StartedCrawl } from "./stopped-crawls.ts";

const SCOPES: Readonly<Record<string, CrawlScope>> = {
  page: "Page",
  prefix: "Prefix",
  host: "Host",
  domain: "Domain",
};
const POLL_MS = 250;

type SeedSource = { readonly file: string } | { readonly url: string };

export async function crawl(input: Input<"crawl">, io: CommandIo): Promise<number> {
  const source = sourceOf(input);
  const settings = settingsOf(input);
  const { urls, credentials } = await seedsOf(source, io);
  const [first, ...moreSeeds] = urls.map(asWritten);
  if (first === undefined) throw new StartError("BAD_USAGE", { reason: "the list has no http or https URL" });
  if (input.dryRun) {
    await print(io.stdout, `${[first, ...moreSeeds].join("\n")}\n`);
    return EXIT_CODES.ok;
  }
  const dataDir = dataFolderOf(input.data);
  const request = {
    seed: first,
    ...(moreSeeds.length === 0 ? {} : { moreSeeds }),
    ...(credentials && { credentials }),
    ...settings,
  };
  await using started = await onNodeOrLocally(
    () => startOnNode(dataDir, request),
    async () => {
      const { startLocally } = await import("./stopped-crawls.ts");
      return startLocally(dataDir, request);
    },
  );
  const status = await followCrawl(started, io);
  const { collection, seed, timestamp } = status;
  await printReport(status, io);
  if (timestamp === undefined)
    return moreSeeds.length > 0 && status.pages > 0 ? browserExitCode(status) : EXIT_CODES.damaged;
  const path = archivedPath(collection, timestamp, seed);
  const webUrl = started.webUrl();
  await print(io.stdout, `${webUrl ?? ""}${path}\n`);
  if (webUrl === undefined) await print(io.stderr, `to read it: archive-node serve --data ${dataDir}\n`);
  if (io.signal.aborted) return EXIT_CODES.interrupted;
  return status.state === "unreachable" ? EXIT_CODES.damaged : browserExitCode(status);
}

/** Single pages that hang or crash do not fail a crawl that has captured others. */
function browserExitCode({ report, trouble = "" }: CrawlStatus): number {
  const hasShownNothing = report?.captured === 0 && report.problems.some(({ kind }) => kind === "not-shown");
  return isStartFailure(trouble) || hasShownNothing ? EXIT_CODES.damaged : EXIT_CODES.ok;
}

async function printReport(status: CrawlStatus, { stderr }: CommandIo): Promise<void> {
  await print(stderr, `${summaryOf(status)}\n`);
  for (const { text, example, detail } of status.report === undefined ? [] : reportLines(status.report)) {
    await print(
      stderr,
      `  ${text}${example === undefined ? "" : `, such as ${example}`}${detail === undefined ? "" : ` (${detail})`}\n`,
    );
  }
}

/** Says how a list was read. */
async function seedsOf(source: SeedSource, { stderr }: CommandIo): Promise<UrlList> {
  const list = "file" in source ? await listIn(source.file) : readUrlFields([source.url], AS_SEEDS);
  const { urls, skipped } = list;
  if ("url" in source && urls.length === 0) throw new CrawlError("SEED_UNUSABLE", { seed: skipped[0]?.text ?? "" });
  if ("file" in source || urls.length + skipped.length > 1) await print(stderr, listSummary(list));
  return list;
}

async function listIn(file: string): Promise<UrlList> {
  const bytes = await readInput(file);
  try {
    return readUrlFile(bytes, undefined, AS_SEEDS);
  } catch (error) {
    throw new StartError("BAD_USAGE", { reason: `${file} cannot be decompressed` }, { cause: error });
  }
}

function listSummary({ urls, skipped, problems }: UrlList): string {
  const counts = `${urls.length} ${urls.length === 1 ? "URL" : "URLs"} understood, ${problems} skipped`;
  const listed = skipped.filter(({ reason }) => reason !== "header").map((entry) => `  ${skippedText(entry)}`);
  const header = listed.length < skipped.length ? ", not counting the header" : "";
  const more = problems > listed.length ? [`  and ${problems - listed.length} more`] : [];
  return `${[counts + header, ...listed, ...more].join("\n")}\n`;
}

function sourceOf({ url, list }: Input<"crawl">): SeedSource {
  if (list === undefined && url !== undefined) return { url };
  if (list !== undefined && url === undefined) return { file: list };
  const reason = url === undefined ? "URL is missing" : `unexpected argument "${url}"`;
  throw new StartError("BAD_USAGE", { reason: `${reason}; see archive-node help` });
}

function settingsOf(input: Input<"crawl">): Omit<CrawlInput, "seed"> {
  const { scope = "page", browser, collection, session } = input;
  return {
    scope: scopeOf(scope),
    browser,
    ...(input.skipControls && { interact: false }),
    ...(collection === undefined ? {} : { collection }),
    ...(session === undefined ? {} : { session }),
    ...limitsOf(input),
    ...proxyOf(input),
  };
}

function proxyOf({ proxy: url, proxyCredentials }: Input<"crawl">): Pick<CrawlInput, "proxy"> {
  if (proxyCredentials === undefined) return url === undefined ? {} : { proxy: { url } };
  if (url === undefined) throw new StartError("BAD_USAGE", { reason: "--proxy-credentials needs --proxy" });
  return { proxy: { url, credentials: resolve(proxyCredentials) } };
}

/** Shows the progress until the crawl ends. Ctrl-C ends the crawl, and what it fetched is kept. */
async function followCrawl(started: StartedCrawl, { stderr, signal }: CommandIo): Promise<CrawlStatus> {
  const show = async (text: string) => {
    if (stderr.isTTY === true) await print(stderr, `\r\u001b[K${text}`);
  };
  let status = await started.status();
  while (!status.isOver) {
    await show(summaryOf(status));
    const isInterrupted = signal.aborted;
    if (isInterrupted) await started.stop();
    await delay(POLL_MS, undefined, isInterrupted ? {} : { signal }).catch(() => undefined);
    status = await started.status();
  }
  await show("");
  return status;
}

function summaryOf({ state, pages, bytes, excluded, failed, trouble }: CrawlStatus): string {
  return [
    `${state}: ${pages} ${pages === 1 ? "page" : "pages"}, ${(bytes / 1024 ** 2).toFixed(1)} MiB`,
    ...(excluded === 0 ? [] : [`${excluded} excluded by robots.txt or settings`]),
    ...(failed === 0 ? [] : [`${failed} failed`]),
    ...(trouble === undefined ? [] : [trouble]),
  ].join(", ");
}

function scopeOf(text: string): CrawlScope {
  const scope = SCOPES[text.toLowerCase()];
  if (scope !== undefined) return scope;
  throw new StartError("BAD_USAGE", { reason: `--scope: expected one of ${Object.keys(SCOPES).join(", ")}` });
}

async function startOnNode(
  dataDir: string,
  request: CrawlInput,
): Promise<{ readonly result: StartedCrawl } | undefined> {
  const response = await callRunningNode(dataDir, "crawl-start", request);
  if (response === undefined) return undefined;
  const id = response.result;
  let webUrl: string | undefined;
  const gone = () =>
    new StartError("BAD_USAGE", { reason: "the node has stopped; it resumes the crawl at its next start" });
  return {
    result: {
      status: async () => {
        const status = await callRunningNode(dataDir, "crawl-status", { id });
        if (status === undefined) throw gone();
        webUrl = status.result.webUrl;
        return status.result;
      },
      stop: async () => {
        await callRunningNode(dataDir, "crawl-stop", { id });
      },
      webUrl: () => webUrl,
      [Symbol.asyncDispose]: async () => {},
    },
  };
}
