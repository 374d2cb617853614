/** Recognises downloads: films and other large files, which wait until the pages and their other resources are fetched. Pure. */
import { fieldOf } from "../../../model/captures/header-field.ts";
import type { FetchedPage } from "../fetch/fetched-page.ts";
import type { LinkSource, Target } from "../frontier/targets.ts";

/** Not the extensions that broadcasts have too. A name with a colon is probably the page of a wiki about that file. */
const LARGE_FILE =
  /\/[^/:]*\.(?:mp4|m4[av]|webm|ogv|mov|mkv|avi|wmv|mpe?g|wav|zip|7z|rar|tar|tgz|tar\.\w{2,3}|iso|dmg)$/i;
const FILE_OR_BROADCAST = /\.(?:mp3|og[ag]|opus|flac|flv)$/i;
/** A response of such a type is live if it has no length. */
const BROADCAST = /^\s*(?:audio\/|multipart\/|application\/ogg|video\/(?:mp2t|x-flv|ogg)|text\/event-stream)/i;
const DOCUMENT = /mpegurl|[/+](?:html|xml|json)\b/i;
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

type Head = Pick<FetchedPage, "status" | "headers">;

const typeOf = ({ headers }: Head): string => fieldOf(headers, "content-type") ?? "text/html";
const lengthOf = ({ headers }: Head): number => Number(fieldOf(headers, "content-length"));

/** Whether a URL is taken for a download without a request. */
export function seemsDownload(target: Target): boolean {
  const isSegment = target.level > 0 && target.source?.stream === "recorded";
  return (isSegment || LARGE_FILE.test(new URL(target.url).pathname)) && canWait(target);
}

/** Whether a link that seemed to be a download leads to a page, to which the page limit applies. */
export const isPageAfterAll = ({ level }: Target, head: Head): boolean =>
  level === 0 && head.status === 200 && /[/+]x?html\b/i.test(fieldOf(head.headers, "content-type") ?? "");

/** Whether a response is a download, by its announced length or else by the bytes that have arrived. */
export function isLargeDownload(target: Target, head: Head, receivedBytes: number, limitBytes: number): boolean {
  const largeBytes = Math.min(LARGE.mostBytes, Math.max(LARGE.leastBytes, limitBytes * LARGE.share));
  const type = typeOf(head);
  const bytes = lengthOf(head) || (BROADCAST.test(type) ? 0 : receivedBytes);
  if (head.status !== 200 || bytes < largeBytes || DOCUMENT.test(type) || !canWait(target)) return false;
  return (
    target.level === 0 || /^\s*(?:video|audio)\//i.test(type) || FILE_OR_BROADCAST.test(new URL(target.url).pathname)
  );
}

/** Whether a response announces more than a whole run may receive. */
export const exceedsLimit = (head: Head, limitBytes: number): boolean =>
  head.status === 200 && lengthOf(head) > limitBytes;
