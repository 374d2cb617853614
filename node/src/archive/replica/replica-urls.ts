/**
 * Finds the addresses of the read replicas of this archive: those that the configuration names, or those of the pods of
 * the same StatefulSet, whose names differ in their number, and those of the readers of an archive with a bucket.
 */

/** An archive has at most this many besides its primary, because `spec.replicas` is 32 at most. */
const MAX_REPLICAS = 31;

interface PrimaryConfig {
  readonly name: string;
  readonly url: string;
  readonly replicas?: readonly string[] | undefined;
}

export function replicaUrls({ name, url, replicas }: PrimaryConfig, hasObjectStore = false): readonly string[] {
  if (replicas !== undefined) return replicas;
  const [, base, own] = /^(.+-)(\d+)$/.exec(name) ?? [];
  const host = `https://${name}.`;
  if (base === undefined || !url.startsWith(host)) return [];
  const numbers = Array.from({ length: MAX_REPLICAS + 1 }, (_none, number) => number);
  // Ordered by number across both StatefulSets, because the caller stops asking at a run of unknown names.
  const pods = numbers.flatMap((number) => [
    ...(number === Number(own) ? [] : [`${base}${number}`]),
    ...(hasObjectStore && number < MAX_REPLICAS ? [`${base}reader-${number}`] : []),
  ]);
  return pods.map((pod) => `https://${pod}.${url.slice(host.length)}`);
}

/** The addresses that a replica with this name may have. Configured ones do not say to which member they belong. */
export function urlsOfMember(member: string, primary: PrimaryConfig): readonly string[] {
  return primary.replicas ?? replicaUrls(primary, true).filter((url) => url.startsWith(`https://${member}.`));
}
