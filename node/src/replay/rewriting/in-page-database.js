/**
 * Gives scripts an IndexedDB in memory, because browsers deny theirs to an opaque origin. It is loaded on first use
 * (`features/read/replay/memory-database.ts`). Runs in pages and workers after `in-page-requests.js`.
 */

const DATABASE_GLOBALS =
  `indexedDB IDBCursor IDBCursorWithValue IDBDatabase IDBFactory IDBIndex IDBKeyRange IDBObjectStore
IDBOpenDBRequest IDBRequest IDBTransaction IDBVersionChangeEvent`.split(/\s+/);
// biome-ignore lint/security/noGlobalEval: getters cannot wait for a script element
const evaluate = globalThis.eval;

const loadDatabase = () => {
  const modules = evaluate(
    requestNow(archiveOrigin + page.pathPrefix + page.databasePath)?.responseText ?? "undefined",
  );
  /** @type {Record<string, { exports: Patched }>} */
  const loaded = {};
  /** @param {string} path */
  const load = (path) => {
    const name = path.slice(path.lastIndexOf("/") + 1);
    const module = loaded[name] ?? { exports: {} };
    if (!(name in loaded)) {
      loaded[name] = module;
      modules[name](module, module.exports, load);
    }
    return module.exports;
  };
  const exported = modules && load("index.js");
  for (const name of DATABASE_GLOBALS) replaceValue(globalThis, name, exported?.[name]);
};
for (const name of DATABASE_GLOBALS) {
  const get = () => {
    loadDatabase();
    return Reflect.get(globalThis, name);
  };
  Object.defineProperty(globalThis, name, {
    get,
    set: (value) => replaceValue(globalThis, name, value),
    configurable: true,
  });
}
