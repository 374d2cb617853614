/** Reads and writes the records of the last release in `node/released`. All but the contract are files of JSON Lines. */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { TObject } from "typebox";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import type { Route } from "./api-routes.ts";
import type { Synopsis } from "./command-lines.ts";
import type { Output } from "./command-output.ts";

interface Entries {
  readonly commands: Synopsis;
  readonly output: Output;
  readonly routes: Route;
  readonly socket: { readonly name: string; readonly parameters: TObject };
}

const FOLDER = resolve(import.meta.dirname, "../../../node/released");

const fileOf = (kind: keyof Entries): string => join(FOLDER, `${kind}-${LAST_RELEASE}.jsonl`);

export function writeRecord<K extends keyof Entries>(kind: K, entries: readonly Entries[K][]): void {
  writeFileSync(fileOf(kind), entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
}

export function writeContract(schemas: object): void {
  writeFileSync(join(FOLDER, `contract-${LAST_RELEASE}.json`), `${JSON.stringify(schemas, null, 2)}\n`);
}

export function readRecord<K extends keyof Entries>(kind: K): readonly Entries[K][] {
  const lines = readFileSync(fileOf(kind), "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as Entries[K]);
}
