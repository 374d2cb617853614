/**
 * Keeps the queries of URLs out of the sources that users save, because a query may be a signature. The entry has a
 * reference instead, which is valid only for the same URL.
 */
import { SettingsError } from "../../../archive/errors.ts";
import { SourceError } from "../../../archive/locations/errors.ts";
import type { SavedSecrets } from "../../../collect/sessions/saved-secrets.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";

const REFERENCE = /^([^?]*)\?saved-query=([0-9a-f]{32})$/;
const MASK = "?masked-query=";
const SERVICES = ["wasapi", "s3", "azure"];

/** @throws {SettingsError} if there is no key to encrypt them with */
export async function withSavedQueries(
  source: SourceConfig,
  secrets: Pick<SavedSecrets, "add">,
): Promise<SourceConfig> {
  const saved = new Map<string, string>();
  for (const url of new Set(urlsOf(source).filter((one) => one.includes("?") && !REFERENCE.test(one)))) {
    const purpose = url.slice(0, url.indexOf("?"));
    const id = await secrets.add({ purpose, text: url });
    const problem = "the archive has no valid access token to encrypt the query of a URL with";
    if (id === undefined) throw new SettingsError("INVALID", { kind: "sources", path: "", problem });
    saved.set(url, `${purpose}?saved-query=${id}`);
  }
  return withUrls(source, (url) => saved.get(url) ?? url);
}

/** @throws {SourceError} `QUERY_MISSING` */
export function withOriginalQueries(source: SourceConfig, secrets: Pick<SavedSecrets, "get">): SourceConfig {
  return withUrls(source, (written) => {
    const [, url, id] = REFERENCE.exec(written) ?? [];
    if (url === undefined || id === undefined) return written;
    const original = secrets.get(id, url);
    if (original === undefined) throw new SourceError("QUERY_MISSING", { url });
    return original;
  });
}

/** A reference needs no mask. The configuration, and entries of earlier releases, have the queries themselves. */
function masked(url: string, all: readonly string[]): string {
  return REFERENCE.test(url) ? url : url.replace(/\?.*/s, `${MASK}${all.indexOf(url)}`);
}

export function withMaskedQueries(source: SourceConfig): SourceConfig {
  return withUrls(source, (url) => masked(url, urlsOf(source)));
}

/** @param before - the entry that is replaced @throws {SettingsError} if a mask is not one of its own */
export function withUnmaskedQueries(source: SourceConfig, before: SourceConfig | undefined): SourceConfig {
  const known = before === undefined ? [] : urlsOf(before);
  const saved = before === undefined ? [] : savedQueryIds(before);
  return withUrls(source, (url) => {
    const isMasked = url.includes(MASK) || saved.includes(REFERENCE.exec(url)?.[2] ?? "");
    const original = isMasked ? known.find((one) => masked(one, known) === url) : url;
    if (original !== undefined) return original;
    const problem = "a masked query stays only with its URL: read the source again, or enter the query";
    throw new SettingsError("INVALID", { kind: "sources", path: "/from", problem });
  });
}

export function savedQueryIds(source: SourceConfig): readonly string[] {
  return urlsOf(source).flatMap((url) => REFERENCE.exec(url)?.[2] ?? []);
}

/** Earlier releases have stored queries as they were typed. */
export function hasQuery(source: SourceConfig): boolean {
  return urlsOf(source).some((url) => url.includes("?"));
}

function urlsOf({ from }: SourceConfig): readonly string[] {
  return "urls" in from
    ? from.urls
    : Object.entries(from).flatMap(([name, url]) => (SERVICES.includes(name) ? url : []));
}

function withUrls(source: SourceConfig, replace: (url: string) => string): SourceConfig {
  const { from } = source;
  if ("urls" in from) return { ...source, from: { urls: from.urls.map(replace) } };
  const members = Object.entries(from).map(([name, value]) => [name, SERVICES.includes(name) ? replace(value) : value]);
  return { ...source, from: Object.fromEntries(members) as SourceConfig["from"] };
}
