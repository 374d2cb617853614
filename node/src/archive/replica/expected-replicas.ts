/** Decides which read replicas a primary should have, whether it has heard from them or not. Pure. */

export interface ReplicaFacts {
  /** The name of the primary. */
  readonly self: string;
  /** The names of all members, from the operator. Earlier operators send none. */
  readonly members?: readonly string[] | undefined;
  readonly successor?: string | undefined;
  /** The addresses of the replicas in the configuration, which does not say to which member each belongs. */
  readonly urls?: readonly string[] | undefined;
}

/**
 * @param heard - the replicas that have asked for the journal since the primary's start
 * @returns their names, and the addresses at which a replica with an unknown name may be
 */
export function expectedReplicas(
  { self, members, successor, urls = [] }: ReplicaFacts,
  heard: readonly string[],
): readonly string[] {
  const known = new Set([...(members ?? heard), ...(successor === undefined ? [] : [successor])]);
  const names = [...known].filter((name) => name !== self).sort();
  if (members !== undefined || names.length >= urls.length) return names;
  const isNamed = (url: string) => names.includes(URL.parse(url)?.hostname.split(".")[0] ?? "");
  return [...names, ...urls.filter((url) => !isNamed(url))];
}
