/** Chooses the URLs and the page to compare from the index of a collection. Pure. */

export interface IndexEntry {
  readonly url: string;
  readonly timestamp: string;
  readonly mime?: string;
  readonly status?: string;
  readonly method?: string;
  readonly filename: string;
  readonly offset: string;
}

const SAMPLE_SIZE = 100;

/** The responses to GET requests in a CDXJ index, in the order of the files. */
export function parseIndex(cdxj: string): readonly IndexEntry[] {
  return [...cdxj.matchAll(/^\S+ (\d+) (\{.*)$/gm)]
    .map(([, timestamp = "", fields = ""]) => ({ ...(JSON.parse(fields) as IndexEntry), timestamp }))
    .filter(({ url, method = "GET" }) => /^https?:/.test(url) && method === "GET")
    .toSorted((a, b) => a.filename.localeCompare(b.filename) || Number(a.offset) - Number(b.offset));
}

/** Takes from each combination of status and type in turn, so that rare ones are included. */
export function sampleOf(index: readonly IndexEntry[]): readonly IndexEntry[] {
  const distinct = new Map(index.map((entry) => [`${entry.timestamp} ${entry.url}`, entry]));
  return [...Map.groupBy(distinct.values(), ({ status, mime }) => `${status} ${mime}`).values()]
    .flatMap((group) => group.map((entry, turn) => ({ entry, turn })))
    .toSorted((a, b) => a.turn - b.turn)
    .slice(0, SAMPLE_SIZE)
    .map(({ entry }) => entry);
}

/** @param named - the URL that the manifest gives */
export function firstPage(index: readonly IndexEntry[], named: string | undefined): IndexEntry | undefined {
  const pages = index.filter(
    ({ status, mime, url }) => status === "200" && mime === "text/html" && !url.endsWith("/robots.txt"),
  );
  return named === undefined ? pages[0] : pages.find(({ url }) => url === named);
}
