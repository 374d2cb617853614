/** The Crawl that `kubectl archive crawl` creates. Pure. */
import { API_VERSION, type ArchiveNodeSpec, type CrawlSpec } from "@archivestream/crds";
import { type KubeObject, UserError } from "./cluster.ts";

const TEXT = { type: "string" } as const;
export const CRAWL_OPTIONS = {
  archive: { ...TEXT, multiple: true },
  scope: TEXT,
  depth: TEXT,
  "linked-pages": { type: "boolean" },
  "max-pages": TEXT,
  browser: { type: "boolean" },
  session: TEXT,
  schedule: TEXT,
  "time-zone": TEXT,
} as const;

type TextOption = "scope" | "depth" | "max-pages" | "session" | "schedule" | "time-zone" | "collection" | "name";

export interface CrawlOptions extends Readonly<Partial<Record<TextOption, string | undefined>>> {
  readonly archive?: readonly string[] | undefined;
  readonly "linked-pages"?: boolean | undefined;
  readonly browser?: boolean | undefined;
}

const SCOPES = ["Page", "Prefix", "Host", "Domain"] as const;
/** The API server appends five characters, and a name may have 50. */
const NAME_PREFIX_CHARS = 40;

/**
 * @param archives - the ArchiveNodes of the namespace; undefined if the user may not list them
 * @throws {UserError}
 */
export function crawlManifest(urls: readonly string[], options: CrawlOptions, archives?: readonly KubeObject[]) {
  const seeds = [...new Set(urls.map(seedOf))];
  const { name, browser, session, schedule, "time-zone": timeZone } = options;
  const [depth, pages] = (["depth", "max-pages"] as const).map((option) => wholeNumber(option, options[option]));
  const spec: CrawlSpec = {
    ...destination(options, archives),
    seeds,
    scope: scopeOf(options.scope),
    ...(depth !== undefined && { depth }),
    ...(options["linked-pages"] === true && { linkedPages: true }),
    ...(pages !== undefined && { limits: { pages } }),
    ...(browser === true && { browser }),
    ...(session !== undefined && { session }),
    ...(schedule !== undefined && { schedule }),
    ...(timeZone !== undefined && { timeZone }),
  };
  const metadata = name === undefined ? { generateName: namePrefix(seeds[0] ?? "") } : { name };
  return { apiVersion: API_VERSION, kind: "Crawl", metadata, spec };
}

function seedOf(text: string): string {
  const url = /^[a-z][-+.a-z\d]*:\/\//i.test(text) ? text : `https://${text}`;
  if (!/^https?:/i.test(url) || !URL.canParse(url)) throw new UserError(`${text} is not an HTTP or HTTPS URL`);
  return new URL(url).href;
}

function scopeOf(text = "page"): (typeof SCOPES)[number] {
  const scope = SCOPES.find((one) => one.toLowerCase() === text.toLowerCase());
  if (scope === undefined) throw new UserError(`--scope ${text}: expected page, prefix, host or domain`);
  return scope;
}

function wholeNumber(option: string, text: string | undefined): number | undefined {
  if (text !== undefined && !/^\d{1,9}$/.test(text)) throw new UserError(`--${option} ${text}: expected a number`);
  return text === undefined ? undefined : Number(text);
}

function namePrefix(seed: string): string {
  const words = new URL(seed).hostname.slice(0, NAME_PREFIX_CHARS).match(/[a-z\d]+/g) ?? ["crawl"];
  return `${words.join("-")}-`;
}

const allowedCollections = (archive: KubeObject | undefined): readonly string[] =>
  (archive?.spec as ArchiveNodeSpec | undefined)?.allowInCrawls?.collections ?? [];

function destination(
  { archive: named, collection: chosen }: CrawlOptions,
  archives: readonly KubeObject[] | undefined,
): Pick<CrawlSpec, "nodes" | "nodeSelector" | "collection"> {
  const names = named ?? (archives && [onlyArchive(archives, chosen)]);
  const first = archives?.find(({ metadata }) => metadata.name === names?.[0]);
  const collection = chosen ?? allowedCollections(first)[0] ?? "default";
  if (names === undefined) return { nodeSelector: {}, collection };
  return { nodes: [...new Set(names)].map((name) => ({ name })), collection };
}

function onlyArchive(archives: readonly KubeObject[], collection: string | undefined): string {
  const [first, ...others] = archives
    .filter((one) => allowedCollections(one).some((name) => name === (collection ?? name)))
    .map(({ metadata }) => metadata.name);
  if (first === undefined) {
    throw new UserError(
      `no ArchiveNode of this namespace lists ${collection ?? "a collection"} in spec.allowInCrawls.collections; ask its administrator`,
    );
  }
  if (others.length > 0) throw new UserError(`choose with --archive: ${[first, ...others].join(", ")}`);
  return first;
}
