/**
 * Rewrites the code that scripts load or create: workers, modules and evaluated text. Runs in pages and workers after
 * `in-page-requests.js`.
 */

/** Other specifiers are names, which the import map resolves. */
const URL_SPECIFIER = /^(?:https?:|\.{0,2}\/)/i;
/**
 * @param {string} base - empty: that of the page
 * @param {unknown} specifier
 */
const moduleAddress = (base, specifier) =>
  URL_SPECIFIER.test(String(specifier)) ? archived(specifier, "js", base || baseUrl()) : specifier;

/**
 * @param {Patched} code
 * @returns {string}
 */
const archivedCode = (code, base = "") => {
  if (typeof code !== "string") return code;
  /** @param {string} specifier */
  const addressOf = (specifier) => (URL_SPECIFIER.test(specifier) ? String(moduleAddress(base, specifier)) : undefined);
  return rewrittenScript(code, { members: page.members, modules: { base, addressOf } });
};

/**
 * The core of the Flash player follows the links of movies with `location`, so it is rewritten like the page's scripts.
 * @param {string} address - of one of the player's files
 * @returns {string}
 */
const playerAddress = (address) => {
  const code = /\/core\.[\w.]+\.js$/.test(address) ? requestNow(address)?.responseText : undefined;
  return code === undefined
    ? address
    : URL.createObjectURL(new Blob([archivedCode(code)], { type: "text/javascript" }));
};

/** @type {WeakSet<ImportMeta>} */
const changedMetas = new WeakSet();
/**
 * @param {string} base
 * @param {ImportMeta} meta
 */
const originalMeta = (base, meta) => {
  if (changedMetas.has(meta)) return meta;
  changedMetas.add(meta);
  const { url, resolve } = meta;
  meta.url = isArchived(url) && url !== location.href ? recorded(url) : base || baseUrl();
  meta.resolve = (specifier) => recorded(resolve(String(moduleAddress(base, specifier))));
  return meta;
};
/** @param {string | symbol} name */
const nameInScope = (name) => (name === "archivedLocation" ? "location" : name);
/** @type {ProxyHandler<{ scope: Patched }>} */
const SCOPE_TRAPS = {
  has: ({ scope }, name) =>
    !/^archived(?:Owner|Top|Script|Scope|Module)$/.test(String(name)) && nameInScope(name) in scope,
  get: ({ scope }, name) => scope[nameInScope(name)],
  set: ({ scope }, name, value) => Reflect.set(scope, nameInScope(name), value),
};
/**
 * Templates look up the names of their data by `with`. One of these may be `location`, and some scopes claim every name.
 * @param {Patched} scope
 */
const archivedScope = (scope) => {
  const isData = typeof scope === "object" && scope !== null && scope !== globalThis && !(scope instanceof EventTarget);
  return isData && ("location" in scope || "archivedOwner" in scope) ? new Proxy({ scope }, SCOPE_TRAPS) : scope;
};
replaceValue(globalThis, "archivedScope", archivedScope);
replaceValue(globalThis, "archivedScript", (/** @type {unknown} */ code) => archivedCode(code));
replaceValue(globalThis, "archivedModule", moduleAddress);
replaceValue(globalThis, "archivedMeta", originalMeta);

/**
 * The parameters are rewritten like the body, so that their names still match.
 * @param {unknown[]} parts
 */
const functionParts = (...parts) => parts.map((part) => archivedCode(String(part)));
for (const example of [() => {}, async () => {}, function* () {}, async function* () {}]) {
  const prototype = Object.getPrototypeOf(example);
  replaceValue(prototype, "constructor", withArguments(prototype.constructor, functionParts));
}
replaceValue(globalThis, "Function", Function.prototype.constructor);
for (const name of ["setTimeout", "setInterval"]) {
  replaceMethod(
    globalThis,
    name,
    (native) =>
      (handler, ...rest) =>
        native(archivedCode(handler), ...rest),
  );
}

// Requests that depend on the date match those of the crawl. Workers and written frames have the clock of their page.
const { clockShiftMs = distanceTo(page.timestamp) } = page;
imitateBrowser(page.browser);
shiftClock(clockShiftMs);

/**
 * The settings for these scripts in a worker or frame.
 * @param {string} url
 */
const innerSettings = (url) =>
  JSON.stringify({ ...page, url, archiveOrigin, clockShiftMs, isOutermost: false, notice: undefined, cookies: [] });
/** @param {string} code */
const dataUrl = (code) => `data:text/javascript;charset=utf-8,${encodeURIComponent(code)}`;

/**
 * A page with an opaque origin can start workers only from text. That text runs these scripts, and then the archived one.
 * @param {unknown} address
 * @param {WorkerOptions} [options]
 */
const workerArguments = (address, options) => {
  const isInline = /^(?:blob|data):/i.test(String(address));
  const url = isInline ? shownUrl() : String(originalUrl(address));
  const first = `(${runInPage})(${innerSettings(url)});`;
  const code = isInline ? archivedCode(requestNow(String(address))?.responseText ?? "", url) : undefined;
  const loaded = JSON.stringify(archived(url, "js"));
  if (options?.type === "module") {
    // Chromium refuses modules from the `blob:` URLs of an opaque origin.
    const second = code === undefined ? loaded : JSON.stringify(dataUrl(code));
    return [dataUrl(`import ${JSON.stringify(dataUrl(first))};import ${second};`), options];
  }
  const directive = /^\s*["']use strict/.test(code ?? "") ? '"use strict";' : "";
  const text = new Blob([directive, first, code ?? `importScripts(${loaded})`], { type: "text/javascript" });
  return [URL.createObjectURL(text), options];
};
replaceArguments("Worker", workerArguments);
replaceMethod(
  globalThis.Worklet?.prototype,
  "addModule",
  (native) =>
    function (address) {
      return native.call(this, archived(address, "xhr"), { credentials: "omit" });
    },
);

/** No other page has this origin, so a dedicated worker does the same. */
class UnsharedWorker extends EventTarget {
  /**
   * @param {string} address
   * @param {string | WorkerOptions} [options]
   */
  constructor(address, options) {
    super();
    const { port1, port2 } = new MessageChannel();
    const worker = new Worker(address, typeof options === "string" ? { name: options } : options);
    worker.onerror = () => this.dispatchEvent(new Event("error"));
    worker.postMessage({ archivestream: "connect" }, [port2]);
    this.port = port1;
  }
}

/** @param {MessageEvent} event */
const connectWorker = (event) => {
  if (event.data?.archivestream !== "connect") return;
  event.stopImmediatePropagation();
  const ports = [...event.ports];
  const connected = new MessageEvent("connect", { ports, source: ports[0] ?? null });
  dispatchEvent(connected);
  /** @type {Patched} */ (globalThis).onconnect?.(connected);
};

if (isWorker) {
  const own = new URL(page.url);
  for (const name of ["location", "archivedLocation"]) replaceValue(globalThis, name, own);
  for (const name of ["archivedOwner", "archivedTop"])
    replaceValue(globalThis, name, (/** @type {unknown} */ of) => of);
  replaceValue(globalThis, "origin", own.origin);
  replaceValue(globalThis, "onconnect", null);
  addEventListener("message", connectWorker);
  replaceMethod(
    globalThis,
    "importScripts",
    (native) =>
      (...addresses) =>
        native(...addresses.map((address) => archived(address, "js"))),
  );
} else if ("SharedWorker" in globalThis) replaceValue(globalThis, "SharedWorker", UnsharedWorker);
