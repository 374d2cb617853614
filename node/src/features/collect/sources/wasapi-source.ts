/** The files of a WASAPI service as a source. */

import { join } from "node:path";
import { Downloads } from "../../../archive/locations/download.ts";
import { isInRecycleBin, isUrlInRecycleBin } from "../../../archive/locations/ignored-paths.ts";
import { type Allowance, allowsSite } from "../../../contract/settings/allowances.ts";
import { readSavedFile } from "../../../platform/files/saved-file.ts";
import { checkCredentialsHost } from "./credentials.ts";
import type { FileSource, SkippedEntry, SourceFile } from "./source-file.ts";
import { type ListedFile, listedFiles, type WasapiConfig } from "./wasapi-list.ts";

const MAX_LOCATIONS = 8;
/** The strongest first. */
const ALGORITHMS = ["sha256", "sha1", "md5"];

export function wasapiSource(from: WasapiConfig, downloads: Downloads): FileSource {
  return {
    async *list(signal) {
      for await (const file of listedFiles(from, downloads, signal)) yield sourceFileOf(file, downloads);
    },
  };
}

/** @param allowance - restricts a source of users; `undefined` for a configured one */
export function wasapiDownloads(from: WasapiConfig, allowance: Allowance | undefined): Downloads {
  const { wasapi, credentials } = from;
  return new Downloads([wasapi], {
    isNamed: allowance && ((site) => allowsSite(allowance, site)),
    authorization: credentials === undefined ? undefined : () => wasapiAuthorization(from, credentials),
  });
}

/**
 * The value of the `Authorization` header, from a mounted Secret with `username` and `password`, or `token`.
 *
 * @throws {SourceError} NOT_FOR_HOST
 */
async function wasapiAuthorization({ wasapi }: WasapiConfig, folder: string): Promise<string> {
  const read = async (name: string) => (await readSavedFile(join(folder, name))).trim();
  await checkCredentialsHost(folder, new URL(wasapi));
  const token = await read("token").catch(() => undefined);
  if (token !== undefined) return `Token ${token}`;
  return `Basic ${Buffer.from(`${await read("username")}:${await read("password")}`).toString("base64")}`;
}

function sourceFileOf(file: ListedFile, downloads: Downloads): SourceFile | SkippedEntry {
  const { filename, size, locations } = file;
  const isWebUrl = (url: unknown): url is string => typeof url === "string" && /^https?:\/\//i.test(url);
  const [first, ...others] = (Array.isArray(locations) ? locations : []).filter(isWebUrl).slice(0, MAX_LOCATIONS);
  if (first === undefined) return { skipped: filename, reason: "the service lists no HTTP location" };
  const digest = ALGORITHMS.map((name) => file.checksums?.[name]).find((one) => typeof one === "string") ?? "";
  const checksums = checksumsOf(file);
  // A checksum identifies the file, so resuming needs no other validator.
  const openerOf =
    (url: string): SourceFile["open"] =>
    (from, signal) =>
      downloads.open(url, { from: checksums.size === 0 ? 0 : from }, signal);
  return {
    key: `${filename} ${String(size)} ${digest}`,
    filename,
    sizeBytes: Number.isSafeInteger(size) ? Number(size) : undefined,
    checksums,
    recycledAt: isInRecycleBin(filename) || isUrlInRecycleBin(first) ? filename : undefined,
    open: openerOf(first),
    fallbacks: others.map(openerOf),
  };
}

function checksumsOf({ checksums, checksum }: ListedFile): ReadonlyMap<string, string> {
  const inOneText = typeof checksum === "string" ? checksum : "";
  return new Map(
    ALGORITHMS.flatMap((name) => {
      const value = checksums?.[name] ?? new RegExp(`\\b${name}:(\\w+)`, "i").exec(inOneText)?.[1];
      return typeof value === "string" && value.trim() !== "" ? [[name, value.trim().toLowerCase()] as const] : [];
    }),
  );
}
