/** Decides how a running node applies changed members of its configuration, other than entries. Pure. */
import { isDeepStrictEqual } from "node:util";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { withoutEntries } from "./config-entries.ts";

/** Ports, paths, keys and back ends. */
const FIXED: ReadonlySet<string> = new Set<keyof NodeConfig>([
  "dataDir",
  "listen",
  "files",
  "primary",
  "objectStore",
  "openSearch",
  "coordination",
]);

/** Read only by a node whose archive is empty. */
const START_ONLY: ReadonlySet<string> = new Set<keyof NodeConfig>(["restoreFrom", "restoreBackup", "restoreIfPresent"]);

export interface ConfigChanges<C> {
  /** The wanted configuration, with the running values of the members that cannot change. */
  readonly config: C;
  /** Members that take effect when the components are created again. */
  readonly reloaded: readonly string[];
  /** Members that take effect when the process starts again. */
  readonly needRestart: readonly string[];
}

export function configChanges<C extends Readonly<Record<string, unknown>>>(running: C, wanted: C): ConfigChanges<C> {
  const [before, after] = [withoutEntries(running), withoutEntries(wanted)];
  const changed = Object.keys({ ...before, ...after }).filter((name) => !isDeepStrictEqual(before[name], after[name]));
  const isKept = (name: string): boolean => FIXED.has(name) || START_ONLY.has(name);
  const members = [
    ...Object.entries(wanted).filter(([name]) => !isKept(name)),
    ...Object.entries(running).filter(([name]) => isKept(name)),
  ];
  return {
    config: Object.fromEntries(members) as C,
    reloaded: changed.filter((name) => !isKept(name) && name !== "logLevel"),
    needRestart: changed.filter((name) => FIXED.has(name)),
  };
}
