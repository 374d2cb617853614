/**
 * Emits Events when a new settings document lifts a restriction or hides a collection. It compares with the last issued
 * document, so an edit while the operator was down is announced too. Events have counts, never addresses.
 */
import type { ArchiveNode } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import {
  type CollectionConfig,
  inheritsRules,
  liftedRestrictions,
  type SettingsDocument,
} from "@archivestream/node/contract";
import { collectionNameOf } from "../../../model/collections.ts";
import { listed } from "../../../model/copy-conditions.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";

interface Change {
  readonly object: ArchiveNode;
  readonly previous: SettingsDocument;
  readonly collections: readonly CollectionConfig[];
  /** The last entries of removed collections, to compare with if they are declared again. */
  readonly hidden: readonly CollectionConfig[];
  /** The sequence of the document that the primary has. */
  readonly applied: number | undefined;
}

const DEADLINE_MS = 60_000;

/** Never rejects, so callers need not wait for it. */
export async function announceChanges(
  { recordEvent, collections: index }: Pick<ControllerContext, "recordEvent" | "collections">,
  { object, previous, collections, hidden, applied }: Change,
): Promise<void> {
  const signal = AbortSignal.timeout(DEADLINE_MS);
  const now = new Map(collections.map((one) => [one.name, one]));
  const before = previous.entries.collections as readonly CollectionConfig[];
  const removed = before.filter(({ name }) => !now.has(name));
  // Equal notes would be folded into one Event.
  const since = `(since sequence ${previous.sequence} of the settings)`;
  const warn = (about: object, reason: string, note: string) => {
    const event: EventNote = { type: "Warning", reason, action: "Reconcile", note: `${note} ${since}` };
    return recordEvent(about as KubeObject, event, signal);
  };
  // A primary that has run without a collection keeps its restrictions, which the condition `Restricted` reports.
  const isInherited = (was: CollectionConfig) =>
    applied === previous.sequence && inheritsRules(now.get(was.name) ?? was, was);
  const lifted = new Map(
    [...hidden.filter((was) => !isInherited(was)), ...before].flatMap((was) => {
      const is = now.get(was.name);
      const changes = is === undefined ? [] : liftedRestrictions(was, is);
      return changes.length === 0 ? [] : [[was.name, `${was.name}: ${changes.join(", ")}`] as const];
    }),
  );
  // One for all, because an object can have only a few Events at a time.
  const count = lifted.size === 1 ? "collection" : `${lifted.size} collections:`;
  if (lifted.size > 0) await warn(object, "RestrictionLifted", `lifted in ${count} ${[...lifted.values()].join("; ")}`);
  for (const one of lifted.size === 0 ? [] : index.of(object.metadata)) {
    const changes = lifted.get(collectionNameOf(one));
    if (changes !== undefined) await warn(one, "RestrictionLifted", `lifted in collection ${changes}`);
  }
  const note = `collection ${listed(removed.map(({ name }) => name))} is no longer declared. Its files are kept and hidden here, but mirrors go on showing theirs; declare it again to show them`;
  if (removed.length > 0) await warn(object, "CollectionHidden", note);
}
