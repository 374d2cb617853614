/** Decides whether two addresses lead to the same target. Pure. */
import { withoutSession } from "../../archive/captures/session-ids.ts";
import type { PageLink } from "../../archive/services/capture-text-service.ts";

/** Parameters that count visitors, guard forms, defeat caches or sign an address. They change with each request. */
const PASSING =
  /^(?:utm_\w+|[fg]b?clid|msclkid|mc_[ce]id|_g[al]|_|cb|cache-?bust\w*|\w*nonce|[\w-]*[cx]srf[\w-]*|_token|authenticity_token|sesskey|x-(?:amz|goog)-[\w-]+|expires|signature|key-pair-id)$/i;
/** Cloudflare encrypts e-mail addresses with another key in each response. */
const PROTECTED_MAIL = "/cdn-cgi/l/email-protection";
const ROUTE = /^#[!/]/;
const REFRESH = /^\s*[\d.]+\s*[;,\s]\s*(?:url\s*=\s*)?["']?([^"']+)/i;

/** @param value - of a `Refresh` header, or of the `meta` element that stands for it */
export const refreshAddress = (value = ""): string | undefined => REFRESH.exec(value)?.[1];

/**
 * As in the index, HTTP and HTTPS, `www.`, a final slash and the order of parameters make no difference. Neither do
 * places within the page itself, whose names are often generated.
 *
 * @returns `undefined` for what is not an address
 */
export function targetOf(href: string, page: string, base = page): Omit<PageLink, "at"> | undefined {
  const url = URL.parse(href, base);
  if (url === null || /^(?:javascript|data|blob):$/.test(url.protocol)) return undefined;
  if (!/^https?:$/.test(url.protocol)) return { key: url.href, target: url.href };
  const place = placeOf(url);
  const own = URL.parse(page);
  const isLocal = (own !== null && place === placeOf(own) && !ROUTE.test(url.hash)) || url.pathname === PROTECTED_MAIL;
  return { key: isLocal ? place : place + url.hash, target: url.href };
}

function placeOf({ origin, pathname, search }: URL): string {
  const url = new URL(withoutSession(origin + pathname + search));
  const query = new URLSearchParams([...url.searchParams].filter(([name]) => !PASSING.test(name)));
  query.sort();
  return `${url.host.replace(/^www\d*\./, "")}${url.pathname.replace(/%[\da-f]{2}/gi, normalEscape).replace(/\/$/, "")}?${String(query)}`;
}

/** RFC 3986, 6.2.2. */
function normalEscape(escaped: string): string {
  const character = String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
  return /[\w.~-]/.test(character) ? character : escaped.toUpperCase();
}
