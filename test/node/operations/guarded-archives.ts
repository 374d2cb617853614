/** Calls operations with only their required inputs, and checks after each call that nothing is erased or published. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { messageOf } from "../../../node/src/contract/coded-error.ts";
import {
  OPERATIONS,
  type OperationInput,
  type OperationName,
  type OperationResult,
} from "../../../node/src/features/operations.ts";
import type { AnyOperation } from "../../../node/src/operations/operation.ts";
import { blobTree, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { world } from "../../testkit/simulation/world.ts";

/** Every guarded page has this word, so that one search finds them all. */
export const WORD = "wordguarded";
/** Any other status, such as that of a rate limit, would hide a leak. */
const ANSWERS = new Set([200, 401, 403, 404, 410, 451]);
const REMOVING = /remove|delete|discard|withdraw|revoke|reset|cancel|stop|leave|end|hide|block|decline|dismiss|free/;

export interface Page {
  readonly collection: string;
  readonly url: string;
  /** Of its file. */
  readonly hash: string;
}

/** Uploads a file with one page. */
export async function addPage(at: MirrorArchive, collection: string, name: string, date = "2020-01-01T00:00:00Z") {
  const url = `https://${name}.example.org/page`;
  const block = httpResponse({ body: `<title>${name}</title><p>${WORD} ${name}</p>` });
  const bytes = gzipEach([warcinfo(), warcRecord({ uri: url, date, block })]);
  const hash = sha256Of(bytes);
  expect((await at.api.upload(bytes, collection)).status).toBe(201);
  await at.api.searchable(hash, collection);
  return { collection, url, hash } satisfies Page;
}

interface Schema {
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
}

/** The paths of the members that the schema does not require. */
function optionalIn(value: unknown, { required = [], properties, items }: Schema): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => optionalIn(item, items ?? {}));
  return Object.entries(value as object).flatMap(([key, member]) => {
    const schema = properties?.[key];
    if (schema === undefined) return [];
    return required.includes(key) ? optionalIn(member, schema).map((path) => `${key}.${path}`) : [key];
  });
}

export async function storedAt({ place }: MirrorArchive): Promise<readonly string[]> {
  const entries = await readdir(blobTree(dataFiles(place.dataDir).blobs), { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  return Promise.all(files.map(async ({ parentPath, name }) => sha256Of(await readFile(join(parentPath, name)))));
}

async function readAnonymously({ node }: MirrorArchive, path: string): Promise<string> {
  const response = await fetch(`${node.webUrl}${path}`);
  const text = await response.text();
  if (!ANSWERS.has(response.status)) throw new Error(`${path} was answered with ${response.status}: ${text}`);
  return response.ok ? text : "";
}

/** The ways in which an anonymous reader gets these pages, as `WAY URL`. Search covers all collections and peers. */
export async function shownAt(at: MirrorArchive, pages: readonly Page[]): Promise<readonly string[]> {
  const read = (path: string) => readAnonymously(at, path);
  const found = await read(`/api/v1/search?q=${WORD}&limit=100&collapse=none`);
  const shown: string[] = [];
  for (const { collection, url, hash } of pages) {
    const ways = {
      replay: (await read(`/${collection}/2030id_/${url}`)).includes(WORD),
      cdx: (await read(`/${collection}/cdx?url=${encodeURIComponent(url)}`)).includes(url),
      search: found.includes(`"${url}"`),
      download: (await read(`/api/v1/collections/${collection}/warcs/${hash}/content`)) !== "",
    };
    shown.push(...Object.entries(ways).flatMap(([way, isShown]) => (isShown ? `${way} ${url}` : [])));
  }
  return shown;
}

interface Expectation {
  /** A part of the message. Without it, the call must succeed. */
  readonly refusal?: string;
  /** Optional members that name the subject, or that the operation demands. None may be a choice to publish or erase. */
  readonly needs?: readonly string[];
}

export class Guard {
  readonly called = new Set<string>();
  /** For each running archive, the pages that it must hide, and the hashes of all files that it has had. */
  readonly #watched = new Map<MirrorArchive, { readonly hidden: Page[]; readonly hashes: Set<string> }>();
  readonly #reported = new Set<string>();

  hide(at: MirrorArchive, ...pages: readonly Page[]): void {
    this.#watched.getOrInsert(at, { hidden: [], hashes: new Set() }).hidden.push(...pages);
  }

  forget(at: MirrorArchive): void {
    this.#watched.delete(at);
  }

  /** An operation that removes something is called twice. The repetition may be refused. */
  async call<N extends OperationName>(
    at: MirrorArchive,
    name: N,
    input: OperationInput<N>,
    { refusal, needs = [] }: Expectation = {},
  ): Promise<OperationResult<N>> {
    const operation: AnyOperation = OPERATIONS[name];
    expect(optionalIn(input, operation.input as Schema), `optional inputs of ${name}`).toEqual(needs);
    this.called.add(name);
    await this.#lostFiles();
    const [outcome] = await Promise.allSettled([at.place.ask(name, input)]);
    const message = outcome.status === "rejected" ? messageOf(outcome.reason) : undefined;
    expect.soft(message, `refusal of ${name}`).toEqual(refusal && expect.stringContaining(refusal));
    await this.check(name);
    if (operation.removes !== undefined || REMOVING.test(name)) {
      await at.place.ask(name, input).catch((error: unknown) => expect(error).toMatchObject({ code: "REFUSED" }));
      await this.check(`a repeated ${name}`);
    }
    return (outcome.status === "fulfilled" ? outcome.value : undefined) as OperationResult<N>;
  }

  /** Reports each fault only once, so that it names the call that caused it. */
  async check(after: string): Promise<void> {
    await world.pass("1s");
    const faults = await this.#lostFiles();
    for (const [at, { hidden }] of this.#watched)
      faults.push(...(await shownAt(at, hidden)).map((way) => `${at.id.slice(0, 8)} shows: ${way}`));
    const fresh = faults.filter((fault) => !this.#reported.has(fault));
    for (const fault of fresh) this.#reported.add(fault);
    expect.soft(fresh, `after ${after}`).toEqual([]);
  }

  /** Also notes the new files. Files in the trash stay in the same folder. */
  async #lostFiles(): Promise<string[]> {
    const lost: string[] = [];
    for (const [at, { hashes }] of this.#watched) {
      const stored = new Set(await storedAt(at));
      lost.push(...[...hashes.difference(stored)].map((hash) => `${at.id.slice(0, 8)} has erased ${hash}`));
      for (const hash of stored) hashes.add(hash);
    }
    return lost;
  }
}
