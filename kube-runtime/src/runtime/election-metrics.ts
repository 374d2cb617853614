/** The two metrics of leader election that client-go has, and one that counts other installations of the same class. */
import { Counter, Gauge, type Registry } from "prom-client";

export interface ElectionMetrics {
  leading(leader: boolean): void;
  slow(): void;
  otherOperators(count: number, namespacesLeft: number): void;
}

export function createElectionMetrics(registry: Registry, name: string): ElectionMetrics {
  const registers = [registry];
  const labelNames = ["name"];
  const status = new Gauge({
    name: "leader_election_master_status",
    help: "1 on the leader, 0 elsewhere",
    labelNames,
    registers,
  });
  const slow = new Counter({
    name: "leader_election_slowpath_total",
    help: "Renewals of the Lease that did not succeed at the first attempt",
    labelNames,
    registers,
  });
  slow.inc({ name }, 0);
  const otherOperators = new Gauge({
    name: "archivestream_rival_operators",
    help: "Other installations in this cluster whose leader serves the same class",
    registers,
  });
  const namespacesLeft = new Gauge({
    name: "archivestream_namespaces_left_to_others",
    help: "Namespaces that this operator watches and leaves to another installation of the same class",
    registers,
  });
  return {
    leading: (leader) => status.set({ name }, leader ? 1 : 0),
    slow: () => slow.inc({ name }),
    otherOperators: (count, left) => {
      otherOperators.set(count);
      namespacesLeft.set(left);
    },
  };
}
