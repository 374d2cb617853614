/** Judges whether a pause of writes is justified. It looks at the modelled machines, and not at the operator's view of them. */
import type { Cluster } from "./cluster.ts";
import type { Member } from "./member.ts";
import { API_SERVER } from "./operator.ts";

/** @returns the safeguard that the status names and that really applies, or the fault against which none can help */
export function reasonForPause(cluster: Cluster): string | undefined {
  const { network, record, lease, objects, members } = cluster;
  const leader = cluster.operators.find(({ process }) => process.host === lease.holder);
  if (!leader?.isInformed || Date.now() - lease.renewedMs > 5_000) return "no operator";
  const isSlow = (host: string) => network.delaysMs.has(host);
  const responds = (name: string) => {
    const { process } = cluster.member(name);
    return (
      process.isListening &&
      process.isRunning &&
      network.connects(name, lease.holder) &&
      !isSlow(name) &&
      !isSlow(lease.holder)
    );
  };
  const isWell = (name: string) =>
    responds(name) && network.connects(name, API_SERVER) && !cluster.hasDefect(cluster.member(name), "crashes");
  const primary = cluster.member(`alpha-${record.ordinal}`);
  const successors = [record.fencing?.successor, record.successor].flatMap((at) => members[at ?? -1] ?? []);
  const isAcknowledged = record.fencing?.acknowledgedBy !== undefined;
  if (!isAcknowledged && !isWell(primary.name)) return "no successor";
  const pod = cluster.pod(primary.name);
  const { reason = "", message = "" } = objects.promoted ?? {};
  const isUnheard = !responds(primary.name) && message.includes("is ready, but the operator gets no response");
  // A primary with a slow network gets its confirmations too late, although its questions reach the successor.
  const hearsSlowPrimary = ({ name, successor }: Member) =>
    isSlow(primary.name) && network.connects(primary.name, name) && successor.report().isPrimarySilent !== true;
  const applies: Record<string, boolean> = {
    NoSecondWitness: !responds(primary.name) && successors.some((one) => !isWell(one.name) || hearsSlowPrimary(one)),
    PrimaryStarting: primary.process.isAlive && primary.process.isOpening,
    RepeatedCrashes: record.term >= 2 && cluster.hasDefect(primary, "crashes"),
    WaitingForReplica: successors.some(({ name }) => !isWell(name)),
    // The pod is deleted but cannot end, it is in its first start, or the operator says that it hears from no pod in time.
    WaitingForPrimary:
      pod.metadata.deletionTimestamp !== undefined || primary.process.isOpening || (isSlow(lease.holder) && isUnheard),
  };
  return applies[reason] ? reason : undefined;
}
