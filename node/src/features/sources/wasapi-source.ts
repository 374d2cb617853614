/**
 * Files that a WASAPI service lists, such as Archive-It: <https://github.com/WASAPI-Community/data-transfer-apis>. Only
 * the fields that are needed are read, because services differ in the others.
 */

import { join } from "node:path";
import type { Downloads } from "../../archive/locations/download.ts";
import { SourceError } from "../../archive/locations/errors.ts";
import { isInRecycleBin, isUrlInRecycleBin } from "../../archive/locations/ignored-paths.ts";
import type { SourceConfig } from "../../contract/settings/sources.ts";
import { readSavedFile } from "../../platform/files/saved-file.ts";
import { checkCredentialsHost } from "./credentials.ts";
import { type FileSource, isArchiveFile, type SourceFile } from "./source-file.ts";

export type WasapiConfig = Extract<SourceConfig["from"], { readonly wasapi: string }>;

/** Limit for one page of the list. */
const MAX_PAGE_BYTES = 32 * 1024 ** 2;
/** A service whose pages form a cycle must not keep the node busy. */
const MAX_PAGES = 100_000;

interface Listed {
  readonly filename?: unknown;
  readonly size?: unknown;
  readonly checksums?: { readonly sha1?: unknown; readonly md5?: unknown; readonly sha256?: unknown };
  readonly locations?: unknown;
}

export function wasapiSource({ wasapi, sourceCollection }: WasapiConfig, downloads: Downloads): FileSource {
  return {
    async *list(signal) {
      const first = new URL(wasapi);
      if (sourceCollection !== undefined) first.searchParams.set("collection", sourceCollection);
      let next: string | undefined = first.href;
      for (let page = 0; next !== undefined && page < MAX_PAGES; page += 1) {
        const response: Page = await readPage(next, downloads, signal);
        for (const file of response.files) yield* sourceFileOf(file, downloads);
        next = response.next === undefined ? undefined : new URL(response.next, next).href;
      }
    },
  };
}

/**
 * The value of the `Authorization` header, from a mounted Secret with `username` and `password`, or `token`.
 *
 * @throws {SourceError} NOT_FOR_HOST
 */
export async function wasapiAuthorization({ wasapi }: WasapiConfig, folder: string): Promise<string> {
  const read = async (name: string) => (await readSavedFile(join(folder, name))).trim();
  await checkCredentialsHost(folder, new URL(wasapi));
  const token = await read("token").catch(() => undefined);
  if (token !== undefined) return `Token ${token}`;
  return `Basic ${Buffer.from(`${await read("username")}:${await read("password")}`).toString("base64")}`;
}

interface Page {
  readonly files: readonly Listed[];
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
  return { files: list.files as readonly Listed[], next: typeof list.next === "string" ? list.next : undefined };
}

function parsed(text: string): { readonly files?: unknown; readonly next?: unknown } | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}

function* sourceFileOf({ filename, size, checksums, locations }: Listed, downloads: Downloads): Iterable<SourceFile> {
  const location: unknown = Array.isArray(locations) ? locations[0] : undefined;
  if (typeof filename !== "string" || typeof location !== "string" || !isArchiveFile(filename)) return;
  const digest = [checksums?.sha256, checksums?.sha1, checksums?.md5].find((one) => typeof one === "string") ?? "";
  const sha256 = typeof checksums?.sha256 === "string" ? checksums.sha256.toLowerCase() : undefined;
  yield {
    key: `${filename} ${String(size)} ${String(digest)}`,
    filename,
    sizeBytes: Number.isSafeInteger(size) ? Number(size) : undefined,
    sha256,
    recycledAt: isInRecycleBin(filename) || isUrlInRecycleBin(location) ? filename : undefined,
    // The digest identifies the file, so resuming needs no other validator.
    open: (from, signal) => downloads.open(location, { from: digest === "" ? 0 : from }, signal),
  };
}
