/** Metrics about the groups of this archive. */
import { Gauge, type Registry } from "prom-client";
import type { GroupView } from "../../../contract/reports/group-view.ts";

const HEALTHS = ["connected", "away", "lost", "unknown", "blocked"] as const;

type Samples = readonly (readonly [value: number, labels?: Readonly<Record<string, string>>])[];

export function createGroupMetrics(registry: Registry, views: () => readonly GroupView[]): void {
  const gauge = (name: string, help: string, labels: readonly string[], read: (group: GroupView) => Samples) =>
    new Gauge({
      name: `archivestream_node_group_${name}`,
      help,
      labelNames: ["group", ...labels],
      registers: [registry],
      collect() {
        this.reset();
        for (const view of views())
          for (const [value, more] of read(view)) this.set({ group: view.name, ...more }, value);
      },
    });
  gauge("members", "Members of a group, including this archive, by their health", ["health"], ({ members }) =>
    HEALTHS.map((health) => [members.filter((member) => member.health === health).length, { health }]),
  );
  gauge("space_bytes", "Space that the members of a group offer, use and lack", ["kind"], ({ space }) =>
    Object.entries(space).map(([kind, bytes]) => [bytes, { kind }]),
  );
  gauge(
    "collections_at_risk",
    "Collections of all members that are not known to have their verified copies",
    [],
    ({ collections, isUnconfirmed }) => {
      if (!isUnconfirmed) return [[collections.filter(({ isAtRisk }) => isAtRisk).length]];
      return collections.length === 0 ? [] : [[collections.length]];
    },
  );
}
