/** Validates what the configuration schema cannot express about sources and crawls: names, collections and URLs. */
import type { CrawlConfig, NodeConfig, SourceConfig } from "./config-schema.ts";

interface FieldProblem {
  readonly path: string;
  readonly problem: string;
}

/** Returns the JSON pointer and problem of the first invalid source or crawl. */
export function targetCollectionProblem({
  sources = [],
  crawls = [],
  collections,
}: Pick<NodeConfig, "sources" | "crawls" | "collections">): FieldProblem | undefined {
  const known = collections.map(({ name }) => name);
  for (const [member, entries] of Object.entries({ sources, crawls })) {
    const names = entries.map(({ name }) => name);
    for (const [index, entry] of entries.entries()) {
      // Entries with the same name would share a state folder and overwrite each other's state.
      const isRepeated = names.indexOf(entry.name) !== index;
      const found = isRepeated
        ? { path: "name", problem: `"${entry.name}" is listed twice` }
        : entryProblem(entry, known);
      if (found !== undefined) return { path: `/${member}/${index}/${found.path}`, problem: found.problem };
    }
  }
  return undefined;
}

/** The returned path is relative to the entry. */
function entryProblem(entry: CrawlConfig | SourceConfig, collections: readonly string[]): FieldProblem | undefined {
  const { collection } = entry;
  if (!collections.includes(collection)) {
    return {
      path: "collection",
      problem: `there is no collection "${collection}", only ${collections.join(", ")}`,
    };
  }
  const found = "seeds" in entry ? (seedsProblem(entry) ?? headersProblem(entry)) : undefined;
  if (found !== undefined) return found;
  const [at, urls] = urlsOf(entry);
  const isList = at === "seeds" || at === "from/urls";
  const unusable = urls.findIndex(
    (url) => !isWebAddress(isList && STARTS_WITH_HOST.test(url) ? `https://${url}` : url),
  );
  // The URL is not quoted because it may contain a password.
  return unusable === -1
    ? undefined
    : { path: `${at}/${unusable}`, problem: "use an http or https URL without a password" };
}

/** Headers that describe the connection or the request itself, or that are managed per site. */
const OWN_HEADERS =
  /^(?:host|cookie|connection|keep-alive|te|trailer|transfer-encoding|upgrade|expect|range|content-.*|accept-encoding|if-.*|user-agent|proxy-.*)$/i;

function headersProblem({ headers = {} }: CrawlConfig): FieldProblem | undefined {
  const own = Object.keys(headers).find((name) => OWN_HEADERS.test(name));
  if (own !== undefined) return { path: `headers/${own}`, problem: "the crawler sets this header itself" };
  const isValid = Object.keys(headers).every((name) => /^[A-Za-z0-9-]{1,64}$/.test(name));
  return isValid ? undefined : { path: "headers", problem: "a header name has only letters, digits and hyphens" };
}

/** Nodes that share a crawl send each other its whole list of sites. */
const MAX_SHARED_SEEDS = 1_000;

function seedsProblem({ seeds, seedsFile, share }: CrawlConfig): FieldProblem | undefined {
  if (seeds.length === 0 && seedsFile === undefined) {
    return { path: "seeds", problem: "specify a seed URL or `seedsFile`" };
  }
  const isTooLong = share !== undefined && (seeds.length > MAX_SHARED_SEEDS || seedsFile !== undefined);
  const problem = `a shared crawl has at most ${MAX_SHARED_SEEDS} seeds, and no \`seedsFile\``;
  return isTooLong ? { path: "seeds", problem } : undefined;
}

/**
 * Finds the first crawl pattern that RE2 would reject, as far as that can be determined without RE2. The operator does
 * not compile user patterns, because a short one can take half a second. Nodes compile them, and skip crawls with
 * invalid patterns.
 */
export function crawlPatternProblem({ crawls = [] }: Pick<NodeConfig, "crawls">): FieldProblem | undefined {
  for (const [place, { exclude = [] }] of crawls.entries()) {
    const index = exclude.findIndex((pattern) => isUnsupportedByRe2(pattern) || !isExpression(pattern));
    if (index !== -1)
      return { path: `/crawls/${place}/exclude/${index}`, problem: "use a regular expression in RE2 syntax" };
  }
  return undefined;
}

/** Literal text: between `\Q` and `\E`, and escaped punctuation. */
const QUOTED = /\\(?:Q.*?(?:\\E|$)|[^A-Za-z0-9])/gs;
/** Lookaround, backreferences and unknown escape sequences. */
const UNSUPPORTED_BY_RE2 = /\(\?<?[=!]|\\[1-9]|\\[^\dabABCdDEfnpPrsStvwWxz]/;
const MAX_REPEATS = 1_000;

function isUnsupportedByRe2(pattern: string): boolean {
  const unquoted = pattern.replace(QUOTED, "_");
  const repeats = [...unquoted.matchAll(/\{(\d+)(?:,(\d*))?\}/g)];
  const isTooLong = repeats.some(([, min, max = ""]) => Math.max(Number(min), Number(max)) > MAX_REPEATS);
  return isTooLong || UNSUPPORTED_BY_RE2.test(unquoted);
}

function isExpression(pattern: string): boolean {
  try {
    // JavaScript has a different syntax for leading flags and named groups.
    return new RegExp(pattern.replace(/^\(\?[imsU]+\)/, "").replaceAll("(?P<", "(?<")).source !== "";
  } catch {
    return false;
  }
}

/** Returns the path of the field that holds the URLs, and the URLs. */
function urlsOf(entry: CrawlConfig | SourceConfig): readonly [string, readonly string[]] {
  if ("seeds" in entry) return ["seeds", entry.seeds];
  if ("urls" in entry.from) return ["from/urls", entry.from.urls];
  if ("s3" in entry.from) return ["from/s3", [entry.from.s3]];
  return ["from/wasapi", "wasapi" in entry.from ? [entry.from.wasapi] : []];
}

/** Lists of URLs may omit the scheme. */
const STARTS_WITH_HOST = /^(?:[^\s:/@.]+(?:\.[^\s:/@.]+)+|localhost)(?::\d+)?(?:[/?]|$)/;

function isWebAddress(text: string): boolean {
  const url = URL.parse(text);
  return url !== null && /^https?:$/.test(url.protocol) && url.username === "" && url.password === "";
}
