/**
 * What a rewritten script (`site-script.ts`) gets when it looks at its host, or at the top window. Links and URL objects
 * answer as `location` does, so that comparisons between them hold. Runs in the browser after `in-site-messages.js`.
 */
const ADDRESS_HOLDERS = [Location, URL, HTMLAnchorElement, HTMLAreaElement];
/** @param {unknown} value */
const archivedTop = (value) => (value === globalThis.top ? outermost : value);
/** @type {(address: { href: string }, part: "hostname" | "port" | "host" | "origin") => string} */
const originalPart = ({ href }, part) => parse(originalAddress(href))?.[part] ?? "";

/**
 * @param {readonly (string | symbol)[]} parts - those that are replaced
 * @param {(address: Patched, part: Patched) => string} [read]
 * @returns {(value: Patched) => unknown}
 */
const ownerWith =
  (parts, read = originalPart) =>
  (value) => {
    if (value !== window && !ADDRESS_HOLDERS.some((type) => value instanceof type)) return value;
    /** @type {(target: object, name: string | symbol) => unknown} */
    const get = (_target, name) => {
      if (value === window) return name === "top" ? outermost : value[name];
      const isMapped = parts.includes(name) && /^https?:/.test(value.href);
      return isMapped ? read(value, name) : value[name];
    };
    // The members of `location` are fixed, so a proxy of it could not report other values.
    return new Proxy({}, { get, set: (_target, name, next) => Reflect.set(value, name, next) });
  };
replaceValue(window, "archivedOwner", ownerWith(["hostname", "port"]));
replaceValue(window, "archivedSite", ownerWith(["host", "origin"]));
// The script expects an address without a port, but the archive may have one.
replaceValue(
  window,
  "archivedHost",
  ownerWith(["hostname"], (address) => address[isLive(address) ? "hostname" : "host"]),
);
// Messages from windows have their original origin, which their listeners compare with that of the page.
const currentEvent = Object.getOwnPropertyDescriptor(window, "event")?.get?.bind(window);
replaceValue(window, "archivedReceiver", (/** @type {unknown} */ value) =>
  currentEvent?.()?.source ? ownerWith(["origin"])(value) : value,
);

const realHost = new URL(ownHost);
/**
 * Translates a variable that holds a real part of the page's address. Other values are returned unchanged.
 * @param {"hostname" | "host"} part
 * @returns {(value: unknown) => unknown}
 */
const variableWith = (part) => (value) => {
  if (value === ownHost) return page.own.origin;
  return value === realHost.host || value === realHost.hostname ? new URL(page.own.origin)[part] : value;
};
replaceValue(window, "archivedName", variableWith("hostname"));
replaceValue(window, "archivedText", variableWith("host"));
replaceValue(window, "archivedTop", archivedTop);

// The reader has changed the fragment in the address of the archive's page.
addEventListener(
  "message",
  (event) => {
    if (event.data?.archivestream !== "fragment" || event.origin !== page.space.archive) return;
    event.stopImmediatePropagation();
    location.replace(`${location.href.replace(/#.*/s, "")}#${String(event.data.fragment).slice(1)}`);
  },
  true,
);
