/** `archive-node crawl URL`: archives a page, or a site, and prints the URL of the copy. */
import { setTimeout as delay } from "node:timers/promises";
import { reportLines } from "../../collect/crawl/crawl-report.ts";
import type { CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import type { CrawlScope } from "../../collect/crawl/scope.ts";
import { EXIT_CODES } from "../../contract/exit-codes.ts";
import { archivedPath } from "../../contract/replay-path.ts";
import { StartError } from "../../platform/config/errors.ts";
import type { CommandParams } from "../control/commands.ts";
import { callRunningNode } from "../control/control-client.ts";
import { type CommandIo, print } from "./command-io.ts";
import { dataFolderOf, onNodeOrLocally } from "./data-folder.ts";
import { parseCommandArgs } from "./options.ts";
import type { StartedCrawl } from "./stopped-crawls.ts";

const SCOPES: Readonly<Record<string, CrawlScope>> = {
  page: "Page",
  prefix: "Prefix",
  host: "Host",
  domain: "Domain",
};
const POLL_MS = 250;

export async function crawl(args: readonly string[], io: CommandIo): Promise<number> {
  const { dataDir, request } = requestOf(args);
  await using started = await onNodeOrLocally(
    () => startOnNode(dataDir, request),
    async () => {
      const { startLocally } = await import("./stopped-crawls.ts");
      return startLocally(dataDir, request);
    },
  );
  const status = await followCrawl(started, io);
  const { collection, seed, timestamp } = status;
  await print(io.stderr, `${summaryOf(status)}\n`);
  for (const { text, example, detail } of status.report === undefined ? [] : reportLines(status.report)) {
    await print(
      io.stderr,
      `  ${text}${example === undefined ? "" : `, such as ${example}`}${detail === undefined ? "" : ` (${detail})`}\n`,
    );
  }
  if (timestamp === undefined) return EXIT_CODES.damaged;
  const path = archivedPath(collection, timestamp, seed);
  const webUrl = started.webUrl();
  await print(io.stdout, `${webUrl ?? ""}${path}\n`);
  if (webUrl === undefined) await print(io.stderr, `to read it: archive-node serve --data ${dataDir}\n`);
  return io.signal.aborted ? EXIT_CODES.interrupted : EXIT_CODES.ok;
}

function requestOf(args: readonly string[]) {
  const { values, flags, operands } = parseCommandArgs(args, {
    values: ["data", "collection", "scope", "session"],
    flags: ["browser"],
    operands: ["URL"],
  });
  const { collection, session, scope = "page" } = values;
  const request: CommandParams<"crawl-start"> = {
    seed: operands[0] ?? "",
    scope: scopeOf(scope),
    browser: flags.browser,
    ...(collection === undefined ? {} : { collection }),
    ...(session === undefined ? {} : { session }),
  };
  return { dataDir: dataFolderOf(values.data), request };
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
  request: CommandParams<"crawl-start">,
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
