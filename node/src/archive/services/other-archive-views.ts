/** Decides which Memento and CDX archives a view includes. Pure. */
import { otherArchiveView } from "../../contract/collections/replay-path.ts";
import type { ShownArchive, View } from "./view.ts";

/** @param active - those that are switched on */
export function otherArchivesIn(view: View, active: readonly Omit<ShownArchive, "view">[]): readonly ShownArchive[] {
  if (view.otherArchives === undefined) return [];
  const all = active.map(({ id, name }) => ({ id, name, view: otherArchiveView(id) }));
  return view.otherArchives === "all" ? all : all.filter((archive) => archive.view === view.name).slice(0, 1);
}
