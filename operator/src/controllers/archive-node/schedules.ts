/** The schedules of an ArchiveNode, and what keeps them from applying. Pure. */
import type { Scheduled } from "@archivestream/node/contract";
import { timesProblem } from "../../cluster/schedule.ts";
import type { EffectiveNode } from "./effective.ts";

type Node = Pick<EffectiveNode, "spec">;

function schedulesOf({
  spec: { backup = {}, crawl = [], ingest = [] },
}: Node): readonly (readonly [field: string, Scheduled])[] {
  return [
    ["spec.backup", backup],
    ...crawl.map((one) => [`spec.crawl[${one.name}]`, one] as const),
    ...ingest.map((one) => [`spec.ingest[${one.name}]`, one] as const),
  ];
}

/** Names the first schedule that never runs. The rest of the spec is applied. */
export function scheduleProblem(node: Node): string | undefined {
  const [field, when] = schedulesOf(node).find(([, one]) => timesProblem(one)) ?? [];
  return when && `${field}.${timesProblem(when)}`;
}
