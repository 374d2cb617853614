/** Maps events to the collections whose loop must run. A listener only adds keys: the run finds out what has changed. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { CollectionLoop } from "./collection-loop.ts";

interface HolderEvents {
  readonly services: Pick<ArchiveServices, "settings" | "holdings">;
}

export function addHolderEvents(loop: CollectionLoop, { services }: HolderEvents): void {
  services.settings.onChange("mirrors", () => addAll(loop, loop.keysOf("holder")));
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
