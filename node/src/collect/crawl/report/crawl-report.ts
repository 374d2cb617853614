/** A crawl's findings about sites, for its operator. */
import Type, { type Static } from "typebox";

/** Examples of each kind; the counts are complete. */
export const MAX_EXAMPLES = 20;
export const MAX_TRAPS = 50;

const Count = Type.Integer({ minimum: 0 });

/** What was returned instead of a page, why nothing was returned, or why it was not requested. */
const ProblemKindSchema = Type.Union([
  Type.Literal("login"),
  Type.Literal("session-expired"),
  Type.Literal("consent"),
  Type.Literal("bot-check"),
  Type.Literal("forbidden"),
  Type.Literal("rate-limited"),
  Type.Literal("not-found"),
  Type.Literal("error"),
  Type.Literal("empty"),
  Type.Literal("needs-scripts"),
  Type.Literal("redirect-loop"),
  Type.Literal("unreachable"),
  Type.Literal("not-shown"),
  Type.Literal("robots"),
  Type.Literal("pattern"),
  Type.Literal("host-limit"),
  Type.Literal("no-url"),
  Type.Literal("not-stored"),
]);
export type ProblemKind = Static<typeof ProblemKindSchema>;
export const PROBLEM_KINDS: ReadonlySet<string> = new Set(ProblemKindSchema.anyOf.map((kind) => kind.const));

const TrapKindSchema = Type.Union([
  Type.Literal("session-ids"),
  Type.Literal("endless-series"),
  Type.Literal("repeating-path"),
]);
export type TrapKind = Static<typeof TrapKindSchema>;

/** What is left out of a page without ending the crawl. */
export const OMISSION_TEXTS = {
  depth: "page at the maximum depth",
  "list-entries": "sitemap, feed or robots.txt with too many entries",
  "list-unread": "sitemap or feed that is missing, damaged or too large",
  "page-links": "page or style sheet with too many links",
  "page-unread": "page, style sheet or PDF that could not be read to its end",
  "long-url": "document with links that are too long",
  nesting: "frame, style sheet or sitemap index that is nested too deeply",
  stream: "stream or IIIF image that is live, too large, or has parts whose URLs are unknown",
  "queue-full": "document whose links did not fit into the queue",
  truncated: "response that was truncated by a limit or a broken connection",
  "too-large": "file that is larger than the size limit, which must be raised to get all of it",
  downloads: "page with films or large files that were left in the queue",
  "rate-limited": "request of a page that the site refused as too frequent",
  loading: "page that was still loading when its time ran out",
  scrolling: "page that was not scrolled or extended to its end",
  controls: "page whose controls were not all tried to their end",
  "similar-controls": "page with controls that were skipped because similar ones loaded nothing",
  combinations: "page with filters or orders that were tried only one at a time",
  "failed-request": "page with requests that got no response or a server error",
  robots: "page with controls whose requests robots.txt excludes",
  "held-request": "page with requests that were held back because they could change the site",
  "held-control": "page with controls that were not tried because they could change the site",
  "held-view": "page with controls that seem to show more, but were not tried because they could change the site",
  form: "page with forms that were not submitted",
  "consent-banner": "page with a consent banner that was left open, because accepting it could act for the account",
  connection: "page with a WebSocket or another live connection, which cannot be recorded",
  step: "page with a step that has not worked on any page",
  "step-prefix": "URL prefix of steps for which the browser opened no page",
  "endless-response": "page with a response that has no end, such as an event stream",
  search: "page with a search that is archived only for the words that were tried",
} as const;
export type OmissionKind = keyof typeof OMISSION_TEXTS;

/**
 * They make no page incomplete. The owner of the crawl has chosen its depth, no archive can take an order or a comment,
 * and nothing suggests that a skipped control loads anything. Most forms take input, or search pages that links lead to.
 */
export const WITHOUT_LOSS: readonly OmissionKind[] = ["depth", "form", "held-control", "similar-controls"];
export const isLoss = (kind: OmissionKind): boolean => !WITHOUT_LOSS.includes(kind);

/** A page with one of these may get more when it is captured again with a larger budget. */
export const CUT_SHORT: readonly OmissionKind[] = [
  "loading",
  "scrolling",
  "controls",
  "similar-controls",
  "truncated",
  "rate-limited",
];

const OmissionSchema = Type.Object({
  kind: Type.Unsafe<OmissionKind>(Type.String()),
  documents: Count,
  links: Type.Integer({ minimum: 0, description: "Links that were not followed, as far as they were counted." }),
  example: Type.String({ description: "URL of one of the documents." }),
  detail: Type.Optional(Type.String({ description: "The requests or controls of that document that are affected." })),
});
export type ReportedOmission = Static<typeof OmissionSchema>;

export const OmissionCauseSchema = Type.Object({
  host: Type.String(),
  kind: OmissionSchema.properties.kind,
  isLoss: Type.Boolean({ description: "Whether its pages count as incomplete." }),
  pages: Count,
  example: OmissionSchema.properties.example,
  names: Type.Array(Type.String(), { description: "The affected controls or requests of all these pages." }),
  moreNames: Type.Optional(Type.Integer({ minimum: 1, description: "Names that did not fit into the response." })),
});
export type OmissionCause = Static<typeof OmissionCauseSchema>;

export const IncompletePageSchema = Type.Object({
  url: Type.String({ description: "Of a page, or of a resource that was fetched on its own." }),
  isCutShort: Type.Boolean({ description: "Continuing the crawl captures it again, with a larger budget." }),
  omissions: Type.Array(OmissionSchema),
});

const SeedsWithoutPageSchema = Type.Object(
  {
    count: Count,
    examples: Type.Array(Type.Object({ url: Type.String(), problem: Type.Optional(ProblemKindSchema) }), {
      maxItems: MAX_EXAMPLES,
      description: "The first of them. Without `problem`, the seed has not had its turn.",
    }),
  },
  {
    description:
      "The seeds that got no page, once a run with several seeds has ended or is paused. Absent if there are none.",
  },
);
export type SeedsWithoutPage = Static<typeof SeedsWithoutPageSchema>;

const ResourceErrorsSchema = Type.Object(
  {
    count: Count,
    permanent: Type.Integer({ minimum: 0, description: "Those with a status 4xx other than 429." }),
    example: Type.String({ description: "URL of one of the resources." }),
  },
  { description: "Resources with an error status. Absent if there are none." },
);
export type ResourceErrors = Static<typeof ResourceErrorsSchema>;

export const CrawlReportSchema = Type.Object({
  captured: Type.Integer({ minimum: 0, description: "Pages that were captured, excluding those with a problem." }),
  failed: Type.Integer({
    minimum: 0,
    description: "URLs that could not be fetched, and resources with an error status.",
  }),
  resourceErrors: Type.Optional(ResourceErrorsSchema),
  excluded: Type.Integer({
    minimum: 0,
    description: "URLs that robots.txt, a pattern or a limit of the crawl excludes.",
  }),
  problems: Type.Array(
    Type.Object({
      kind: ProblemKindSchema,
      count: Count,
      examples: Type.Array(Type.Object({ url: Type.String(), detail: Type.Optional(Type.String()) }), {
        maxItems: MAX_EXAMPLES,
      }),
    }),
    { description: "Why URLs yielded no page, with the first URLs of each kind." },
  ),
  traps: Type.Array(
    Type.Object({
      kind: TrapKindSchema,
      place: Type.String({ description: "Host, or host and URL pattern." }),
      example: Type.String({ description: "One of the URLs." }),
      skipped: Type.Integer({ minimum: 0, description: "Links that were not followed because of it." }),
      fetched: Type.Optional(
        Type.Integer({
          minimum: 0,
          description:
            "Only for a group of addresses without content: how many marked pages, copies and login forms it has " +
            "yielded. Continuing the crawl fetches the skipped links.",
        }),
      ),
    }),
    { maxItems: MAX_TRAPS, description: "Crawler traps that were avoided." },
  ),
  omissions: Type.Optional(
    Type.Array(OmissionSchema, {
      description: "What was cut short, held back or cannot be recorded. Absent if there is nothing.",
    }),
  ),
  seedsWithoutPage: Type.Optional(SeedsWithoutPageSchema),
  incomplete: Type.Optional(
    Type.Integer({ minimum: 0, description: "URLs of which a reader loses something. Absent if there are none." }),
  ),
  cutShort: Type.Optional(
    Type.Integer({ minimum: 0, description: "URLs that may get more with a larger budget. Absent if none." }),
  ),
});
export type CrawlReport = Static<typeof CrawlReportSchema>;

const PROBLEM_TEXTS: Readonly<Record<ProblemKind, string>> = {
  login: "login form instead of the page",
  "session-expired": "login form although a saved session was used: save it again",
  consent: "cookie prompt instead of the page",
  "bot-check": "bot check instead of the page",
  forbidden: "forbidden (status 403)",
  "rate-limited": "rate limited (status 429)",
  "not-found": "not found (status 404 or 410)",
  error: "error response",
  empty: "empty page",
  "needs-scripts": "page that needs JavaScript: crawl it with a browser",
  "redirect-loop": "redirect loop",
  unreachable: "no response",
  "not-shown": "page that the browser could not render",
  robots: "excluded by robots.txt",
  pattern: "excluded by a pattern",
  "host-limit": "skipped because its host reached its limit",
  "no-url": "seed that is not a URL",
  "not-stored": "fetched, but could not be stored",
};
const TRAP_TEXTS: Readonly<Record<TrapKind, string>> = {
  "session-ids": "links that differ only in a session id",
  "endless-series": "endless series of pages without new content",
  "repeating-path": "links with repeating path segments",
};

const NAMED_SEEDS = { count: 3, chars: 100 };

/** The first URLs, for a message of one line. */
export function namedSeeds({ count, examples }: SeedsWithoutPage): string {
  const urls = examples.slice(0, NAMED_SEEDS.count).map(({ url }) => url.slice(0, NAMED_SEEDS.chars));
  return [...urls, ...(count > urls.length ? ["…"] : [])].join(", ");
}

export const seedsWithoutPageText = (seeds: SeedsWithoutPage): string =>
  `seeds without a page: ${seeds.count} (${namedSeeds(seeds)})`;

/** One line for each seed, with the cause. */
export function seedLines({ count, examples }: SeedsWithoutPage, isOver: boolean): readonly string[] {
  const noTurn = isOver ? "the run ended before its turn" : "it waits for its turn";
  const lines = examples.map(({ url, problem }) => `no page of ${url}: ${problem ? PROBLEM_TEXTS[problem] : noTurn}`);
  const more = count - lines.length;
  return more === 0 ? lines : [...lines, `no page of ${more} more: see "Results by start URL" on the crawl's page`];
}

export interface ReportLine {
  /** Such as `3 × login form instead of the page`. */
  readonly text: string;
  /** One of the URLs. */
  readonly example: string | undefined;
  /** Details for that URL, such as the reason for a failure. */
  readonly detail: string | undefined;
}

/** The human-readable report, most frequent problems first. */
export function reportLines({ problems, resourceErrors, traps, omissions = [] }: CrawlReport): readonly ReportLine[] {
  return [
    ...problems.map(({ kind, count, examples }) => ({
      text: `${count} × ${PROBLEM_TEXTS[kind]}`,
      example: examples[0]?.url,
      detail: examples[0]?.detail,
    })),
    ...(resourceErrors ? [resourceErrors] : []).map(({ count, example }) => ({
      text: `${count} × picture, style or other resource with an error status`,
      example,
      detail: undefined,
    })),
    ...omissions.map(({ kind, documents, links, example, detail }) => ({
      text: `${documents} × ${OMISSION_TEXTS[kind]}`,
      example,
      detail: links === 0 ? detail : `${links} links not followed in all`,
    })),
    ...traps.map(trapLine),
  ];
}

export function trapLine({ kind, place, example, skipped, fetched }: CrawlReport["traps"][number]): ReportLine {
  const detail = skipped === 0 ? undefined : `${skipped} links not followed in all`;
  if (fetched === undefined) return { text: `${TRAP_TEXTS[kind]}: ${place}`, example, detail };
  return {
    text: `${fetched} × page with nothing new, noindex or a login form fetched: ${place}`,
    example,
    detail,
  };
}
