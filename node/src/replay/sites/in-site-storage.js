/**
 * Gives each site on the replay host its own `localStorage`, `sessionStorage` and cookies. Cookies are emulated: real
 * ones would be shared by all sites, and could be set for the archive's domain. Runs in the browser after
 * `in-site-databases.js`.
 */
const prefix = () => storagePrefix(/** @type {string} */ (page.site));
/** Follows the prefix in the keys that the page sees. Its cookies are under the bare prefix. */
const itemPrefix = () => `${prefix()}:`;

/**
 * @param {Storage} area
 * @param {Pick<Storage, "getItem" | "setItem" | "removeItem">} native
 */
const dividedArea = (area, { getItem, setItem, removeItem }) => {
  const keys = () => {
    const start = itemPrefix();
    return Object.keys(area).flatMap((key) => (key.startsWith(start) ? [key.slice(start.length)] : []));
  };
  /** @type {(key: string, value: string) => void} */
  const store = (key, value) => {
    try {
      setItem.call(area, key, value);
    } catch {
      // All sites share one quota. The data of the others make room.
      for (const other of Object.keys(area))
        if (!other.startsWith(prefix()) && !other.startsWith("archivestream-")) removeItem.call(area, other);
      setItem.call(area, key, value);
    }
  };
  /** @type {Record<"getItem" | "setItem" | "removeItem" | "clear" | "key", PatchedMethod>} */
  const methods = {
    getItem: (key) => getItem.call(area, itemPrefix() + key),
    setItem: (key, value) => store(itemPrefix() + key, value),
    removeItem: (key) => removeItem.call(area, itemPrefix() + key),
    clear: () => {
      for (const key of keys()) methods.removeItem(key);
    },
    key: (index) => keys()[index] ?? null,
  };
  /** @param {string | symbol} key */
  const itemOf = (key) => (typeof key === "string" ? (methods.getItem(key) ?? undefined) : undefined);
  /** @type {Storage} */
  const shown = new Proxy(Object.create(Storage.prototype), {
    get: (target, key) => {
      if (key === "length") return keys().length;
      return key in target ? target[key] : itemOf(key);
    },
    set: (target, key, value) => {
      if (typeof key === "symbol") target[key] = value;
      else methods.setItem(key, value);
      return true;
    },
    has: (target, key) => key in target || itemOf(key) !== undefined,
    deleteProperty: (_target, key) => {
      methods.removeItem(String(key));
      return true;
    },
    ownKeys: keys,
    getOwnPropertyDescriptor: (_target, key) => {
      const value = itemOf(key);
      return value === undefined ? undefined : { value, enumerable: true, configurable: true, writable: true };
    },
  });
  return { area, shown, methods, store };
};

/** @param {ReturnType<typeof dividedArea>[]} areas */
const divideStorageEvents = (areas) => {
  /** @param {unknown} given */
  const nativeOf = (given) => areas.find(({ shown }) => shown === given)?.area ?? given;
  replaceProperty(StorageEvent, "storageArea", {
    get: (held) => areas.find(({ area }) => area === held)?.shown ?? held,
  });
  replaceMethod(
    StorageEvent.prototype,
    "initStorageEvent",
    (native) =>
      function (...parts) {
        native.apply(this, parts.map(nativeOf));
      },
  );
  window.StorageEvent = new Proxy(StorageEvent, {
    construct: (native, [type, init], made) =>
      Reflect.construct(native, [type, { ...init, storageArea: nativeOf(init?.storageArea) }], made),
  });
  /** @param {StorageEvent} event */
  const filter = (event) => {
    if (!event.isTrusted) return;
    if (event.key?.startsWith(itemPrefix())) replaceValue(event, "key", event.key.slice(itemPrefix().length));
    else event.stopImmediatePropagation();
  };
  addEventListener("storage", filter, true);
};

/** @typedef {{ name: string, value: string, path: string, endMs: number }} StoredCookie */
const MAX_COOKIES = 180;
const MAX_COOKIE_LENGTH = 4096;
/** For cookies without an end: storage does not know when the browser is closed. */
const SESSION_MS = 24 * 60 * 60 * 1000;
const realNow = Date.now;
const pathHere = () => parse(location.protocol === "about:" ? document.baseURI : location.href)?.pathname ?? "/";
/**
 * @param {string} line
 * @returns {StoredCookie}
 */
const parseCookie = (line) => {
  /** @param {string} part */
  const pairOf = (part) => [
    part.slice(0, Math.max(0, part.indexOf("="))).trim(),
    part.slice(part.indexOf("=") + 1).trim(),
  ];
  const [[name = "", value = ""] = [], ...rest] = line.split(";").map(pairOf);
  const attributes = new Map(rest.map(([key = "", text]) => [key.toLowerCase(), text]));
  const path = attributes.get("path") ?? "";
  const ends = [
    realNow() + 1000 * Number(attributes.get("max-age") || Number.NaN),
    Date.parse(attributes.get("expires") ?? ""),
  ];
  const folder = pathHere().slice(0, pathHere().lastIndexOf("/")) || "/";
  return {
    name,
    value,
    path: path.startsWith("/") ? path : folder,
    endMs: ends.find(Number.isFinite) ?? realNow() + SESSION_MS,
  };
};
/**
 * @param {() => string | null} read
 * @param {(text: string) => void} write
 */
const emulateCookies = (read, write) => {
  const real = /** @type {NativeGetter} */ (Object.getOwnPropertyDescriptor(Document.prototype, "cookie"));
  const current = () =>
    /** @type {StoredCookie[]} */ (JSON.parse(read() ?? "[]")).filter(({ endMs }) => endMs > realNow());
  const get = () => {
    const here = `${pathHere()}/`;
    const visible = current()
      .filter(({ path }) => here.startsWith(path.replace(/\/?$/, "/")))
      .sort((one, other) => other.path.length - one.path.length)
      .map(({ name, value }) => (name === "" ? value : `${name}=${value}`));
    return [...visible, ...(real.get.call(document).match(/\barchivestream-clock=\w+/) ?? [])].join("; ");
  };
  /** @param {string} line */
  const set = (line) => {
    const cookie = parseCookie(String(line));
    if (cookie.name.length + cookie.value.length > MAX_COOKIE_LENGTH) return;
    const cookies = current();
    const at = cookies.findIndex(({ name, path }) => name === cookie.name && path === cookie.path);
    cookies[at === -1 ? cookies.length : at] = cookie;
    try {
      write(JSON.stringify(cookies.slice(-MAX_COOKIES)));
    } catch {
      // Browsers too drop a cookie without an error.
    }
  };
  Object.defineProperty(Document.prototype, "cookie", { ...real, get, set });
  // Pages fall back to `document.cookie`.
  for (const name of ["cookieStore", "CookieStore"]) delete (/** @type {Patched} */ (window)[name]);
};

const divideStorage = () => {
  const { getItem, setItem, removeItem } = Storage.prototype;
  const local = dividedArea(localStorage, { getItem, setItem, removeItem });
  const session = dividedArea(sessionStorage, { getItem, setItem, removeItem });
  replaceValue(window, "localStorage", local.shown);
  replaceValue(window, "sessionStorage", session.shown);
  for (const name of /** @type {const} */ (["getItem", "setItem", "removeItem", "clear", "key"])) {
    replaceMethod(
      Storage.prototype,
      name,
      (native) =>
        function (...parts) {
          return ([local, session].find(({ shown }) => shown === this)?.methods[name] ?? native).apply(this, parts);
        },
    );
  }
  divideStorageEvents([local, session]);
  emulateCookies(
    () => getItem.call(local.area, prefix()),
    (text) => local.store(prefix(), text),
  );
};

if (earlierPage === undefined && origin !== "null") {
  divideStorage();
  separateDatabases(prefix);
}
