/** Keeps the record of each archive, moves it on when its turn has come, and tells the fleet how the archive fares. */
import { type ArchiveNode, type ArchiveNodeStatus, LABELS, LAST_WAVE, promotablePods } from "@archivestream/crds";
import { keyOf, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { canonicalJson } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { wholeSeconds } from "../../../model/kstatus.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import { inheritedSecrets, withoutRemovedRoles } from "../defaults.ts";
import { type EffectiveNode, effectiveImage, type OperatorSettings } from "../effective.ts";
import { observedStatefulSet } from "../observe.ts";
import type { ObservedState } from "../observed.ts";
import type { References } from "../references/references.ts";
import { FleetRollout, isUnverified, type Member, type Wait } from "./fleet-rollout.ts";
import {
  adopted,
  type FleetValues,
  fleetValuesOf,
  isReturn,
  type RolloutRecord,
  type StatefulSets,
  storedRecord,
  usedParts,
  withEarlyImage,
} from "./fleet-values.ts";
import { failingPod, type Health, healthOf, nextVerification, verificationRecheckMs } from "./verification.ts";

type Context = Pick<ControllerContext, "caches" | "isOurs" | "now" | "ownNodesChanged">;
type RolloutStatus = NonNullable<ArchiveNodeStatus["rollout"]>;

/** What this process knows of an archive. The cache may not show it yet. */
interface Known extends RolloutRecord {
  readonly uid: string;
  readonly health: Health;
  readonly missingSecrets: readonly string[];
  /** What it used of its values when it was last seen. */
  readonly parts?: readonly string[];
}

export interface Turn {
  /** The operator's settings as they apply to the archive now. */
  readonly settings: OperatorSettings;
  /** Its values once this release has rendered its pods. */
  readonly rendered: FleetValues;
  /** Its pods were rendered by another release of the operator, and may stay until its turn. */
  readonly mayKeepPods: boolean;
}

interface Outcome {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** Hash of the desired pods; undefined if there should be none, or they could not be applied. */
  readonly podsHash?: string | undefined;
  readonly keepsPods: boolean;
}

export interface RolloutReport {
  readonly rollout: RolloutStatus;
  /** The release that the archive has after its turn. */
  readonly targetVersion: string;
  /** Milliseconds until it must be reconciled although nothing happens. */
  readonly recheckMs: number | undefined;
}

/** Fallback in case an archive misses the notification that its turn has come. */
const TURN_RECHECK_MS = 600_000;

export class Rollouts {
  readonly fleet: FleetRollout;
  readonly #context: Context;
  readonly #settings: OperatorSettings;
  readonly #references: Pick<References, "missingSecrets">;
  readonly #target: FleetValues;
  readonly #waves: readonly string[];
  /** By `namespace/name`. */
  readonly #known = new Map<string, Known>();

  constructor(context: Context, settings: OperatorSettings, references: Pick<References, "missingSecrets">) {
    const { waves = [], isPaused = false } = settings.upgrade ?? {};
    this.#context = context;
    this.#settings = settings;
    this.#references = references;
    this.#target = fleetValuesOf(settings);
    this.#waves = waves.length === 0 ? [] : [...waves, LAST_WAVE];
    const members = () =>
      context.caches.archiveNodes
        .list()
        .filter((object) => context.isOurs(object) && object.metadata.deletionTimestamp === undefined)
        .map((object) => this.#memberOf(object, this.#knownOf(object)));
    this.fleet = new FleetRollout({ atOnce: settings.archivesAtOnce, waves: this.#waves, isPaused, members });
    context.ownNodesChanged.listen(() => this.fleet.reload());
  }

  /** Called before an archive is rendered. @param object - as it is stored */
  async begin(object: ArchiveNode, signal: AbortSignal): Promise<Turn> {
    const target = this.#target;
    const before = this.#knownOf(object);
    const held = inheritedSecrets(object.spec, before.values.defaults);
    const added = new Set(inheritedSecrets(object.spec, target.defaults).filter((name) => !held.includes(name)));
    const missingSecrets = await this.#references.missingSecrets(keyOf(object), [...added], signal);
    const { values } = this.#store(object, this.#takeTurn(object, { ...before, missingSecrets }));
    const { storage } = this.#settings.defaults ?? {};
    const defaults = { ...withoutRemovedRoles(values.defaults, target.defaults), ...(storage && { storage }) };
    const settings = { ...this.#settings, ...values, defaults };
    const rendered = { ...values, template: target.template };
    return { settings, rendered, mayKeepPods: values.template !== target.template };
  }

  #takeTurn(object: ArchiveNode, known: Known): Known {
    const member = this.#memberOf(object, known);
    // What an archive does not use needs no turn.
    if (member.changes.length === 0) return { ...known, values: this.#target };
    if (this.fleet.note(member) !== undefined) return known;
    const isRepair = isUnverified(member) && member.activity !== "hibernated";
    const since = member.activity === "running" || isRepair ? wholeSeconds(this.#context.now()) : undefined;
    const { uid, health } = known;
    return { ...adopted(known, this.#target, since), uid, health, missingSecrets: [] };
  }

  /** Called with the new status, before it is written. */
  finish(object: ArchiveNode, { podsHash, keepsPods, ...archive }: Outcome, status: ArchiveNodeStatus): RolloutReport {
    const now = this.#context.now();
    const before = this.#knownOf(object);
    const isRendered = podsHash !== undefined && !keepsPods;
    const values = isRendered ? { ...before.values, template: this.#target.template } : before.values;
    const waitingMs = this.#waitingMs(before);
    const input = { ...archive, status, podsHash, browserImage: values.browserImage, waitingMs, now };
    const next = {
      ...before,
      values,
      verification: nextVerification(before.verification, input),
      health: healthOf(status),
    };
    const known = this.#store(object, withParts(next, object.spec));
    const { verification } = known;
    const member = this.#memberOf(object, known);
    const wait = this.fleet.note(member);
    const isBehind = member.changes.length > 0;
    // Its turn has come during this reconcile.
    if (isBehind && wait === undefined) this.fleet.turns.publish(keyOf(object));
    const wave = this.#waves[member.wave];
    return {
      rollout: {
        ...(isBehind ? waitingStatus(member, wait) : verificationStatus(member, failingPod(input))),
        ...(wave !== undefined && { wave }),
        values: canonicalJson(values),
        ...(verification && { verification }),
        ...(known.previous && { previous: known.previous }),
      },
      targetVersion: effectiveImage(object.spec, this.#target).version,
      recheckMs: verificationRecheckMs(verification, waitingMs, now) ?? (isBehind ? TURN_RECHECK_MS : undefined),
    };
  }

  forget(key: ObjectKey): void {
    this.#known.delete(keyText(key));
    this.fleet.forget(key);
  }

  #store(object: ArchiveNode, known: Known): Known {
    this.#known.set(keyText(object.metadata), known);
    this.fleet.note(this.#memberOf(object, known));
    return known;
  }

  #knownOf(object: ArchiveNode): Known {
    const { uid } = object.metadata;
    const sets = this.#setsOf(object);
    const remembered = this.#known.get(keyText(object.metadata));
    const known =
      remembered?.uid === uid
        ? remembered
        : {
            ...storedRecord(object, sets, this.#target, wholeSeconds(this.#context.now())),
            uid,
            health: healthOf(object.status),
            missingSecrets: [],
          };
    return withParts({ ...known, ...withEarlyImage(known, object.spec, sets, this.#target) }, object.spec);
  }

  #setsOf({ metadata: { namespace, name } }: ArchiveNode): StatefulSets {
    const names = childNames(name);
    const [archive, browser] = [names.statefulSet, names.browser].map((child) => {
      const set = this.#context.caches.statefulSets.get({ namespace, name: child });
      return set && observedStatefulSet(set);
    });
    return { archive, browser };
  }

  /** Only a return leaves a verification without previous values. */
  #waitingMs({ previous }: RolloutRecord): number {
    return previous === undefined || this.#waves.length === 0 ? 0 : (this.#settings.upgrade?.waitingMs ?? 0);
  }

  #memberOf(object: ArchiveNode, known: Known): Member {
    const { metadata, spec, status } = object;
    const { values, verification, health, missingSecrets } = known;
    const sets = this.#setsOf(object);
    const hasBrowser = (sets.browser?.readyReplicas ?? 0) > 0;
    const uses = usedParts(spec, values, hasBrowser);
    const wanted = values === this.#target ? uses : usedParts(spec, this.#target, hasBrowser);
    const changes = wanted.filter((part) => !uses.includes(part));
    const wave = this.#waves.indexOf(metadata.labels?.[LABELS.wave] ?? LAST_WAVE);
    const endsAt =
      verification?.state === "Observing" && new Date(Date.parse(verification.since) + this.#waitingMs(known));
    return {
      ...keyOf(object),
      wave: wave === -1 ? Math.max(0, this.#waves.length - 1) : wave,
      activity: activityOf(spec, sets, health),
      changes,
      uses,
      verification: verification?.state,
      observedUntil: endsAt === false ? undefined : wholeSeconds(endsAt),
      isReturning: changes.length > 0 && isReturn(known, this.#target),
      hasNeverServed: status?.version?.current === undefined,
      missingSecrets,
    };
  }
}

/** An edit, such as a pin, can bring what a verification has not tested. Other archives must not take that as proven. */
function withParts(known: Known, spec: ArchiveNode["spec"]): Known {
  const parts = usedParts(spec, known.values, false);
  const isOutdated =
    known.verification?.state === "Passed" && parts.some((part) => known.parts?.includes(part) === false);
  return { ...known, parts, verification: isOutdated ? undefined : known.verification };
}

function activityOf(spec: ArchiveNode["spec"], { archive: set }: StatefulSets, health: Health): Member["activity"] {
  if (spec.suspend === true) return "suspended";
  if (promotablePods(spec) === 0) return "hibernated";
  if (spec.updateStrategy?.type === "OnDelete" || health === "broken" || health === "stalled") return "brokenOrManual";
  return health === "serving" && set !== undefined && set.readyReplicas >= set.specReplicas ? "running" : "starting";
}

function waitingStatus({ activity }: Member, wait: Wait | undefined): RolloutStatus {
  if (activity !== "hibernated" && activity !== "suspended") return { state: "Waiting", ...wait };
  if (wait === undefined) return { state: "Deferred" };
  return { state: "Deferred", ...(wait.reason === "DefaultSecretMissing" ? wait : { message: wait.message }) };
}

/** @param problem - of a pod */
function verificationStatus({ verification, observedUntil }: Member, problem: string | undefined): RolloutStatus {
  if (verification === undefined || verification === "Passed") return { state: "Current" };
  if (verification === "Updating") return { state: verification };
  if (verification === "Observing")
    return { state: verification, message: `the waiting time ends at ${observedUntil}` };
  const message = `does not serve with the new image or defaults, which stops the rollout; ${problem ?? "see its conditions"}`;
  return { state: verification, message: message.slice(0, 1_024) };
}
