/** Reads the options of the commands that crawl. Pure. */

import {
  type CrawlFields,
  type CrawlOptions,
  crawlOptionOf,
  withCrawlFields,
} from "../../contract/settings/crawl-fields.ts";
import { badUsage } from "../../platform/config/errors.ts";

/**
 * Parses the options that were typed on the command line.
 *
 * @param present - the crawl's current options. Each keeps its value unless `typed` has a new one
 * @throws {StartError} `BAD_USAGE`
 */
export function crawlOptionsOf(
  typed: CrawlFields,
  present: CrawlOptions = {},
  seeds: readonly { readonly url: string }[] = [],
): CrawlOptions {
  const options = withCrawlFields(present, typed, seeds);
  if ("problem" in options) throw badUsage(`--${crawlOptionOf(options.field).name}: ${options.problem}`);
  return options;
}

/**
 * Refuses an empty value for the options in `fields`, because it often comes from a shell variable that is not set.
 *
 * @throws {StartError} `BAD_USAGE`
 */
export function requireValues(typed: CrawlFields, fields: readonly (keyof CrawlFields)[]): void {
  const empty = fields.find((field) => typed[field] === "");
  if (empty !== undefined) throw badUsage(`--${crawlOptionOf(empty).name}: expected a value`);
}
