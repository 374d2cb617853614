/**
 * Handles requests that would bypass the service worker: frames, workers and icons that scripts create, prefetching,
 * and non-HTTP connections. Runs in the browser after `in-site-messages.js`.
 */
/** @param {SitePage} settings */
const scriptMarkup = (settings) => {
  const data = escapedValue(JSON.stringify(settings));
  return `<script data-page="${data}">${source}</${"script"}>`;
};
/**
 * The service worker does not control frames with an opaque origin. Their pages start with a policy that blocks the
 * live web.
 */
const policyMarkup = `<meta http-equiv="Content-Security-Policy" content="${page.policy}">`;
/** @param {string | null} sandbox */
const isSandboxed = (sandbox) =>
  sandbox !== null &&
  !sandbox
    .toLowerCase()
    .split(/[\t\n\f\r ]/)
    .includes("allow-same-origin");
/**
 * The service worker does not control frames without a URL. They load through this page, or from the hosts of archived
 * sites.
 */
const frameSettings = { ...page, isBlank: true };

// In Firefox, the service worker does not control the `srcdoc` of a frame that showed another page before.
if (location.href === "about:srcdoc" && navigator.serviceWorker?.controller === null) document.write(policyMarkup);

/**
 * Nor does it control any `srcdoc` below a frame with a sandbox, such as that in the archive's page. The policy above
 * would come too late there: Firefox requests images before it runs scripts.
 */
const lacksInnerWorker = isShared && outermost !== top && "mozInnerScreenX" in window;

/** Link relations that browsers fetch or prefetch automatically. */
const AUTO_FETCHED = /\b(?:icon|preconnect|dns-prefetch|prefetch|prerender|manifest)\b/i;
const TAG = /<(link|iframe|frame|script|img|source|video|audio|input|embed|object)\b((?:[^>"']|"[^"]*"|'[^']*')*)>/gi;
const ATTRIBUTE = /([\s/]([^\s/=>"']+)\s*=\s*)("[^"]*"|'[^']*'|[^\s"'>]+)/g;
const SANDBOX = /[\s/]sandbox(?:\s*=\s*("[^"]*"|'[^']*'|[^\s"'>]+))?(?=[\s/]|$)/i;
/** @param {string} quoted */
const unquote = (quoted) => quoted.replace(/^["']|["']$/g, "");
/**
 * The markup that is inserted before the `srcdoc` of a frame.
 * @param {string | null} sandbox
 */
const innerStart = (sandbox) => (lacksInnerWorker || isSandboxed(sandbox) ? policyMarkup : "") + scriptMarkup(page);
/** @param {string} attributes */
const quotedStart = (attributes) => {
  const sandbox = SANDBOX.exec(attributes);
  const start = innerStart(sandbox && unquote(sandbox[1] ?? ""));
  return escapedValue(start).replaceAll("'", "&#39;");
};
/**
 * Whether the element's URLs must be rewritten because its requests bypass the service worker.
 * @param {string} name
 * @param {string} attributes
 * @param {boolean} hasNoWorker
 */
const needsRewrite = (name, attributes, hasNoWorker) =>
  hasNoWorker ||
  /^(?:i?frame|embed|object)$/i.test(name) ||
  (/^link$/i.test(name) && AUTO_FETCHED.test(attributes)) ||
  // Firefox repeats requests for video and audio without the service worker.
  /^(?:audio|video|source)$/i.test(name);

/**
 * Rewrites markup before the browser acts on it.
 * @param {string} markup
 */
const rewriteMarkup = (markup, hasNoWorker = page.isBlank === true) =>
  String(markup).replace(TAG, (tag, /** @type {string} */ name, /** @type {string} */ attributes) => {
    const sanitized = attributes.replace(/speculationrules/gi, "text/plain");
    if (!needsRewrite(name, attributes, hasNoWorker)) return sanitized === attributes ? tag : `<${name}${sanitized}>`;
    const rewritten = sanitized.replace(ATTRIBUTE, (all, before, attribute, quoted) => {
      const quote = /^["']/.exec(quoted)?.[0] ?? '"';
      if (/^srcdoc$/i.test(attribute)) return before + quote + quotedStart(sanitized) + unquote(quoted) + quote;
      if (!/^(?:src|href|poster|data)$/i.test(attribute)) return all;
      const address = shownAddress(unquote(quoted).replaceAll("&amp;", "&"), true);
      return `${before}"${escapedValue(address)}"`;
    });
    return `<${name}${rewritten}>`;
  });

for (const owner of [Element, window.ShadowRoot])
  replaceProperty(owner, "innerHTML", { set: (markup) => rewriteMarkup(markup) });
replaceProperty(Element, "outerHTML", { set: (markup) => rewriteMarkup(markup) });
const withMarkup = changingMarkup(rewriteMarkup);
for (const name of ["write", "writeln"]) replaceMethod(Document.prototype, name, withMarkup);
replaceMethod(Element.prototype, "insertAdjacentHTML", withMarkup);
replaceMethod(Range.prototype, "createContextualFragment", withMarkup);

const INNER_PAGE = /^(?:data:text\/html|data:image\/svg|blob:)/i;
/**
 * `data:` and `blob:` pages have no service worker. As the frame's `srcdoc`, they inherit this page's.
 * @param {HTMLIFrameElement} frame
 * @param {string} address
 */
const showInner = (frame, address) => {
  const inner = requestNow(address);
  if (/html|svg|xml/i.test(inner?.getResponseHeader("content-type") ?? ""))
    frame.srcdoc = /** @type {XMLHttpRequest} */ (inner).responseText;
  else setAttribute.call(frame, "src", address);
};
/**
 * @param {string} value
 * @param {HTMLIFrameElement} frame
 */
const frameSource = (value, frame) => {
  if (!INNER_PAGE.test(value)) return shownAddress(String(value), true);
  showInner(frame, String(value));
  return NOT_STORED;
};
/**
 * Scripts may set `sandbox` after `srcdoc`.
 * @param {string} value
 * @param {HTMLIFrameElement} frame
 */
const frameSandbox = (value, frame) => {
  const text = getAttribute.call(frame, "srcdoc");
  if (text !== null && isSandboxed(String(value))) setAttribute.call(frame, "srcdoc", policyMarkup + text);
  return value;
};
/** @param {string} value */
const embeddedSource = (value) => shownAddress(String(value), true);
/**
 * @param {string} value
 * @param {HTMLLinkElement} link
 */
const linkSource = (value, link) =>
  page.isBlank === true || AUTO_FETCHED.test(link.rel) ? embeddedSource(value) : value;
/** @param {string} value */
const partSource = (value) => (page.isBlank === true ? embeddedSource(value) : value);
/** @param {string} value */
const scriptType = (value) => (/speculationrules/i.test(value) ? "text/plain" : value);
/** @type {Record<string, SetterChange>} */
const CHANGES = {
  "iframe src": frameSource,
  "frame src": frameSource,
  "iframe srcdoc": (value, frame) =>
    innerStart(getAttribute.call(frame, "sandbox")) + (frame.isConnected ? rewriteMarkup(value, true) : value),
  "iframe sandbox": frameSandbox,
  "embed src": embeddedSource,
  "object data": embeddedSource,
  "link href": linkSource,
  "img src": partSource,
  "script src": partSource,
  "source src": embeddedSource,
  "script type": scriptType,
};
for (const [of, change] of Object.entries(CHANGES)) {
  const [element, name] = /** @type {[string, string]} */ (of.split(" "));
  replaceProperty(document.createElement(element).constructor, name, { set: change });
}
replaceProperty(HTMLMediaElement, "src", { set: embeddedSource });
replaceProperty(HTMLLinkElement, "rel", {
  set: (value, link) => {
    if (AUTO_FETCHED.test(value)) rewriteAttribute(link, "href");
    return value;
  },
});
replaceValue(
  Element.prototype,
  "setAttribute",
  /** @type {PatchedMethod} */ function (name, value) {
    const change = CHANGES[`${this.localName} ${String(name).toLowerCase()}`];
    const next = change === undefined ? value : change(value, this);
    if (this.localName === "link" && /^rel$/i.test(name) && AUTO_FETCHED.test(value)) rewriteAttribute(this, "href");
    if (next !== NOT_STORED) setAttribute.call(this, name, next);
  },
);

/** @type {WeakMap<Element, string>} */
const guardedSources = new WeakMap();
/**
 * Restarts a frame before it has parsed its `srcdoc`, with a policy and with addresses in the archive.
 * @param {Element} frame
 */
const guardSource = (frame) => {
  const text = /** @type {string} */ (getAttribute.call(frame, "srcdoc"));
  if (guardedSources.get(frame) === text) return;
  // The archive's own script comes first, and must stay as it is.
  const start = text.indexOf(`</${"script"}>`, text.indexOf("data-page=")) + 1;
  const next = policyMarkup + text.slice(0, start) + rewriteMarkup(text.slice(start), true);
  guardedSources.set(frame, next);
  setAttribute.call(frame, "srcdoc", next);
};
if (lacksInnerWorker) {
  const frames = document.getElementsByTagName("iframe");
  new MutationObserver(() => {
    for (const frame of frames) if (frame.hasAttribute("srcdoc")) guardSource(frame);
  }).observe(document, { subtree: true, childList: true, attributeFilter: ["srcdoc"] });
}

/**
 * Runs these scripts in a blank frame or window before the page can access it.
 * @type {WeakSet<Document>}
 */
const guarded = new WeakSet();
/** @param {Window | null} inner */
const guard = (inner) => {
  try {
    if (inner === null || guarded.has(inner.document) || inner.location.href !== "about:blank") return;
    guarded.add(inner.document);
    const policy = inner.document.createElement("meta");
    policy.httpEquiv = "Content-Security-Policy";
    policy.content = page.policy;
    inner.document.head?.append(policy);
    policy.remove();
    const script = /** @type {ScriptWith<{ page: string }>} */ (inner.document.createElement("script"));
    script.dataset.page = JSON.stringify(frameSettings);
    script.textContent = source;
    inner.document.documentElement.append(script);
  } catch {
    // A frame of another site runs its own copy.
  }
};
for (const owner of [HTMLIFrameElement, window.HTMLFrameElement]) {
  const windowOf = nativeGetter(owner, "contentWindow");
  /** @type {SetterChange} */
  const afterGuard = (value, frame) => {
    guard(windowOf(frame));
    return value;
  };
  replaceProperty(owner, "contentWindow", {
    get: (inner, frame) => reachable(/** @type {Window} */ (afterGuard(inner, frame))),
  });
  replaceProperty(owner, "contentDocument", { get: afterGuard });
}
// Pages also access frames by name and index. A blank frame fires `load` as soon as it is inserted.
document.addEventListener("load", ({ target }) => void (/** @type {HTMLIFrameElement} */ (target).contentWindow), true);

/** The requests of scripts in a frame without a service worker are sent by the page that created it. */
const usesCreator =
  page.isBlank === true || (lacksInnerWorker && location.href === "about:srcdoc" && frameElement !== null);
if (usesCreator) {
  // A popup has an opener instead of a parent.
  const creator = parent === window ? opener : parent;
  const blank = document;
  for (const name of /** @type {const} */ (["XMLHttpRequest", "Image", "EventSource", "Worker", "SharedWorker"])) {
    const own = window[name];
    // Browsers reuse the window when a same-origin page is loaded into it.
    const get = () => (document === blank ? creator[name] : own);
    Object.defineProperty(window, name, { get, set: (value) => replaceValue(window, name, value), configurable: true });
  }
  // Scripts test the result with `instanceof`.
  replaceMethod(
    window,
    "fetch",
    (native) =>
      async (...args) =>
        document === blank ? Object.setPrototypeOf(await creator.fetch(...args), Response.prototype) : native(...args),
  );
}

/** On the replay host, a worker that is made from text tells the service worker its site. */
const textWorkerStart = () => {
  const site = /** @type {string} */ (page.site);
  return `fetch("${ownHost}${OWN}client?site=${encodeURIComponent(site)}").catch(() => {});${workerStart(site)}`;
};
/**
 * Browsers identify a shared worker by its URL and name, and on the replay host the URL does not tell the site.
 * @param {WorkerOptions | string} [options]
 */
const ofThisSite = (options) => {
  const given = typeof options === "string" ? { name: options } : options;
  return { ...given, name: prefix() + (given?.name ?? "") };
};
// Workers must be same-origin, and those from `data:` or `blob:` URLs have no service worker.
for (const name of ["Worker", "SharedWorker"]) {
  const Native = /** @type {Patched} */ (window)[name];
  if (Native === undefined || usesCreator) continue;
  /** @param {string} address */
  const workerUrl = (address) => {
    if (!/^(?:data|blob):/i.test(address)) return shownAddress(String(address));
    const inner = requestNow(address);
    if (inner === undefined) return address;
    const text = `delete self.WebTransport;${isShared ? textWorkerStart() : ""}${inner.responseText}`;
    return URL.createObjectURL(new Blob([text], { type: "text/javascript" }));
  };
  /** @type {Patched} */ (window)[name] = class extends Native {
    /**
     * @param {string} address
     * @param {WorkerOptions} [options]
     */
    constructor(address, options) {
      super(workerUrl(address), isShared && name === "SharedWorker" ? ofThisSite(options) : options);
    }
  };
}

// Firefox sends keepalive requests without the service worker.
replaceMethod(
  window,
  "fetch",
  (native) =>
    (input, ...options) =>
      native(input, { ...options[0], keepalive: false }),
);
replaceMethod(navigator, "sendBeacon", () => () => true);
for (const name of ["RTCPeerConnection", "webkitRTCPeerConnection", "WebTransport"])
  delete (/** @type {Patched} */ (window)[name]);
