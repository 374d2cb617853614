/** Reads and writes the records in `node/released`. All but the contract are files of JSON Lines. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { TObject } from "typebox";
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

const fileOf = (kind: keyof Entries, commit: string): string => join(FOLDER, `${kind}-${commit}.jsonl`);

export function writeRecord<K extends keyof Entries>(kind: K, commit: string, entries: readonly Entries[K][]): void {
  writeFileSync(fileOf(kind, commit), entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
}

export function writeContract(commit: string, schemas: object): void {
  writeFileSync(join(FOLDER, `contract-${commit}.json`), `${JSON.stringify(schemas, null, 2)}\n`);
}

/** Of every release that has one. @throws {Error} none has */
export function readRecords<K extends keyof Entries>(
  kind: K,
): readonly { readonly commit: string; readonly entries: readonly Entries[K][] }[] {
  const commits = readdirSync(FOLDER).flatMap((name) => new RegExp(`^${kind}-(\\w+)\\.jsonl$`).exec(name)?.[1] ?? []);
  if (commits.length === 0) throw new Error(`${FOLDER} has no record "${kind}"`);
  return commits.map((commit) => {
    const lines = readFileSync(fileOf(kind, commit), "utf8").trimEnd().split("\n");
    return { commit, entries: lines.map((line) => JSON.parse(line) as Entries[K]) };
  });
}
