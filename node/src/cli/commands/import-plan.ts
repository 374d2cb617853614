/** The plan of an import, for a terminal. Pure. */
import type { Note } from "../../features/collect/pywb-import/notes.ts";
import type { Plan, PlannedCollection } from "../../features/collect/pywb-import/plan.ts";
import { printable } from "../printable.ts";

/** More rules than this are only in the written entries. */
const SHOWN_RULES = 20;

export function planText({ collections, notes }: Plan): string {
  const general =
    notes.length === 0 ? [] : ["Not taken over as it is:", ...notes.map((note) => `  ${noteText(note)}`), ""];
  return `${[...collections.flatMap(collectionLines), ...general].map(printable).join("\n")}\n`;
}

function collectionLines(collection: PlannedCollection): readonly string[] {
  const { pywbName, name, access, embargoDays, visibilityRules, aliases, description, files } = collection;
  const more = visibilityRules.length - SHOWN_RULES;
  const rows: Readonly<Record<string, readonly string[]>> = {
    title: description.title === undefined ? [] : [description.title],
    files: [
      ...files.folders.map(
        ({ path, files, bytes }) => `${files} in ${path} (${(bytes / 1e6).toFixed(1)} MB), read in place`,
      ),
      ...(files.urls.length === 0 ? [] : [`${files.urls.length} at URLs such as ${files.urls[0]}, read in place`]),
    ],
    links: aliases.length === 0 ? [] : [`also ${aliases.join(" ")}`],
    embargo: embargoDays === 0 ? [] : [`${embargoDays} days`],
    rules: [...visibilityRules.slice(0, SHOWN_RULES), ...(more > 0 ? [`and ${more} more`] : [])],
    PRIVATE: collection.closedBecause.map(noteText),
    differs: collection.notes.map(noteText),
  };
  const lines = Object.entries(rows).flatMap(([label, values]) =>
    values.map((value, at) => `  ${(at === 0 ? label : "").padEnd(9)}${value}`),
  );
  return [`Collection ${name}${pywbName === name ? "" : ` (${pywbName} in pywb)`}: ${access}`, ...lines, ""];
}

const noteText = ({ where, text }: Note): string => `${where}: ${text}`;
