/** Writes the status of an object, and emits Events for the changes. */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { WriteStatus } from "@archivestream/kube-runtime/client/status.ts";
import type { EventNote, RecordEvent } from "@archivestream/kube-runtime/runtime/event-recorder.ts";

type Reporting<S> = KubeObject & { readonly status?: S | undefined };

export interface AnnouncedStatusDeps<S extends object> {
  readonly write: WriteStatus<Reporting<object>, object>;
  readonly announce: RecordEvent;
  /** What is worth an Event. */
  readonly notes: (before: S | undefined, after: S) => readonly EventNote[];
}

/** @returns a function that returns the requeue delay in milliseconds if the write was deferred */
export function createAnnouncedStatus<S extends object>({ write, announce, notes }: AnnouncedStatusDeps<S>) {
  return async (object: Reporting<S>, status: S, signal: AbortSignal): Promise<number | undefined> => {
    const result = await write(object, status, signal);
    if (result.outcome === "deferred") return result.delayMs;
    // The writer has the previous status from its last write, or from the object.
    const before = result.outcome === "written" ? ((result.before ?? {}) as S) : undefined;
    if (before !== undefined) for (const note of notes(before, status)) await announce(object, note, signal);
    return undefined;
  };
}
