/** Checks of the sources and crawls of a whole configuration, as released nodes apply them at their start. */

import { noCollection } from "../message-phrases.ts";
import { acceptEntries } from "../settings/accept-entries.ts";
import { patternsProblem } from "../settings/crawl-patterns.ts";
import type { FieldProblem } from "../settings/entry-kind.ts";
import type { NodeConfig } from "./config-schema.ts";

/** Returns the JSON pointer and problem of the first invalid source or crawl. */
export function targetCollectionProblem({
  sources = [],
  crawls = [],
  collections,
}: Pick<NodeConfig, "sources" | "crawls" | "collections">): FieldProblem | undefined {
  const known = collections.map(({ name }) => name);
  const lists = [
    ["sources", sources],
    ["crawls", crawls],
  ] as const;
  for (const [kind, entries] of lists) {
    const index = entries.findIndex(({ collection }) => !known.includes(collection));
    const missing = entries[index]?.collection;
    if (missing !== undefined) {
      const problem = `there is ${noCollection(missing)}, only ${known.join(", ")}`;
      return { path: `/${kind}/${index}/collection`, problem };
    }
    const [found] = acceptEntries(kind, entries).problems;
    if (found !== undefined) return { path: `/${kind}/${found.index}${found.path}`, problem: found.problem };
  }
  return undefined;
}

/** Returns the JSON pointer and problem of the first pattern that RE2 would reject. */
export function crawlPatternProblem({ crawls = [] }: Pick<NodeConfig, "crawls">): FieldProblem | undefined {
  for (const [index, { exclude = [] }] of crawls.entries()) {
    const found = patternsProblem(exclude);
    if (found !== undefined) return { ...found, path: `/crawls/${index}${found.path}` };
  }
  return undefined;
}
