/**
 * What a rewritten script (`site-script.ts`) gets when it looks at its host, or at the top window. Links and URL objects
 * answer as `location` does, so that comparisons between them hold. Runs in the browser after `in-site-messages.js`.
 */
const ADDRESS_HOLDERS = [Location, URL, HTMLAnchorElement, HTMLAreaElement];
/** @param {unknown} value */
const archivedTop = (value) => (value === globalThis.top ? outermost : value);

/**
 * @param {readonly (string | symbol)[]} parts - those that are read from the original URL
 * @returns {(value: Patched) => unknown}
 */
const ownerWith = (parts) => (value) => {
  if (value !== window && !ADDRESS_HOLDERS.some((type) => value instanceof type)) return value;
  /** @type {(target: object, name: string | symbol) => unknown} */
  const get = (_target, name) => {
    if (value === window) return name === "top" ? outermost : value[name];
    const isMapped = parts.includes(name) && /^https?:/.test(value.href);
    return (isMapped ? parse(originalAddress(value.href)) : value)[name];
  };
  // The members of `location` are fixed, so a proxy of it could not report other values.
  return new Proxy({}, { get, set: (_target, name, next) => Reflect.set(value, name, next) });
};
replaceValue(window, "archivedOwner", ownerWith(["hostname", "port"]));
replaceValue(window, "archivedSite", ownerWith(["host", "origin"]));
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
