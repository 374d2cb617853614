/** Replaces members of browser APIs. Runs in pages and workers before the archive's other scripts, in every replay mode. */

/**
 * @param {Patched} owner
 * @param {string} name
 * @param {unknown} value
 */
const replaceValue = (owner, name, value) =>
  Object.defineProperty(owner, name, { value, configurable: true, writable: true });
/**
 * @param {Patched} owner
 * @param {string} name
 * @param {(native: PatchedMethod) => PatchedMethod} make
 */
const replaceMethod = (owner, name, make) => {
  if (typeof owner?.[name] === "function") replaceValue(owner, name, make(owner[name]));
};
/** What a change of a setter returns if it has dealt with the value itself. */
const NOT_STORED = Symbol("not stored");
/**
 * Changes what a property returns, and what it stores.
 * @param {Patched} owner - a constructor
 * @param {string} name
 * @param {{ get?: SetterChange, set?: SetterChange }} changes
 */
const replaceProperty = (owner, name, { get, set }) => {
  /** @type {Patched} */
  const held = owner && Object.getOwnPropertyDescriptor(owner.prototype, name);
  if (held?.get === undefined) return;
  /** @type {PatchedMethod} */
  const read = function () {
    return get?.(held.get.call(this), this);
  };
  /** @type {PatchedMethod} */
  const write = function (value) {
    const next = set?.(value, this);
    if (next !== NOT_STORED) held.set.call(this, next);
  };
  Object.defineProperty(owner.prototype, name, { ...held, ...(get && { get: read }), ...(set && { set: write }) });
};
/**
 * A constructor that gets changed arguments, with or without `new`.
 * @param {Patched} native
 * @param {(...args: Patched[]) => unknown[]} change
 */
const withArguments = (native, change) =>
  new Proxy(native, {
    construct: (_native, args, made) => Reflect.construct(native, change(...args), made),
    apply: (_native, owner, args) => Reflect.apply(native, owner, change(...args)),
  });
/**
 * Changes the arguments of a global constructor.
 * @param {string} name
 * @param {(...args: Patched[]) => unknown[]} change
 */
const replaceArguments = (name, change) => {
  const native = /** @type {Patched} */ (globalThis)[name];
  if (native !== undefined) replaceValue(globalThis, name, withArguments(native, change));
};
/**
 * Reads a property as the browser has it. Call this before the property is replaced.
 * @param {Patched} owner - a constructor
 * @param {string} name
 * @returns {(of: unknown) => Patched}
 */
const nativeGetter = (owner, name) => {
  const { get } = /** @type {NativeGetter} */ (Object.getOwnPropertyDescriptor(owner.prototype, name));
  return (of) => get.call(of);
};

/**
 * For `replaceMethod`: changes the arguments that contain markup.
 * @param {(markup: string) => string} change
 * @returns {(native: PatchedMethod) => PatchedMethod}
 */
const changingMarkup = (change) => (native) =>
  function (...parts) {
    return native.apply(
      this,
      parts.map((part) => (String(part).includes("<") ? change(part) : part)),
    );
  };

/** As the browser has them. Workers have no elements. */
const { getAttribute, setAttribute, removeAttribute } = globalThis.Element?.prototype ?? {};
/** @param {string} text - the value of an attribute in double quotes */
const escapedValue = (text) => text.replaceAll("&", "&amp;").replaceAll('"', "&quot;");

const NativeRequest = XMLHttpRequest;
const { open: openRequest, send: sendRequest } = NativeRequest.prototype;
/**
 * Requests a URL at once, for browser APIs that cannot wait.
 * @param {string} address
 * @returns {XMLHttpRequest | undefined} `undefined` if it failed
 */
const requestNow = (address) => {
  const request = new NativeRequest();
  try {
    openRequest.call(request, "GET", address, false);
    sendRequest.call(request);
    return request.status < 400 ? request : undefined;
  } catch {
    return undefined;
  }
};

/**
 * Milliseconds from now to a time.
 * @param {string} timestamp - 14 digits
 */
const distanceTo = (timestamp) => {
  const [year = 0, month = 0, ...ofDay] = timestamp.match(/^\d{4}|\d\d/g)?.map(Number) ?? [];
  return Date.UTC(year, month - 1, ...ofDay) - Date.now();
};
/**
 * Moves the time that scripts see.
 * @param {number} byMs
 */
const shiftClock = (byMs) => {
  if (!Number.isFinite(byMs) || byMs === 0) return;
  const Native = Date;
  const { now } = Native;
  Native.now = () => now() + byMs;
  globalThis.Date = new Proxy(Native, {
    construct: (_target, parts, made) => Reflect.construct(Native, parts.length === 0 ? [Native.now()] : parts, made),
    apply: () => new Native(Native.now()).toString(),
  });
  Native.prototype.constructor = globalThis.Date;
};
