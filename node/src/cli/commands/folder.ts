/** `archive-node folder`: prepares a folder that takes the place of a bucket. */
import { resolve } from "node:path";
import { writeMarker } from "../../archive/locations/folders/object-calls.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { type ArchiveIo, archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";

export const COMMANDS: Commands = {
  "folder init": archiveCommand({
    description:
      "Writes the marker without which a folder is not used for backups or files. Check first that its share is " +
      "mounted. With DIR, it needs no archive.",
    operands: ["[DIR]"],
    options: { "--for USE": "`backups` or `files`: the folder that the running node uses for them, in place of DIR." },
    run: async ({ dir, for: use }, io) => {
      if (dir !== undefined && use !== undefined) throw badUsage("give either DIR or --for");
      const result = dir === undefined ? await inNode(use, io) : onThisMachine(resolve(dir));
      return io.show(result, `${result.folder} ${result.isNew ? "is now" : "was already"} initialized`);
    },
  }),
};

async function inNode(use: string | undefined, { callIfRunning }: ArchiveIo) {
  if (use !== "backups" && use !== "files") throw badUsage("give DIR, --for backups or --for files");
  const response = await callIfRunning("folder-init", { use });
  if (response === undefined) throw badUsage("--for needs a running node: start it, or give DIR");
  return response.result;
}

function onThisMachine(folder: string) {
  try {
    return { folder, isNew: writeMarker(folder) };
  } catch (error) {
    throw badUsage(`${folder} must be a folder that exists and can be written (${messageOf(error)})`);
  }
}
