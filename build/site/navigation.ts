/**
 * The navigation of the documentation site. Each heading of the manual's table of contents is a section. A page that the
 * table does not list appears below a page that links to it.
 */
import { dirname } from "node:path";
import { linksOf } from "../../tools/scripts/map-paths.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { CONTENTS, HOME } from "./contents.ts";

/** An entry of VitePress's sidebar. */
export interface Entry {
  /** HTML. */
  readonly text: string;
  readonly link?: string;
  readonly items?: readonly Entry[];
  readonly collapsed?: boolean;
}

type Pages = ReadonlyMap<string, string>;

export function titleOf(text: string, path: string): string {
  return /^\uFEFF?# +(.+)$/m.exec(text)?.[1]?.replaceAll("`", "") ?? path;
}

/** Contains each page once, except the README, which is the home page. */
export function navigationOf(pages: Pages): Entry[] {
  const sections = sectionsOf(pages);
  const listed = sections.flatMap(({ paths }) => paths);
  const parents = parentsOf(pages, listed);
  const entryOf = (path: string): Entry => {
    const items = [...parents].filter(([, parent]) => parent === path).map(([child]) => entryOf(child));
    const entry = { text: asHtml(titleOf(pages.get(path) ?? "", path)), link: `/${path.replace(/\.md$/, ".html")}` };
    return items.length === 0 ? entry : { ...entry, items, collapsed: true };
  };
  const others = [...pages.keys()].filter((path) => path !== HOME && !listed.includes(path) && !parents.has(path));
  return [...sections, { name: "more", paths: others }]
    .filter(({ paths }) => paths.length > 0)
    .map(({ name, paths }, index) => ({
      text: asHtml(name.charAt(0).toUpperCase() + name.slice(1)),
      items: paths.map(entryOf),
      collapsed: index > 0,
    }));
}

function sectionsOf(pages: Pages): { name: string; paths: string[] }[] {
  const chapter = (pages.get(CONTENTS) ?? "").split(/^## /m).find((text) => /^Contents\s/.test(text)) ?? "";
  const placed = new Set([HOME, CONTENTS]);
  const sections = chapter
    .split(/^### /m)
    .slice(1)
    .map((section) => {
      const [name = ""] = section.split("\n");
      const paths = linkedPages(pages, section, CONTENTS).filter((path) => !placed.has(path));
      for (const path of paths) placed.add(path);
      return { name: name.trim(), paths };
    });
  if (sections.length === 0)
    throw new PlainError(`${CONTENTS} needs headings with lists of pages under "## Contents".`);
  return sections;
}

/**
 * The parent of each page that can be reached from the listed ones. The page with the most links to unplaced pages
 * chooses first, since it is most likely their overview; among equals, the shortest. Links within a folder come before
 * other links.
 */
function parentsOf(pages: Pages, listed: readonly string[]): Map<string, string> {
  const links = new Map([...pages].map(([path, text]) => [path, linkedPages(pages, text, path)]));
  const parents = new Map<string, string>();
  const isUnplaced = (path: string) =>
    path !== HOME && path !== CONTENTS && !listed.includes(path) && !parents.has(path);
  const lengthOf = (path: string) => pages.get(path)?.length ?? 0;
  const bestParent = (mayAdopt: (parent: string, child: string) => boolean) =>
    [...listed, ...parents.keys()]
      .map((path) => ({ path, children: links.get(path)?.filter((to) => isUnplaced(to) && mayAdopt(path, to)) ?? [] }))
      .filter(({ children }) => children.length > 0)
      .toSorted((a, b) => b.children.length - a.children.length || lengthOf(a.path) - lengthOf(b.path))[0];
  for (;;) {
    const best = bestParent((parent, child) => child.startsWith(`${dirname(parent)}/`)) ?? bestParent(() => true);
    if (best === undefined) return parents;
    for (const child of best.children) parents.set(child, best.path);
  }
}

function linkedPages(pages: Pages, text: string, path: string): string[] {
  return [...new Set(linksOf(text, path).map(({ target }) => target))].filter((target) => pages.has(target));
}

function asHtml(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}
