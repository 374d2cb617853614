/** Reads the options of the commands that crawl. Pure. */

import {
  CAPTURE_BOUNDS,
  CAPTURE_DECLARATIONS,
  CAPTURE_SWITCHES,
  type CaptureOption,
  type Separated,
  separated,
} from "../../contract/settings/capture-options.ts";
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

type Help<O extends CaptureOption, Value extends string> = Record<`--${Separated<O, "-">}${Value}`, string>;
type CrawlingCommand = "crawl" | "site" | "campaign";

function helpOf<O extends CaptureOption, Value extends string>(
  names: readonly O[],
  command: CrawlingCommand,
  value: Value,
  worded = (text: string): string => text,
): Help<O, Value> {
  const options = names.map((name) => {
    const { description, help } = CAPTURE_DECLARATIONS[name];
    return [`--${separated(name, "-")}${value}`, worded(help?.[command] ?? description)];
  });
  return Object.fromEntries(options) as Help<O, Value>;
}

/** Declares the capture options that are bounds. */
export const boundOptions = (command: CrawlingCommand) => helpOf(CAPTURE_BOUNDS, command, " N");

/** Declares the capture options that are switches. @param value - ` BOOLEAN` if the command can also turn them off */
export function switchOptions<Value extends "" | " BOOLEAN">(
  command: CrawlingCommand,
  value: Value,
  worded?: (text: string) => string,
) {
  return helpOf(CAPTURE_SWITCHES, command, value, worded);
}
