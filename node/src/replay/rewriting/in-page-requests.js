/**
 * Sends the requests of scripts to the archive, and shows them the recorded URLs and headers of the responses. Runs in
 * pages and workers after `in-page-addresses.js`.
 */

/** The archive does not let other origins send other headers or credentials. `Accept` describes those headers. */
const SENT_HEADER = /^(?:content-type|range)$/i;
const RECORDED_HEADER = "x-archive-orig-";
const BODY_HEADER = /^(?:accept-ranges|content-(?:disposition|encoding|language|length|location|range|type))$/;

/** @param {Iterable<[string, string]>} received - names in lower case */
const recordedHeaders = (received) => {
  const headers = new Headers();
  let uncompressedLength;
  for (const [name, value] of received) {
    const original = name.startsWith(RECORDED_HEADER) ? name.slice(RECORDED_HEADER.length) : undefined;
    if (BODY_HEADER.test(name)) headers.set(name, value);
    else if (name === "archive-length") uncompressedLength = value;
    else if (original && !BODY_HEADER.test(original)) headers.set(original, value);
  }
  if (uncompressedLength === undefined) return headers;
  // Scripts size their buffers by the length, so they must not notice the archive's compression.
  headers.set("content-length", uncompressedLength);
  headers.delete("content-encoding");
  return headers;
};

/** @param {string | null} substitution - the archive's header */
const noteSubstitute = (substitution) => {
  if (substitution !== null && !isWorker) tellReader(noticeTexts.otherData);
};
// The headers of images, scripts and styles cannot be read, apart from `Server-Timing`.
new PerformanceObserver((list) => {
  for (const { serverTiming = [] } of /** @type {PerformanceResourceTiming[]} */ (list.getEntries()))
    if (serverTiming.some(({ name }) => name === "archive-substitute")) noteSubstitute("");
}).observe({ type: "resource" });
const realHeaders = nativeGetter(Response, "headers");

/** @param {Patched} input */
const resolvedInput = (input) => (input instanceof Request ? input : (originalUrl(input) ?? input));
replaceArguments("Request", (input, ...rest) => [resolvedInput(input), ...rest]);
replaceMethod(globalThis, "fetch", (native) => async (input, init) => {
  const request = new Request(resolvedInput(input), init);
  const { url, method, signal } = request;
  if (!/^https?:/.test(url)) return native(request);
  const headers = Array.from(/** @type {Patched} */ (request.headers)).filter(([name]) => SENT_HEADER.test(name));
  headers.push(["accept", acceptWithHeaders(request.headers)]);
  const body = method === "GET" || method === "HEAD" ? null : await request.arrayBuffer();
  const response = await native(archived(url, "xhr"), { method, headers, body, signal, credentials: "omit" });
  noteSubstitute(realHeaders(response).get("archive-substitute"));
  return response;
});
const realResponseUrl = nativeGetter(Response, "url");
replaceProperty(Response, "url", { get: recorded });
replaceProperty(Response, "headers", {
  get: (headers, response) => (isArchived(realResponseUrl(response)) ? recordedHeaders(headers) : headers),
});

const { getAllResponseHeaders, getResponseHeader, setRequestHeader } = XMLHttpRequest.prototype;
/** @type {WeakMap<XMLHttpRequest, Headers>} */
const scriptHeaders = new WeakMap();
/** @type {PatchedMethod} */
const noteSubstituteOfRequest = function () {
  noteSubstitute(getResponseHeader.call(this, "archive-substitute"));
};
const realRequestUrl = nativeGetter(XMLHttpRequest, "responseURL");
/** @param {XMLHttpRequest} request */
const headersOfRequest = (request) => {
  const lines = getAllResponseHeaders.call(request).matchAll(/^([^:\r\n]+): (.*)$/gm);
  const received = Array.from(lines, ([, name = "", value = ""]) => /** @type {[string, string]} */ ([name, value]));
  return isArchived(realRequestUrl(request)) ? recordedHeaders(received) : new Headers(received);
};
/** @type {Record<string, (native: PatchedMethod) => PatchedMethod>} */
const REQUEST_METHODS = {
  open: (native) =>
    function (method, url, isAsync = true) {
      native.call(this, method, archived(url === "" ? shownUrl() : url, "xhr"), isAsync);
      scriptHeaders.set(this, new Headers());
      this.addEventListener("load", noteSubstituteOfRequest);
    },
  send: (native) =>
    function (body) {
      const headers = scriptHeaders.get(this);
      if (headers !== undefined) setRequestHeader.call(this, "accept", acceptWithHeaders(headers));
      native.call(this, body);
    },
  setRequestHeader: (native) =>
    function (name, value) {
      if (SENT_HEADER.test(name)) native.call(this, name, value);
      else scriptHeaders.get(this)?.append(name, value);
    },
  getResponseHeader: () =>
    function (name) {
      return headersOfRequest(this).get(name);
    },
  getAllResponseHeaders: () =>
    function () {
      const headers = /** @type {Patched} */ (headersOfRequest(this));
      return Array.from(headers, (/** @type {string[]} */ field) => `${field.join(": ")}\r\n`).join("");
    },
};
for (const [name, make] of Object.entries(REQUEST_METHODS)) replaceMethod(XMLHttpRequest.prototype, name, make);
replaceProperty(XMLHttpRequest, "responseURL", { get: recorded });
replaceProperty(XMLHttpRequest, "withCredentials", { set: () => false });

replaceArguments("EventSource", (url) => [archived(url, "xhr")]);
replaceProperty(globalThis.EventSource, "url", { get: recorded });
replaceProperty(PerformanceEntry, "name", { get: recorded });
replaceMethod(navigator, "sendBeacon", () => () => true);

// No policy restricts the first two. Browsers deny the others to an opaque origin, and scripts test for their presence.
for (const name of ["RTCPeerConnection", "webkitRTCPeerConnection", "caches", "cookieStore"])
  delete (/** @type {Patched} */ (globalThis)[name]);
for (const name of ["serviceWorker", "locks"]) delete Object.getPrototypeOf(navigator)[name];
