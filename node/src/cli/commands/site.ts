/** `archive-node site`: the sites of a collection. */

import { dashedDay } from "../../model/captures/timestamp.ts";
import { typedHost } from "../../model/input/typed-host.ts";
import { SITE_ORDERS } from "../../model/sites/site-orders.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given, oneOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { tableOf } from "../table.ts";
import { SITE_CARE_COMMANDS } from "./site-care.ts";
import { SITE_RECORD_COMMANDS } from "./site-records.ts";
import { SITE_REPORT_COMMANDS } from "./site-report.ts";
import { SITE_TABLE_COMMANDS } from "./site-table.ts";

const COLLECTION = { "--collection NAME": "Default: `default`." } as const;

export const COMMANDS: Commands = {
  "site list": archiveCommand({
    description: "Lists the sites that a collection shows. Needs a running node.",
    options: {
      ...COLLECTION,
      "--sort ORDER": "`featured` (default), `title`, `captures`, `newest` or `oldest`.",
      "--filter WORDS": "Only sites with these words in their address, title, creator, subjects or description.",
      "--limit N": "At most this many, up to 1,000. Default: 100.",
      "--offset N": "Skip this many.",
    },
    run: async (input, { call, show }) => {
      const { collection = "default", filter = "" } = input;
      const sort = oneOf("--sort", SITE_ORDERS, input.sort ?? "featured");
      const page = { offset: Number(input.offset ?? 0), limit: Number(input.limit ?? 100) };
      const listing = await call("site-list", { collection, sort, q: filter, ...page });
      const table = tableOf(listing.sites, {
        HOST: ({ host, path = "" }) => printable(host + path),
        CAPTURES: "captures",
        FIRST: ({ first }) => dashedDay(first),
        LAST: ({ last }) => dashedDay(last),
        FEATURED: ({ featured }) => (featured ? "yes" : "no"),
        TITLE: ({ title }) => printable(title),
      });
      const note = listing.isUpdating ? "; the list is being updated" : "";
      return show(listing, `${table}${listing.sites.length} of ${listing.total} sites${note}`);
    },
  }),
  ...SITE_TABLE_COMMANDS,
  ...SITE_RECORD_COMMANDS,
  ...SITE_REPORT_COMMANDS,
  "site set": archiveCommand({
    description:
      "Describes or features a whole host. For prefixes and crawls, use `site save`. What is not given stays as it is. Needs a running node.",
    operands: ["HOST"],
    options: {
      ...COLLECTION,
      "--title TEXT": "Replaces the title of its front page. An empty text restores that title.",
      "--description TEXT": "Shown on its card and its page.",
      "--show HOW": "`featured` lists it first, `unlisted` not at all, `listed` like any other site.",
    },
    run: async (input, { call, say }) => {
      const { collection = "default", host, title, description } = input;
      const how =
        input.show === undefined ? undefined : oneOf("--show", ["featured", "listed", "unlisted"], input.show);
      const note = {
        ...given({ title, description }),
        ...(how && { featured: how === "featured", unlisted: how === "unlisted" }),
      };
      const isListed = await call("site-set", { collection, host, note });
      const site = typedHost(host);
      return say(`${printable(site)} saved${isListed ? "" : `; it is not among the listed sites of ${collection}`}`);
    },
  }),
  "site reset": archiveCommand({
    hasPreview: true,
    description: "Deletes the title, description, subjects and other public fields of a site. Needs a running node.",
    operands: ["HOST"],
    options: COLLECTION,
    run: async ({ collection = "default", host }, { call, say }) => {
      const wasSet = await call("site-reset", { collection, host });
      return say(wasSet ? `${printable(host)} reset` : `nothing was set for ${printable(host)}`);
    },
  }),
  ...SITE_CARE_COMMANDS,
};
