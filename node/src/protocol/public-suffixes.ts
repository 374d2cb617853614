/** Loads the Public Suffix List at its first use. Most threads and commands never need it. */
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
let loaded: typeof import("tldts") | undefined;

export function publicSuffixes(): typeof import("tldts") {
  loaded ??= require("tldts") as typeof import("tldts");
  return loaded;
}
