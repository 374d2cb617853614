/** The commands of `archive-node site` that show what the last crawl of a site found, such as a move, and act on it. */
import { SITE_FREQUENCIES } from "../../contract/settings/site-care.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { shellWord } from "../../platform/shell-word.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";

type SiteOperation = `site-${"use-browser" | "follow" | "stop" | "accept"}`;

const changedText = (sites: readonly string[], done: string): string =>
  sites.map((address) => `${address}: ${done}`).join("\n") || "nothing changed";

function onSites(operation: SiteOperation, description: string, done: string) {
  return archiveCommand({
    description: `${description} Needs a running node.`,
    operands: ["SITE..."],
    options: { "--collection NAME": "Default: `default`." },
    run: async ({ collection = "default", site: sites }, { call, show }) => {
      const result = await call(operation, { collection, sites });
      return show(result, changedText(result.sites, done));
    },
  });
}

export const SITE_CARE_COMMANDS: Commands = {
  "site state": archiveCommand({
    description: "Shows what the last crawl of a site has found. Needs a running node.",
    operands: ["SITE"],
    options: { "--collection NAME": "Default: `default`." },
    run: async ({ collection = "default", site: address }, { call, show }) => {
      const status = await call("site-state", { collection, address });
      const { state, needsPerson, evidence, sinceMs, lastGoodMs, nextCrawlMs } = status;
      const times = Object.entries({ since: sinceMs, "last good": lastGoodMs, "next crawl": nextCrawlMs });
      const lines = times.flatMap(([name, ms]) => (ms === undefined ? [] : `${name}: ${wholeSeconds(new Date(ms))}`));
      const traps = (status.lastRun?.traps ?? []).map(
        ({ form, fetched, skipped }) =>
          `${fetched} × page with nothing new, noindex or a login form fetched: ${form} (${skipped} links not followed)`,
      );
      const { failedResources: failed = 0, missingResources: missing = 0 } = status.lastRun ?? {};
      const lacks =
        failed + missing > 0 && `pictures, styles or scripts not captured: ${failed} failed, ${missing} missing`;
      const errors = (status.failedAddresses ?? []).map((one) => `status ${one.status}: ${printable(one.url)}`);
      const chosen = `${shellWord(address)}${collection === "default" ? "" : ` --collection ${collection}`}`;
      const step = traps.length > 0 && `to fetch the skipped links: archive-node site crawl ${chosen} --with-traps`;
      return show(
        status,
        [needsPerson ? `${state}, needs a person` : state, evidence, lacks, ...errors, ...traps, step, ...lines]
          .filter(Boolean)
          .join("\n"),
      );
    },
  }),
  "site crawl": archiveCommand({
    description: "Crawls sites now, in the background. Needs a running node.",
    operands: ["SITE..."],
    options: {
      "--collection NAME": "Default: `default`.",
      "--with-traps": "This run also fetches the tool pages that `site state` lists as skipped.",
    },
    run: async ({ collection = "default", site: sites, withTraps }, { call, show }) => {
      const result = await call("site-crawl", { collection, sites, ...(withTraps && { withTraps }) });
      return show(result, changedText(result.sites, "crawl requested"));
    },
  }),
  "site use-browser": onSites("site-use-browser", "Crawls sites with a browser, now and later.", "crawl requested"),
  "site follow": onSites("site-follow", "Adds the new addresses of moved sites, and stops the old ones.", "saved"),
  "site stop": onSites("site-stop", "Stops crawling sites. Their records and captures stay.", "no longer crawled"),
  "site accept": onSites("site-accept", "Accepts what the last crawl of sites has found.", "accepted"),
  "site hide": archiveCommand({
    hasPreview: true,
    description: "Hides the captures of a site since its takeover, and stops crawling it. Needs a running node.",
    operands: ["SITE"],
    options: { "--collection NAME": "Default: `default`.", "--reason TEXT": "A note for the staff." },
    run: async ({ collection = "default", site: address, reason }, { call, show }) => {
      const result = await call("site-hide", { collection, address, ...(reason && { reason }) });
      const done = `${result.address}: hidden since ${wholeSeconds(new Date(result.sinceMs))}, no longer crawled`;
      return show(result, [done, ...result.stillIn.map((name) => `the collection ${name} still shows it`)].join("\n"));
    },
  }),
  "site ask-to-hide": archiveCommand({
    description:
      "Stops crawling a site that was taken over, and asks an administrator to hide its captures. Needs a running node.",
    operands: ["SITE"],
    options: { "--collection NAME": "Default: `default`.", "--cancel": "End the request instead." },
    run: async ({ collection = "default", site: address, cancel }, { call, show }) => {
      const result = await call("site-ask-to-hide", { collection, address, ...(cancel && { cancel }) });
      const request = result.isAsked ? "its captures are visible until an administrator decides" : "no request waits";
      return show(result, `${result.address}: ${cancel ? "" : "no longer crawled; "}${request}`);
    },
  }),
  "site from-crawl": archiveCommand({
    description: "Turns the seeds of a crawl into sites, and removes its schedule. Needs a running node.",
    operands: ["ID"],
    options: { "--frequency WORD": "Such as `weekly`. Default: the nearest to the crawl's schedule, or `never`." },
    run: async ({ id, frequency: typed }, { call, show }) => {
      const frequency = typed === undefined ? undefined : oneOf("--frequency", SITE_FREQUENCIES, typed);
      const result = await call("crawl-to-sites", { id, ...(frequency && { frequency }) });
      return show(result, result.sites.join("\n"));
    },
  }),
};
