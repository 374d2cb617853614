/** Makes VitePress read Markdown as GitHub does, so that no page has to be written for the generator. */
import { join } from "node:path";
import { slug } from "github-slugger";

/** The only HTML in pages: the target of a link. */
const ANCHOR = /^<a (?:id|name)="([\w-]+)"><\/a>/;
const NOT_A_PATH = /^([a-z][a-z\d+.-]*:|\/\/|#)/i;

function explicitAnchor(state, isSilent) {
  const found = state.src[state.pos] === "<" ? ANCHOR.exec(state.src.slice(state.pos)) : null;
  if (found === null) return false;
  if (!isSilent) state.push("html_inline", "", 0).content = `<a id="${found[1]}"></a>`;
  state.pos += found[0].length;
  return true;
}

/** The README is the home page, and files other than pages are downloads. */
function adaptLink(token, pagePath) {
  const href = token.attrGet("href");
  if (NOT_A_PATH.test(href)) return;
  const [path] = href.split("#");
  if (!path.endsWith(".md")) token.attrSet("download", "");
  else if (join(pagePath, "..", path) === "README.md") token.attrSet("href", href.replace("README.md", "index.md"));
}

function config(md) {
  md.inline.ruler.before("html_inline", "explicit_anchor", explicitAnchor);
  const { link_open: link, fence } = md.renderer.rules;
  md.renderer.rules.link_open = (tokens, index, options, env, renderer) => {
    adaptLink(tokens[index], env.relativePath ?? "");
    return link(tokens, index, options, env, renderer);
  };
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index];
    if (info.trim() !== "mermaid") return fence(tokens, index, ...rest);
    return `<pre class="diagram">${md.utils.escapeHtml(content)}</pre>`;
  };
  // Pages become Vue templates, in which double braces would be expressions.
  const render = md.renderer.render.bind(md.renderer);
  md.renderer.render = (...args) => `<div v-pre>${render(...args)}</div>`;
}

/** Extensions of VitePress that give a meaning to what is plain text on GitHub. */
const EXTENSIONS = ["attrs", "component", "container", "eagerFrontmatterInterpolation", "include", "snippet", "toc"];

export const githubMarkdown = {
  ...Object.fromEntries(EXTENSIONS.map((name) => [name, false])),
  html: false,
  emoji: false,
  anchor: { slugify: (text) => slug(text) },
  config,
};
