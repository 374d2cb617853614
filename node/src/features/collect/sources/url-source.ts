/** Archive files at URLs that a user specified. */

import { basename } from "node:path";
import type { Downloads } from "../../../archive/locations/download.ts";
import { SourceError } from "../../../archive/locations/errors.ts";
import { IN_RECYCLE_BIN, isUrlInRecycleBin } from "../../../archive/locations/ignored-paths.ts";
import { parseLength } from "../../../archive/warc/index.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { candidatesOf, type ListedUrl, SKIP_REASONS, type UrlList } from "../../../platform/url-lists/url-list.ts";
import type { FileSource } from "./source-file.ts";

/** Statuses of servers that allow GET but not HEAD, as with URLs signed for one method. */
const HEAD_REFUSED: ReadonlySet<number> = new Set([403, 405, 501]);

/** Codes of a server that hangs up, stays silent, or offers no TLS for this name. A rejected certificate is not among them. */
const NO_HTTPS: ReadonlySet<unknown> = new Set([
  "ECONNRESET",
  "EPIPE",
  "ETIMEDOUT",
  "UND_ERR_SOCKET",
  "UND_ERR_CONNECT_TIMEOUT",
  "UND_ERR_HEADERS_TIMEOUT",
  "ERR_SSL_WRONG_VERSION_NUMBER",
  "ERR_SSL_PACKET_LENGTH_TOO_LONG",
  "ERR_SSL_UNSUPPORTED_PROTOCOL",
  "ERR_SSL_SSL/TLS_ALERT_HANDSHAKE_FAILURE",
  "ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE",
  "ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR",
  "ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION",
  "ERR_SSL_TLSV1_UNRECOGNIZED_NAME",
]);

export function urlSource({ urls, skipped }: UrlList, downloads: Downloads): FileSource {
  return {
    async *list(signal) {
      for (const { text, reason } of skipped) yield { skipped: text, reason: SKIP_REASONS[reason] };
      for (const listed of urls) {
        if (isUrlInRecycleBin(listed.url)) {
          yield { skipped: listed.url, reason: IN_RECYCLE_BIN };
          continue;
        }
        const filename = nameOf(listed.url);
        try {
          const { url, version, etag } = await locate(listed, downloads, signal);
          yield {
            key: `${url} ${version}`,
            filename,
            names: [listed.url],
            open: (from, reading) => downloads.open(url, { from: etag === undefined ? 0 : from, etag }, reading),
          };
        } catch (error) {
          // The other URLs can still be imported.
          yield { key: `${listed.url} failed`, filename, open: () => Promise.reject(error) };
        }
      }
    },
  };
}

export function nameOf(url: string): string {
  const name = basename(new URL(url).pathname);
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

interface Version {
  /** Changes when the file behind the URL does; empty when the server does not say. */
  readonly version: string;
  /** Only a strong ETag, which guarantees that ranges belong to the same content. */
  readonly etag: string | undefined;
}

/** Without a scheme, HTTP is tried if HTTPS does not answer, but not with a query, which may be a signature. */
async function locate(
  listed: ListedUrl,
  downloads: Downloads,
  signal: AbortSignal,
): Promise<Version & { url: string }> {
  const at = async (url: string) => ({ url, ...(await versionOf(url, downloads, signal)) });
  const [, plain] = candidatesOf(listed);
  return at(listed.url).catch((error: unknown) => {
    if (plain === undefined || plain.includes("?") || !lacksHttps(error)) throw error;
    return at(plain);
  });
}

function lacksHttps(error: unknown): boolean {
  if (!(error instanceof PeerError) || error.code !== "UNREACHABLE") return false;
  // With a step, it failed before TLS began.
  return error.details.step !== undefined || NO_HTTPS.has((error.cause as NodeJS.ErrnoException | undefined)?.code);
}

async function versionOf(url: string, downloads: Downloads, signal: AbortSignal): Promise<Version> {
  try {
    const { headers } = await downloads.request("HEAD", url, signal);
    const length = parseLength(fieldOf(headers, "content-length"));
    const etag = fieldOf(headers, "etag");
    const version = `${etag ?? fieldOf(headers, "last-modified") ?? ""} ${length ?? ""}`;
    return { version, etag: etag?.startsWith('"') === true ? etag : undefined };
  } catch (error) {
    if (error instanceof SourceError && error.code === "REFUSED" && HEAD_REFUSED.has(error.details.status))
      return { version: "", etag: undefined };
    throw error;
  }
}
