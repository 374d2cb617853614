/** Opens the location of a source for one check. */

import { Downloads } from "../../../archive/locations/download.ts";
import { type Allowance, allowsSite } from "../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { type Permit, Semaphore } from "../../../platform/limits/semaphore.ts";
import { perThread } from "../../../platform/threads/this-thread.ts";
import { readUrlFields } from "../../../platform/url-lists/url-list.ts";
import { allowedRealPath, checkAllowed, checkAllowedHost } from "./allowed-locations.ts";
import { bucketSource } from "./bucket-source.ts";
import { folderSource } from "./folder-source.ts";
import type { FileSource } from "./source-file.ts";
import { urlSource } from "./url-source.ts";
import { wasapiDownloads, wasapiSource } from "./wasapi-source.ts";

type OpenedSource = FileSource & AsyncDisposable;

/** By host. An account may have hundreds of collections, whose sources all start at once. */
const wasapiTurns = perThread(() => new Semaphore(4));

/**
 * @param allowance - restricts a source of users; `undefined` for a configured one
 * @throws {SourceError}
 */
export async function openSource(
  { from }: SourceConfig,
  allowance: Allowance | undefined,
  signal: AbortSignal,
): Promise<OpenedSource> {
  if (allowance !== undefined) {
    checkAllowed(from, allowance);
    await checkAllowedHost(from);
  }
  if ("folder" in from) {
    const root = allowance === undefined ? from.folder : await allowedRealPath(from.folder, allowance);
    const source = folderSource(root, { nowMs: () => Date.now(), isConfined: allowance !== undefined });
    return { ...source, [Symbol.asyncDispose]: async () => undefined };
  }
  const isNamed = allowance && ((site: string) => allowsSite(allowance, site));
  if ("urls" in from) {
    const list = readUrlFields(from.urls);
    const named = list.urls.map(({ url }) => url);
    const downloads = new Downloads(named, { isNamed });
    return closing(urlSource(list, downloads), downloads);
  }
  if ("wasapi" in from) {
    const turn = await wasapiTurns().acquire(new URL(from.wasapi).host, signal);
    const downloads = wasapiDownloads(from, allowance);
    return closing(wasapiSource(from, downloads), downloads, turn);
  }
  return bucketSource(from, allowance);
}

function closing(source: FileSource, downloads: Downloads, turn?: Permit): OpenedSource {
  return { ...source, [Symbol.asyncDispose]: () => downloads[Symbol.asyncDispose]().finally(turn?.release) };
}
