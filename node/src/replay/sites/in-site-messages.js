/**
 * Lets pages and frames of different sites exchange messages using their original origins. Runs in the browser after
 * `in-site-links.js`.
 */
/**
 * Rewrites the target origin of a message. Pages that the archive itself serves have an opaque origin.
 * @param {Patched} target
 * @returns {Patched}
 */
const shownTarget = (target) => {
  if (typeof target === "object" && target?.targetOrigin !== undefined)
    return { ...target, targetOrigin: shownTarget(target.targetOrigin) };
  if (!/^https?:/i.test(target)) return target;
  if (isShared) return parse(target)?.origin === page.own.origin ? ownHost : target;
  const { origin } = parse(shownAddress(String(target))) ?? {};
  return origin === page.space.archive ? "*" : origin;
};
/**
 * Browsers take the source of a message from the script that calls `postMessage`, so a function of this window would make
 * this window the source. The replacement therefore consists of built-in functions: `push` passes the arguments to the
 * setters of their indexes, and then sets `length`, which sends the message.
 * @param {PatchedMethod} native
 */
const withShownTarget = (native) => {
  /** @type {unknown[]} */
  const parts = [];
  const start = () => {
    parts.length = 0;
    return 0;
  };
  const collector = Object.create(null, {
    length: { get: start, set: Reflect.apply.bind(undefined, native, window, parts) },
    0: { set: (/** @type {unknown} */ message) => parts.push(message) },
    1: { set: (/** @type {unknown} */ target) => parts.push(shownTarget(target)) },
    2: { set: (/** @type {unknown} */ transfer) => parts.push(transfer) },
  });
  return Array.prototype.push.bind(collector);
};
replaceMethod(window, "postMessage", withShownTarget);

/** @param {Window} other */
const isForeign = (other) => {
  try {
    return other.document === undefined;
  } catch {
    return true;
  }
};
/** @type {WeakMap<Window, Window>} */
const speaking = new WeakMap();
/**
 * Wraps a window of another site so that it accepts messages for its original origin.
 * @param {Window | null | undefined} other
 */
const reachable = (other) => {
  if (other === null || other === undefined || other === window || !isForeign(other)) return other;
  if (!speaking.has(other)) {
    /** @type {PatchedMethod} */
    const post = (message, target, ...rest) => other.postMessage(message, shownTarget(target), ...rest);
    /** @type {(other: Window, name: string | symbol) => unknown} */
    const get = (_other, name) => {
      if (name === "postMessage") return post;
      const value = Reflect.get(other, name);
      return typeof value === "function" ? value.bind(other) : value;
    };
    speaking.set(other, new Proxy(other, { get, set: (_other, name, value) => Reflect.set(other, name, value) }));
  }
  return speaking.get(other);
};
for (const name of /** @type {const} */ (["parent", "opener"])) {
  const other = window[name];
  if (reachable(other) !== other) replaceValue(window, name, reachable(other));
}

/** @type {(origin: string, event: MessageEvent) => string} */
const senderOrigin = (origin, { source }) => {
  const sender = isShared && origin === ownHost && source !== null && !isForeign(/** @type {Window} */ (source));
  return (sender && /** @type {Patched} */ (source)[PAGE]?.own.origin) || recordedOrigin(origin);
};
replaceProperty(MessageEvent, "origin", { get: senderOrigin });
replaceProperty(MessageEvent, "source", { get: reachable });
// On a first visit, the referrer is the page that installs the service worker, so it is replaced.
/** @param {string} address */
const before = (address) => {
  if (address === "") return "";
  // On the replay host, the referrer does not tell its site.
  const { referringOrigin = page.own.origin } = page;
  if (referringOrigin !== page.own.origin) return `${referringOrigin}/`;
  if (originalAddress(address) !== originalAddress(location.href).replace(/#.*/s, "")) return originalAddress(address);
  if (isShared) return "";
  const around = location.ancestorOrigins?.[0];
  return around === undefined ? "" : `${recordedOrigin(around)}/`;
};
replaceProperty(Document, "referrer", { get: before });
