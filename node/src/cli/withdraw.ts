/**
 * `archive-node withdraw HASH` removes a stored file from a collection; `withdraw-page ADDRESS` hides the captures of a
 * URL.
 */

import { type Bounds, dateProblemText, parseBounds, writtenDate } from "../contract/date-input.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { parseHash } from "../contract/hash-input.ts";
import { StartError } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";

const COLLECTION = /^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;
const DEFAULT_COLLECTION = "default";

export async function withdraw({ data, ...file }: Input<"withdraw">): Promise<number> {
  const { hash, collection } = fileOf(file.hash, file.collection);
  const { isTextOut, stillIn, remainsAt } = await commandOn(dataFolderOf(data), "withdraw", { collection, hash });
  process.stdout.write(`${hash} withdrawn from collection ${collection}\n`);
  if (remainsAt !== undefined)
    process.stdout.write(`its bytes remain at source ${remainsAt}: if they must be erased, delete the file there\n`);
  warnOfOthers("still holds this file", stillIn);
  if (isTextOut) return EXIT_CODES.ok;
  process.stderr.write(
    "archive-node: searches may find its text until the indexer has removed it: repeat the command to wait for " +
      "that\n",
  );
  return EXIT_CODES.damaged;
}

export async function withdrawPage(input: Input<"withdraw-page">): Promise<number> {
  const { data, address, reason, silent, from, to } = input;
  const collection = collectionOf(input.collection);
  const period = parseBounds({ from, to });
  if ("cause" in period) throw new StartError("BAD_USAGE", { reason: `--${period.bound}: ${dateProblemText(period)}` });
  const page = { collection, address, reason, tellReaders: !silent, ...period };
  const hidden = await commandOn(dataFolderOf(data), "withdraw-page", page);
  process.stdout.write(`${address} withdrawn from collection ${collection}\n`);
  if (hidden === null) return EXIT_CODES.ok;
  const captures = `${hidden.isCut ? "at least " : ""}${hidden.captures} capture${hidden.captures === 1 ? "" : "s"}`;
  process.stdout.write(`${captures} hidden${periodText(period)}\n`);
  if (hidden.captures === 0) {
    process.stderr.write("archive-node: the collection has no such capture: check the address and the period\n");
  }
  warnOfOthers("still shows captures of this address", hidden.stillIn);
  return EXIT_CODES.ok;
}

function warnOfOthers(fact: string, collections: readonly string[] = []): void {
  for (const name of collections) {
    process.stderr.write(`archive-node: collection ${name} ${fact}: repeat the command with --collection ${name}\n`);
  }
}

function periodText({ from, to }: Bounds): string {
  const ends = [from && `from ${writtenDate(from)}`, to && `to ${writtenDate(to)}`].filter((end) => end !== undefined);
  return ends.length === 0 ? "" : `, ${ends.join(" ")} (UTC)`;
}

/** Validates the arguments that identify a stored file. @throws {StartError} `BAD_USAGE` */
export function fileOf(typed: string, collection?: string): { readonly collection: string; readonly hash: string } {
  const hash = parseHash(typed);
  if (hash === undefined) {
    const reason = `"${typed}" is not a file hash: expected 64 characters of 0-9 and a-f, as shown by uploads and file lists`;
    throw new StartError("BAD_USAGE", { reason });
  }
  return { collection: collectionOf(collection), hash };
}

function collectionOf(name = DEFAULT_COLLECTION): string {
  if (COLLECTION.test(name) && name.length <= 63) return name;
  throw new StartError("BAD_USAGE", { reason: `--collection: "${name}" is not a valid collection name` });
}
