/** The public captures of `manifest.json`, and their files in a folder outside the repository. */
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { sha256Of } from "../../testkit/clients/uploads.ts";

export interface Capture {
  /** Also of its folder and its collection. */
  readonly name: string;
  /** As the file names it. */
  readonly tool: string;
  readonly year: number;
  /** Who published the file. The pages in it belong to their authors. */
  readonly credit: string;
  /** URL of a repository. */
  readonly origin: string;
  readonly commit: string;
  readonly files: readonly { readonly path: string; readonly sha256: string }[];
  /** The page to open, if it is not the first HTML response with status 200. */
  readonly page?: string;
}

const DOWNLOAD_MS = 120_000;

export async function readManifest(): Promise<readonly Capture[]> {
  return JSON.parse(await readFile(join(import.meta.dirname, "manifest.json"), "utf8")) as Capture[];
}

/** Downloads the files that are missing, and verifies all. @returns their paths */
export function filesOf({ name, origin, commit, files }: Capture, folder: string): Promise<readonly string[]> {
  return Promise.all(
    files.map(async ({ path, sha256 }) => {
      const [file, url] = [join(folder, name, basename(path)), `${origin}/raw/${commit}/${path}`];
      const isStored = existsSync(file);
      const bytes = isStored ? await readFile(file) : await download(url, file);
      if (sha256Of(bytes) !== sha256) throw new Error(`${isStored ? file : url} does not have the SHA-256 ${sha256}.`);
      if (!isStored) {
        await mkdir(dirname(file), { recursive: true });
        await writeFile(file, bytes);
      }
      return file;
    }),
  );
}

async function download(url: string, file: string): Promise<Uint8Array> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(DOWNLOAD_MS) });
    if (!response.ok) throw new Error(`status ${response.status}`);
    return await response.bytes();
  } catch (cause) {
    throw new Error(`Cannot download ${url}. Save it as ${file}.`, { cause });
  }
}
