/** `archive-node check`: has a running node replay a page, and prints or fetches what it lacks. */
import { setTimeout as sleep } from "node:timers/promises";
import type { MissingResource } from "../archive/services/missing-resources.ts";
import type { FetchedResource } from "../collect/quality/missing-fetches.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import type { CheckResult } from "../features/checks/operations.ts";
import { ControlError } from "../operations/errors.ts";
import { badUsage } from "../platform/config/errors.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { printable } from "./printable.ts";

const POLL_MS = 300;

export async function check(input: Input<"check">, io: CommandIo): Promise<number> {
  if (input.private && !input.fetch) throw badUsage("--private needs --fetch");
  const dataDir = dataFolderOf(input.data);
  const page = await commandOn(dataDir, "check-start", { collection: input.collection ?? "default", url: input.url });
  const finished = async (): Promise<CheckResult> => {
    for (;;) {
      const status = await commandOn(dataDir, "check-status", page);
      if (status !== null) return status;
      await sleep(POLL_MS, undefined, { signal: io.signal });
    }
  };
  // An earlier fetch is not a result of this command.
  let result: CheckResult = { ...(await finished()), fetch: undefined };
  if (input.fetch) {
    await commandOn(dataDir, "check-fetch", { ...page, isPrivate: input.private });
    result = await finished();
  }
  const lines = input.json ? [JSON.stringify(messageOf(result))] : linesOf(result).map((line) => printable(line));
  await print(io.stdout, `${lines.join("\n")}\n`);
  const trouble = result.comparison?.trouble ?? result.fetch?.error;
  if (trouble !== undefined)
    throw new ControlError("REFUSED", { message: `the check is incomplete: ${printable(trouble)}` });
  return EXIT_CODES.ok;
}

function messageOf({ found, comparison, fetch }: CheckResult) {
  const { url, timestamp, resources, isCut } = found;
  const missing = found.missing.map(({ namedBy, isRequested, ...resource }) => ({
    ...resource,
    named_by: namedBy,
    requested: isRequested,
    reason: reasonOf(resource, fetch?.resources),
  }));
  const fetched = fetch?.resources.flatMap(({ url, outcome }) => (outcome.kind === "found" ? [url] : []));
  return { url, timestamp, replay_mode: comparison?.mode, resources, missing, fetched, complete: !isCut };
}

function reasonOf(
  { url, method }: Pick<MissingResource, "url" | "method">,
  fetched: readonly FetchedResource[] | undefined,
): string | undefined {
  if (fetched === undefined) return undefined;
  if (method !== undefined) return "the request could change the site";
  const outcome = fetched.find((resource) => resource.url === url)?.outcome;
  return outcome?.kind === "not-found" ? outcome.reason : undefined;
}

function linesOf(result: CheckResult): readonly string[] {
  const { url, timestamp, replay_mode: mode = "none", resources, missing, fetched = [], complete } = messageOf(result);
  return [
    `${url} at ${timestamp}, replay mode: ${mode}`,
    ...fetched.map((address) => `fetched  GET ${address}`),
    ...missing.map(({ url, method = "GET", reason }) => `missing  ${method} ${url}${reason ? ` (${reason})` : ""}`),
    `${missing.length} of ${resources} resources are missing${complete ? "" : "; the page has more than were checked"}`,
  ];
}
