/** Validation of configured crawls that only the node can do: whether it can read their files. */
import { accessSync, constants } from "node:fs";
import type { NodeConfig } from "../../contract/config/config-schema.ts";

/**
 * The first problem found, with its JSON pointer. Under the operator a file may be mounted later, and the report of the
 * crawl names it meanwhile.
 */
export function crawlProblem({
  crawls = [],
  listen,
}: Pick<NodeConfig, "crawls" | "listen">): { readonly path: string; readonly problem: string } | undefined {
  if (listen.admin !== undefined) return undefined;
  const index = crawls.findIndex(({ seedsFile }) => seedsFile !== undefined && !canBeRead(seedsFile));
  const file = crawls[index]?.seedsFile;
  return file === undefined ? undefined : { path: `/crawls/${index}/seedsFile`, problem: `${file} cannot be read` };
}

function canBeRead(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}
