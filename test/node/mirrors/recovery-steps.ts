/** How the tests of a recovery mirror, delete and recover collections. */
import { expect } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

export const sample = (name: string) => sampleFile({ name, pages: 3 });
export const untilStored = (at: MirrorArchive, file: SampleFile, isStored = true) =>
  at.until(`${file.word} to be ${isStored ? "stored" : "deleted"}`, async () => (await at.stores(file)) === isStored);
export const collection = (at: MirrorArchive, ...args: readonly string[]) =>
  runCommandInProcess("collection", ...args, "--data", at.place.dataDir);
export const pageText = async (at: MirrorArchive, path: string) => (await (await at.user()).get(path)).text;
export const entryOf = async (at: MirrorArchive, name: string) =>
  (await at.place.ask("collection-list", {})).find(({ key }) => key === name)?.value;
export const withdraw = (at: MirrorArchive, name: string, { sha256 }: SampleFile) =>
  at.api.send("DELETE", `/api/v1/collections/${name}/warcs/${sha256}?erase=true`);

export async function mirrored(from: MirrorArchive, to: MirrorArchive, name: string, ...files: readonly SampleFile[]) {
  await from.place.ask("collection-add", { name, access: "Public" });
  await from.upload(name, ...files);
  await to.addMirror(name, from);
  for (const file of files) await to.untilShown(name, file.urls[0]);
}

export async function remove(at: MirrorArchive, name: string, ...files: readonly SampleFile[]): Promise<void> {
  await at.place.ask("collection-remove", { name, erase: true });
  for (const file of files) await untilStored(at, file, false);
}

/** Holders cache their numbers of files. */
export const untilReported = (at: MirrorArchive, name: string, count: number) =>
  at.until(`a holder to report ${count} files`, async () => {
    const found = (await at.place.ask("collection-recoverable", {})).find((one) => one.collection === name);
    return Math.max(...(found?.holders.map(({ files }) => Math.min(files, 1)) ?? [])) === count;
  });

export async function recover(at: MirrorArchive, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await collection(at, "recover", ...args);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

export async function refusal(at: MirrorArchive, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await collection(at, ...args);
  expect(exitCode, stdout).not.toBe(0);
  return stderr;
}
