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
  const namesHost = script.includes("hostname");
  const callFor = (member: string, from: number, to: number): string | undefined => {
    if (member === "" || member === "top")
      return isFramed ? callOf(member ? "archivedOwner" : "archivedTop") : undefined;
    // A URL that is built from the host name needs the port that belongs to it.
    if (member === "port") return namesHost ? callOf("archivedOwner") : undefined;
    const before = script.slice(Math.max(0, from - CONTEXT_CHARS), from);
    if (member === "hostname") return SEARCHED_IN_URL.test(before) ? undefined : callOf("archivedOwner");
    // Routers compare `host` and `origin` with real URLs. Only a comparison with a literal means the original.
    const isCheck = AFTER_LITERAL.test(before) || BEFORE_LITERAL.test(script.slice(to, to + CONTEXT_CHARS));
    return isCheck ? callOf("archivedSite") : undefined;
  };
  return rewrittenScript(script, { members: MEMBERS, callFor });
}
