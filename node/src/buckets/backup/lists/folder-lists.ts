/** Writes the README and the plain lists into a data folder. */
import { existsSync } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join, relative } from "node:path";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { writeDurably } from "../../../platform/files/durable-file.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { type ListServices, Survey } from "./survey.ts";
import { readmeText } from "./texts.ts";
import { writeLists } from "./write-lists.ts";

/** Replaces the earlier lists. @returns the path of the README in the data folder */
export type WriteFolderLists = (nodeId: string, signal: AbortSignal) => Promise<string>;

export function folderLists(services: ListServices, dataDir: string, isStopped = false): WriteFolderLists {
  const { stored } = services;
  const { lists } = dataFiles(dataDir);
  const folder = `${relative(dataDir, lists)}/`;
  const lock = new Semaphore();
  return async (nodeId, signal) => {
    using _turn = await lock.acquire();
    await mkdir(lists, { recursive: true });
    const stale = new Set((await readdir(lists)).filter((name) => /\.[0-9a-f]{16}\.sha256$/.test(name)));
    const write = (path: string, text: string): Promise<void> => {
      stale.delete(path.slice(folder.length));
      return writeDurably(join(dataDir, path), text);
    };
    // A lost file is listed, so that the check fails for it.
    const hasFile = (hash: string) => existsSync(stored.pathOf(hash)) || stored.damaged.has(hash);
    const pathOf = (hash: string) => relative(dataDir, stored.pathOf(hash));
    const target = { nodeId, folder, hasFile, pathOf, write, existing: new Set<string>() };
    const survey = new Survey(services, isStopped);
    const { index, hidden } = await writeLists(survey, await survey.collections(), target, signal);
    await write(`${folder}hidden.tsv`, hidden);
    await write(`${folder}collections.tsv`, index);
    const readme = readmeText({
      what: `Data folder of a web archive, as of ${wholeSeconds(new Date())}`,
      nodeId,
      root: "the folder that contains blobs/ and lists/",
      index: `${folder}collections.tsv`,
      hiddenLists: `ls ${folder}hidden.tsv`,
      later: 'Later takedowns are missing until "archive-node backup write-lists" runs again.',
    });
    await write(`${folder}README.txt`, readme);
    for (const name of stale) await rm(join(lists, name), { force: true });
    return `${folder}README.txt`;
  };
}
