/** What the `roles` of a peer's entry mean, and how the role `index` is changed without touching the others. Pure. */

/** An entry without `roles` has these. What the peer advertises is checked separately, so listing them is the same. */
const DEFAULT_ROLES = ["crawl", "search", "store"] as const;
export type DefaultRole = (typeof DEFAULT_ROLES)[number];

type Roles = readonly string[] | undefined;

/** `index` has no effect on a peer that gets no searches. */
export function isIndexPeer(roles: Roles): boolean {
  return roles?.includes("index") === true && roles.includes("search");
}

/** The roles that the peer would have without a list. */
export function omittedRoles(roles: Roles): readonly DefaultRole[] {
  return DEFAULT_ROLES.filter((role) => roles?.includes(role) === false);
}

/** @returns `undefined` for the default */
export function withIndexRole(roles: Roles, isIndex: boolean): string[] | undefined {
  const others = (roles ?? DEFAULT_ROLES).filter((role) => role !== "index");
  if (isIndex) return [...new Set([...others, "search", "index"])];
  return others.length === DEFAULT_ROLES.length && omittedRoles(others).length === 0 ? undefined : others;
}
