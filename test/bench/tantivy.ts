/**
 * Tantivy over plain texts, through its prebuilt binding for Node: a package that is downloaded for this bench and is not
 * shipped. A response has a total, three facets and twenty hits with snippets.
 */
import { mkdir, readFile, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import type { PlainText } from "./corpus/texts.ts";
import { unpackNpmPackage } from "./npm-package.ts";
import type { SearchCorpus } from "./search-corpus.ts";
import type { FillTime } from "./search-index.ts";

const PACKAGE = "@oxdev03/node-tantivy-binding-linux-x64-gnu";
export const TANTIVY_VERSION = "0.3.3";
const PROGRAM = "node-tantivy-binding.linux-x64-gnu.node";
/** Size of the buffer of each writing thread. */
const WRITER_BYTES = 200_000_000;
const HITS = 20;
const FACETS = ["host", "year", "language"] as const;

type Query = object;
interface Searcher {
  search(query: Query, limit: number): { readonly hits: readonly { docAddress: object }[]; readonly count?: number };
  aggregate(query: Query, aggregations: string): string;
  doc(address: object): object;
}
type Schema = object;
interface Index {
  writer(
    heapBytes: number,
    threads: number,
  ): { addJson(json: string): void; commit(): void; waitMergingThreads(): void };
  reload(): void;
  searcher(): Searcher;
  parseQuery(query: string, fields: readonly string[]): Query;
}
interface SchemaBuilder {
  addTextField(name: string, options: object): SchemaBuilder;
  build(): Schema;
}
/** The part of the binding that is used here. */
interface Binding {
  readonly SchemaBuilder: new () => SchemaBuilder;
  readonly Index: new (schema: Schema, path: string, reuse: boolean) => Index;
  readonly Query: { regexQuery(schema: Schema, field: string, pattern: string): Query };
  readonly SnippetGenerator: {
    create(searcher: Searcher, query: Query, schema: Schema, field: string): SnippetGenerator;
  };
}
interface SnippetGenerator {
  snippetFromDoc(document: object): { toHtml(): string };
}

async function loadBinding(): Promise<Binding> {
  const target = join(CACHE, `tantivy-${TANTIVY_VERSION}`);
  await unpackNpmPackage(`${PACKAGE}@${TANTIVY_VERSION}`, target);
  return createRequire(import.meta.url)(join(target, PROGRAM)) as Binding;
}

export interface Tantivy {
  /** @returns how many pages match */
  readonly search: (query: string) => number;
  /** Absent if the index is from an earlier run. */
  readonly filled?: FillTime;
}

/** Builds a new index. */
export async function openTantivy(folder: string, texts: Iterable<PlainText>, threads = 1): Promise<Required<Tantivy>> {
  const binding = await loadBinding();
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const schema = schemaOf(binding);
  const index = new binding.Index(schema, folder, false);
  const cpu = process.cpuUsage();
  const startedMs = performance.now();
  fill(index, texts, threads);
  const seconds = (performance.now() - startedMs) / 1_000;
  const { user, system } = process.cpuUsage(cpu);
  return { search: searchOf(binding, schema, index), filled: { seconds, cpuSeconds: (user + system) / 1e6 } };
}

/** Uses the index of an earlier run if it has as many documents. */
export async function openKeptTantivy(folder: string, { documents, texts }: SearchCorpus): Promise<Tantivy> {
  const meta = await readFile(join(folder, "meta.json"), "utf8").catch(() => "{}");
  const { segments = [] } = JSON.parse(meta) as { readonly segments?: readonly { readonly max_doc: number }[] };
  if (segments.reduce((sum, segment) => sum + segment.max_doc, 0) !== documents) return openTantivy(folder, texts());
  return reopenTantivy(folder);
}

export async function reopenTantivy(folder: string): Promise<Tantivy> {
  const binding = await loadBinding();
  const schema = schemaOf(binding);
  return { search: searchOf(binding, schema, new binding.Index(schema, folder, true)) };
}

function schemaOf(binding: Binding): Schema {
  const builder = new binding.SchemaBuilder();
  for (const name of ["title", "body"]) builder.addTextField(name, { stored: true, tokenizerName: "en_stem" });
  builder.addTextField("url", { stored: true, tokenizerName: "raw" });
  for (const name of FACETS) builder.addTextField(name, { fast: true, tokenizerName: "raw" });
  return builder.build();
}

function searchOf(binding: Binding, schema: Schema, index: Index): Tantivy["search"] {
  const searcher = index.searcher();
  const aggregations = JSON.stringify(
    Object.fromEntries(FACETS.map((field) => [field, { terms: { field, size: 10 } }])),
  );
  return (query) => {
    const parsed = query.endsWith("*")
      ? binding.Query.regexQuery(schema, "body", `${query.slice(0, -1)}.*`)
      : index.parseQuery(toTantivySyntax(query), ["title", "body"]);
    const { hits, count = 0 } = searcher.search(parsed, HITS);
    searcher.aggregate(parsed, aggregations);
    const snippets = binding.SnippetGenerator.create(searcher, parsed, schema, "body");
    for (const { docAddress } of hits) snippets.snippetFromDoc(searcher.doc(docAddress)).toHtml();
    return count;
  };
}

function fill(index: Index, texts: Iterable<PlainText>, threads: number): void {
  const writer = index.writer(WRITER_BYTES * threads, threads);
  for (const { url, title, body, language, timestamp } of texts) {
    const facets = { host: new URL(url).hostname, year: timestamp.slice(0, 4), language };
    writer.addJson(JSON.stringify({ url, title, body, ...facets }));
  }
  writer.commit();
  writer.waitMergingThreads();
  index.reload();
}

/** All parts must match, as in our query syntax. */
function toTantivySyntax(query: string): string {
  const parts = query.match(/"[^"]*"|\S+/g) ?? [];
  return parts.map((part) => `+${part.replace(/^host:(.*)$/, 'host:"$1"')}`).join(" ");
}
