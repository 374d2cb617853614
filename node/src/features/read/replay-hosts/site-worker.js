// The service worker of an archived site. It serves all requests of the site's pages, to any host, from the archive.
// On the replay host it serves all sites, and `site` is the name from `site-worker-clients.js`.
const RECORDED = "x-archive-orig-";
/** Responses with these statuses have no body. */
const BODILESS = [101, 204, 205, 304];
const SENT = ["content-type", "range"];
/** Headers that describe a partial body. */
const OF_PART = ["accept-ranges", "content-range"];

/**
 * What the archive knows of the resources in a page's source.
 * @typedef {{ missing?: { url: string }[], substituted?: string[], complete?: boolean, check?: string }} SourceReport
 */

/** @param {Response} response */
const headersOf = ({ headers }) => {
  const recorded = new Headers();
  for (const [name, value] of headers)
    if (name.startsWith(RECORDED)) recorded.append(name.slice(RECORDED.length), value);
  for (const name of OF_PART) if (headers.has(name)) recorded.set(name, /** @type {string} */ (headers.get(name)));
  return recorded;
};

// Resources that a page requested and the archive lacks, or has shown from other captures. Stored in a cache, because
// the browser may terminate this worker between requests.
const MISSING = "archivestream-missing";
const MAX_MISSING = 2_000;
let missingCount = 0;
/**
 * @param {"missing" | "substituted"} list
 * @param {string} page
 */
const placeOf = (list, page, address = "") =>
  `${OWN}${list}/${encodeURIComponent(page)}/${encodeURIComponent(address)}`;
/**
 * @param {"missing" | "substituted"} list
 * @param {string} clientId
 * @param {string} address
 * @param {string} [site]
 */
const noteResource = async (list, clientId, address, site) => {
  const client = await clients.get(clientId);
  if (client === undefined) return;
  if (list === "substituted") client.postMessage({ archivestream: "substitute" });
  const { pathname, search } = new URL(client.url);
  const root = site === undefined || pathname.startsWith(OPEN) ? "" : OPEN + site;
  const cache = await caches.open(MISSING);
  await cache.put(placeOf(list, root + pathname + search, originalOf(address, site)), new Response());
  if (missingCount++ % 100 === 0)
    for (const key of (await cache.keys()).slice(0, -MAX_MISSING)) await cache.delete(key);
};
/**
 * The original of a URL on the replay host.
 * @param {string} address
 * @param {string} [site]
 */
const originalOf = (address, site) => {
  if (site === undefined || !address.startsWith(`${location.origin}/`)) return address;
  const path = address.slice(location.origin.length);
  return (path.startsWith(OPEN) ? path.slice(OPEN.length) : site + path).split("/").slice(2).join("/");
};
/** @param {string} text */
const escaped = (text) => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);
const OFFERED = Object.keys(self.texts);
/** The language that the reader has selected in the archive. */
const selectedLanguage = async () => (await self.cookieStore?.get("archivestream-language"))?.value;
const readerLanguage = async () =>
  [(await selectedLanguage()) ?? [], navigator.languages]
    .flat()
    .flatMap((tag) => (OFFERED.includes(tag) ? tag : OFFERED.filter((one) => one.split("-")[0] === tag.split("-")[0])))
    .concat(OFFERED)[0] ?? "en";
/**
 * @param {string} title
 * @param {string} body
 */
const ownPage = async (title, body) => {
  const text = `<!doctype html><html lang="${await readerLanguage()}"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark"><title>${title}</title>
<style>body{font:1rem/1.5 system-ui,sans-serif;max-width:48rem;margin:3rem auto;padding:0 1rem;overflow-wrap:anywhere}</style>
<h1>${title}</h1>${body}</html>`;
  const policy = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'";
  return new Response(text, {
    headers: { "content-type": "text/html; charset=utf-8", "content-security-policy": policy },
  });
};
/** @param {string} page */
const listMissing = async (page) => {
  // A path that begins with two slashes would be another host.
  const back = page.startsWith("/") ? location.origin + page : location.origin;
  const paths = (await (await caches.open(MISSING)).keys()).map(({ url }) => new URL(url).pathname);
  /** @param {string} start */
  const noted = (start) =>
    paths.flatMap((path) => (path.startsWith(start) ? [decodeURIComponent(path.slice(start.length))] : []));
  const found = noted(placeOf("missing", page));
  const asked = new URLSearchParams({ url: back, site: siteIn(back) ?? "" });
  const stored = await fetch(`${OWN}missing-in-source?${asked}`).catch(() => undefined);
  /** @type {SourceReport} */
  const { missing = [], substituted = [], complete = false, check } = stored?.ok === true ? await stored.json() : {};
  for (const { url } of missing) if (!found.includes(url)) found.push(url);
  /** @param {string[]} addresses */
  const itemsOf = (addresses) => addresses.map((address) => `<li>${escaped(address)}</li>`).join("");
  const items = itemsOf(found);
  const t = /** @type {WorkerTexts} */ (self.texts[await readerLanguage()]);
  const nothing = complete ? t.complete : t.noneRequested;
  const summary = items === "" ? nothing : t.missing;
  const replaced = [...new Set([...substituted, ...noted(placeOf("substituted", page))])];
  const others = replaced.length === 0 ? "" : `<p>${t.substituted}</p><ul>${itemsOf(replaced)}</ul>`;
  const rest = complete ? "" : `<p>${t.unchecked}</p>`;
  // The archive's pages cannot be shown in a frame.
  const target = self.shared === undefined ? "" : ' target="_blank"';
  const more = check === undefined ? "" : `<p><a href="${escaped(check)}"${target}>${t.check}</a></p>`;
  return ownPage(
    t.title,
    `<p>${summary}</p>\n<ul>${items}</ul>${others}${rest}${more}<p><a href="${escaped(back)}">${t.back}</a></p>`,
  );
};

/**
 * Browsers show no PDF file in a sandboxed frame, such as that of the replay host.
 * @param {string} address
 * @param {string} site
 */
const documentLink = async (address, site) => {
  const t = /** @type {WorkerTexts} */ (self.texts[await readerLanguage()]);
  const url = originalOf(address, site);
  const [collection, timestamp] = site.split("/");
  const report = JSON.stringify({ archivestream: "page", collection, url, timestamp });
  return ownPage(
    t.document,
    `<p>${escaped(url)}</p><p><a href="${escaped(address)}" target="_blank">${t.openDocument}</a></p>
<script data-report="${escaped(report)}">parent.postMessage(JSON.parse(document.currentScript.dataset.report), "${self.shared?.archive}")</script>`,
  );
};

/** WebTransport bypasses this worker. In pages, and in workers created from text, `in-site-frames.js` disables it. */
const WITHOUT_TRANSPORT = "delete self.WebTransport;";

/**
 * Workers see the time of the capture, as pages do through `in-site-time.js`. A site's own host name starts with that time.
 * @param {string} [site]
 */
const clock = async (site) => {
  const timestamp = site?.split("/")[1] ?? location.hostname.slice(0, 14);
  const chosen = await self.cookieStore?.get("archivestream-clock");
  const [year, month, ...ofDay] = /** @type {[number, number, ...number[]]} */ (
    /** @type {string[]} */ (timestamp.match(/^\d{4}|\d\d/g)).map(Number)
  );
  const capturedMs = Date.UTC(year, month - 1, ...ofDay);
  if (chosen?.value === "present" || Number.isNaN(capturedMs)) return "";
  return `{
const native = Date, now = native.now, shiftMs = ${capturedMs} - now();
native.now = () => now() + shiftMs;
self.Date = new Proxy(native, {
  construct: (_target, parts, made) => Reflect.construct(native, parts.length === 0 ? [native.now()] : parts, made),
  apply: () => new native(native.now()).toString(),
});
native.prototype.constructor = self.Date;
}
`;
};

/**
 * The archive requires this host's cookie. A recorded response has its own status.
 * @param {Response} response
 */
const isRefused = ({ status, headers }) => status === 401 && !headers.has("archive-status");
/**
 * Cookies are sent only where the collection needs one: those of archived scripts could make the request too large.
 * @type {RequestCredentials}
 */
let credentials = "omit";

/** @param {Request} request */
const isOfPlayer = ({ destination }) => destination === "video" || destination === "audio";

/** @param {Request} request */
const sentHeaders = async (request) => {
  /** @type {[string, string][]} */
  const headers = SENT.flatMap((name) =>
    request.headers.has(name) ? [[name, /** @type {string} */ (request.headers.get(name))]] : [],
  );
  headers.push(["accept", acceptWithHeaders(request.headers)]);
  const language = request.mode === "navigate" && (await selectedLanguage());
  if (language) headers.push(["accept-language", language]);
  return headers;
};

/**
 * Forwards a page's request to the archive.
 * @param {Request} request
 * @param {string} [site]
 */
const ask = async (request, site) => {
  const isPage = request.mode === "navigate";
  // The archive rewrites scripts, which would then fail a check of their digest.
  const kind = request.destination === "script" && request.integrity === "" ? "script" : "part";
  const asked = new URLSearchParams({ url: request.url, for: isPage ? "page" : kind });
  if (site !== undefined) asked.set("site", site);
  if (isOfPlayer(request)) asked.set("media", "");
  if (isPage && request.destination !== "document") asked.set("parent", request.referrer);
  const headers = await sentHeaders(request);
  const hasBody = request.method !== "GET" && request.method !== "HEAD";
  const body = hasBody ? await request.arrayBuffer() : undefined;
  const send = () =>
    fetch(
      `${OWN}capture?${asked}`,
      /** @type {RequestInit} */ ({ method: request.method, headers, body, credentials }),
    );
  const hasCookies = credentials !== "omit";
  const found = await send();
  if (hasCookies || site !== undefined || !isRefused(found)) return found;
  credentials = "same-origin";
  return send();
};

/**
 * The list on which a resource belongs. A recorded error counts as missing too, unless a script may have expected to be refused.
 * @param {Request} request
 * @param {Response} response
 * @param {number} status
 */
const listFor = ({ destination, mode }, { headers }, status) => {
  const firstError = destination === "" ? 500 : 400;
  if (headers.has("archive-status") ? status >= firstError : status === 404) return "missing";
  // A page says so itself.
  return mode !== "navigate" && headers.has("archive-substitute") ? "substituted" : undefined;
};

/**
 * @param {Request} request
 * @param {Headers} headers
 */
const isFramedDocument = ({ destination }, headers) =>
  /frame$/.test(destination) &&
  /^application\/pdf/i.test(headers.get("content-type") ?? "") &&
  !/^attachment/i.test(headers.get("content-disposition") ?? "");

/**
 * Passes the reader's language on to the host of another site, as `in-site-links.js` does for links.
 * @param {Request} request
 * @param {string} target - of a redirect
 */
const withLanguage = async ({ destination, method }, target) => {
  const is = destination === "document" && method === "GET" && self.shared === undefined && (await selectedLanguage());
  const { origin, host, hash } = new URL(target);
  const isOtherHost = origin !== location.origin && host.endsWith(location.host.replace(/^[^.]*/, ""));
  return is && isOtherHost ? `${origin}${OWN}language?${new URLSearchParams({ is, page: target })}${hash}` : target;
};

/**
 * @param {Request} request
 * @param {string} clientId
 * @param {string} [site]
 */
const answerRecorded = async (request, clientId, site) => {
  const found = await ask(request, site);
  if (isRefused(found) && request.mode === "navigate") {
    const { pathname, search } = new URL(request.url);
    // From the replay host, `start` leads back to the archive.
    return Response.redirect(
      `${OWN}${site === undefined ? "authorize" : "start"}?path=${encodeURIComponent(pathname + search)}`,
      307,
    );
  }
  const status = found.status === 206 ? 206 : Number(found.headers.get("archive-status") ?? found.status);
  const list = listFor(request, found, status);
  if (list !== undefined) await noteResource(list, clientId, request.url, site);
  const target = found.headers.get("archive-location");
  // A long target is in the body.
  if (target !== null) return Response.redirect(await withLanguage(request, target || (await found.text())), status);
  // Chromium's HLS player fails on a response that has no URL of its own.
  if (isOfPlayer(request) && status < 300) return found;
  return pageResponse(request, found, status, site);
};

/**
 * @param {Request} request
 * @param {Response} found
 * @param {number} status - as recorded
 * @param {string} [site]
 */
const pageResponse = async (request, found, status, site) => {
  const headers = headersOf(found);
  if (site !== undefined && isFramedDocument(request, headers)) {
    await found.body?.cancel();
    return documentLink(request.url, site);
  }
  // The browser's memory cache would keep a withdrawn file for its recorded lifetime. On the replay host, it would also
  // give one site the file that another has at the same path.
  headers.set("cache-control", site === undefined ? "no-cache" : "no-store");
  /** @type {BodyInit | null} */
  let body = found.body;
  if (/worker$/.test(request.destination)) {
    body = new Blob([
      WITHOUT_TRANSPORT,
      await clock(site),
      site === undefined ? "" : workerStart(site),
      await found.blob(),
    ]);
    headers.delete("content-length");
  }
  // A new response has no URL of its own and takes that of the request, against which modules resolve their imports.
  return new Response(BODILESS.includes(status) ? null : body, { status, headers });
};

/** @param {FetchEvent} event */
const answerShared = async (event) => {
  const { request, clientId } = event;
  const site = await siteOfEvent(event);
  if (site !== undefined) return answerRecorded(request, clientId, site);
  // The resume page would repeat a form as a GET request.
  if (request.mode !== "navigate" || request.method !== "GET") return Response.error();
  return new Response(self.shared?.resumePage, { headers: { "content-type": "text/html; charset=utf-8" } });
};

/** @param {FetchEvent} event */
const answer = (event) => {
  const { request, clientId } = event;
  const { origin, pathname, searchParams } = new URL(request.url);
  if (origin !== location.origin || !pathname.startsWith(OWN) || pathname.startsWith(OPEN))
    return self.shared === undefined ? answerRecorded(request, clientId) : answerShared(event);
  if (pathname === `${OWN}client`)
    return rememberClient(clientId, searchParams.get("site") ?? "").then(() => new Response());
  return pathname === `${OWN}missing` ? listMissing(searchParams.get("page") ?? "/") : fetch(request);
};

/**
 * The browser sends these itself, so that the archive sees which window or frame they are for, and where it comes from.
 * @param {Request} request
 */
const isAuthorization = ({ mode, url }) =>
  mode === "navigate" && ["authorize", "delegate", "enter"].some((step) => new URL(url).pathname === OWN + step);

addEventListener("install", () => skipWaiting());
addEventListener("activate", (event) => event.waitUntil(clients.claim()));
addEventListener("fetch", (event) => {
  const { request } = event;
  if (/^https?:/.test(request.url) && !isAuthorization(request)) event.respondWith(answer(event));
});
