/**
 * Gives each site on the replay host its own databases, caches, files, locks and channels, by a prefix in their names.
 * This keeps ordinary pages from disturbing each other; a script can get around it. Runs in pages, and the service
 * worker has a copy for the workers that it loads.
 */

/**
 * The prefix for a site. It has only the month of the time, so that the pages of one crawl share their data, and later
 * versions of an application do not meet those of earlier ones.
 * @param {string} site - `COLLECTION/TIME/ORIGIN`
 */
const storagePrefix = (site) => `${site.replace(/(\/\d{6})\d{8}/, "$1").replaceAll("/", "|")} `;

/**
 * Its source is sent to workers, so it must not use anything outside itself.
 * @param {() => string} prefix
 */
const separateDatabases = (prefix) => {
  const scope = /** @type {Patched} */ (self);
  /** @type {(owner: string, name: string, make: (native: PatchedMethod) => PatchedMethod) => void} */
  const patch = (owner, name, make) => {
    const methods = scope[owner]?.prototype;
    if (methods?.[name] !== undefined) methods[name] = make(methods[name]);
  };
  /** @param {string} name */
  const isOwn = (name) => name.startsWith(prefix());
  /** @param {string} name */
  const bare = (name) => (isOwn(name) ? name.slice(prefix().length) : name);
  /** @param {{ name: string }[]} entries */
  const ownOf = (entries) => entries.filter(({ name }) => isOwn(name)).map((one) => ({ ...one, name: bare(one.name) }));
  const named = {
    IDBFactory: ["open", "deleteDatabase"],
    CacheStorage: ["open", "has", "delete"],
    LockManager: ["request"],
  };
  for (const [owner, methods] of Object.entries(named)) {
    for (const method of methods) {
      patch(
        owner,
        method,
        (native) =>
          function (name, ...rest) {
            return native.call(this, prefix() + name, ...rest);
          },
      );
    }
  }
  for (const owner of ["IDBDatabase", "BroadcastChannel", "Lock"]) {
    const held = scope[owner] && Object.getOwnPropertyDescriptor(scope[owner].prototype, "name");
    if (held === undefined) continue;
    /** @this {object} */
    const get = function () {
      return bare(held.get.call(this));
    };
    Object.defineProperty(scope[owner].prototype, "name", { ...held, get });
  }
  patch(
    "IDBFactory",
    "databases",
    (native) =>
      async function () {
        return ownOf(await native.call(this));
      },
  );
  patch(
    "LockManager",
    "query",
    (native) =>
      async function () {
        const { held, pending } = await native.call(this);
        return { held: ownOf(held), pending: ownOf(pending) };
      },
  );
  patch(
    "CacheStorage",
    "keys",
    (native) =>
      async function () {
        return (await native.call(this)).filter(isOwn).map(bare);
      },
  );
  patch(
    "CacheStorage",
    "match",
    (native) =>
      async function (request, options) {
        for (const name of options?.cacheName === undefined ? await this.keys() : [options.cacheName]) {
          const found = await native.call(this, request, { ...options, cacheName: prefix() + name });
          if (found !== undefined) return found;
        }
        return undefined;
      },
  );
  patch(
    "StorageManager",
    "getDirectory",
    (native) =>
      async function () {
        return (await native.call(this)).getDirectoryHandle(encodeURIComponent(prefix()), { create: true });
      },
  );
  scope.BroadcastChannel = class extends scope.BroadcastChannel {
    /** @param {string} name */
    constructor(name) {
      super(prefix() + name);
    }
  };
};

/**
 * The code that runs first in a worker of a site.
 * @param {string} site
 */
// biome-ignore lint/correctness/noUnusedVariables: for the scripts that run after this one
const workerStart = (site) => `(${separateDatabases})(() => ${JSON.stringify(storagePrefix(site))});`;
