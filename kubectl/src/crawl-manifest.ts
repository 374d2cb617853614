/** The Crawl that `kubectl archive crawl` creates. Pure. */
import { API_VERSION, type ArchiveNodeSpec, type CrawlSpec } from "@archivestream/crds";
import { CRAWL_FIELDS, type CrawlFields, crawlOptionOf, withCrawlFields } from "@archivestream/node/contract";
import { type KubeObject, UserError } from "./cluster.ts";
import { amountsOf } from "./crawl-amounts.ts";

const SHAPES = {
  flag: { type: "boolean" },
  value: { type: "string" },
  list: { type: "string", multiple: true },
} as const;

export const CRAWL_OPTIONS = {
  archive: SHAPES.list,
  ...Object.fromEntries(CRAWL_FIELDS.map(crawlOptionOf).map(({ name, shape }) => [name, SHAPES[shape]])),
} as const;

export interface CrawlOptions extends Readonly<Record<string, CrawlFields[keyof CrawlFields]>> {
  readonly archive?: readonly string[] | undefined;
  readonly collection?: string | undefined;
  readonly name?: string | undefined;
}

/** The API server appends five characters, and a name may have 50. */
const NAME_PREFIX_CHARS = 40;

/**
 * @param archives - the ArchiveNodes of the namespace; undefined if the user may not list them
 * @throws {UserError}
 */
export function crawlManifest(urls: readonly string[], options: CrawlOptions, archives?: readonly KubeObject[]) {
  const seeds = [...new Set(urls.map(seedOf))];
  const { name } = options;
  const { limits, hostLimits, delayMs, perHost, networks, ...others } = readOptions(options, seeds);
  if (networks !== undefined) {
    throw new UserError(
      "--private-networks: a Crawl reaches the networks in spec.allowInCrawls.networks of its ArchiveNode",
    );
  }
  const spec = {
    ...destination(options, archives),
    seeds,
    ...others,
    ...amountsOf({ limits, hostLimits, delayMs, perHost }),
  };
  const metadata = name === undefined ? { generateName: namePrefix(seeds[0] ?? "") } : { name };
  return { apiVersion: API_VERSION, kind: "Crawl", metadata, spec };
}

function seedOf(text: string): string {
  const url = /^[a-z][-+.a-z\d]*:\/\//i.test(text) ? text : `https://${text}`;
  if (!/^https?:/i.test(url) || !URL.canParse(url)) throw new UserError(`${text} is not an HTTP or HTTPS URL`);
  return new URL(url).href;
}

function readOptions(options: CrawlOptions, seeds: readonly string[]) {
  const fields = Object.fromEntries(CRAWL_FIELDS.map((field) => [field, options[crawlOptionOf(field).name]]));
  const empty = CRAWL_FIELDS.find((field) => fields[field] === "");
  if (empty !== undefined) throw new UserError(`--${crawlOptionOf(empty).name}: expected a value`);
  const read = withCrawlFields(
    { scope: "Page" },
    fields,
    seeds.map((url) => ({ url })),
  );
  if (!("problem" in read)) return read;
  const typed = fields[read.field];
  throw new UserError(
    `--${crawlOptionOf(read.field).name}${typeof typed === "string" ? ` ${typed}` : ""}: ${read.problem}`,
  );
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
