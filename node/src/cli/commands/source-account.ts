/** `archive-node source add-account`: a private collection and a source for each collection at Archive-It. */
import { resolve } from "node:path";
import { messageOf } from "../../contract/coded-error.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import type { SourceConfig } from "../../contract/settings/sources.ts";
import type { SourceView } from "../../model/files/source-view.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { type ArchiveIo, archiveCommand } from "../archive-command.ts";
import type { Command } from "../declaration.ts";
import { printable } from "../printable.ts";
import { columnsOf, tableOf } from "../table.ts";

const ARCHIVE_IT = "https://partner.archive-it.org/wasapi/v1/webdata";
const DAILY = "0 3 * * *";

interface Outcome {
  readonly state: "new" | "added" | "exists" | "failed";
  readonly problem?: string;
}

export const ADD_ACCOUNT: Command = archiveCommand({
  description:
    "Creates a private collection and a source for each collection of an Archive-It account. Repeat it to add new ones: existing ones stay as they are. Needs a running node.",
  options: {
    "--credentials DIR":
      "The folder with the files `username`, `password` and `host`. It must be in `allowInBrowser.credentials`.",
    "--wasapi URL": `The \`webdata\` endpoint. Default: \`${ARCHIVE_IT}\`.`,
    "--prefix PREFIX": "The beginning of the names, which end with the collection's id. Default: `ait-`.",
    "--only ID...": "Only the collection with this id. May be repeated.",
    "--dry-run": "List the collections with their sizes, and change nothing.",
  },
  run: async ({ credentials, wasapi = ARCHIVE_IT, prefix = "ait-", only, dryRun }, io) => {
    if (credentials === undefined) throw badUsage("--credentials DIR is missing");
    const from = { wasapi, credentials: resolve(credentials) };
    const all = await io.call("source-account", from);
    const unknown = only.find((id) => !all.some((one) => one.id === id));
    if (unknown !== undefined) throw badUsage(`--only: the account has no files in a collection ${unknown}`);
    const sources = await io.call("source-list", {});
    const rows = [];
    for (const found of all.filter(({ id }) => only.length === 0 || only.includes(id))) {
      const name = prefix + found.id;
      const source = { name, collection: name, schedule: DAILY, from: { ...from, sourceCollection: found.id } };
      const before = stateOf(
        found.id,
        wasapi,
        sources.find((one) => one.name === name),
      );
      rows.push({ ...found, name, ...(before.state === "new" && !dryRun ? await add(io, source) : before) });
    }
    const table = tableOf(rows, {
      COLLECTION: ({ name }) => printable(name),
      ...columnsOf("files", "bytes", "state"),
      PROBLEM: ({ problem }) => problem && printable(problem),
    });
    await io.show(rows, table);
    return rows.some(({ state }) => state === "failed") ? EXIT_CODES.damaged : EXIT_CODES.ok;
  },
});

function stateOf(id: string, wasapi: string, existing: SourceView | undefined): Outcome {
  if (id === "") return { state: "failed", problem: "these files are in no collection: fetch them with source add" };
  if (existing === undefined) return { state: "new" };
  if (existing.location !== wasapi.split(/[?#]/, 1)[0])
    return { state: "failed", problem: "a source with another location has this name: choose another --prefix" };
  if (existing.state !== "waiting") return { state: "exists" };
  return {
    state: "failed",
    problem: "its collection was deleted: restore it from the trash, or choose another --prefix",
  };
}

/** `collection-add` accepts an existing collection only if it is private too, so no file is published by accident. */
async function add({ call, signal }: ArchiveIo, source: SourceConfig): Promise<Outcome> {
  signal.throwIfAborted();
  try {
    await call("collection-add", { name: source.collection, access: "Private" });
    await call("source-add", source);
    return { state: "added" };
  } catch (error) {
    return { state: "failed", problem: `${messageOf(error)} (--only and --prefix give it another name)` };
  }
}
