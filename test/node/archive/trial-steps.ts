/** Steps of the tests of trials. They use the archive's service in the folder of a stopped node, which no replica or backup notices. */
import type { ArchiveServices } from "../../../node/src/archive/archive.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { configOf, startedArchive } from "../../testkit/components/archive-in-process.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

export const NEVER = new AbortController().signal;
export const PARENT = "town";

/** Its `word` is only in the bodies of its pages, and its name in their addresses too. */
export const trialFile = (name: string): SampleFile => sampleFile({ name, pages: 2 });

export async function inFolder<T>(dataDir: string, work: (services: ArchiveServices) => Promise<T>): Promise<T> {
  const archive = await startedArchive(configOf(dataDir, []));
  try {
    return await work(archive.services);
  } finally {
    await archive.stop(NEVER);
  }
}

export async function whileStopped<T>(at: MirrorArchive, work: (services: ArchiveServices) => Promise<T>): Promise<T> {
  await at.stop();
  const result = await inFolder(at.place.dataDir, work);
  await at.start();
  return result;
}

export async function addFile({ uploads }: ArchiveServices, collection: string, file: SampleFile): Promise<void> {
  const body = (async function* () {
    yield file.bytes;
  })();
  const options = { collection, filename: "run.warc.gz", sizeBytes: file.bytes.length, sha256: undefined };
  await uploads.upload(body, { ...options, again: false }, NEVER);
}

/** @returns its id */
export async function openTrial(services: ArchiveServices, ...files: readonly SampleFile[]): Promise<string> {
  const { id } = await services.trials.open({ collection: PARENT, of: { kind: "crawl", key: "first" } }, "Ann");
  for (const file of files) await addFile(services, id, file);
  return id;
}
