/** Writes the status of an object, and emits Events for the changes. */

import { FIELD_MANAGERS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { createStatusWriter, type WriteStatus } from "@archivestream/kube-runtime/client/status.ts";
import type { EventNote, RecordEvent } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { type KnownKind, RESOURCES } from "../cluster/resource-types.ts";
import type { ControllerContext } from "./wiring.ts";

type Reporting<S> = KubeObject & { readonly status?: S | undefined };

export interface AnnouncedStatusDeps<S extends object> {
  readonly write: WriteStatus<Reporting<object>, object>;
  readonly announce: RecordEvent;
  /** What is worth an Event. */
  readonly notes: (before: S | undefined, after: S) => readonly EventNote[];
}

/** For the one controller that writes the status of this kind. */
export function statusWriter<S extends object>(
  { client, clock, metrics, recordEvent }: Pick<ControllerContext, "client" | "clock" | "metrics" | "recordEvent">,
  kind: KnownKind,
  notes: AnnouncedStatusDeps<S>["notes"],
) {
  const options = { client, clock, metrics, resource: RESOURCES[kind], fieldManager: FIELD_MANAGERS.status };
  return createAnnouncedStatus({
    write: createStatusWriter<Reporting<object>, object>(options),
    announce: recordEvent,
    notes,
  });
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
