/** Entries of the kind `crawls`. */

import Type, { type Static } from "typebox";
import { CollectionRulesSchema } from "../collections/collection-rules.ts";
import { CrawlProxySchema } from "../config/outgoing-proxy.ts";
import { ScheduleZoneSchema } from "../config/time-zone.ts";
import { CampaignSettingSchema, campaignProblem, NO_LIMIT, restrictedCampaign } from "./campaign.ts";
import { CAPTURE_SCHEMAS } from "./capture-options.ts";
import type { EntryKind, FieldProblem, Members } from "./entry-kind.ts";
import { ENCODING, NAME, PATH, SCHEDULE, urlListProblem, urlProblem } from "./fields.ts";
import { hiddenWhileOnTrial } from "./hidden-while-on-trial.ts";

export const DEFAULT_CRAWL_LIMITS = {
  pages: 10_000,
  bytes: 10 * 1024 ** 3,
  seconds: 24 * 3_600,
};

/** A campaign is limited for each host and not as a whole, because its size grows with its list. */
export const DEFAULT_CAMPAIGN_LIMITS = {
  limits: { pages: NO_LIMIT, bytes: NO_LIMIT, seconds: NO_LIMIT },
  hostLimits: { pages: DEFAULT_CRAWL_LIMITS.pages, bytes: DEFAULT_CRAWL_LIMITS.bytes },
} as const;

export const DEFAULT_POLITENESS = { delayMs: 1_000, perHost: 1 };

export const CRAWL_TITLE_CHARS = 200;

const Selector = { minLength: 1, maxLength: 1024 };
const PageStepSchema = Type.Union([
  Type.Object({ click: Type.String({ ...Selector, description: "Click this element (CSS selector)." }) }),
  Type.Object({
    type: Type.String({
      maxLength: 1024,
      description: "Text to type, or the label or value of an option of a `select`.",
    }),
    into: Type.String({ ...Selector, description: "Field to type into (CSS selector)." }),
  }),
  Type.Object({ wait: Type.String({ ...Selector, description: "Wait until this element exists (CSS selector)." }) }),
]);
export type PageStep = Static<typeof PageStepSchema>;

/** Networks in CIDR notation. */
export const CrawlNetworksSchema = Type.Array(CollectionRulesSchema.properties.networks.items, { maxItems: 100 });

/** A crawl that the node runs: which pages it fetches, and its politeness settings. */
export const CrawlConfigSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the crawl." }),
  title: Type.Optional(
    Type.String({
      maxLength: CRAWL_TITLE_CHARS,
      description: "What pages and notifications call the crawl. Not for campaigns.",
      "x-absent": "its name; for the crawl of a user, its seeds",
    }),
  ),
  collection: Type.String({ ...NAME, description: "Collection in which the files are stored." }),
  seeds: Type.Array(Type.String({ minLength: 1, maxLength: 2048 }), {
    maxItems: 100_000,
    default: [],
    description: "Seed URLs. For a feed (RSS, Atom), the pages of new entries are captured, on any host.",
    "x-absent": "those of `seedsFile`",
  }),
  seedsFile: Type.Optional(
    Type.String({
      ...PATH,
      description:
        "File with additional seed URLs: text, CSV, XLSX or a bookmark export, optionally compressed with gzip. See " +
        "[Lists of URLs](crawl-settings.md#lists-of-urls).",
      "x-absent": "none",
    }),
  ),
  encoding: Type.Optional(Type.String({ ...ENCODING, "x-absent": "such a `seedsFile` is refused" })),
  scope: Type.Union([Type.Literal("Page"), Type.Literal("Prefix"), Type.Literal("Host"), Type.Literal("Domain")], {
    default: "Prefix",
    description:
      "Which links are followed: none, those below the folder of a seed, those on its host, or those on its registered domain.",
  }),
  ...CAPTURE_SCHEMAS,
  schedule: Type.Optional(
    Type.String({
      ...SCHEDULE,
      description: "When to crawl: cron with five fields.",
      "x-absent":
        "once; outside campaigns, again when seeds, scope, depth, collection, `linkedPages`, `browser`, `session` or `share` change",
    }),
  ),
  timeZone: ScheduleZoneSchema,
  browser: Type.Optional(
    Type.Boolean({
      description: "Open pages in Chromium, for sites that are rendered by scripts.",
      "x-absent": "scripts are not run",
    }),
  ),
  interact: Type.Optional(
    Type.Boolean({
      description:
        "With `browser`: try the search, menus, tabs and other controls of pages, to record what they load on first use.",
      "x-absent": "`true`",
    }),
  ),
  readOnlyPosts: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 512 }), {
      maxItems: 32,
      description:
        "With `browser`: URLs at which a `POST` request only reads, so that the controls of pages may send it. Each " +
        "stands for itself with any query, and one that ends in `/` also for all URLs below it.",
      "x-absent": "controls send only `POST` requests that are recognised as reading",
    }),
  ),
  steps: Type.Optional(
    Type.Array(
      Type.Object({
        url: Type.String({
          minLength: 1,
          maxLength: 2048,
          description: "URL prefix of the pages to which the steps apply.",
        }),
        do: Type.Array(PageStepSchema, {
          minItems: 1,
          maxItems: 50,
          description: "Steps, run in order. Each has one action.",
        }),
      }),
      {
        maxItems: 100,
        description:
          "Actions to run in pages that the browser opened. Elements that a page lacks are skipped. Only for administrators.",
        "x-absent": "only the actions that run in every page",
      },
    ),
  ),
  session: Type.Optional(
    Type.String({
      ...NAME,
      description: "Login that was saved with `archive-node session` or on the crawls page.",
      "x-absent": "no login",
    }),
  ),
  publish: Type.Optional(
    Type.Boolean({
      description: "Stores what a login, a password or a secret header shows in a collection that is not `Private`.",
      "x-absent": "in such a collection, the captures wait on trial, and a campaign does not run",
    }),
  ),
  share: Type.Optional(
    Type.Literal("Federation", {
      description: "Trusted peers that have the same crawl each take a part of its sites.",
      "x-absent": "this node crawls all sites",
    }),
  ),
  campaign: Type.Optional(CampaignSettingSchema),
  limits: Type.Object(
    {
      pages: Type.Integer({ minimum: 1, default: DEFAULT_CRAWL_LIMITS.pages, description: "Pages." }),
      bytes: Type.Integer({ minimum: 1, default: DEFAULT_CRAWL_LIMITS.bytes, description: "Bytes received." }),
      seconds: Type.Integer({
        minimum: 1,
        default: DEFAULT_CRAWL_LIMITS.seconds,
        description: "Duration, without pauses and downtime.",
      }),
    },
    {
      default: DEFAULT_CRAWL_LIMITS,
      description:
        "The crawl ends when it reaches any of these limits. With `campaign`, they end only the work of the participant that reaches them, and have no defaults.",
      "x-absent": "the defaults of its fields",
    },
  ),
  hostLimits: Type.Optional(
    Type.Object(
      {
        pages: Type.Optional(Type.Integer({ minimum: 1, description: "Pages per host.", "x-absent": "no limit" })),
        bytes: Type.Optional(
          Type.Integer({ minimum: 1, description: "Bytes received per host.", "x-absent": "no limit" }),
        ),
      },
      {
        description: "Limits for each host. After `pages` is reached, only resources of pages are fetched from it.",
        "x-absent": "none; with `campaign`, 10,000 pages and 10 GiB",
      },
    ),
  ),
  exclude: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 512 }), {
      maxItems: 1000,
      description:
        "Regular expressions ([RE2](https://github.com/google/re2/wiki/Syntax)). URLs that contain a match are " +
        "not fetched.",
      "x-absent": "none",
    }),
  ),
  ignoreRobots: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 260 }), {
      maxItems: 10_000,
      description:
        "Hosts whose `robots.txt` is ignored, such as those under legal deposit: `example.org`, or " +
        "`*.example.org` to include all subdomains. `*`: all hosts.",
      "x-absent": "none",
    }),
  ),
  userAgent: Type.Optional(
    Type.String({
      pattern: "^[ -~]{1,500}$",
      description:
        "User agent of the crawler. Its name for `robots.txt` is the word after `(compatible;`, or else the first word. `Mozilla` counts as `archive-node`.",
      "x-absent": "`archive-node/1.0 (web archive)`; in a browser, appended to Chrome's",
    }),
  ),
  contact: Type.Optional(
    Type.String({
      pattern: "^[!-~]{1,200}$",
      description: "Contact URL or e-mail address for site owners. It is appended to the user agent.",
      "x-absent": "none",
    }),
  ),
  headers: Type.Optional(
    Type.Record(Type.String({ pattern: "^[A-Za-z0-9-]{1,64}$" }), Type.String({ pattern: "^[ -~]{0,4000}$" }), {
      description:
        "Additional request headers, such as `Accept-Language`. They are sent only to the registered domains of " +
        "the seeds, and those that may be secret are not stored.",
      "x-absent": "none",
    }),
  ),
  credentials: Type.Optional(
    Type.Record(Type.String(), Type.String({ maxLength: 2048 }), {
      description:
        "`user:password` for Basic authentication, by origin such as `https://example.org`. Those in the URLs of " +
        "`seeds` are moved here. They are not recorded in captures or shown. Not for campaigns.",
      "x-absent": "none",
    }),
  ),
  proxy: Type.Optional(CrawlProxySchema),
  networks: Type.Optional(
    Type.Union([CrawlNetworksSchema, Type.Literal("public"), Type.Literal("private")], {
      description:
        "Networks in which the seeds and the proxy may be, besides the public Internet, such as `10.1.0.0/16`. " +
        "`public` or an empty list: none. `private`: all private ones.",
      "x-absent": "private networks, and any address that a seed names literally",
    }),
  ),
  suspend: Type.Optional(
    Type.Boolean({ description: "Pauses the run and the schedule. The run keeps its queue.", "x-absent": "`false`" }),
  ),
  delayMs: Type.Integer({
    minimum: 0,
    default: DEFAULT_POLITENESS.delayMs,
    description:
      "Delay between two requests to a host, in milliseconds. Most resources that a browser loads are exempt.",
  }),
  perHost: Type.Integer({
    minimum: 1,
    maximum: 16,
    default: DEFAULT_POLITENESS.perHost,
    description: "Concurrent requests per host. A page in a browser counts as one.",
  }),
});
export type CrawlConfig = Static<typeof CrawlConfigSchema>;
export type CrawlSteps = NonNullable<CrawlConfig["steps"]>;

export const CRAWLS: EntryKind<CrawlConfig> = {
  schema: CrawlConfigSchema,
  editKind: "crawl-definition",
  stored: hiddenWhileOnTrial((crawl) => "trial" in crawl && crawl.trial === true),
  collectionOf: ({ collection }) => collection,
  keyOf: ({ name }) => name,
  problemOf: (crawl) =>
    campaignProblem(crawl) ??
    seedsProblem(crawl) ??
    headersProblem(crawl) ??
    postsProblem(crawl) ??
    urlListProblem("/seeds", crawl.seeds),
  fallback: (lastValid, written) => lastValid && withRestrictions(lastValid, written),
};

/** What an invalid entry restricts still applies. */
function withRestrictions(
  valid: CrawlConfig,
  { networks, suspend, campaign, readOnlyPosts, publish }: Members,
): CrawlConfig {
  const posts = valid.readOnlyPosts?.filter((url) => Array.isArray(readOnlyPosts) && readOnlyPosts.includes(url));
  const crawl = {
    ...valid,
    ...(posts && { readOnlyPosts: posts }),
    ...(valid.publish === true && { publish: publish === true }),
    ...(valid.campaign && { campaign: restrictedCampaign(valid.campaign, campaign) }),
  };
  const suspended = suspend === true ? { ...crawl, suspend } : crawl;
  if (networks === undefined || networks === "private") return suspended;
  const before = Array.isArray(crawl.networks) ? crawl.networks : [];
  return { ...suspended, networks: before.filter((one) => Array.isArray(networks) && networks.includes(one)) };
}

/** Headers that describe the connection or the request itself, or that are managed per site. */
const OWN_HEADERS =
  /^(?:host|cookie|connection|keep-alive|te|trailer|transfer-encoding|upgrade|expect|range|content-.*|accept-encoding|if-.*|user-agent|proxy-.*)$/i;

export function headersProblem({ headers = {} }: Pick<CrawlConfig, "headers">): FieldProblem | undefined {
  const own = Object.keys(headers).find((name) => OWN_HEADERS.test(name));
  if (own !== undefined) return { path: `/headers/${own}`, problem: "the crawler sets this header itself" };
  const isValid = Object.keys(headers).every((name) => /^[A-Za-z0-9-]{1,64}$/.test(name));
  return isValid ? undefined : { path: "/headers", problem: "a header name has only letters, digits and hyphens" };
}

export function postsProblem({
  readOnlyPosts = [],
}: {
  readonly readOnlyPosts?: readonly string[] | undefined;
}): FieldProblem | undefined {
  return readOnlyPosts.map((url, at) => urlProblem(`/readOnlyPosts/${at}`, url)).find(Boolean);
}

/** Nodes that share a crawl send each other its whole list of sites. */
const MAX_SHARED_SEEDS = 1_000;

function seedsProblem({ seeds, seedsFile, share, campaign, credentials }: CrawlConfig): FieldProblem | undefined {
  if (campaign !== undefined && credentials !== undefined) {
    return { path: "/credentials", problem: "a campaign cannot have credentials: use `session`" };
  }
  // The seeds of a user's campaign are stored with its definition. Versions without campaigns ignore such an entry.
  if (seeds.length === 0 && seedsFile === undefined && campaign === undefined) {
    return { path: "/seeds", problem: "specify a seed URL or `seedsFile`" };
  }
  const isTooLong = share !== undefined && (seeds.length > MAX_SHARED_SEEDS || seedsFile !== undefined);
  const problem = `a shared crawl has at most ${MAX_SHARED_SEEDS} seeds, and no \`seedsFile\``;
  return isTooLong ? { path: "/seeds", problem } : undefined;
}
