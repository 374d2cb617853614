/** Runs `library-chain.py`, with libraries from PyPI. */
import { execFile } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { pythonEnv } from "../../interop/python-env.ts";
import type { Indexed } from "./workloads.ts";

export const PINS = ["fastwarc==2.1.0", "resiliparse==2.1.0", "tantivy==0.27.0"];
const PROGRAM = join(import.meta.dirname, "library-chain.py");

export const CHAIN_NAME = PINS.join(", ").replaceAll("==", " ");

export interface ChainIndexed extends Indexed {
  /** The part of the time for the SHA-256 of the files. */
  readonly hashSeconds: number;
}

/**
 * @param index - a new folder
 * @param options - with `writtenForms`, the queries search only those
 */
export async function indexWithChain(
  files: readonly string[],
  index: string,
  queries: readonly string[],
  options: { readonly writtenForms: boolean },
): Promise<ChainIndexed> {
  const { python } = await pythonEnv(PINS);
  await mkdir(index);
  const { stdout } = await promisify(execFile)(python, [
    PROGRAM,
    JSON.stringify({ files, index, queries, ...options }),
  ]);
  return JSON.parse(stdout) as ChainIndexed;
}
