/** Calls the scripts `in-page-*.js` in a frame. Each is started once per document. */
import { readFileSync } from "node:fs";
import type { Frame } from "playwright-core";

/** Pages give these names to their own functions, so they are kept as the first script finds them. */
const NAMES = "{ Map, Set, WeakMap, WeakSet, URL, Text, Element, Event }";
const BUILT_INS = `const ${NAMES} = (window[Symbol.for("archive-node built-ins")] ??= ((${NAMES}) => (${NAMES}))(window));`;

/** An expression for the object that a script's function returns. */
function instanceOf(file: string, call: string): string {
  const source = readFileSync(new URL(file, import.meta.url), "utf8");
  return `(window[Symbol.for("archive-node ${file}")] ??= (() => { ${BUILT_INS}\n${source}\nreturn ${call}; })())`;
}

/** As an init script, it sees the whole visit. Otherwise it starts with the first call. */
export const OBSERVER = instanceOf("./in-page-observer.js", "pageObserver()");

const SCRIPTS = {
  observer: OBSERVER,
  reader: instanceOf("./in-page-behaviour.js", `readerActions(${OBSERVER})`),
  controls: instanceOf("./in-page-controls.js", `pageControls(${OBSERVER})`),
};

/** @returns `undefined` when the frame navigated meanwhile, which ends its scripts */
export function callInPage<T>(
  frame: Frame,
  script: keyof typeof SCRIPTS,
  method: string,
  ...args: readonly unknown[]
): Promise<T | undefined> {
  return frame.evaluate<T>(`${SCRIPTS[script]}.${method}(...${JSON.stringify(args)})`).catch(() => undefined);
}
