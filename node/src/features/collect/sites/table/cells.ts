/**
 * Converts between a site's record (its description and crawl settings) and "cells": one text for each field, as in a row of a
 * spreadsheet or in the inputs of the site's form. Pure.
 */

import { addressOfSite, parseSite } from "../../../../contract/collections/site-address.ts";
import { continuationText, typedContinuation } from "../../../../contract/collections/site-continuation.ts";
import { type SiteFields, type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import {
  byOption,
  CAPTURE_BOUNDS,
  CAPTURE_OPTIONS,
  CAPTURE_SWITCHES,
  type CaptureBound,
  isCaptureBound,
  isCaptureSwitch,
  separated,
} from "../../../../contract/settings/capture-options.ts";
import { type CrawlOptions, crawlFieldsOf, withCrawlFields } from "../../../../contract/settings/crawl-fields.ts";
import type { SiteFrequency } from "../../../../contract/settings/site-care.ts";
import type { Continuation } from "../../../../contract/settings/sites.ts";
import { plainWord } from "../../../../platform/url-lists/marks.ts";
import { tidied } from "../../../../platform/url-lists/url-list.ts";
import { csvLine } from "../../../../web/responses/csv.ts";
import { lengthProblem } from "./cell-lengths.ts";
import { SHOWN } from "./limits.ts";

const FIRST_COLUMNS = [
  "title",
  "description",
  "creator",
  "subjects",
  "language",
  "rights",
  "privateNote",
  "frequency",
  "show",
  "startPage",
  "browser",
  "linkedPages",
  "depth",
  "exclude",
  "maxPages",
  "maxSize",
  "maxTime",
  "ignoreRobots",
  "privateNetworks",
] as const;
/**
 * The columns of the CSV export of sites, after the first column `url`. Further capture options come last, because scripts read
 * columns by position. A site's browser steps (scripted clicks and typing) are not exported, because they may contain a password.
 */
export const COLUMNS = [...new Set([...FIRST_COLUMNS, ...CAPTURE_OPTIONS, "continuesAt" as const])];
export type Column = (typeof COLUMNS)[number];
type Field = Column | "step";
export type Cells = Readonly<Partial<Record<Field, string>>>;

/**
 * A change to some fields of a site's record. An absent field keeps its value, and `null` restores the default. The type fits
 * both of its uses: as a `SitePatch` in an import, and as input of the operation `site-record-change` when the form is saved.
 */
export type TypedPatch = Omit<SiteFields, CaptureBound | "limits" | "continuesAt"> & {
  [B in CaptureBound]?: number | null;
} & {
  continuesAt?: Continuation | null;
  limits?: Partial<Record<"pages" | "bytes" | "seconds", number | null>>;
};

const FREQUENCY_WORDS: Readonly<Record<SiteFrequency, RegExp>> = {
  never: /^(?:never|none|no|inactive|nie(?:mals)?)$/,
  once: /^(?:once|onetime|oneoff|einmal(?:ig)?)$/,
  daily: /^(?:daily|(?:every|oncea)day|tae?glich)$/,
  weekly: /^(?:weekly|(?:every|oncea)week|woe?chentlich)$/,
  monthly: /^(?:monthly|(?:every|oncea)month|monatlich)$/,
  quarterly: /^(?:quarterly|(?:every|oncea)quarter|every3months|vierteljae?hrlich|quartalsweise)$/,
  yearly: /^(?:yearly|annual(?:ly)?|(?:every|oncea)year|jae?hrlich)$/,
};
const CONTROLS = /(?![\n\t])\p{Cc}/gu;
const YES = /^(?:yes|y|true|on|x|1|ja|wahr|oui|vrai)$/i;
const NO = /^(?:no|n|false|off|0|nein|falsch|non|faux|-|)$/i;

export const headingOf = (field: string): string => separated(field, "_");

/**
 * The text for a site's `url` column. Usually this is the URL at which its crawls start. But an import finds the site by this
 * column. So if the start URL would name another site, such as `a.example/news/` for the site `a.example`, the URL of the
 * site's own top page is returned.
 */
export function siteUrlOf(record: SiteRecord): string {
  if (record.url === undefined) return startUrlOf(record);
  const { site } = parseSite(record.url);
  return site && addressOfSite(site) === record.address
    ? record.url
    : new URL(record.url).origin + (record.path ?? "/");
}

export function cellsOf(record: SiteRecord): Required<Cells> {
  const { title = "", description = "", creator = "", language = "", rights = "", privateNote = "" } = record;
  const { ignoreRobots, networks = "public", ...options } = record;
  const texts = crawlFieldsOf(options);
  const flag = (isOn = false) => (isOn ? "yes" : "");
  return {
    ...{ title, description, creator, language, rights, privateNote },
    ...byOption([...CAPTURE_BOUNDS, "exclude", "maxPages", "maxSize", "maxTime", "step"], (name) => texts[name] ?? ""),
    continuesAt: continuationText(record.continuesAt),
    subjects: record.subjects?.join("; ") ?? "",
    frequency: record.frequency ?? "never",
    show: record.unlisted === true ? "unlisted" : record.featured === true ? "featured" : "listed",
    startPage: record.url === undefined || record.url === siteUrlOf(record) ? "" : record.url,
    browser: flag(record.browser),
    ...byOption(CAPTURE_SWITCHES, (name) => flag(record[name])),
    ignoreRobots: flag(ignoreRobots),
    privateNetworks: typeof networks === "string" ? flag(networks === "private") : networks.join(" "),
  };
}

export function* csvLinesOf(records: readonly SiteRecord[]): Generator<string, void> {
  yield csvLine(["url", ...COLUMNS.map(headingOf)]);
  for (const record of records) {
    const cells = cellsOf(record);
    yield csvLine([siteUrlOf(record), ...COLUMNS.map((column) => cells[column])]);
  }
}

/** Normalises a text as a round trip through a spreadsheet would, so that an unedited cell compares as equal. */
const comparable = (text: string): string =>
  tidied(text)
    .replace(/^['\s]+/, "")
    .trim();

/**
 * Builds the change to a site's record from the texts of a submitted form or an imported row (`cells`). A cell whose text still
 * equals the one in `shown`, made from the stored record, changes nothing. This protects values that would be read back
 * differently, such as a subject with a semicolon, which would be split in two.
 *
 * @param url - the site's URL, where crawls start if the cell for the start page is empty
 * @returns the change, or a message that says which cell is invalid and why
 */
export function patchOf(cells: Cells, shown: Cells, url: string): TypedPatch | string {
  const patch: TypedPatch = {};
  for (const field of [...COLUMNS, "step"] as const) {
    const text = cells[field];
    if (text === undefined || text === shown[field]) continue;
    const tooLong = lengthProblem(field, text);
    if (tooLong !== undefined) return `${headingOf(field)}: ${tooLong}`;
    if (comparable(text) === comparable(shown[field] ?? "")) continue;
    const part = readCell(field, text.replace(CONTROLS, "").trim(), url);
    if (typeof part === "string") return `${headingOf(field)}: ${part}`;
    Object.assign(patch, part, part.limits && { limits: { ...patch.limits, ...part.limits } });
  }
  return patch;
}

function readCell(field: Field, text: string, url: string): TypedPatch | string {
  const unknown = (choices: readonly string[]) => `"${text.slice(0, 40)}" is not one of ${choices.join(", ")}`;
  const flag = (read: (isOn: boolean) => TypedPatch) =>
    YES.test(text) || NO.test(text) ? read(YES.test(text)) : unknown(["yes", "no"]);
  const option = (read: (options: CrawlOptions) => TypedPatch) => {
    // Some programs export the number 500 as `500.0` if its column has empty cells, so a final `.0` is removed. The field
    // `exclude` is left as it is, because it holds regular expressions.
    const options = withCrawlFields({}, { [field]: field === "exclude" ? text : text.replace(/^(\d+)\.0$/, "$1") }, [
      { url },
    ]);
    return "problem" in options ? options.problem : read(options);
  };
  if (isCaptureSwitch(field)) return flag((isOn) => ({ [field]: isOn }));
  if (isCaptureBound(field)) return option((options) => ({ [field]: options[field] ?? null }));
  switch (field) {
    case "title":
    case "creator":
    case "language":
      return { [field]: text.replace(/\s+/g, " ") };
    case "description":
    case "rights":
    case "privateNote":
      return { [field]: text };
    case "continuesAt":
      return { continuesAt: typedContinuation(text) };
    case "subjects":
      return { subjects: text.split(/[;|\n]/).flatMap((subject) => subject.trim() || []) };
    case "frequency": {
      const all = Object.keys(FREQUENCY_WORDS) as SiteFrequency[];
      const frequency = all.find((one) => FREQUENCY_WORDS[one].test(plainWord(text)));
      return frequency === undefined ? unknown(all) : { frequency };
    }
    case "show": {
      const how = SHOWN.find((one) => one === (text.toLowerCase() || "listed"));
      return how === undefined ? unknown(SHOWN) : { featured: how === "featured", unlisted: how === "unlisted" };
    }
    case "startPage": {
      const parsed = parseSite(text || url);
      return parsed.problem === undefined ? { url: parsed.url } : parsed.problem;
    }
    case "browser":
    case "ignoreRobots":
      return flag((isOn) => ({ [field]: isOn }));
    case "privateNetworks":
      return /\/\d/.test(text)
        ? { networks: text.split(/[\s,;]+/) }
        : flag((isOn) => ({ networks: isOn ? "private" : "public" }));
    case "exclude":
      return option(({ exclude = [] }) => ({ exclude }));
    case "step":
      return option(({ steps = [] }) => ({ steps }));
    case "maxPages":
      return option(({ limits }) => ({ limits: { pages: limits?.pages ?? null } }));
    case "maxSize":
      return option(({ limits }) => ({ limits: { bytes: limits?.bytes ?? null } }));
    case "maxTime":
      return option(({ limits }) => ({ limits: { seconds: limits?.seconds ?? null } }));
  }
}
