/** What the documentation site contains: the README, everything in `docs`, and all that these link to. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { linksOf, missingLinks } from "../../tools/scripts/map-paths.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";

export const HOME = "README.md";
/** The page with the table from which the navigation is built. */
export const CONTENTS = "docs/README.md";

/** Paths are relative to the repository. */
export interface Contents {
  /** Markdown by path. */
  readonly pages: ReadonlyMap<string, string>;
  /** Images and downloads. */
  readonly files: readonly string[];
}

/** @throws {PlainError} a link would not work on the site */
export function contentsOf(root: string): Contents {
  const manual = readdirSync(join(root, "docs"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith("."))
    .map((entry) => relative(root, join(entry.parentPath, entry.name)));
  const paths = new Set([HOME, ...manual.toSorted()]);
  const pages = new Map<string, string>();
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    if (!path.endsWith(".md")) continue;
    const text = readFileSync(join(root, path), "utf8");
    pages.set(path, text);
    for (const target of linkedFiles(root, path, text)) paths.add(target);
  }
  return { pages, files: [...paths].filter((path) => !pages.has(path)) };
}

function linkedFiles(root: string, path: string, text: string): string[] {
  const missing = missingLinks(text, path, root);
  if (missing.length > 0) throw new PlainError(`Broken links:\n${missing.join("\n")}`);
  const targets = linksOf(text, path).map(({ target }) => target);
  const other = targets.find((target) => target.startsWith("../") || !statSync(join(root, target)).isFile());
  if (other !== undefined) throw new PlainError(`${path} links to ${other}. Link to a file of the repository instead.`);
  return targets;
}
