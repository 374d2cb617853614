/** `archive-node check`: has a running node replay a page, and prints or fetches what it lacks. */

import { setTimeout as sleep } from "node:timers/promises";
import type { MissingResource } from "../../archive/services/missing-resources.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { stepsText } from "../../contract/reports/step-texts.ts";
import type { FetchedResource } from "../../features/collect/checks/missing-fetches.ts";
import type { CheckResult } from "../../features/collect/checks/operations.ts";
import { OperationError } from "../../operations/errors.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { catalog } from "../../web/ui/catalog.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { printable } from "../printable.ts";

const POLL_MS = 300;

export const COMMANDS: Commands = {
  check: archiveCommand({
    description:
      "Replays the newest capture of a page in a browser, and prints the resources that it lacks. It uses the replay mode that readers get, and waits until no crawl runs.",
    operands: ["URL"],
    options: {
      "--collection NAME": "The collection of the page. Default: `default`.",
      "--fetch": "Fetch what is missing, from partners, Memento and CDX archives, or the live sites.",
      "--private": "With `--fetch`: the site of the page may be in a private network.",
    },
    isInterruptible: true,
    run: async (input, { call, show, signal }) => {
      if (input.private && !input.fetch) throw badUsage("--private needs --fetch");
      const page = await call("check-start", { collection: input.collection ?? "default", url: input.url });
      const finished = async (): Promise<CheckResult> => {
        for (;;) {
          const status = await call("check-status", page);
          if (status !== null) return status;
          await sleep(POLL_MS, undefined, { signal });
        }
      };
      // An earlier fetch is not a result of this command.
      let result: CheckResult = { ...(await finished()), fetch: undefined };
      if (input.fetch) {
        await call("check-fetch", { ...page, isPrivate: input.private });
        result = await finished();
      }
      await show(messageOf(result), linesOf(result).map(printable).join("\n"));
      const trouble = result.comparison?.trouble ?? result.fetch?.error;
      if (trouble !== undefined)
        throw new OperationError("REFUSED", { message: `the check is incomplete: ${printable(trouble)}` });
      return EXIT_CODES.ok;
    },
  }),
};

function messageOf({ found, comparison, fetch }: CheckResult) {
  const { url, timestamp, resources, isCut } = found;
  const missing = found.missing.map(({ namedBy, isRequested, ...resource }) => ({
    ...resource,
    named_by: namedBy,
    requested: isRequested,
    reason: reasonOf(resource, fetch?.resources),
  }));
  const fetched = fetch?.resources.flatMap(({ url, outcome }) => (outcome.kind === "found" ? [url] : []));
  return {
    url,
    timestamp,
    replay_mode: comparison?.mode,
    resources,
    missing,
    fetched,
    complete: !isCut,
    steps: comparison?.steps,
  };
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
    `${url} at ${timestamp} UTC, replay mode: ${mode}`,
    ...(result.comparison?.steps ? [stepsText(result.comparison.steps, catalog("checks").en.steps)] : []),
    ...fetched.map((address) => `fetched  GET ${address}`),
    ...missing.map(({ url, method = "GET", reason }) => `missing  ${method} ${url}${reason ? ` (${reason})` : ""}`),
    `${missing.length} of ${resources} resources are missing${complete ? "" : "; the page has more than were checked"}`,
  ];
}
