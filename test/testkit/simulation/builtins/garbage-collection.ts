/** Hides the moments of garbage collections, and lets them remove threads that have ended. */
import { getEventListeners } from "node:events";
import { currentThread } from "../core/simulation.ts";
import { replace } from "./replace.ts";

const real = { WeakRef, any: AbortSignal.any.bind(AbortSignal) };

/** Keeps its target until its thread ends. */
class StrongReference extends WeakRef<object> {
  constructor(target: object) {
    super(target);
    currentThread().kept.set(this, target);
  }
}

/** Node keeps a combined signal as long as it has listeners. */
function any(sources: AbortSignal[]): AbortSignal {
  const signal = real.any(sources);
  currentThread().own(removeListeners.bind(undefined, new real.WeakRef(signal)));
  return signal;
}

function removeListeners(reference: WeakRef<AbortSignal>): void {
  const signal = reference.deref();
  if (signal === undefined) return;
  for (const listener of getEventListeners(signal, "abort"))
    signal.removeEventListener("abort", listener as () => void);
}

export function simulateGarbageCollection(): void {
  replace(globalThis, { WeakRef: StrongReference });
  replace(FinalizationRegistry.prototype, { register: () => {} });
  replace(AbortSignal, { any });
}
