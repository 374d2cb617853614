/** The commands that withdraw stored files and pages, free local copies, and verify the stored files. */

import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { type Bounds, dateProblemText, parseBounds, writtenDate } from "../../contract/input/date-input.ts";
import { parseHash } from "../../contract/input/hash-input.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { columnsOf, tableOf } from "../table.ts";
import { journalExitCode, journalText } from "./journal.ts";
import { otherFileWarnings } from "./other-files.ts";
import { printPeerNames } from "./peer-operands.ts";

const COLLECTION = /^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;
const DEFAULT_COLLECTION = "default";

const IN_COLLECTION = { "--collection NAME": "Its collection. Default: `default`." } as const;

export const COMMANDS: Commands = {
  withdraw: archiveCommand({
    hasPreview: true,
    removesCopies: true,
    description:
      "Removes a file from a collection, with its captures and its text. It needs `--trash` or `--erase`. Sync from peers does not restore the file, but `upload --again` does, and so does " +
      "`collection recover --file` while the trash, a backup or a mirror has it.",
    operands: ["HASH"],
    options: {
      ...IN_COLLECTION,
      "--trash": "Keep the file in the trash, from which it can be restored for 30 days. That is no takedown.",
      "--erase":
        "Take the file down, and delete its bytes at once, also from the trash. They stay at a source, or while another collection has the file.",
    },
    run: async (file, { call, show }) => {
      const { hash, collection } = fileOf(file.hash, file.collection);
      const removal = { ...(file.trash && { trash: true }), ...(file.erase && { erase: true }) };
      // An archive of 0.2 would erase the file.
      if (!file.trash && !file.erase)
        throw badUsage(
          "nothing was withdrawn: add --trash to keep the file restorable for 30 days, or --erase to take it down for good",
        );
      const result = await call("withdraw", { collection, hash, ...removal });
      const { isTextOut, isInTrash, stillIn, remainsAt } = result;
      const note =
        remainsAt && `its bytes remain at source ${remainsAt}: if they must be erased, delete the file there`;
      const done = `${hash} withdrawn from collection ${collection}${isInTrash ? " into the trash" : ""}\n${note ?? ""}`;
      await show(
        { ...result, collection, hash },
        done,
        ...othersNotes("still holds this file", stillIn),
        revisitsNote(result),
        ...otherFileWarnings(result),
      );
      if (isTextOut) return EXIT_CODES.ok;
      warn(
        "archive-node: searches may find its text until the indexer has removed it: repeat the command to wait for that",
      );
      return EXIT_CODES.damaged;
    },
  }),
  "withdraw-page": archiveCommand({
    hasPreview: true,
    description:
      "Hides the captures of a URL, including future ones. A trailing `*` makes the URL a prefix. The stored " +
      "files keep the captures, and only contributors, administrators and custodians get these files.",
    operands: ["ADDRESS"],
    options: {
      ...IN_COLLECTION,
      "--reason TEXT": { required: "Internal note for the archive's staff." },
      "--from TIME": "Only captures since this year, month or day, such as `2014-05-31` or `31 May 2014`.",
      "--to TIME": "Only captures up to this time.",
      "--skip-in-crawls": "Leave the address out of future crawls into the collection.",
      "--silent": "Do not tell readers who open the page that it was withdrawn.",
    },
    run: async (input, { call, show }) => {
      const { address, reason, silent, from, to } = input;
      const collection = collectionOf(input.collection);
      const period = parseBounds({ from, to });
      if ("cause" in period) throw badUsage(`--${period.bound}: ${dateProblemText(period)}`);
      const page = { collection, address, reason, tellReaders: !silent, ...period };
      const hidden = await call("withdraw-page", { ...page, ...(input.skipInCrawls && { skipInCrawls: true }) });
      const done = `${address} withdrawn from collection ${collection}`;
      if (hidden === null) return show({ collection, address }, done);
      const captures = `${hidden.isCut ? "at least " : ""}${hidden.captures} capture${hidden.captures === 1 ? "" : "s"}`;
      return show(
        { ...hidden, collection, address },
        `${done}\n${captures} hidden${periodText(period)}`,
        hidden.captures === 0 &&
          "archive-node: the collection has no such capture now: check the address and the period. The withdrawal also applies to files that are restored from the trash or added later",
        hidden.captures > 0 &&
          "archive-node: pages that quote it stay readable, such as lists and results of the site's own search: check them too",
        revisitsNote(hidden),
        ...othersNotes("still shows captures of this address", hidden.stillIn),
      );
    },
  }),
  free: archiveCommand({
    isLocalOnly: true,
    hasPreview: true,
    description:
      "Deletes this node's copy of a file after enough trusted peers have proven that they have it and promised " +
      "to keep it. Needs a running node. A full mirror downloads the file again. A policy does so only if it " +
      "requires a number of copies and too few are left.",
    operands: ["HASH"],
    options: IN_COLLECTION,
    run: async ({ hash, collection }, { call, show, json }) => {
      const file = fileOf(hash, collection);
      const holders = await call("free", file);
      const line = `${file.hash} freed from collection ${file.collection}; kept by ${holders.join(", ")}`;
      await show({ ...file, holders }, line);
      if (!json) await printPeerNames(call, new Set(holders));
      return EXIT_CODES.ok;
    },
  }),
  freed: archiveCommand({
    description: "Lists the copies that `free` deleted, and the peers that keep the files. Needs a running node.",
    run: async (_input, { call, show, json }) => {
      const rows = await call("freed", {});
      const table = tableOf(rows, {
        ...columnsOf("hash", "collection"),
        BYTES: "size",
        SINCE: "freed_at",
        HOLDERS: (row) => row.holders.join(" "),
      });
      await show(rows, table);
      if (!json) await printPeerNames(call, new Set(rows.flatMap(({ holders }) => holders)));
      return EXIT_CODES.ok;
    },
  }),
  verify: archiveCommand({
    isLocalOnly: true,
    description:
      "Reads all stored files in full, also from buckets and sources, and lists those that are missing or damaged. " +
      "The node repairs them from its peers. Also checks the keys in the data folder. Also checks the journal. Needs a running node. Exits with 1 if something is not repaired yet. " +
      "In an archive with read replicas, it checks only the pod in which it runs.",
    run: async (_input, { call, show }) => {
      const result = await call("verify", {});
      const { checked, found, damaged, damagedKeys = [], journal } = result;
      const ofJournal = journal && journalExitCode(journal) !== EXIT_CODES.ok ? journalText(journal) : "";
      const summary = `${checked} files checked, ${found} found missing or damaged\n`;
      const table = damaged.length === 0 ? "" : `not repaired yet:\n${tableOf(damaged, columnsOf("hash", "fault"))}`;
      const note = "archive-node: only the files of this read replica were checked, not those of other pods";
      const keys = damagedKeys.map((cause) => `${cause}\n`).join("");
      await show(result, `${summary}${keys}${table}${ofJournal}`, result.member === "replica" && note);
      return damaged.length + damagedKeys.length === 0 && ofJournal === "" ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
};

function revisitsNote({ revisits = 0, areRevisitsCut = false }): string | false {
  if (revisits === 0)
    return areRevisitsCut && "archive-node: not all revisits were checked: some may have lost their content";
  const count = `${areRevisitsCut ? "at least " : ""}${revisits}`;
  return `archive-node: later captures (revisits) that have lost their content with it: ${count}`;
}

function othersNotes(fact: string, collections: readonly string[] = []): readonly string[] {
  return collections.map(
    (name) => `archive-node: collection ${name} ${fact}: repeat the command with --collection ${name}`,
  );
}

function periodText({ from, to }: Bounds): string {
  const ends = [from && `from ${writtenDate(from)}`, to && `to ${writtenDate(to)}`].filter((end) => end !== undefined);
  return ends.length === 0 ? "" : `, ${ends.join(" ")} (UTC)`;
}

/** Validates the arguments that identify a stored file. @throws {StartError} `BAD_USAGE` */
function fileOf(typed: string, collection?: string): { readonly collection: string; readonly hash: string } {
  const hash = parseHash(typed);
  if (hash === undefined) {
    throw badUsage(
      `"${typed}" is not a file hash: expected 64 characters of 0-9 and a-f, as shown by uploads and file lists`,
    );
  }
  return { collection: collectionOf(collection), hash };
}

function collectionOf(name = DEFAULT_COLLECTION): string {
  if (COLLECTION.test(name) && name.length <= 63) return name;
  throw badUsage(`--collection: "${name}" is not a valid collection name`);
}
