/** Recognises downloads: films and other large files, which wait until the pages and their other resources are fetched. Pure. */
import { fieldOf } from "../../../model/captures/header-field.ts";
import type { FetchedPage } from "../fetch/fetched-page.ts";
import type { LinkSource, Target } from "../frontier/targets.ts";

const MEDIA_FILE = /^[^?]*\.(?:mp4|m4[av]|webm|og[agv]|mov|mkv|avi|wmv|flv|mpe?g|mp3|flac|wav|opus)(?:\?|$)/i;
/** A signature or an expiry time, in the query or in the path. */
const SIGNED = /[?&/~;](?:[\w-]{0,20}(?:signature|token|expires?|hmac)_{0,2}|sig|exp|policy|hdn\w{2}|md5|auth_?key)=/i;
/** A file is large if it takes this share of the crawl's size limit, within these bounds. */
const LARGE = { share: 0.01, leastBytes: 256 * 1024, mostBytes: 8 * 1024 ** 2 };

/** Live streams and signed addresses would be gone later. */
function canWait({ url, depth, level, origin, source }: Target): boolean {
  if (origin === "sitemap" || origin === "iiif" || (depth === 0 && level === 0)) return false;
  return source?.stream !== "fleeting" && !SIGNED.test(url);
}

/**
 * The signature of a manifest may also cover its segments.
 *
 * @param isRecorded - `undefined`: it lists only further manifests
 */
export function streamKind(
  { url, source }: Pick<Target, "url" | "source">,
  isRecorded: boolean | undefined,
): LinkSource["stream"] {
  if (isRecorded === false || source?.stream === "fleeting" || SIGNED.test(url)) return "fleeting";
  return isRecorded && "recorded";
}

/** Whether a resource is known to be a download without a request. */
export const isEmbeddedFilm = (target: Target): boolean =>
  target.level > 0 && (target.source?.stream === "recorded" || MEDIA_FILE.test(target.url)) && canWait(target);

/** Whether the head of a response announces a download. A broadcast has no length. */
export function isLargeDownload(
  target: Target,
  { status, headers }: Pick<FetchedPage, "status" | "headers">,
  limitBytes: number,
): boolean {
  const largeBytes = Math.min(LARGE.mostBytes, Math.max(LARGE.leastBytes, limitBytes * LARGE.share));
  if (status !== 200 || !(Number(fieldOf(headers, "content-length")) >= largeBytes) || !canWait(target)) return false;
  const type = fieldOf(headers, "content-type") ?? "text/html";
  if (/mpegurl|[/+](?:html|xml|json)\b/i.test(type)) return false;
  return target.level === 0 || /^\s*(?:video|audio)\//i.test(type);
}
