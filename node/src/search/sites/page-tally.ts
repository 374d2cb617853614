/** Sums up the captures of one address, and ranks it among the pages of its site. Pure. */
import { type AccessScope, isVisible } from "../../archive/catalog/access.ts";
import { LOGIN_URL } from "../../model/captures/login-pages.ts";
import { timestampText } from "../../model/captures/timestamp.ts";

/** Enough of a capture to check that readers may still see it. */
export interface CaptureMark {
  readonly urlkey: string;
  readonly time: number;
  /** The sequence of its file in the catalog; 0 if that is unknown. */
  readonly file: number;
}

export interface KeptCapture extends CaptureMark {
  readonly id: number;
  readonly url: string;
  /** The end of its digest, or `-`. */
  readonly digest: string;
  /** Of a successful GET request: a page, or a revisit of anything. Otherwise `null`. */
  readonly kind: "html" | "pdf" | "revisit" | null;
  /** The `Location` of a redirect in response to a GET request, as it was sent. */
  readonly redirect?: string | null;
}

export interface CountedPage {
  /** The latest full capture, or the one to which a later revisit returns. */
  readonly latest: KeptCapture;
  readonly captures: number;
}

export const DIGEST_CHARS = 12;
const VERSIONS = 12;
/** Frames that other sites embed. */
const NOT_A_PAGE =
  /\)\/ns\.html(?:$|\?)|\)(?:\/[^?]*)?\/(?:embed(?:ded)?|i?frame|recaptcha|pagead|safeframe|cdn-cgi)(?:$|[/?.])|\)\/(?:v[\d.]+\/)?(?:plugins|widgets)\/[^?]*\?/;
/** Such as `/index.html` or `/index.de.html`. It stands for its folder. */
const START_PAGE = /\/(?:index|default|home)(?:\.[\w-]+){1,2}$/;

export const isShownIn = (scope: AccessScope, { urlkey, time }: Omit<CaptureMark, "file">): boolean =>
  isVisible(scope, { urlkey, timestamp: timestampText(time) });

export const isFullPage = ({ kind, urlkey }: KeptCapture): boolean =>
  (kind === "html" || kind === "pdf") && !NOT_A_PAGE.test(urlkey);

/**
 * The captures that count for a site. A revisit does not record the type of its content, so it counts after a capture that does.
 *
 * @param shown - the visible captures of one key, oldest first
 */
export function countedAmong(shown: readonly KeptCapture[]): readonly KeptCapture[] {
  const first = shown.findIndex(isFullPage);
  return first === -1 ? [] : shown.slice(first).filter(({ kind }) => kind !== null);
}

/** @param counted - see `countedAmong` */
export function pageOf(counted: readonly KeptCapture[]): CountedPage | undefined {
  const byDigest = new Map<string, KeptCapture>();
  let latest: KeptCapture | undefined;
  for (const capture of counted) {
    if (capture.kind !== "revisit") byDigest.set(capture.digest, capture);
    else if (capture.digest === "-") continue;
    latest = byDigest.get(capture.digest) ?? latest;
  }
  return latest && { latest, captures: counted.length };
}

/** Changes of a page, evenly spread, with the first and the last one. @param counted - see `countedAmong` */
export function versionsOf(counted: readonly KeptCapture[]): readonly KeptCapture[] {
  const changes = counted
    .filter(({ kind }) => kind !== "revisit")
    .filter(({ digest }, at, full) => digest === "-" || digest !== full[at - 1]?.digest);
  const step = Math.max(1, (changes.length - 1) / (VERSIONS - 1));
  return Array.from({ length: VERSIONS }, (_none, at) => changes[Math.round(at * step)] ?? []).flat();
}

export const isRoot = (urlkey: string): boolean => /^[^)]*\)\/?$/.test(urlkey.replace(START_PAGE, ""));

/** Whether the key is that of a site's root, or of a start page such as `index.html` there. */
export const isStartOf = (root: string, urlkey: string): boolean =>
  [root, `${root}/`].includes(urlkey.replace(START_PAGE, "/"));

export const isLoginKey = (urlkey: string): boolean => LOGIN_URL.test(urlkey.replace(/\?.*/s, ""));

/** By depth, with a query counting as two levels and logins last; then the most captures; then the shortest. */
export function rankOf({ latest: { urlkey }, captures }: CountedPage): number {
  const [path = "", query] = urlkey.split("?", 2);
  const depth = isRoot(urlkey) ? 0 : path.replace(START_PAGE, "").split("/").length + (query === undefined ? 0 : 2);
  return (
    (isLoginKey(urlkey) ? 1e13 : 0) + depth * 1e9 - Math.min(captures, 99_999) * 1e4 + Math.min(urlkey.length, 9_999)
  );
}
