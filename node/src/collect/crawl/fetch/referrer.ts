/** The `Referer` that a browser would send (W3C Referrer Policy). Pure. */

/** What a policy reveals to the same origin, to another one, and from HTTPS to HTTP. */
const POLICIES = {
  "no-referrer": ["none", "none", "none"],
  "no-referrer-when-downgrade": ["url", "url", "none"],
  "same-origin": ["url", "none", "none"],
  origin: ["origin", "origin", "origin"],
  "strict-origin": ["origin", "origin", "none"],
  "origin-when-cross-origin": ["url", "origin", "origin"],
  "strict-origin-when-cross-origin": ["url", "origin", "none"],
  "unsafe-url": ["url", "url", "url"],
} as const;

export type ReferrerPolicy = keyof typeof POLICIES;

/** Valid only in `<meta name="referrer">`. */
const LEGACY_NAMES: ReadonlyMap<string, ReferrerPolicy> = new Map([
  ["never", "no-referrer"],
  ["default", "strict-origin-when-cross-origin"],
  ["always", "unsafe-url"],
  ["origin-when-crossorigin", "origin-when-cross-origin"],
]);

export interface Referrer {
  /** URL of the referring document; absent if there is none to name. */
  readonly referrer?: string | undefined;
  /** Absent: the default of browsers. */
  readonly policy?: ReferrerPolicy | undefined;
}

/** @param value - of a header or an attribute. The last known name counts */
export function referrerPolicyOf(value = ""): ReferrerPolicy | undefined {
  const names = value.split(",", 20).map((name) => name.trim().toLowerCase());
  return names.findLast((name): name is ReferrerPolicy => Object.hasOwn(POLICIES, name));
}

export const metaPolicyOf = (content = ""): ReferrerPolicy | undefined =>
  LEGACY_NAMES.get(content.trim().toLowerCase()) ?? referrerPolicyOf(content);

/** @returns `undefined` if the request has no such header */
export function refererFor(url: string, { referrer, policy }: Referrer = {}): string | undefined {
  const from = URL.parse(referrer ?? "");
  if (from === null) return undefined;
  const to = new URL(url);
  const [sameOrigin, crossOrigin, downgrade] = POLICIES[policy ?? "strict-origin-when-cross-origin"];
  const foreign = from.protocol === "https:" && to.protocol !== "https:" ? downgrade : crossOrigin;
  const revealed = from.origin === to.origin ? sameOrigin : foreign;
  if (revealed === "none") return undefined;
  return revealed === "origin" ? `${from.origin}/` : `${from.origin}${from.pathname}${from.search}`;
}
