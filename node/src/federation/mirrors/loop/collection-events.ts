/** Maps events to the collections whose loop must run. A listener only adds keys: the run finds out what has changed. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { CollectionLoop } from "./collection-loop.ts";

export interface HolderEvents {
  readonly services: Pick<ArchiveServices, "settings" | "holdings" | "mirrorStates">;
  readonly placed: { readonly onChange: (listener: (names: readonly string[]) => void) => void };
  /** For changes of the settings. `watches` tells of trust, keys and reachability. */
  readonly onPeersChange: (listener: () => void) => void;
  readonly watches: { readonly onPeersChange: (listener: () => void) => unknown };
  readonly views: { readonly refresh: (names: readonly string[]) => void };
  /** The mirrors that wait for a file, or for their name to become free. */
  readonly waiting: () => readonly string[];
}

/** The run of a waiting mirror reads the catalog, so the changes within this time share one. */
const WAITING_BATCH_MS = 250;

export function addHolderEvents(loop: CollectionLoop, events: HolderEvents): void {
  const { settings, mirrorStates, holdings } = events.services;
  const changed = (names: readonly string[]): void => {
    // The views derive from the same values. A removed or suspended mirror must stop copying even during a long run.
    events.views.refresh(names);
    addAll(loop, names);
  };
  const allChanged = () => changed(loop.keysOf("holder"));
  const addWaiting = () => addAll(loop, events.waiting(), WAITING_BATCH_MS);
  let entries = new Set(settings.entries("mirrors"));
  settings.onChange("mirrors", () => {
    const before = entries;
    entries = new Set(settings.entries("mirrors"));
    changed([...before, ...entries].flatMap((entry) => (before.has(entry) && entries.has(entry) ? [] : entry.key)));
    addWaiting();
  });
  settings.onChange("collections", addWaiting);
  for (const source of [mirrorStates, events.placed]) source.onChange(changed);
  for (const kind of ["groups", "participations"] as const) settings.onChange(kind, allChanged);
  for (const source of [events, events.watches]) source.onPeersChange(allChanged);
  onFileChange(holdings, addWaiting);
}

function addAll({ queue }: CollectionLoop, names: Iterable<string>, delayMs = 0): void {
  for (const name of names) queue.add(name, delayMs);
}

/** Calls the listener whenever a file is committed, withdrawn, lost or repaired, or the journal grows. */
export function onFileChange(holdings: Pick<ArchiveServices["holdings"], "nextChange">, listener: () => void): void {
  void holdings.nextChange().then(() => {
    onFileChange(holdings, listener);
    return listener();
  });
}
