/**
 * Reads the file list of a WASAPI service, such as Archive-It: <https://github.com/WASAPI-Community/data-transfer-apis>.
 * Only the fields that are needed are read, because services differ in the others.
 */
import type { Downloads } from "../../../archive/locations/download.ts";
import { SourceError } from "../../../archive/locations/errors.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { isArchiveFile } from "./source-file.ts";

export type WasapiConfig = Extract<SourceConfig["from"], { readonly wasapi: string }>;

/** Limit for one page of the list. */
const MAX_PAGE_BYTES = 32 * 1024 ** 2;
/** A service whose pages form a cycle must not keep the node busy. */
const MAX_PAGES = 100_000;
/** The parameters of Archive-It that select files. */
const FILTER = /^(?:collection|crawl|file)/;

export interface ListedFile {
  readonly filename: string;
  readonly size?: unknown;
  readonly checksums?: Readonly<Record<string, unknown>> | null;
  /** The form of the general specification: `sha1:HEX`. */
  readonly checksum?: unknown;
  readonly locations?: unknown;
  readonly collection?: unknown;
}

/** The archive files among the listed ones. @throws {SourceError} {PeerError} */
export async function* listedFiles(
  { wasapi, sourceCollection, credentials }: WasapiConfig,
  downloads: Downloads,
  signal: AbortSignal,
): AsyncGenerator<ListedFile, void> {
  const first = new URL(wasapi);
  if (sourceCollection !== undefined) first.searchParams.set("collection", sourceCollection);
  let isEmpty = true;
  let next: string | undefined = first.href;
  for (let pages = 0; next !== undefined; pages += 1) {
    if (pages === MAX_PAGES) throw new SourceError("BAD_LIST", { url: wasapi, reason: "its pages do not end" });
    const page: Page = await readPage(next, downloads, signal);
    isEmpty &&= page.files.length === 0;
    yield* page.files.filter(isListedArchive);
    next = page.next && new URL(page.next, next).href;
  }
  // Archive-It answers a request without a valid login with an empty list.
  if (isEmpty && (credentials === undefined || !(await hasOtherFiles(first, downloads, signal))))
    throw new SourceError("EMPTY_LIST", { url: wasapi, hasCredentials: credentials !== undefined });
}

function isListedArchive(file: unknown): file is ListedFile {
  const { filename } = (file ?? {}) as { readonly filename?: unknown };
  return typeof filename === "string" && isArchiveFile(filename);
}

async function hasOtherFiles(filtered: URL, downloads: Downloads, signal: AbortSignal): Promise<boolean> {
  const all = new URL(filtered);
  for (const name of filtered.searchParams.keys()) if (FILTER.test(name)) all.searchParams.delete(name);
  return all.href !== filtered.href && (await readPage(all.href, downloads, signal)).files.length > 0;
}

interface Page {
  readonly files: readonly unknown[];
  readonly next: string | undefined;
}

async function readPage(url: string, downloads: Downloads, signal: AbortSignal): Promise<Page> {
  const { body } = await downloads.request("GET", url, signal);
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of body as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_PAGE_BYTES) throw new SourceError("BAD_LIST", { url, reason: `more than ${MAX_PAGE_BYTES} bytes` });
    chunks.push(chunk);
  }
  const list = parsed(Buffer.concat(chunks).toString());
  if (list === undefined || !Array.isArray(list.files)) {
    throw new SourceError("BAD_LIST", { url, reason: "expected JSON with the field files" });
  }
  return {
    files: list.files as readonly unknown[],
    next: typeof list.next === "string" && list.next !== "" ? list.next : undefined,
  };
}

function parsed(text: string): { readonly files?: unknown; readonly next?: unknown } | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}
