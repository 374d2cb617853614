/**
 * Writes a FederationPeer object, with admission pending, for each peer that proved its identity to a node. It never
 * sends the field `admission`, so that a person's decision survives every later write. Approvals by a rule are written
 * separately, under another field manager.
 */
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { LastResponses } from "@archivestream/kube-runtime/client/last-responses.ts";
import { type KubeObject, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import type { WriteBudget } from "./budget.ts";
import {
  type DesiredPeer,
  type DiscoveryView,
  nextStep,
  type Step as ObjectStep,
  type StoredPeer,
} from "./desired-peer.ts";
import { isLeftover } from "./leftover.ts";
import { type RuleAdmission, ruleAdmission } from "./rule-admission.ts";
import type { SilenceTracker } from "./silence-tracker.ts";

export interface DiscoveryDeps {
  /** Undefined if no object or report identifies the peer with this name, or if another operator manages it. */
  readonly view: (key: ObjectKey) => DiscoveryView | undefined;
  /** Both return the object as the API server stored it. */
  readonly apply: (object: DesiredPeer, stored: StoredPeer | undefined, signal: AbortSignal) => Promise<KubeObject>;
  readonly admit: (object: RuleAdmission, signal: AbortSignal) => Promise<KubeObject>;
  readonly remove: (stored: StoredPeer, signal: AbortSignal) => Promise<void>;
  readonly budgets: Readonly<Record<"create" | "update" | "delete", WriteBudget>>;
  readonly silence: SilenceTracker;
  readonly clock: Pick<Clock, "monotonicMs">;
}

/** After this time the cache is trusted, even if it does not show the write. */
export const LAG_MS = 10_000;
/** Waits longer than a day are split, because timers are limited to 24 days. */
const MAX_WAIT_MS = 86_400_000;

export function createDiscoveryReconciler(deps: DiscoveryDeps): Reconciler {
  const lastWrites = new LastResponses<string>(deps.clock, LAG_MS);
  return async (key, signal) => {
    const id = keyText(key);
    const view = deps.view(key);
    const { step, expiresInMs } = decideStep(deps, id, view);
    const stored = view?.stored;
    leaveOtherQueues(deps, id, writeKindOf(step, stored));
    let deferredMs: number | undefined;
    if (step.do === "apply" || step.do === "admit")
      deferredMs = await write(deps, { id, step, stored, lastWrites }, signal);
    else lastWrites.forget(id);
    if (step.do === "remove" && stored !== undefined) deferredMs = await remove(deps, id, stored, signal);
    return requeueAfter(deferredMs ?? expiresInMs);
  };
}

type Step = ObjectStep | { readonly do: "admit"; readonly object: RuleAdmission };

interface NextStep {
  readonly step: Step;
  /** Milliseconds until a node has been silent for too long. */
  readonly expiresInMs: number | undefined;
}

function decideStep({ silence, clock }: DiscoveryDeps, id: string, view: DiscoveryView | undefined): NextStep {
  if (view === undefined || isLeftover(view)) {
    silence.forget(id);
    return { step: { do: view?.stored === undefined ? "nothing" : "remove" }, expiresInMs: undefined };
  }
  const { expired, leftMs } = silence.update(id, view, clock.monotonicMs());
  const step = nextStep(view, expired);
  const admission = step.do === "remove" ? undefined : ruleAdmission(view);
  return {
    step: admission === undefined ? step : { do: "admit", object: admission },
    expiresInMs: leftMs && Math.min(leftMs, MAX_WAIT_MS),
  };
}

type WriteKind = keyof DiscoveryDeps["budgets"];

/** Takes the object out of the queues for other kinds of writes, so that those behind it move up. */
function leaveOtherQueues({ budgets }: DiscoveryDeps, id: string, kind: WriteKind | undefined): void {
  for (const other of WRITE_KINDS) if (other !== kind) budgets[other].leave(id);
}

const WRITE_KINDS: readonly WriteKind[] = ["create", "update", "delete"];

interface Write {
  readonly id: string;
  readonly step: Extract<Step, { readonly do: "apply" | "admit" }>;
  readonly stored: StoredPeer | undefined;
  /** With the text of the document that was sent last. */
  readonly lastWrites: LastResponses<string>;
}

/** @returns milliseconds to wait before retrying; undefined if the object is up to date */
async function write(
  deps: DiscoveryDeps,
  { id, step, stored, lastWrites }: Write,
  signal: AbortSignal,
): Promise<number | undefined> {
  const text = JSON.stringify(step.object);
  const cached = stored?.metadata.resourceVersion;
  const { shown, note } = lastWrites.compare(id, cached);
  if (note === text && shown !== "changed") return shown === "lagging" ? LAG_MS : undefined;
  const waitMs = deps.budgets[stored === undefined ? "create" : "update"].take(id, deps.clock.monotonicMs());
  if (waitMs > 0) return waitMs;
  const written = await (step.do === "admit"
    ? deps.admit(step.object, signal)
    : deps.apply(step.object, stored, signal));
  lastWrites.put(id, { version: written.metadata.resourceVersion, cached, note: text });
  return undefined;
}

/** @returns milliseconds to wait before retrying; undefined when it was removed */
async function remove(
  { budgets, clock, remove }: DiscoveryDeps,
  id: string,
  stored: StoredPeer,
  signal: AbortSignal,
): Promise<number | undefined> {
  const waitMs = budgets.delete.take(id, clock.monotonicMs());
  if (waitMs > 0) return waitMs;
  await remove(stored, signal);
  return undefined;
}

function writeKindOf(step: Step, stored: StoredPeer | undefined): WriteKind | undefined {
  if (step.do === "nothing") return undefined;
  if (step.do === "remove") return "delete";
  return stored === undefined ? "create" : "update";
}
