/** Finds broken references in the documentation: paths in code spans, linked files, and headings in them. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Code spans that look like a path below one of our top-level folders. `{a,b}` and `*` are for readers, not for us. */
const PATH_SPAN = /`((?:build|crds|kube-runtime|kubectl|node|operator|charts|pulumi|demo|tools|test)\/[^`\s{}*]*)`/g;

/** @returns {string[]} every path named in `text` that does not exist below `root` */
export function missingMapPaths(text, root) {
  const paths = new Set([...text.matchAll(PATH_SPAN)].map((match) => match[1]));
  if (paths.size === 0) return ["(no path at all)"];
  return [...paths].filter((path) => !existsSync(join(root, path)));
}

/** Targets of Markdown links, without those to the web. */
const LINK = /\]\((?![a-z]+:)([^)\s#]*)(?:#([^)\s]*))?[^)]*\)/g;

const CODE_BLOCK = /^ *```[\s\S]*?^ *```/gm;
/** A regular expression in code can look like a link. */
const CODE_SPAN = /`[^`\n]*`/g;

/** @returns {{target: string, anchor: string | undefined}[]} the links of the page at `path`, without those to the web */
export function linksOf(text, path) {
  const links = [...text.replace(CODE_BLOCK, "").replace(CODE_SPAN, "").matchAll(LINK)];
  return links.map(([, file, anchor]) => ({ target: file === "" ? path : join(dirname(path), file), anchor }));
}

/** @returns {string[]} every link of the page at `path` (below `root`) whose file or heading does not exist */
export function missingLinks(text, path, root) {
  return linksOf(text, path).flatMap(({ target, anchor }) => {
    const isInPage = target === path && anchor !== undefined;
    const exists = isInPage ? anchors(text).has(anchor) : targetExists(join(root, target), anchor);
    return exists ? [] : [`${path} -> ${target}${anchor === undefined ? "" : `#${anchor}`}`];
  });
}

function targetExists(file, anchor) {
  if (!existsSync(file)) return false;
  if (anchor === undefined || !file.endsWith(".md")) return true;
  return anchors(readFileSync(file, "utf8")).has(anchor);
}

/** @returns {Set<string>} the anchors that GitHub gives the headings of a page, and those that the page sets itself */
export function anchors(text) {
  const visible = text.replace(CODE_BLOCK, "");
  const found = new Set(
    [...visible.replace(CODE_SPAN, "").matchAll(/<a (?:id|name)="([^"]+)"/g)].map((match) => match[1]),
  );
  const seen = new Map();
  for (const [, heading] of visible.matchAll(/^#{1,6} +(.+?) *#*$/gm)) {
    const words = heading.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").toLowerCase();
    const slug = words.replace(/[^\p{L}\p{M}\p{N}\p{Pc} -]/gu, "").replaceAll(" ", "-");
    const before = seen.get(slug) ?? 0;
    seen.set(slug, before + 1);
    found.add(before === 0 ? slug : `${slug}-${before}`);
  }
  return found;
}
