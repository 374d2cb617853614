/** The look-up of a page or resource: its own URL first, and then those that `url-rules.ts` allows in its place. */
import type { CaptureUse } from "../../archive/captures/capture-choice.ts";
import { surt } from "../../archive/captures/surt.ts";
import { withoutTracking } from "../../archive/captures/tracking-parameters.ts";
import type { ViewReader } from "../../archive/reader.ts";
import { allCaptures, type CaptureQuery, type CdxView, capturesOf } from "../../model/captures/listed-captures.ts";
import {
  bareUrl,
  bestEquivalent,
  differencesFrom,
  equivalentsAmong,
  plainUrl,
  type Recorded,
  rangeOfEquivalents,
  type UrlRange,
  withRules,
} from "./equivalent-urls.ts";
import { isStaticPage, type ListedResponse, timesOfSameFile, variesWithQuery } from "./static-pages.ts";

export interface WantedUrl {
  /** With the request body, as the index appends it. */
  readonly url: string;
  /** 1 to 14 digits. */
  readonly timestamp: string;
  readonly use: CaptureUse;
}

type LookupView = Pick<ViewReader, "cdx" | "nearest">;

/** A server that reads the query shows that in a few captures. */
const MAX_SAMPLES = "20";
/** Maximum number of captures of one path that are compared. */
const MAX_CANDIDATES = "1000";
/**
 * Maximum total length of the URLs that are compared, on the main thread. An archived URL may have a million characters.
 */
const MAX_TOTAL_CHARS = 2_000_000;

/**
 * The URLs to try, best first. Nothing is read before the second one is asked for.
 *
 * @param view - applies the access rules of the wanted URL to other URLs. So must the view in which they are opened
 */
export async function* urlsToTry(
  view: LookupView,
  wanted: WantedUrl,
  signal: AbortSignal,
): AsyncGenerator<string, void> {
  yield wanted.url;
  const tried = new Set([wanted.url]);
  for await (const url of substitutes(view, wanted, signal)) {
    if (url === undefined || tried.has(url)) continue;
    tried.add(url);
    yield url;
  }
}

async function* substitutes(
  view: LookupView,
  wanted: WantedUrl,
  signal: AbortSignal,
): AsyncGenerator<string | undefined, void> {
  const ruled = withRules(wanted.url, wanted.use);
  if (ruled.rules.length === 0) return;
  // This is the link that was shared, so it must lead to the same capture as before.
  yield withoutTracking(wanted.url);
  const range = rangeOfEquivalents(ruled);
  if (range !== undefined) {
    const best = bestEquivalent(
      ruled,
      await equivalentsAmong(ruled, capturesIn(view, range, signal)),
      wanted.timestamp,
    );
    // The range lacks the capture without a query, which is better than one for another size or host.
    if (best !== undefined && differencesFrom(ruled, best).isReported)
      yield plainUrl({ ...ruled, rules: ruled.rules.filter(({ isReported }) => !isReported) });
    yield best;
  }
  const plain = plainUrl(ruled);
  yield plain;
  const bare = bareUrl(ruled);
  if (bare === undefined || bare.url === plain) return;
  if (!bare.rule.needsStaticPage || (await hasStaticPage(view, bare.url, wanted, signal))) yield bare.url;
}

async function hasStaticPage(view: LookupView, url: string, wanted: WantedUrl, signal: AbortSignal): Promise<boolean> {
  await using file = await view.nearest(wanted.timestamp, url, signal, "page");
  return file !== undefined && isStaticPage(file, wanted.url) && !(await readsQuery(view, file, signal));
}

/** Compares a page with the captures of its path that have a query. */
async function readsQuery(view: CdxView, page: Recorded, signal: AbortSignal): Promise<boolean> {
  const { url, timestamp } = page;
  const list = async (query: Omit<CaptureQuery, "fields">) => {
    const fields = { fields: "urlkey,digest", limit: MAX_SAMPLES };
    return (await allCaptures(view, { ...query, ...fields }, signal)) as unknown as readonly ListedResponse[];
  };
  const [plain, others] = await Promise.all([
    list({ url, matchType: "exact", from: timestamp, to: timestamp }),
    list({ url: `${url}?*`, ...timesOfSameFile(timestamp) }),
  ]);
  return variesWithQuery(plain, others);
}

/** The captures of a range, as far as they may be compared. */
async function* capturesIn(
  view: CdxView,
  { prefix, keyPart, hasBody }: UrlRange,
  signal: AbortSignal,
): AsyncGenerator<Recorded, void> {
  const listed = {
    // An image without a file name has a slash before its query, but its key has none.
    url: `${prefix.replace(/\/$/, "")}*`,
    // Only the key has the request body. But it has lost the case of values, and the escaping of `&` in them.
    fields: `${hasBody ? "urlkey" : "url,method"},timestamp,status`,
    limit: MAX_CANDIDATES,
    ...(keyPart && { filter: `urlkey:${keyPart}` }),
  };
  let characters = 0;
  for await (const part of capturesOf(view, listed, signal)) {
    for (const { urlkey, url, method = "GET", timestamp, status } of part) {
      const recorded = urlkey ?? url;
      characters += recorded.length + prefix.length;
      if (characters > MAX_TOTAL_CHARS) return;
      if (method === "GET") yield { url: spelledWith(prefix, recorded), timestamp, isError: Number(status) >= 400 };
    }
  }
}

/** A recorded URL or key, beginning with the prefix under which it was listed. */
function spelledWith(prefix: string, recorded: string): string {
  const [, path = "", query = ""] = /^([^?#]*)([^#]*)/.exec(recorded) ?? [];
  return prefix.endsWith("?") ? prefix + query.slice(1) : prefix + surt(path).slice(surt(prefix).length) + query;
}
