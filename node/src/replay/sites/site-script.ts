/**
 * Lets the scripts of a page on a replay host see the name of the original one (`in-site-place.js`). Everything else in
 * their URLs is real and works, so as little as possible is changed. Pure.
 */
import { rewrittenScript } from "../rewriting/script.ts";

const MEMBERS = ["hostname", "port", "host", "origin"];
/** Most scripts need no change, and are not split into tokens. */
const MAY_CHECK_HOST = /hostname|\.(?:host|origin)\b/;
const MAY_USE_TOP = /\b(?:window|self|globalThis|parent)\.top\b|(?<![\w$.-])top\s{0,3}(?:\.[a-z]|[=!]=)|=\s{0,3}top\b/;
const CONTEXT_CHARS = 60;
/** The name is searched in a URL, which has the real one. */
const SEARCHED_IN_URL = /(?:href|url|src)["')]{0,3}\.(?:indexOf|includes|search|match|split)\($|RegExp\([^()]*$/i;
const AFTER_LITERAL = /(?:["'`]\s*[=!]==?\s*|switch\s*\(\s*|\/[a-z]*\.test\(\s*|\]\.(?:includes|indexOf)\(\s*)$/;
const BEFORE_LITERAL = /^\??\.\w+\s*(?:[=!]==?\s*["'`]|\.\w+\(\s*["'`/])/;

/** Workers and worklets run the same scripts without these functions. An opening bracket could continue the line before. */
const callOf = (name: string): string => `Object(globalThis.${name}??(v=>v))(`;

/** @param isFramed - the page is in a frame of the archive's page, which is not its `top` */
export function rewriteSiteScript(script: string, isFramed: boolean): string {
  if (!MAY_CHECK_HOST.test(script) && !(isFramed && MAY_USE_TOP.test(script))) return script;
  const anywhere = new Map<string, string>();
  if (isFramed) anywhere.set("", "archivedTop").set("top", "archivedOwner");
  // A URL that is built from the host name needs the port that belongs to it.
  if (script.includes("hostname")) anywhere.set("port", "archivedOwner");
  const callFor = (member: string, from: number, to: number): string | undefined => {
    const before = script.slice(Math.max(0, from - CONTEXT_CHARS), from);
    const name = anywhere.get(member) ?? functionFor(member, before, script.slice(to, to + CONTEXT_CHARS));
    return name === undefined ? undefined : callOf(name);
  };
  return rewrittenScript(script, { members: MEMBERS, callFor });
}

/** @param before - the text before the owner of the member, as `after` is the text behind it */
function functionFor(member: string, before: string, after: string): string | undefined {
  if (member === "hostname") return SEARCHED_IN_URL.test(before) ? undefined : "archivedOwner";
  if (member !== "host" && member !== "origin") return undefined;
  // Routers compare these with real URLs. Only a comparison with a literal means the original.
  return AFTER_LITERAL.test(before) || BEFORE_LITERAL.test(after) ? "archivedSite" : undefined;
}
