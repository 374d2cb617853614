/**
 * Holds back the Warning for a `Ready` condition whose cause normally passes by itself, such as a document on its way to
 * the pods. If it passes in time, neither the state nor the recovery gets an Event.
 */
import type { Condition } from "@archivestream/crds";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import type { Conditioned } from "./transitions.ts";

/** Longer than a document takes to reach the pods through their volume. */
export const PATIENCE_MS = 3 * 60_000;

interface Held {
  /** The condition before this state began; undefined if there was none, or if it is not known after a restart. */
  readonly was: Condition | undefined;
  /** Epoch milliseconds. */
  readonly dueMs: number;
}

interface StatusChange<S> {
  readonly uid: string;
  /** Equal to `after` if nothing was written. */
  readonly before: S;
  readonly after: S;
  /** Whether the cause of `Ready: False` normally passes by itself. */
  readonly mayPass: boolean;
  readonly nowMs: number;
}

interface DueNotes {
  readonly notes: readonly EventNote[];
  /** When the object must be looked at again, because a Warning is held. */
  readonly recheckMs?: number;
}

export class HeldWarnings {
  /** By UID. */
  readonly #held = new Map<string, Held>();

  notesFor<S extends Conditioned>(
    { uid, before, after, mayPass, nowMs }: StatusChange<S>,
    notesOf: (before: S, after: S) => readonly EventNote[],
  ): DueNotes {
    const ready = readyOf(after);
    const known = this.#held.get(uid);
    if (ready?.status !== "False" || !mayPass) {
      this.#held.delete(uid);
      return { notes: notesOf(known === undefined ? before : withReady(before, known.was), after) };
    }
    const others = notesOf(withReady(before, ready), after);
    const held = known ?? begin(readyOf(before), ready, nowMs);
    if (held === undefined) return { notes: others };
    if (nowMs < held.dueMs) {
      if (known === undefined) this.#hold(uid, held, nowMs);
      return { notes: others, recheckMs: held.dueMs - nowMs };
    }
    this.#held.delete(uid);
    // No longer progress, which the rules of the kinds would keep quiet about.
    const stuck = { ...after, conditions: after.conditions?.filter(({ type }) => type !== "Reconciling") };
    return { notes: [...others, ...notesOf(withReady(stuck, { ...ready, status: "Unknown" }), stuck)] };
  }

  #hold(uid: string, held: Held, nowMs: number): void {
    // Deleted objects are not looked at again.
    for (const [other, { dueMs }] of this.#held) {
      if (nowMs < dueMs + 10 * PATIENCE_MS) break;
      this.#held.delete(other);
    }
    this.#held.set(uid, held);
  }
}

/** @returns undefined for a state that has lasted so long that it was reported, perhaps by an earlier process */
function begin(was: Condition | undefined, is: Condition, nowMs: number): Held | undefined {
  if (was?.status !== is.status || was.reason !== is.reason) return { was, dueMs: nowMs + PATIENCE_MS };
  const dueMs = Date.parse(is.lastTransitionTime) + PATIENCE_MS;
  return nowMs < dueMs ? { was: undefined, dueMs } : undefined;
}

function readyOf({ conditions }: Conditioned): Condition | undefined {
  return conditions?.find(({ type }) => type === "Ready");
}

function withReady<S extends Conditioned>(status: S, ready: Condition | undefined): S {
  const others = status.conditions?.filter(({ type }) => type !== "Ready") ?? [];
  return { ...status, conditions: ready === undefined ? others : [...others, ready] };
}
