/** The commands of `archive-node site` that read and change the records of sites. */

import { parseSite } from "../../contract/collections/site-address.ts";
import { typedContinuation } from "../../contract/collections/site-continuation.ts";
import {
  byOption,
  CAPTURE_BOUNDS,
  CAPTURE_OPTIONS,
  CAPTURE_SWITCHES,
} from "../../contract/settings/capture-options.ts";
import { SITE_FREQUENCIES } from "../../contract/settings/site-care.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands, Input } from "../declaration.ts";
import { given, oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { boundOptions, crawlOptionsOf, switchOptions } from "./crawl-options.ts";

const COLLECTION = { "--collection NAME": "Default: `default`." } as const;
const FIELDS = {
  "--title TEXT": "Replaces the title of its front page.",
  "--description TEXT": "Shown on its card and its page.",
  "--creator TEXT": "Who publishes the site.",
  "--subject TEXT...": "A topic. Replaces the earlier ones.",
  "--language CODE": "Such as `de`.",
  "--rights TEXT": "A statement of rights, or a licence.",
  "--show HOW": "`featured` lists it first, `unlisted` not at all, `listed` like any other site.",
  "--continues-at SITE": 'The site at which it continues. For another collection: `"SITE in NAME"`.',
  "--private-note TEXT": "Only for the staff.",
  "--frequency WORD": "`never` (default), `once`, `daily`, `weekly`, `monthly`, `quarterly` or `yearly`.",
  "--url URL": "The page of the site at which crawls start. Default: the address with which it was added.",
  "--browser BOOLEAN": "Open pages in Chromium.",
  ...boundOptions("site"),
  ...switchOptions("site", " BOOLEAN"),
  "--exclude PATTERN...": "Skip the URLs that match this regular expression. Replaces the earlier ones.",
  "--max-pages N": "For one crawl, such as `20k`.",
  "--max-size SIZE": "For one crawl, such as `2GB`.",
  "--max-time TIME": "For one crawl, such as `2h`.",
  "--step STEP...": "As for `crawl`. Only for administrators.",
  "--ignore-robots BOOLEAN": "Ignore the `robots.txt` of its host. Only for administrators.",
  "--private-networks BOOLEAN": "The site may be in a private network. Only for administrators.",
} as const;
type Typed = Input<{ options: typeof FIELDS }>;

/**
 * Keeps options that the user did not type out of a change, so that their stored values stay.
 *
 * @param text - the option as the command line gave it; `undefined` or `[]` if it was not typed
 * @returns `value` if the option was typed, even with an empty text, and otherwise `undefined`
 */
function ifTyped<T>(text: string | readonly string[] | undefined, value: T): T | undefined {
  return text === undefined || (typeof text === "object" && text.length === 0) ? undefined : value;
}

function descriptionOf({
  title,
  description,
  creator,
  subject,
  language,
  rights,
  privateNote,
  show,
  continuesAt,
}: Typed) {
  const how = oneOf("--show", ["featured", "listed", "unlisted"], show || "listed");
  const subjects = ifTyped(subject, subject.filter(Boolean));
  return {
    ...given({ title, description, creator, subjects, language, rights, privateNote }),
    ...ifTyped(continuesAt, { continuesAt: typedContinuation(continuesAt ?? "") }),
    ...ifTyped(show, { featured: how === "featured", unlisted: how === "unlisted" }),
  };
}

function crawlingOf(typed: Typed, address: string) {
  const { browser, exclude, maxPages, maxSize, maxTime, step, privateNetworks } = typed;
  const parsed = parseSite(address);
  if (parsed.problem !== undefined) throw badUsage(`SITE: ${parsed.problem}`);
  const url = typed.url || parsed.url;
  const texts = { browser, exclude, maxPages, maxSize, maxTime, step, privateNetworks };
  const options = crawlOptionsOf({ ...texts, ...byOption(CAPTURE_OPTIONS, (name) => typed[name]) }, {}, [{ url }]);
  const { pages = null, bytes = null, seconds = null } = options.limits ?? {};
  return given({
    url: ifTyped(typed.url, url),
    frequency: ifTyped(typed.frequency, oneOf("--frequency", SITE_FREQUENCIES, typed.frequency || "never")),
    browser: ifTyped(browser, options.browser === true),
    ...byOption(CAPTURE_BOUNDS, (name) => ifTyped(typed[name], options[name] ?? null)),
    ...byOption(CAPTURE_SWITCHES, (name) => ifTyped(typed[name], options[name] === true)),
    exclude: ifTyped(exclude, options.exclude ?? []),
    limits: given({
      pages: ifTyped(maxPages, pages),
      bytes: ifTyped(maxSize, bytes),
      seconds: ifTyped(maxTime, seconds),
    }),
    steps: ifTyped(step, options.steps ?? []),
    ignoreRobots: ifTyped(typed.ignoreRobots, typed.ignoreRobots === "true"),
    networks: ifTyped(privateNetworks, options.networks ?? ("public" as const)),
  });
}

export const SITE_RECORD_COMMANDS: Commands = {
  "site save": archiveCommand({
    description:
      "Adds sites to the list, or changes their records. A site is a host or a URL prefix. What is not given stays as it is, and an empty value restores the default. Needs a running node.",
    operands: ["SITE..."],
    options: {
      ...COLLECTION,
      "--trial": "Add new sites as a trial. Readers see nothing of them until you keep it.",
      ...FIELDS,
    },
    run: async (input, { call, show }) => {
      const sites = input.site.map((address) => ({ address, ...descriptionOf(input), ...crawlingOf(input, address) }));
      const { collection = "default", trial } = input;
      const counts = await call("site-record-change", { collection, sites, ...(trial && { trial }) });
      const { added, changed, unchanged, notForMirrors } = counts;
      const note = notForMirrors === 0 ? "" : `; descriptions that exceed the limit for mirrors: ${notForMirrors}`;
      return show(counts, `${added} added, ${changed} changed, ${unchanged} unchanged${note}`);
    },
  }),
  "site show": archiveCommand({
    description: "Shows the record of a site. Needs a running node.",
    operands: ["SITE"],
    options: COLLECTION,
    run: async ({ collection = "default", site }, { call, show }) => {
      const [record] = await call("site-record-list", { collection, address: site });
      if (record === undefined)
        throw badUsage(`${collection} has no record of ${printable(site)}: add it with site save`);
      const lines = Object.entries(record).map(
        ([field, value]) =>
          `${field.padEnd(14)}${printable(typeof value === "string" ? value : JSON.stringify(value))}`,
      );
      return show(record, lines.join("\n"));
    },
  }),
  "site change-address": archiveCommand({
    description: "Gives a site another address. Its permanent link keeps working. Needs a running node.",
    operands: ["SITE", "ADDRESS"],
    options: {
      ...COLLECTION,
      "--keep-networks": "Its private networks stay allowed on another host. Only for administrators.",
    },
    run: async ({ collection = "default", site, address: to, keepNetworks }, { call, show }) => {
      const change = await call("site-change-address", {
        collection,
        address: site,
        to,
        ...(keepNetworks && { keepNetworks }),
      });
      const text = {
        continued: `${printable(site)} continues at ${change.address}`,
        replaced: `${change.address} replaces ${printable(site)}, of which nothing was published`,
        "same-site": `${change.address} is the same site: its crawls now start at ${printable(to)}`,
      };
      return show(change, text[change.result]);
    },
  }),
  "site remove": archiveCommand({
    hasPreview: true,
    description:
      "Removes the records of sites. They are no longer crawled, and their captures stay. Needs a running node.",
    operands: ["SITE..."],
    options: COLLECTION,
    run: async ({ collection = "default", site: addresses }, { call, show }) => {
      const result = await call("site-record-remove", { collection, addresses });
      return show(result, `${result.removed} of ${addresses.length} removed`);
    },
  }),
};
