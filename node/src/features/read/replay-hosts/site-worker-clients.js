// The part of the service worker that knows which site each page and worker on the replay host belongs to. A site's name
// is `COLLECTION/TIME/ORIGIN`. The names are also stored in a cache, because the browser terminates idle workers.
const OWN = "/.archivestream/";
const OPEN = `${OWN}open/`;
const CLIENTS = "archivestream-clients";
/** A client is not listed while it loads. */
const LOADING_MS = 60_000;
const ANNOUNCEMENT_MS = 2_000;
const POLL_MS = 20;

/**
 * The site that a URL names.
 * @param {string} address
 */
const siteIn = (address) => {
  if (self.shared === undefined || !address.startsWith(location.origin + OPEN)) return undefined;
  const name = address.slice(location.origin.length + OPEN.length);
  const [, start, host] = /^([^/]+\/\d{14}\/https?:)\/{1,2}([^/?#]+)/.exec(name) ?? [];
  return host === undefined ? undefined : `${start}//${host}`;
};

/** @type {Map<string, string>} */
const sitesOfClients = new Map();
/** @param {string} clientId */
const clientKey = (clientId) => `${OWN}clients/${clientId}`;

/**
 * @param {string} clientId
 * @param {string} site
 */
const rememberClient = async (clientId, site) => {
  sitesOfClients.set(clientId, site);
  try {
    await (await caches.open(CLIENTS)).put(clientKey(clientId), Response.json({ site, sinceMs: Date.now() }));
  } catch {
    // The storage is full. The page works until this worker is terminated.
  }
};

/** @param {string} clientId */
const recallClient = async (clientId) => {
  if (!sitesOfClients.has(clientId)) {
    const stored = await (await caches.match(clientKey(clientId), { cacheName: CLIENTS }))?.json();
    if (stored !== undefined) sitesOfClients.set(clientId, stored.site);
  }
  return sitesOfClients.get(clientId);
};

const openClients = async () => (await clients.matchAll({ type: "all" })).map(({ id }) => id);

/**
 * Frames and workers that are made from text are not loaded through this worker. They announce their site, but their
 * first requests may arrive earlier.
 * @param {string} clientId
 */
const siteOfClient = async (clientId) => {
  const known = await recallClient(clientId);
  if (known !== undefined) return known;
  const open = new Set(await Promise.all((await openClients()).map(recallClient)));
  open.delete(undefined);
  if (open.size === 1) return [...open][0];
  for (let waitedMs = 0; waitedMs < ANNOUNCEMENT_MS && !sitesOfClients.has(clientId); waitedMs += POLL_MS)
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  return sitesOfClients.get(clientId);
};

let cleanedAtMs = 0;
/** A page that returns from the back/forward cache announces itself again. */
const forgetClosedClients = async () => {
  if (Date.now() - cleanedAtMs < LOADING_MS) return;
  cleanedAtMs = Date.now();
  const open = new Set(await openClients());
  const cache = await caches.open(CLIENTS);
  for (const key of await cache.keys()) {
    const clientId = key.url.slice(key.url.lastIndexOf("/") + 1);
    if (open.has(clientId) || Date.now() - (await (await cache.match(key))?.json())?.sinceMs < LOADING_MS) continue;
    sitesOfClients.delete(clientId);
    await cache.delete(key);
  }
};

/**
 * The site for which a request is made. A page or worker that it creates belongs to that site too.
 * @param {FetchEvent} event
 */
// biome-ignore lint/correctness/noUnusedVariables: for `site-worker.js`
const siteOfEvent = async (event) => {
  const { request, clientId, resultingClientId } = event;
  const isPage = request.mode === "navigate";
  const site = siteIn(request.url) ?? (isPage ? undefined : await siteOfClient(clientId));
  if (site !== undefined && resultingClientId) event.waitUntil(rememberClient(resultingClientId, site));
  if (isPage) event.waitUntil(forgetClosedClients());
  return site;
};
