/**
 * A job for each page and each other route that reads, from the routes that a node registers. Forms and the routes of
 * operations call operations, which have their own jobs.
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import { type AnyOperation, bindingOf } from "../../../node/src/operations/operation.ts";
import { untilAborted } from "../../../node/src/platform/lifecycle/unless-aborted.ts";
import type { addOperationRoutes } from "../../../node/src/web/operation-routes.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import {
  collection,
  EARLIER,
  FIXED_HASH,
  HOME,
  HOST,
  SMALL_COLLECTION,
  stockHash,
  TIMESTAMP,
  TO_WITHDRAW,
  WORD,
} from "./fixed-content.ts";
import type { Job } from "./job.ts";
import { DOMAIN, LARGEST_HOST, smallHost } from "./stock.ts";
import type { Subject } from "./subject.ts";

export interface Route {
  readonly url: string;
  readonly role: string | undefined;
  /** The fields of its query that have no default. */
  readonly required: readonly string[];
}

interface QuerySchema {
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, object>>;
}

/** The GET routes of all listeners but the operator's. */
export async function readingRoutes(): Promise<readonly Route[]> {
  const routes = new Map<string, Route>();
  const watch = (message: unknown) => {
    const { fastify } = message as { fastify: Parameters<typeof addOperationRoutes>[0] };
    fastify.addHook("onRoute", ({ method, url, config, schema }) => {
      if (method !== "GET") return;
      const { required = [], properties = {} } = (schema?.querystring ?? {}) as QuerySchema;
      routes.set(url, {
        url,
        role: config?.role,
        required: required.filter((one) => !("default" in (properties[one] ?? {}))),
      });
    });
  };
  subscribe("fastify.initialization", watch);
  try {
    await using node = await startTestNode({ web: true, metrics: true });
    // The first request adds the routes.
    await (await fetch(`${node.webUrl}/`)).text();
  } finally {
    unsubscribe("fastify.initialization", watch);
  }
  const bound = new Set(Object.values<AnyOperation>(OPERATIONS).map((one) => bindingOf(one)?.route));
  return [...routes.values()].filter(({ url }) => !bound.has(`GET ${url}` as never));
}

/** Routes without a job, by the reason. */
const UNMEASURED: Readonly<Record<string, RegExp>> = {
  "a fixed file, or a step of a login": /^\/(\.archivestream\/(?!site$)|_logo|language$|login|shared\/|~:ticket)/,
  "a whole export": /^\/changes\.csv/,
  "needs a browser": /^\/_thumbnails|\/check$|^\/_site\/compare/,
  "a connection or a long poll between peers": /federation\/(tunnel|read\/version|control|calls|relay|.*\/wait$)/,
  "needs a partner's campaign or group":
    /federation\/(campaigns|crawls|groups)\/|campaign-offers|campaigns\/invitation/,
  "the partner's mirror calls it": /federation\/mirrors\/(notice|record|changes|image)/,
  "the bench lacks what they need, and gets 404": /\/availability$|^\/_site\/hide$|^\/\.archivestream\/site$/,
  "an interrupted upload": /\/uploads\/:id/,
  "serves one small image": /^\/collection\/image/,
};

export const unmeasuredReason = ({ url }: Route): string | undefined =>
  Object.entries(UNMEASURED).find(([, pattern]) => pattern.test(url))?.[0];

/** Ends the job of a route that never ends its response. */
const REQUEST_MS = 120_000;
const LARGE_HOME = `https://${LARGEST_HOST}/`;
const MANY = { exempt: "the answer grows" };
const WHOLE = { exempt: "a whole export" };
const FILTERED = { exempt: "a filtered CDX listing" };

type Path = string | ((subject: Subject) => string);
type Request = Path | ({ readonly path: Path } & Pick<Job, "exempt">);

const partnerId = ({ partner }: Subject): string => partner?.node.nodeId ?? "";

/** The values of parameters and of required fields. The first pattern that matches `ROUTE FIELD` applies. */
const VALUES: readonly (readonly [RegExp, Path])[] = [
  [/campaign.* name$|^\/_group name$/, "sample"],
  [/^\/mirror name$|^\/mirror\/new collection$/, "town"],
  [/ (name|collection)$/, collection],
  [/ (url|\*)$/, HOME],
  [/ address$/, TO_WITHDRAW],
  [/ host$/, HOST],
  [/ hash$/, FIXED_HASH],
  [/ (time|timestamp)$/, TIMESTAMP],
  [/ stamp$/, `${TIMESTAMP}mp_`],
  [/ (q|phrase)$/, WORD],
  [/ format$/, "link"],
  [/ rows$/, "captures"],
  [/ to$/, "change"],
  [/ tag$/, "fr"],
  [/^\/(peer|connected) id$| peer$/, partnerId],
  [/coverage.* id$/, (subject) => subject.last("coverage-start")],
  [/^\/crawl.* id$/, (subject) => subject.last("crawl-create").id],
  [/^\/_takedown id$/, (subject) => subject.last("withdraw-page").id],
];

const cdx = (query: string): string => `/${collection}/cdx?${query}`;

/** In place of the request that `VALUES` gives. */
const REQUESTS: Readonly<Record<string, readonly Request[]>> = {
  "/:collection/cdx": [
    cdx(`url=${HOME}`),
    cdx(`url=${HOST}/*`),
    cdx(`url=${LARGE_HOME}&limit=10`),
    cdx(`url=${LARGE_HOME}&closest=2012&sort=closest&limit=1`),
    cdx(`url=*.${DOMAIN}&limit=100`),
    cdx(`url=${LARGEST_HOST}/*&sort=reverse&limit=100`),
    { path: cdx(`url=${LARGEST_HOST}/*&filter=status:500&limit=100`), ...FILTERED },
    { path: cdx(`url=${LARGEST_HOST}/*&from=2025&limit=100`), ...FILTERED },
  ],
  "/cdx/search/cdx": [`/cdx/search/cdx?url=${HOME}`, `/cdx/search/cdx?url=${LARGE_HOME}&limit=-1`],
  "/cdx/search/xd": [`/cdx/search/xd?url=${HOME}`],
  "/:collection/:stamp/*": [
    `/${collection}/${TIMESTAMP}mp_/${HOME}`,
    `/${collection}/${TIMESTAMP}mp_/${LARGE_HOME}`,
    `/${collection}/${TIMESTAMP}id_/https://${smallHost(0)}/library.js`,
  ],
  "/:collection/:time(^\\d{1,14}[*]?|[*]$)/*": [
    `/${collection}/${TIMESTAMP}/${HOME}`,
    `/${collection}/${TIMESTAMP}/${LARGE_HOME}`,
    `/${collection}/${TIMESTAMP}/${LARGE_HOME}unknown`,
    `/${collection}/*/${HOME}`,
    `/${collection}/*/${LARGE_HOME}*`,
    { path: `/${collection}/*/${LARGE_HOME}`, ...MANY },
  ],
  "/:collection/": [
    `/${collection}/`,
    `/${collection}/?q=ferns`,
    `/${collection}/?sort=newest&page=2`,
    `/${SMALL_COLLECTION}/`,
  ],
  "/_site": [HOST, LARGEST_HOST].map((host) => `/_site?collection=${collection}&host=${host}`),
  "/_site/notes": ["", `&host=${LARGEST_HOST}`].map((more) => `/_site/notes?collection=${collection}${more}`),
  "/_site/address": [`/_site/address?collection=${collection}&host=${LARGEST_HOST}`],
  "/api/v1/collections/:collection/sites/:host": [HOST, LARGEST_HOST].map(
    (host) => `/api/v1/collections/${collection}/sites/${host}`,
  ),
  "/charts": [collection, SMALL_COLLECTION].map((one) => `/charts?collection=${one}`),
  "/_compare": [HOME, LARGE_HOME].map((url) => `/_compare?collection=${collection}&url=${url}`),
  "/_compare/step": [`/_compare/step?collection=${collection}&url=${HOME}&time=${EARLIER}&to=change`],
  "/_cite": [`/_cite?collection=${collection}&url=${HOME}&time=${TIMESTAMP}`],
  "/_feed": [`/_feed?url=${HOME}`, `/_feed?url=${LARGE_HOME}`, `/_feed?q=${WORD}`],
  "/_watch": [`/_watch?url=${HOME}`],
  "/search": [`/search?q=${WORD}`, `/search?q=${HOST}`, `/search?q=${WORD}x`],
  "/tags": [`/tags?collection=${collection}&tag=botany`, `/tags?collection=${collection}&url=${HOME}`],
  "/copies": ["/copies", `/copies?collection=${collection}`],
  "/collection": [`/collection?name=${collection}`],
  "/withdraw-page": [TO_WITHDRAW, `${HOME}*`].map(
    (address) => `/withdraw-page?collection=${collection}&address=${address}`,
  ),
  "/_trash/erase": [`/_trash/erase?collection=${collection}&hash=${stockHash(5)}`],
  "/api/v1/collections/:name/wacz": [`/api/v1/collections/${collection}/wacz?site=${HOST}`],
  "/api/v1/collections/:name/export": [`/api/v1/collections/${collection}/export?rows=captures&limit=100`],
  "/api/v1/collections/:name/warcs": [`/api/v1/collections/${collection}/warcs?limit=50`],
  "/wasapi/v1/webdata": ["/wasapi/v1/webdata?page_size=5", "/wasapi/v1/webdata?filename=stock-1.warc"],
  "/api/v1/collections/:collection/sites.xml": [{ path: `/api/v1/collections/${collection}/sites.xml`, ...WHOLE }],
  "/api/v1/collections/:collection/site-records.csv": [
    { path: `/api/v1/collections/${collection}/site-records.csv`, ...WHOLE },
  ],
  "/api/v1/collections/:collection/copies/report": [
    { path: `/api/v1/collections/${collection}/copies/report?format=csv`, ...WHOLE },
  ],
};

const textOf = (path: Path, subject: Subject): string => (typeof path === "string" ? path : path(subject));

function usualPath({ url, required }: Route): Path {
  const valueFor = (field: string): Path => {
    const value = VALUES.find(([pattern]) => pattern.test(`${url} ${field}`))?.[1];
    if (value === undefined) throw new Error(`the route ${url} needs a value for ${field}, or a reason to have no job`);
    return value;
  };
  const parts = url.split("/").map((part) => (/^[:*]/.test(part) ? valueFor(part.replace(":", "")) : part));
  const fields = required.map((field) => [field, valueFor(field)] as const);
  return (subject) => {
    const query = new URLSearchParams(
      Object.fromEntries(fields.map(([field, value]) => [field, textOf(value, subject)])),
    );
    return `${parts.map((part) => textOf(part, subject)).join("/")}${query.size === 0 ? "" : "?"}${query.toString()}`;
  };
}

const users = new WeakMap<Subject["node"], Promise<LoggedIn>>();

async function statusOf(subject: Subject, { url }: Route, path: string): Promise<number> {
  const { node } = subject;
  if (/^\/(metrics|healthz|readyz)$/.test(url)) {
    const response = await fetch(`${node.metricsUrl}${path}`);
    return response.text().then(() => response.status);
  }
  if (url.startsWith("/api/v1/federation/")) return statusForPeer(subject, path.slice("/api/v1/federation".length));
  if (/^\/(api|wasapi)\//.test(url)) return (await subject.api.get(path)).status;
  // The link of the start has expired.
  if (!users.has(node)) users.set(node, logIn({ ...node, loginLink: undefined }));
  return (await (await users.get(node))?.get(path))?.status ?? 0;
}

const peers = new WeakMap<Subject, Awaited<ReturnType<typeof scriptedPeer>>>();

async function statusForPeer(subject: Subject, path: string): Promise<number> {
  const peer = peers.get(subject);
  if (peer === undefined) throw new Error("needs a trusted peer");
  const { body, connection } = await peer.handshake(subject.node.url, subject.node.nodeId);
  await using _connection = connection;
  return (await connection.get(path, { authorization: `ASFP ${(body["session"] as { token: string }).token}` })).status;
}

/** @param cleanUp - gets the peer that calls the routes for peers */
export function routeJobs(routes: readonly Route[], cleanUp: AsyncDisposableStack): readonly Job[] {
  const trustPeer = async (subject: Subject): Promise<void> => {
    const peer = cleanUp.use(await scriptedPeer({ clockAheadMs: subject.aheadMs }));
    peers.set(subject, peer);
    await subject.call("peer-add", { endpoint: peer.endpoint, nodeId: peer.nodeId });
  };
  const jobsOf = (route: Route): readonly Job[] =>
    (REQUESTS[route.url] ?? [usualPath(route)]).map((request) => {
      const { path, ...more } = typeof request === "object" ? request : { path: request };
      const run = async (subject: Subject): Promise<void> => {
        const status = await untilAborted(
          statusOf(subject, route, textOf(path, subject)),
          AbortSignal.timeout(REQUEST_MS),
        );
        if (status === undefined) throw new Error("no answer in time");
        const isExpected = status < 400 || (status === 404 && String(path).endsWith("unknown"));
        if (!isExpected) throw new Error(`status ${status}`);
      };
      return { name: `GET ${typeof path === "string" ? path : route.url}`, covers: route.url, run, ...more };
    });
  const measured = routes.filter((route) => unmeasuredReason(route) === undefined);
  const check = (subject: Subject) => subject.call("coverage-start", { list: HOME, scope: "local" });
  return [
    { name: "a new peer", run: trustPeer },
    { name: "a new coverage check", run: check },
    ...measured.flatMap(jobsOf),
  ];
}
