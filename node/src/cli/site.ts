/** `archive-node site`: the sites of a collection. */

import { EXIT_CODES } from "../contract/exit-codes.ts";
import { SITE_ORDERS } from "../contract/site-orders.ts";
import { badUsage } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { printable } from "./printable.ts";
import { tableOf } from "./table.ts";

export async function siteList(input: Input<"site list">): Promise<number> {
  const { data, collection = "default", filter = "", json } = input;
  const sort = oneOf("--sort", SITE_ORDERS, input.sort ?? "featured");
  const page = { offset: Number(input.offset ?? 0), limit: Number(input.limit ?? 100) };
  const listing = await commandOn(dataFolderOf(data), "site-list", { collection, sort, q: filter, ...page });
  if (json) return printed(`${JSON.stringify(listing)}\n`);
  const day = (time: string): string => time.replace(/^(\d{4})(\d\d)(\d\d).*/, "$1-$2-$3");
  const table = tableOf(listing.sites, {
    HOST: ({ host }) => printable(host),
    CAPTURES: ({ captures }) => String(captures),
    FIRST: ({ first }) => day(first),
    LAST: ({ last }) => day(last),
    FEATURED: ({ featured }) => (featured ? "yes" : "no"),
    TITLE: ({ title }) => printable(title),
  });
  const note = listing.isUpdating ? "; the list is being updated" : "";
  return printed(`${table}${listing.sites.length} of ${listing.total} sites${note}\n`);
}

export async function siteSet(input: Input<"site set">): Promise<number> {
  const { data, collection = "default", host, title, description } = input;
  const show = input.show === undefined ? undefined : oneOf("--show", ["featured", "listed", "unlisted"], input.show);
  const note = {
    ...(title !== undefined && { title }),
    ...(description !== undefined && { description }),
    ...(show && { featured: show === "featured", unlisted: show === "unlisted" }),
  };
  const isListed = await commandOn(dataFolderOf(data), "site-set", { collection, host, note });
  return printed(`${printable(host)} saved${isListed ? "" : `; it is not among the listed sites of ${collection}`}\n`);
}

export async function siteReset({ data, collection = "default", host }: Input<"site reset">): Promise<number> {
  const wasSet = await commandOn(dataFolderOf(data), "site-reset", { collection, host });
  return printed(wasSet ? `${printable(host)} reset\n` : `nothing was set for ${printable(host)}\n`);
}

function oneOf<const T extends string>(option: string, values: readonly T[], given: string): T {
  const value = values.find((one) => one === given);
  if (value === undefined) throw badUsage(`${option} must be one of ${values.join(", ")}`);
  return value;
}

function printed(text: string): number {
  process.stdout.write(text);
  return EXIT_CODES.ok;
}
