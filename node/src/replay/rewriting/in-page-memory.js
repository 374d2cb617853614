/**
 * Gives the scripts of an archived page in-memory cookies and storage, and a stand-in for the registry of service
 * workers. Browsers deny them to pages with an opaque origin.
 */

const storage = () => {
  /** @type {Map<string | symbol, string>} */
  const held = new Map();
  /** @type {Record<string | symbol, (key: never, value: never) => unknown>} */
  const methods = {
    getItem: (key) => held.get(String(key)) ?? null,
    setItem: (key, value) => void held.set(String(key), String(value)),
    removeItem: (key) => void held.delete(String(key)),
    clear: () => held.clear(),
    key: (/** @type {number} */ index) => [...held.keys()][index] ?? null,
  };
  return new Proxy(methods, {
    get: (_target, key) => (key === "length" ? held.size : (methods[key] ?? held.get(key))),
    set: (_target, key, value) => {
      held.set(String(key), String(value));
      return true;
    },
    has: (_target, key) => key in methods || held.has(key),
    deleteProperty: (_target, key) => {
      held.delete(key);
      return true;
    },
    ownKeys: () => [...held.keys()],
    getOwnPropertyDescriptor: (_target, key) =>
      held.has(key) ? { value: held.get(key), enumerable: true, configurable: true, writable: true } : undefined,
  });
};
for (const name of ["localStorage", "sessionStorage"]) {
  Object.defineProperty(window, name, { value: storage(), configurable: true });
}

/** @type {Map<string, string>} */
const cookies = new Map();
/** @param {string[]} attributes */
const isOver = (attributes) =>
  attributes.some((attribute) => {
    const [name, value = ""] = /** @type {[string, string?]} */ (attribute.trim().split("="));
    if (/^max-age$/i.test(name)) return Number(value) <= 0;
    return /^expires$/i.test(name) && Date.parse(value) <= Date.now();
  });
Object.defineProperty(Document.prototype, "cookie", {
  configurable: true,
  get: () => Array.from(cookies, ([name, value]) => (name === "" ? value : `${name}=${value}`)).join("; "),
  set: (line) => {
    const [pair, ...attributes] = /** @type {[string, ...string[]]} */ (String(line).split(";"));
    const [, name = "", value] = /** @type {RegExpExecArray & { 2: string }} */ (
      /^\s*(?:([^=]*?)\s*=)?\s*(.*?)\s*$/s.exec(pair)
    );
    if (isOver(attributes)) cookies.delete(name);
    else cookies.set(name, value);
  },
});
// biome-ignore lint/suspicious/noDocumentCookie: the setter above reads what a server writes
for (const cookie of page.cookies ?? []) document.cookie = cookie;

/** Refuses registrations, as browsers do where storage is blocked. */
const serviceWorker = Object.assign(new EventTarget(), {
  controller: null,
  ready: new Promise(() => {}),
  register: () => Promise.reject(new DOMException("Archived pages cannot register service workers.", "SecurityError")),
  getRegistration: async () => undefined,
  getRegistrations: async () => [],
  startMessages: () => {},
});
// Scripts that ask `"serviceWorker" in navigator` do without one. Those that do not ask must not fail.
Object.setPrototypeOf(
  Navigator.prototype,
  new Proxy({}, { get: (rest, name, of) => (name === "serviceWorker" ? serviceWorker : Reflect.get(rest, name, of)) }),
);
