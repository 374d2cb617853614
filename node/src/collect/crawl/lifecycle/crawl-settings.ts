/** Validates what a user entered for a crawl, and turns it into settings. */

import { randomBytes } from "node:crypto";
import type { Scheduled } from "../../../contract/config/time-zone.ts";
import { captureOptionsOf } from "../../../contract/settings/capture-options.ts";
import { withCrawlFields } from "../../../contract/settings/crawl-fields.ts";
import {
  type CrawlConfig,
  DEFAULT_CRAWL_LIMITS,
  DEFAULT_POLITENESS,
  postsProblem,
} from "../../../contract/settings/crawls.ts";
import { urlProblem } from "../../../contract/settings/fields.ts";
import { isSinglePage, REQUEST_LIMITS } from "../../../model/crawls/crawl-requests.ts";
import { patternProblem } from "../../../platform/config/url-patterns.ts";
import { scheduleProblem } from "../../../platform/scheduling/schedule.ts";
import { asWritten, readUrlFields } from "../../../platform/url-lists/url-list.ts";
import type { CrawlRequest, CrawlSettings } from "../crawl-service.ts";
import { CrawlError } from "../errors.ts";
import { crawlableUrl } from "../scope/scope.ts";

/** Settings for loading a single page with its resources the way a browser would. */
const LIKE_A_BROWSER: Pick<CrawlConfig, "delayMs" | "perHost"> = { delayMs: 0, perHost: 6 };

export const generatedName = (): string => `requested-${randomBytes(8).toString("hex")}`;

/** Such a name is never used again. */
export const isGeneratedName = (name: string): boolean => /^requested-[\da-f]{16}$/.test(name);

const invalid = (reason: string) => new CrawlError("SETTING_INVALID", { reason });

/** @throws {CrawlError} `SEED_UNUSABLE`, `SETTING_INVALID` */
export function settingsOf(
  request: CrawlRequest,
  { name, collection }: Pick<CrawlConfig, "name" | "collection">,
  nowMs: number,
): CrawlSettings {
  const { seed, moreSeeds = [], scope = "Page", browser = false, session, networks, limits } = request;
  const { hostLimits, delayMs, perHost, interact, trial, publish } = request;
  const options = captureOptionsOf(request);
  const seeds = [...new Set([seed, ...moreSeeds].flatMap(seedsIn))];
  if (seeds.length > REQUEST_LIMITS.seeds) {
    throw invalid(`enter at most ${REQUEST_LIMITS.seeds} URLs, or use seedsFile in the configuration`);
  }
  const settings: CrawlSettings = {
    name,
    ...normalised(request),
    collection,
    seeds,
    scope,
    browser,
    ...(interact === false && { interact }),
    ...(trial === true && { trial }),
    ...(publish === true && { publish }),
    ...options,
    ...postsOf(request),
    ...stepsOf(request),
    ...(session === undefined ? {} : { session }),
    limits: { ...DEFAULT_CRAWL_LIMITS, ...limits },
    ...(isSinglePage({ scope, seeds, ...options }) ? LIKE_A_BROWSER : DEFAULT_POLITENESS),
    ...(hostLimits === undefined ? {} : { hostLimits }),
    ...(delayMs === undefined ? {} : { delayMs }),
    ...(perHost === undefined ? {} : { perHost }),
    ...(networks === undefined ? {} : { networks }),
  };
  return withSchedule(withExclusions(settings, request.exclude ?? []), request, nowMs);
}

/** The API takes these values in the same spellings as a form. */
function normalised({ title, ignoreRobots }: CrawlRequest): Pick<CrawlConfig, "title" | "ignoreRobots"> {
  const options = withCrawlFields({}, { title, ignoreRobots });
  if ("problem" in options) throw invalid(`${options.field}: ${options.problem}`);
  return options;
}

function postsOf({ readOnlyPosts = [] }: CrawlRequest): Pick<CrawlConfig, "readOnlyPosts"> {
  const found = postsProblem({ readOnlyPosts });
  if (found !== undefined) throw invalid(`an address for POST requests is invalid: ${found.problem}`);
  return readOnlyPosts.length === 0 ? {} : { readOnlyPosts: [...new Set(readOnlyPosts)] };
}

function stepsOf({ steps = [], browser }: CrawlRequest): Pick<CrawlConfig, "steps"> {
  if (steps.length === 0) return {};
  if (browser !== true) throw invalid("steps need a browser: switch it on, or remove them");
  const found = steps.map(({ url }) => urlProblem("/steps", url)).find(Boolean);
  if (found !== undefined) throw invalid(`a URL of the steps is invalid: ${found.problem}`);
  // Without its slash, `https://example.org` would also be a prefix of other hosts.
  return { steps: steps.map((group) => ({ url: new URL(group.url).href, do: [...group.do] })) };
}

/** An edit keeps the title, the settings for which the form has no fields, and the steps, which the API does not return. */
export function withKeptLimits(request: CrawlRequest, before: CrawlSettings): CrawlRequest {
  const defaults = isSinglePage(before) ? LIKE_A_BROWSER : DEFAULT_POLITENESS;
  const chosen = (name: keyof typeof defaults) => (before[name] === defaults[name] ? undefined : before[name]);
  const { title, hostLimits, steps } = before;
  const trial = request.trial ?? before.trial;
  return { title, hostLimits, steps, delayMs: chosen("delayMs"), perHost: chosen("perHost"), ...request, trial };
}

/** @throws {CrawlError} `SETTING_INVALID` */
export function withExclusions(settings: CrawlSettings, patterns: readonly string[]): CrawlSettings {
  const exclude = [...new Set(patterns)];
  const { patterns: maxPatterns, patternChars } = REQUEST_LIMITS;
  if (exclude.length > maxPatterns || exclude.some(({ length }) => length === 0 || length > patternChars)) {
    throw invalid(`enter at most ${maxPatterns} patterns of 1 to ${patternChars} characters`);
  }
  checkSize({ ...settings, exclude });
  for (const pattern of exclude) {
    const problem = settings.exclude?.includes(pattern) === true ? undefined : patternProblem(pattern);
    if (problem !== undefined) throw invalid(problem);
  }
  return { ...settings, exclude };
}

function checkSize({ seeds, exclude, steps, ignoreRobots }: CrawlSettings): void {
  const { bytes } = REQUEST_LIMITS;
  if (Buffer.byteLength(JSON.stringify([seeds, exclude, ...(steps ?? []), ...(ignoreRobots ?? [])])) <= bytes) return;
  const parts = ["URLs", steps && "steps", ignoreRobots && "hosts"].filter(Boolean).join(", ");
  throw invalid(
    `${parts} and patterns exceed ${bytes / 1024} KiB: split the crawl, or use seedsFile in the configuration`,
  );
}

/** @throws {CrawlError} `SETTING_INVALID` */
export function withSchedule(settings: CrawlSettings, { schedule, timeZone }: Scheduled, nowMs: number): CrawlSettings {
  const { schedule: _schedule, timeZone: _timeZone, ...others } = settings;
  if (schedule === undefined) return others;
  // The parser also accepts a date instead of a cron expression.
  const problem = schedule.includes(":")
    ? "enter a cron expression with five fields, such as 30 2 * * *"
    : scheduleProblem({ schedule, timeZone }, nowMs);
  if (problem !== undefined) throw invalid(problem);
  return { ...others, schedule, ...(timeZone !== undefined && { timeZone }) };
}

/** Seeds without a scheme stay without one, so that each run tries both. */
function seedsIn(field: string): readonly string[] {
  const { urls, skipped } = readUrlFields([field]);
  const unusable = skipped[0]?.text ?? urls.find(({ url }) => crawlableUrl(url) === undefined)?.url;
  if (unusable !== undefined) throw new CrawlError("SEED_UNUSABLE", { seed: unusable });
  return urls.map(asWritten);
}
