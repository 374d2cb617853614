/** Reports the progress of policies and mirrors for each collection, over all its peers. */
import type { TransferProgress } from "../../../contract/reports/transfer-progress.ts";
import { mirrorFilesOf } from "../mirrors/mirror-files.ts";
import type { MirrorFiles } from "../mirrors/mirror-source.ts";
import type { PlannedTarget } from "../policies/plan.ts";
import type { ReportedTarget } from "../report.ts";
import type { Backlog } from "../wanted/calls.ts";
import type { WantedStore } from "../wanted/store.ts";
import { TransferMeter } from "./transfer-meter.ts";

export interface TransfersParts {
  readonly targets: () => readonly ReportedTarget[];
  readonly store: Pick<WantedStore, "call">;
  readonly monotonicMs: () => number;
}

/** The targets of one policy or mirror that fill the same collection. */
interface Group {
  readonly meter: TransferMeter;
  backlog?: { readonly value: Promise<Backlog>; staleMs: number };
}

const NOTHING: Backlog = { files: 0, abandoned: 0, bytes: 0, unsized: 0, elsewhere: 0 };
/** Counting reads all missing files, so the result is reused for this many times as long as it took. */
const REUSE_FACTOR = 10;
/** Shorter counts are always repeated. */
const CHEAP_MS = 250;

export class Transfers {
  readonly #parts: TransfersParts;
  readonly #groups = new Map<string, Group>();

  constructor(parts: TransfersParts) {
    this.#parts = parts;
  }

  readonly meterOf = (planned: PlannedTarget): TransferMeter => this.#groupOf(planned).meter;

  /** Empty while nothing is transferred. @throws {StorageError} */
  readonly running = async (): Promise<readonly TransferProgress[]> => {
    const byKey = Map.groupBy(this.#parts.targets(), ({ planned }) => keyOf(planned));
    const all = await Promise.all([...byKey.values()].map((targets) => this.#progressOf(targets)));
    return all.flatMap((progress) => progress ?? []);
  };

  /** @returns `undefined` if the mirror has no source yet @throws {StorageError} */
  readonly ofMirror = async (collection: string): Promise<MirrorFiles | undefined> => {
    const targets = this.#parts.targets().filter(({ planned }) => planned.mirror && planned.collection === collection);
    const [first] = targets;
    if (first === undefined) return undefined;
    const [backlog, progress] = await Promise.all([this.#backlogOf(first.planned, targets), this.#progressOf(targets)]);
    return { ...mirrorFilesOf(targets, backlog), progress };
  };

  async #progressOf(targets: readonly ReportedTarget[]): Promise<TransferProgress | undefined> {
    const planned = targets[0]?.planned;
    if (planned === undefined || !this.meterOf(planned).isRunning) return undefined;
    const { mirror, policy, collection } = planned;
    const backlog = await this.#backlogOf(planned, targets);
    const arrived = targets.reduce((sum, { bytesInTransfer = 0 }) => sum + bytesInTransfer, 0);
    const progress = this.meterOf(planned).progress(backlog, arrived);
    if (progress.filesLeft === 0) return undefined;
    return { kind: mirror ? "mirror" : "policy", name: mirror ? collection : policy.name, collection, ...progress };
  }

  async #backlogOf(planned: PlannedTarget, targets: readonly ReportedTarget[]): Promise<Backlog> {
    const { store, monotonicMs } = this.#parts;
    if (targets.every(({ counts }) => counts.total === 0)) return NOTHING;
    const group = this.#groupOf(planned);
    const begunMs = monotonicMs();
    if (group.backlog !== undefined && begunMs < group.backlog.staleMs) return group.backlog.value;
    const peers = targets.map((target) => target.planned.peer);
    const value = store.call("backlog", { collection: planned.collection, peers });
    const backlog = { value, staleMs: Number.POSITIVE_INFINITY };
    group.backlog = backlog;
    try {
      return await value;
    } finally {
      const tookMs = monotonicMs() - begunMs;
      backlog.staleMs = tookMs < CHEAP_MS ? 0 : begunMs + REUSE_FACTOR * tookMs;
    }
  }

  #groupOf(planned: PlannedTarget): Group {
    const group = this.#groups.get(keyOf(planned)) ?? { meter: new TransferMeter(this.#parts.monotonicMs) };
    this.#groups.set(keyOf(planned), group);
    return group;
  }
}

function keyOf({ policy, collection }: PlannedTarget): string {
  return `${collection} ${policy.name}`;
}
