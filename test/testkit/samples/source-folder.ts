/** A folder of archive files that are old enough to be read, for sources whose files stay in place. */
import { readdir, readFile, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { SourceConfig } from "../../../node/src/contract/settings/sources.ts";
import { type SampleFile, sampleFile, sha256Of } from "../clients/uploads.ts";
import { tempDir } from "../temp-dir.ts";

/** The file with a page appended. It keeps its name. */
export function grown(file: SampleFile, name: string): SampleFile {
  const added = sampleFile({ name, pages: 1 });
  const bytes = Buffer.concat([file.bytes, added.bytes]);
  return { ...file, bytes, sha256: sha256Of(bytes), urls: [...file.urls, ...added.urls] };
}

export async function sourceFolder(...files: readonly SampleFile[]) {
  const folder = await tempDir("source");
  const pathOf = ({ word }: SampleFile) => join(folder.path, `${word}.warc.gz`);
  const put = async (file: SampleFile): Promise<void> => {
    await writeFile(pathOf(file), file.bytes);
    await utimes(pathOf(file), new Date(0), new Date(Date.now() - 3_600_000));
  };
  for (const file of files) await put(file);
  const source: SourceConfig = { name: "old", collection: "default", inPlace: true, from: { folder: folder.path } };
  return {
    path: folder.path,
    source,
    pathOf,
    put,
    /** Differs after any file was written, added or removed. */
    fingerprint: async () => {
      const describe = async (path: string) => [path, (await stat(path)).ctimeMs, sha256Of(await readFile(path))];
      return Promise.all((await readdir(folder.path)).map((name) => describe(join(folder.path, name))));
    },
    [Symbol.asyncDispose]: () => folder.remove(),
  };
}
