/** Fields that a Crawl has in common with the items of `spec.crawl` of an ArchiveNode. */
import { duration, quantity } from "./formats.ts";
import { atomicList, boolean, cel, enumOf, integer, map, object, set, string } from "./structure.ts";

export const scope = enumOf(
  {
    description:
      "Which links are followed: none, those below the folder of a seed, on its host, or on its registered domain. Embedded resources, such as images, are fetched from any host.",
    absent: "`Prefix`.",
  },
  ["Page", "Prefix", "Host", "Domain"],
);

const depth = integer(
  { description: "Maximum number of links followed from a seed.", absent: "No limit." },
  { minimum: 0, maximum: 1000 },
);

export const crawlLimits = object(
  { description: "A crawl ends when it reaches any of these limits.", absent: "10,000 pages, 10 GiB, 24 hours." },
  {
    optional: {
      pages: integer({ description: "Pages fetched." }, { minimum: 1, maximum: 100_000_000 }),
      bytes: quantity({ description: "Bytes received." }),
      duration: duration({ description: "Running time, without pauses and downtime." }),
    },
  },
);

export const politeness = object(
  { description: "Rate limits per host.", absent: "A delay of 1s, one request at a time." },
  {
    optional: {
      delay: duration({
        description:
          "Pause between two requests to a host. In a browser, it applies only to pages and to the data that controls request.",
      }),
      perHost: integer(
        { description: "Concurrent requests to a host. A page in a browser counts as one." },
        { minimum: 1, maximum: 16 },
      ),
    },
  },
);

export const hostLimits = object(
  {
    description: "Limits for each host. After `pages` is reached, only resources of pages are fetched from it.",
    absent: "None.",
  },
  {
    optional: {
      pages: integer({ description: "Pages fetched from a host." }, { minimum: 1, maximum: 100_000_000 }),
      bytes: quantity({ description: "Bytes received from a host." }),
    },
  },
);

export const excludedUrls = set(
  {
    description:
      "Regular expressions (RE2). Matching URLs are not fetched. The Accepted condition reports invalid expressions.",
    absent: "None.",
  },
  string({ description: "Regular expression, such as `[.]zip$`." }, { minLength: 1, maxLength: 512 }),
  { maxItems: 100 },
);

const selector = (description: string) => string({ description }, { minLength: 1, maxLength: 1024 });

const step = (id: string, field: string) =>
  object(
    {
      description: "One step.",
      cel: [
        cel({
          id,
          rule: "[has(self.click), has(self.type), has(self.wait)].exists_one(one, one) && has(self.type) == has(self.into)",
          message: `each item of ${field}[].do must have one action: set click, or type with into, or wait`,
        }),
      ],
    },
    {
      optional: {
        click: selector("CSS selector of an element to click."),
        type: string({ description: "Text to type, or option of a `select`." }, { maxLength: 1024 }),
        into: selector("CSS selector of the field that gets the text of `type`."),
        wait: selector("CSS selector of an element to wait for, 10 seconds at most."),
      },
    },
  );

/**
 * @param id - id of its rule
 * @param field - its path, for the message
 */
export const steps = (id: string, field: string) =>
  atomicList(
    {
      description: "Actions to perform in pages that the browser opens. Steps whose element is missing are skipped.",
      absent: "Only the default behaviour for all pages.",
    },
    object(
      { description: "Steps for some pages." },
      {
        required: {
          url: string({ description: "URL prefix of the pages." }, { minLength: 1, maxLength: 2048 }),
          do: atomicList({ description: "Steps, in order." }, step(id, field), { minItems: 1, maxItems: 50 }),
        },
      },
    ),
    { maxItems: 32 },
  );

const linkedPages = boolean({
  description: "Also capture the pages and documents one link outside the scope, regardless of `depth`.",
  absent: "false.",
});

/** The capture options of the node, under the same names. Crawls, `spec.crawl` and sites all have them. */
export const captureOptions = { depth, linkedPages };

export const interact = boolean({
  description:
    "With `browser`: try the search, menus, tabs and other controls of pages, to record what they load on first use.",
  absent: "true.",
});

export const encoding = string(
  {
    description: "Of lists of seeds that are not UTF-8 and have no byte order mark, such as `windows-1252`.",
    absent: "Such a list is refused.",
  },
  { minLength: 1, maxLength: 40 },
);

export const publish = boolean({
  description: "Stores what a login, a password or a secret header shows in a collection that is not Private.",
  absent: "In such a collection, the captures wait on trial, and a campaign does not run.",
});

export const readOnlyPosts = set(
  {
    description: "URLs at which a POST only reads, so that controls may send it. Never passed to other archives.",
    absent: "None.",
  },
  string(
    { description: "With a final `/`, also all below it." },
    { minLength: 1, maxLength: 512, pattern: "^https?://" },
  ),
  { maxItems: 32 },
);

export const ignoreRobots = set(
  {
    description: "Hosts whose robots.txt is not obeyed, such as those under legal deposit.",
    absent: "None.",
  },
  string(
    { description: "`example.org`, `*.example.org` for all subdomains, or `*` for all hosts." },
    { minLength: 1, maxLength: 260 },
  ),
  { maxItems: 1000 },
);

export const headers = map(
  {
    description:
      "Additional request headers, such as `Accept-Language`, for the registered domains of the seeds. Use `session` for logins.",
    absent: "None.",
  },
  string({ description: "Value." }, { pattern: "^[ -~]*$", maxLength: 4000 }),
  { maxProperties: 16 },
);

export const userAgent = string(
  {
    description:
      "User agent of the crawler. The name after `(compatible;`, or else its first word, selects the rules in robots.txt; `Mozilla` counts as `archive-node`.",
    absent: "`archive-node/1.0 (web archive)`; in a browser, appended to Chrome's.",
  },
  { pattern: "^[ -~]{1,500}$", maxLength: 500 },
);
