/** Opens the location of a source for one check. */

import { Downloads } from "../../archive/locations/download.ts";
import { type Allowance, allowsSite } from "../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../contract/settings/sources.ts";
import { readUrlFields } from "../../platform/url-lists/url-list.ts";
import { allowedRealPath, checkAllowed, checkAllowedHost } from "./allowed-locations.ts";
import { bucketSource } from "./bucket-source.ts";
import { folderSource } from "./folder-source.ts";
import type { FileSource } from "./source-file.ts";
import { urlSource } from "./url-source.ts";
import { wasapiAuthorization, wasapiSource } from "./wasapi-source.ts";

type OpenedSource = FileSource & AsyncDisposable;

/**
 * @param allowance - restricts a source of users; `undefined` for a configured one
 * @throws {SourceError}
 */
export async function openSource({ from }: SourceConfig, allowance: Allowance | undefined): Promise<OpenedSource> {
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
    const { credentials } = from;
    const authorization = credentials === undefined ? undefined : () => wasapiAuthorization(from, credentials);
    const downloads = new Downloads([from.wasapi], { isNamed, authorization });
    return closing(wasapiSource(from, downloads), downloads);
  }
  return bucketSource(from, allowance);
}

function closing(source: FileSource, downloads: Downloads): OpenedSource {
  return { ...source, [Symbol.asyncDispose]: () => downloads[Symbol.asyncDispose]() };
}
