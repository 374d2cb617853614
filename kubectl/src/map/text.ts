/** The map for a terminal. It names both ends of every broken route. Pure. */
import { wrapped } from "../terminal.ts";
import type { FederationMap, MapArchive } from "./federation-map.ts";
import { Phrases, safetyText, stateText, summaryOf } from "./phrases.ts";

/** With more connected routes, an archive only has their number for each context. */
const MAX_NAMED = 8;

export function textOf(map: FederationMap, width: number): string {
  const phrases = new Phrases(map, Number.POSITIVE_INFINITY);
  // Wrapping also removes the line breaks of a hostile name.
  const at = (indent: number, text: string) => wrapped(text, width, " ".repeat(indent), indent + 4);
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? ["", ...at(0, title), ...lines] : [];
  const contextOf = new Map(map.archives.map(({ id, context }) => [id, context]));
  const connected = Map.groupBy(map.routes, ({ from, state }) => state === "Connected" && from);
  const reached = ({ id }: MapArchive): string => {
    const routes = connected.get(id) ?? [];
    if (routes.length <= MAX_NAMED) return phrases.list(routes.map(({ to }) => phrases.label(to)));
    const groups = Map.groupBy(routes, ({ to = "" }) => contextOf.get(to));
    return phrases.list([...groups].map(([name, { length }]) => `${length} ${name ? `in ${name}` : "outside"}`));
  };
  const archivesIn = (name: string | undefined) =>
    map.archives
      .filter(({ context }) => context === name)
      .flatMap((one) => at(2, `${one.label}: ${stateText(one)}${connected.has(one.id) ? ` → ${reached(one)}` : ""}`));
  const contexts = map.contexts.flatMap(({ name, unknown }) => {
    const lines = unknown === undefined ? archivesIn(name) : at(2, `Unknown: ${unknown}`);
    return section(`Context ${name}`, lines.length > 0 ? lines : ["  No archives found."]);
  });
  const breaks = phrases.breaks().flatMap(({ title, message }) => [...at(2, title), ...at(4, message)]);
  const collections = map.collections.flatMap((one) =>
    at(2, `${phrases.collection(one)}: ${safetyText(one)} → ${phrases.copies(one)}`),
  );
  const notes = map.notes.flatMap((note) => at(2, note));
  return [
    ...at(0, summaryOf(map)),
    ...section("Broken routes", breaks),
    ...contexts,
    ...section("Outside archives", archivesIn(undefined)),
    ...section("Collections and their copies", collections),
    ...section("Notes", notes),
  ].join("\n");
}
