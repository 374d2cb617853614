/** The faults and the users' actions that the model of fencing draws from. An entry of `FAULTS` takes part in every test. */
import { ACCEPT_LOSS, ANNOTATIONS } from "@archivestream/crds";
import type { Cluster } from "./cluster.ts";
import type { Defect } from "./kubelet.ts";
import type { Member } from "./member.ts";
import { API_SERVER } from "./operator.ts";

/** The targets of one fault, and the means to cause it. Most faults concern the primary, its successor or the leader. */
function sceneOf(cluster: Cluster, lengthMs: number) {
  const { network, random, clock, record, lease } = cluster;
  const pick = <T>(...items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const [primary, successor] = [`alpha-${record.ordinal}`, `alpha-${record.fencing?.successor ?? 1}`];
  const pod = pick(primary, primary, successor, pick(...cluster.members).name);
  const atEnd = (end: () => void) => clock.after(lengthMs, end);
  const during = <T>(set: Set<T>, item: T): void => {
    set.add(item);
    atEnd(() => set.delete(item));
  };
  return {
    cluster,
    lengthMs,
    primary,
    successor,
    pod,
    leader: lease.holder,
    host: pick(pod, pod, lease.holder),
    pick,
    atEnd,
    meanwhile: (act: () => unknown) => clock.after(Math.min(lengthMs, 150_000) * random(), act),
    isolate: (...side: readonly string[]) =>
      during(network.cuts, (one, other) => side.includes(one) !== side.includes(other)),
    cutLink: (...ends: readonly string[]) =>
      during(network.cuts, (one, other) => ends.includes(one) && ends.includes(other)),
    powerOff: (name: string): void => {
      cluster.kill(name);
      during(network.off, name);
    },
    afflict: (defect: Defect, affects: (member: Member) => boolean = ({ name }) => name === pod) =>
      during(cluster.defects, { defect, affects }),
  };
}

const FAULTS = {
  crash: ({ cluster, host }) => cluster.kill(host),
  crashLoop: ({ afflict }) => afflict("crashes"),
  fileThatCrashesPrimaries: ({ afflict }) => afflict("crashes", ({ lease }) => lease !== undefined),
  slowStart: ({ cluster, afflict, pod }) => {
    afflict("opensSlowly");
    cluster.kill(pod);
  },
  pendingDisk: ({ cluster, afflict, pod }) => {
    afflict("waitsForDisk");
    cluster.deletePod(pod);
  },
  unreachablePodWithoutFencing: ({ cluster, afflict, cutLink, atEnd, primary, successor }) => {
    afflict("lacksFencing", ({ name }) => name === primary);
    for (const other of ["operator-a", "operator-b", successor]) cutLink(primary, other);
    cluster.deletePod(primary);
    atEnd(() => cluster.deletePod(primary));
  },
  deadMachine: ({ powerOff, host }) => powerOff(host),
  controlPlaneOutage: ({ powerOff }) => powerOff(API_SERVER),
  taint: ({ cluster, powerOff, meanwhile, pod }) => {
    powerOff(pod);
    meanwhile(() => cluster.network.off.has(pod) && cluster.replacePod(pod));
  },
  freeze: ({ cluster, host, lengthMs }) => {
    for (const one of cluster.processes) if (one.host === host) one.frozenUntilMs = Date.now() + lengthMs;
  },
  isolation: ({ isolate, host }) => isolate(host),
  partition: ({ isolate, pick, primary, successor, leader }) => isolate(primary, pick(leader, leader, successor)),
  brokenLinks: ({ cutLink, pick, pod, successor, leader }) => {
    for (const other of [leader, pick(successor, API_SERVER)]) cutLink(pod, other);
  },
  delays: ({ cluster: { network }, pick, atEnd, host }) => {
    network.delaysMs.set(host, pick(4_000, 40_000));
    atEnd(() => network.delaysMs.delete(host));
  },
  staleNewLeader: ({ cluster, cutLink, meanwhile, lengthMs, primary, successor, leader }) => {
    const follower = cluster.operators.find(({ process }) => process.host !== leader);
    if (follower !== undefined) follower.staleUntilMs = Date.now() + lengthMs;
    for (const other of [leader, successor, API_SERVER]) cutLink(primary, other);
    meanwhile(() => cluster.kill(leader));
  },
  /** As `kubectl replace` does, with a manifest that has no record or an earlier one. A leader may not outlive it. */
  lostAnnotation: ({ cluster, meanwhile, pick }) => {
    const saved = cluster.objects.archive.metadata.annotations?.[ANNOTATIONS.primary];
    for (let times = 0; times < 6; times += 1) {
      meanwhile(() => {
        if (cluster.random() < 0.2) cluster.kill(cluster.lease.holder);
        cluster.annotate(ANNOTATIONS.primary, pick(undefined, saved));
      });
    }
  },
  eviction: ({ cluster, pod }) => cluster.deletePod(pod),
  shutdown: ({ cluster, lengthMs, pod }) => {
    cluster.tellToStop(pod);
    cluster.clock.after(8_000, () => sceneOf(cluster, Math.max(0, lengthMs - 8_000)).powerOff(pod));
  },
  rolloutRestart: ({ cluster }) => cluster.restart(),
  goodChange: ({ cluster, atEnd }) => atEnd(cluster.change()),
  wrongImage: ({ cluster, atEnd }) => atEnd(cluster.change("lacksImage")),
  lowMemoryLimit: ({ cluster, atEnd }) => atEnd(cluster.change("crashes")),
  request: ({ cluster, pick }) => {
    const { members, record } = cluster;
    cluster.annotate(ANNOTATIONS.promote, `${pick(...members).name}@${record.term}${pick("", ACCEPT_LOSS)}`);
  },
  isolationDuringChoice: ({ cluster, isolate, primary }) => {
    const { clock, random } = cluster;
    setMode(cluster, "Manual");
    clock.after(2_000, () => {
      setMode(cluster, "Automatic");
      clock.after(400 * random(), () => isolate(primary));
    });
  },
} satisfies Record<string, (scene: ReturnType<typeof sceneOf>) => unknown>;

export type Fault = keyof typeof FAULTS;
export const ALL_FAULTS = Object.keys(FAULTS) as readonly Fault[];

/** Starts one fault, which ends by itself after `lengthMs`. */
export function startFault(cluster: Cluster, fault: Fault, lengthMs: number): void {
  FAULTS[fault](sceneOf(cluster, lengthMs));
}

function setMode(cluster: Cluster, mode: "Manual" | "Automatic"): void {
  const { archive } = cluster.objects;
  cluster.write({ archive: { ...archive, spec: { ...archive.spec, failover: { ...archive.spec.failover, mode } } } });
}
