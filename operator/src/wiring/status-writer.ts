/** Writes the status of an object, and emits Events for the changes. */

import { FIELD_MANAGERS } from "@archivestream/crds";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { createStatusWriter, type WriteStatus } from "@archivestream/kube-runtime/client/status.ts";
import type { EventNote, RecordEvent } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { type KnownKind, RESOURCES } from "../cluster/resource-types.ts";
import { HeldWarnings } from "./held-warnings.ts";
import type { Conditioned } from "./transitions.ts";
import type { ControllerContext } from "./wiring.ts";

type Reporting<S> = KubeObject & { readonly status?: S | undefined };

export interface AnnouncedStatusDeps<S extends Conditioned, T = Reporting<S>> {
  readonly write: WriteStatus<Reporting<object>, object>;
  readonly announce: RecordEvent;
  readonly clock: Pick<Clock, "now">;
  /** What is worth an Event. */
  readonly notes: (before: S | undefined, after: S, object: T) => readonly EventNote[];
  /** Whether the cause of `Ready: False` normally passes by itself, so that it warns only if it lasts. */
  readonly mayPass?: ((status: S, object: T) => boolean) | undefined;
}

/** For the one controller that writes the status of this kind. */
export function statusWriter<S extends Conditioned, T extends Reporting<S> = Reporting<S>>(
  { client, clock, metrics, recordEvent }: Pick<ControllerContext, "client" | "clock" | "metrics" | "recordEvent">,
  kind: KnownKind,
  notes: AnnouncedStatusDeps<S, T>["notes"],
  mayPass?: AnnouncedStatusDeps<S, T>["mayPass"],
) {
  const options = { client, clock, metrics, resource: RESOURCES[kind], fieldManager: FIELD_MANAGERS.status };
  return createAnnouncedStatus<S, T>({
    write: createStatusWriter<Reporting<object>, object>(options),
    announce: recordEvent,
    clock,
    notes,
    mayPass,
  });
}

/** @returns a function that returns the requeue delay in milliseconds if the write was deferred, or a Warning is held */
export function createAnnouncedStatus<S extends Conditioned, T extends Reporting<S> = Reporting<S>>({
  write,
  announce,
  clock,
  notes,
  mayPass,
}: AnnouncedStatusDeps<S, T>) {
  const held = new HeldWarnings();
  return async (object: T, status: S, signal: AbortSignal): Promise<number | undefined> => {
    const result = await write(object, status, signal);
    if (result.outcome === "deferred") return result.delayMs;
    const change = {
      uid: object.metadata.uid ?? "",
      // The writer has the previous status from its last write, or from the object.
      before: result.outcome === "written" ? ((result.before ?? {}) as S) : status,
      after: status,
      mayPass: mayPass?.(status, object) ?? false,
      nowMs: clock.now(),
    };
    const due = held.notesFor(change, (before, after) => (before === after ? [] : notes(before, after, object)));
    for (const note of due.notes) await announce(object, note, signal);
    return due.recheckMs;
  };
}
