/**
 * Decides which archives may get the operator's images and defaults now. Waves go in order, each after the earlier ones
 * have served for the waiting time. The first archive with an image or a default is alone, because that may not work.
 * While one archive fails, no further one begins.
 *
 * It has no history of its own: every decision follows from the members, and these from the cluster.
 */
import type { ArchiveNodeReason } from "@archivestream/crds";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import type { RolloutRecord } from "./fleet-values.ts";

export interface Member extends ObjectKey {
  /** Position of its wave. */
  readonly wave: number;
  /**
   * `running`: it serves, or is being woken. `brokenOrManual`: it is broken, or its pods are replaced by hand, so it cannot
   * show whether new values work.
   */
  readonly activity: "running" | "starting" | "brokenOrManual" | "hibernated" | "suspended";
  /** The parts of the operator's values that it lacks. */
  readonly changes: readonly string[];
  /** The parts that it has. */
  readonly uses: readonly string[];
  readonly verification: NonNullable<RolloutRecord["verification"]>["state"] | undefined;
  /** RFC 3339: the end of its waiting time. */
  readonly observedUntil?: string | undefined;
  /** The operator's values are those that it had before. */
  readonly isReturning: boolean;
  readonly hasNeverServed: boolean;
  /** Those that the new defaults name. */
  readonly missingSecrets: readonly string[];
}

export interface Wait {
  readonly reason: ArchiveNodeReason<"Reconciling">;
  readonly message: string;
}

export interface FleetRolloutDeps {
  /** Maximum number of archives that are updated concurrently. */
  readonly atOnce: number;
  /** Their names, including that of the last one; empty without waves. */
  readonly waves: readonly string[];
  readonly isPaused: boolean;
  /** All archives, so that the order in which they are reconciled does not matter. */
  readonly members: () => Iterable<Member>;
}

/** The states of verifications, and `Pending` for an archive that has yet to begin one. */
type Role = NonNullable<Member["verification"]> | "Pending" | undefined;

interface Summary {
  /** The first by name, so that messages are stable. */
  readonly failed: Member | undefined;
  readonly updating: number;
  readonly hasPending: boolean;
  /** The first wave that is not complete; infinite if all are. */
  readonly wave: number;
  /** What that wave waits for. */
  readonly waveNote: string;
  /** The same for a return, which has no waiting time. */
  readonly returningWave: number;
  /** Parts with which an archive serves, and those with which one has served for the waiting time. */
  readonly served: ReadonlySet<string>;
  readonly passed: ReadonlySet<string>;
  /** Parts with which an archive runs that has no unfinished verification. */
  readonly inUse: ReadonlySet<string>;
}

const WAITS_FOR_TURN: Wait = {
  reason: "WaitsForTurn",
  message: "waits until other archives serve with the new image or defaults; see kubectl get archivenodes -A -o wide",
};
const PAUSED: Wait = {
  reason: "RolloutPaused",
  message: "the rollout of a new image or of new defaults is paused; set upgrade.paused to false in the chart",
};

export class FleetRollout {
  /** Emits the archives whose turn has come, or that wait for something else than before. */
  readonly turns = new Topic<ObjectKey>();
  readonly #deps: FleetRolloutDeps;
  #members: Map<string, Member> | undefined;
  #summary: Summary | undefined;
  /** The archives that wait, each with the message that it was given last; empty when its turn has come. */
  readonly #told = new Map<string, string>();

  constructor(deps: FleetRolloutDeps) {
    this.#deps = deps;
  }

  /**
   * Records the state of an archive.
   *
   * @returns undefined if it lacks nothing, or may begin now. Otherwise it is notified when the answer changes.
   */
  note(member: Member): Wait | undefined {
    const id = keyText(member);
    const isChanged = JSON.stringify(this.#all().get(id)) !== JSON.stringify(member);
    this.#all().set(id, member);
    if (isChanged) this.#summary = undefined;
    const wait = member.changes.length === 0 ? undefined : this.#waitOf(member, 0);
    if (member.changes.length === 0) this.#told.delete(id);
    else this.#told.set(id, wait?.message ?? "");
    if (isChanged) this.#tellOthers(id);
    return wait;
  }

  /** Called when the archive is deleted. */
  forget(key: ObjectKey): void {
    this.#told.delete(keyText(key));
    if (this.#members?.delete(keyText(key)) !== true) return;
    this.#summary = undefined;
    this.#tellOthers(keyText(key));
  }

  /** Called when the operator acts on other archives than before. */
  reload(): void {
    this.#members = undefined;
    this.#summary = undefined;
  }

  #all(): Map<string, Member> {
    this.#members ??= new Map(Array.from(this.#deps.members(), (member) => [keyText(member), member]));
    return this.#members;
  }

  #tellOthers(except: string): void {
    let called = 0;
    for (const [id, told] of this.#told) {
      const member = this.#all().get(id);
      if (member === undefined || id === except) continue;
      const { message = "" } = this.#waitOf(member, called) ?? {};
      if (message === "" && member.activity === "running") called += 1;
      if (message === told) continue;
      this.#told.set(id, message);
      this.turns.publish({ namespace: member.namespace, name: member.name });
    }
  }

  /** @param called - archives whose turn has come, but that have not begun yet */
  #waitOf(member: Member, called: number): Wait | undefined {
    const { activity, isReturning } = member;
    this.#summary ??= summarize([...this.#all().values()]);
    const fleet = this.#summary;
    if (activity === "suspended") return deferred("spec.suspend is false again");
    if (needsRepair(member) || canRepairAtOnce(member, fleet)) return undefined;
    if (member.missingSecrets.length > 0) return lackingSecrets(member);
    if (isReturning && (activity === "hibernated" || activity === "brokenOrManual")) return undefined;
    if (activity === "hibernated") return this.#whileHibernated(member, fleet);
    return this.#untilDue(member, fleet) ?? (this.#hasTurn(member, fleet, called) ? undefined : WAITS_FOR_TURN);
  }

  #whileHibernated({ wave, changes }: Member, fleet: Summary): Wait | undefined {
    const isHalted = fleet.failed !== undefined || this.#deps.isPaused;
    const isDue = !isHalted && wave < fleet.wave && changes.every((part) => fleet.passed.has(part));
    return isDue ? undefined : deferred("its wave is complete and other archives have served with them");
  }

  #untilDue({ wave, isReturning }: Member, fleet: Summary): Wait | undefined {
    if (fleet.failed !== undefined) return this.#stoppedBy(fleet.failed);
    if (isReturning) return wave > fleet.returningWave ? this.#waitsForWave(fleet.returningWave, "") : undefined;
    if (this.#deps.isPaused) return PAUSED;
    return wave > fleet.wave ? this.#waitsForWave(fleet.wave, fleet.waveNote) : undefined;
  }

  #hasTurn({ activity, changes }: Member, { served, updating, hasPending }: Summary, called: number): boolean {
    const isProven = changes.every((part) => served.has(part));
    // With nobody to go first, the new values may well be the repair.
    if (activity === "brokenOrManual") return isProven || (!hasPending && updating === 0);
    return activity === "running" && updating + called < (isProven ? this.#deps.atOnce : 1);
  }

  #stoppedBy({ namespace, name, wave }: Member): Wait {
    const where = this.#deps.waves.length === 0 ? "" : ` in wave ${this.#deps.waves[wave]}`;
    const message = `the rollout is stopped${where}, because archive ${namespace}/${name} does not serve with the new image or defaults; repair that archive, or set the previous values in the chart`;
    return { reason: "RolloutStopped", message };
  }

  #waitsForWave(wave: number, note: string): Wait {
    const message = `gets the new image or defaults after wave ${this.#deps.waves[wave]}${note}`;
    return { reason: "WaitsForWave", message };
  }
}

function deferred(when: string): Wait {
  return { reason: "WaitsForTurn", message: `gets the new image or defaults when ${when}` };
}

function lackingSecrets({ namespace, missingSecrets }: Member): Wait {
  const message = `keeps its image and defaults, because the chart's archiveDefaults name Secret ${missingSecrets.join(" and ")}, which is not found in namespace ${namespace}; create it, or set spec.ignoreDefaults`;
  return { reason: "DefaultSecretMissing", message };
}

/** It does not serve with the values of its last turn, so any others are worth a try. */
function needsRepair(member: Member): boolean {
  const { verification, activity, isReturning } = member;
  return (
    verification === "Failed" ||
    (verification === "Updating" && isReturning) ||
    (isUnverified(member) && activity === "brokenOrManual")
  );
}

/** It was created with values that do not work, and others run with the new ones. */
function canRepairAtOnce({ activity, hasNeverServed, changes }: Member, { inUse }: Summary): boolean {
  return activity === "brokenOrManual" && hasNeverServed && changes.every((part) => inUse.has(part));
}

export function isUnverified({ verification }: Pick<Member, "verification">): boolean {
  return verification !== undefined && verification !== "Passed";
}

function roleOf(member: Member): Role {
  const { activity, changes, verification } = member;
  if (activity === "suspended") return undefined;
  if (changes.length === 0) return verification;
  if (needsRepair(member)) return "Updating";
  return activity === "running" || activity === "starting" ? "Pending" : undefined;
}

function summarize(members: readonly Member[]): Summary {
  const byRole = Map.groupBy(members, roleOf);
  const having = (...roles: readonly Role[]) => roles.flatMap((role) => byRole.get(role) ?? []);
  const firstWave = (some: readonly Member[]) => some.reduce((first, { wave }) => Math.min(first, wave), Infinity);
  const partsOf = (some: readonly Member[]) => new Set(some.flatMap(({ uses }) => uses));
  const open = having("Pending", "Updating", "Observing", "Failed");
  const wave = firstWave(open);
  return {
    failed: firstByName(having("Failed")),
    updating: having("Updating").length,
    hasPending: byRole.has("Pending"),
    wave,
    waveNote: waveNote(open.filter((member) => member.wave === wave)),
    returningWave: firstWave([...having("Updating"), ...having("Pending").filter(({ isReturning }) => isReturning)]),
    served: partsOf(having("Observing", "Passed")),
    passed: partsOf(having("Passed")),
    inUse: partsOf(members.filter((member) => member.activity === "running" && !isUnverified(member))),
  };
}

/** @param open - the archives of a wave that have not passed */
function waveNote(open: readonly Member[]): string {
  const lacking = firstByName(open.filter(({ missingSecrets }) => missingSecrets.length > 0));
  if (lacking !== undefined) return `, in which archive ${keyText(lacking)} lacks a Secret of the new defaults`;
  if (open.length === 0 || open.some((member) => roleOf(member) !== "Observing")) return "";
  const ends = open.map(({ observedUntil = "" }) => observedUntil);
  return `, whose waiting time ends at ${ends.toSorted().at(-1)}`;
}

function firstByName(members: readonly Member[]): Member | undefined {
  return members.reduce<Member | undefined>(
    (first, member) => (first === undefined || keyText(member) < keyText(first) ? member : first),
    undefined,
  );
}
