/** The lists of hosts in `ignoreRobots`. Pure. */

/** @param hosts - `example.org`, `*.example.org` with all its subdomains, or `*` for all */
export function hostMatcher(hosts: readonly string[]): (host: string) => boolean {
  const names = new Set(hosts.map((host) => host.toLowerCase()));
  return (host) => {
    if (names.size === 0) return false;
    const parts = host.split(".");
    return names.has("*") || names.has(host) || parts.some((_part, at) => names.has(`*.${parts.slice(at).join(".")}`));
  };
}

/**
 * Writes a typed host, or the address of its home page, as `hostMatcher` needs it.
 *
 * @returns `undefined` if it is no host, or has a path: the whole host would be affected
 */
export function hostPatternOf(typed: string): string | undefined {
  if (typed === "*") return typed;
  const wildcard = typed.startsWith("*.") ? "*." : "";
  const rest = typed.slice(wildcard.length);
  const url = URL.parse(/^https?:\/\//i.test(rest) ? rest : `http://${rest}`);
  const isHost = url !== null && url.href === `${url.origin}/` && !url.hostname.includes("*");
  return isHost ? `${wildcard}${url.hostname}` : undefined;
}
