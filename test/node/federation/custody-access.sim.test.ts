/** What every kind of caller gets from every route, of collections with custodians and of mirrors. */
import { createHash } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { grantsOf } from "../../../node/src/archive/caller.ts";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import type { CollectionConfig } from "../../../node/src/contract/settings/collections.ts";
import { MEMBER_PROOF_HEADER } from "../../../node/src/model/replicas/member-api.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const DEADLINE_MS = 180_000;
const PEERS = "/api/v1/federation";
const ROOM = "192.0.2.7";
const TIME = "20260102030405";
const PROOF = "known to members";
const idOf = (session: string) => sha256Of(Buffer.from(session));
const custodians = ["trusted-custodian", "former-custodian"].map(idOf);

const OPEN = { access: "Public", embargoSeconds: 0, exclude: [] } satisfies Partial<CollectionConfig>;
const RULES = {
  open: OPEN,
  federation: { ...OPEN, access: "Federation" },
  private: { ...OPEN, access: "Private", networks: [`${ROOM}/32`] },
  embargoed: { ...OPEN, embargoSeconds: 3_000_000_000 },
  excluded: { ...OPEN, exclude: ["*.example.org"] },
  withdrawn: OPEN,
} satisfies Record<string, Omit<CollectionConfig, "name">>;
type Kind = keyof typeof RULES;
const KINDS = Object.keys(RULES) as Kind[];
const OWN = KINDS.map((kind) => ({ name: `own-${kind}`, ...RULES[kind], custodians }));
const MIRRORS = KINDS.map((kind) => ({
  name: `mirror-${kind}`,
  ...RULES[kind],
  mirror: { owner: idOf("trusted-owner"), collection: kind, custodians, holders: [idOf("trusted-holder")] },
}));
const NAMES = [...OWN, ...MIRRORS].map(({ name }) => name);
const own = (...kinds: Kind[]) => kinds.map((kind) => `own-${kind}`);
const mirrored = (...kinds: Kind[]) => kinds.map((kind) => `mirror-${kind}`);

/** Requests contain `word` and the host. Only responses can contain the other texts. */
function contentOf(name: string) {
  const word = name.replace("-", "");
  const host = `${word}.example.org`;
  const [path, text, filename, tag] = [`path${word}`, `text${word}`, `file${word}.warc.gz`, `tag${word}`];
  const body = `<title>${text}</title><p>${word} <img src="/${text}.png">`;
  const page = (uri: string) =>
    warcRecord({ uri, date: "2026-01-02T03:04:05Z", block: httpResponse({ body: body + uri }) });
  const url = `http://${host}/`;
  const bytes = gzipEach([page(url), page(`${url}${path}`)]);
  return {
    name,
    word,
    host,
    url,
    path,
    text,
    filename,
    tag,
    body,
    bytes,
    hash: sha256Of(bytes),
    about: `about${word}`,
  };
}
type Content = ReturnType<typeof contentOf>;
const CONTENTS = NAMES.map(contentOf);

/**
 * - `opens`: its description
 * - `reads`: its pages, which the rules of the last three kinds hide
 * - `asks`: the same by the routes for peers
 * - `downloads`: whole files; `lists`: their names, also if single files are restricted
 * - `copies`: whole files by the routes for peers; `compares`: also if single files are restricted
 * - `manages`: withdrawals and settings
 */
type Right = "opens" | "reads" | "asks" | "downloads" | "lists" | "copies" | "compares" | "manages";
type Rights = Readonly<Record<Right, readonly string[]>>;

const both = (...kinds: Kind[]) => [...own(...kinds), ...mirrored(...kinds)];
const EVERYONE: Rights = {
  opens: both("open", "embargoed", "excluded", "withdrawn"),
  reads: both("open"),
  asks: both("open"),
  downloads: both("open"),
  lists: both("open", "withdrawn"),
  copies: both("open"),
  compares: both("open", "withdrawn"),
  manages: [],
};
const reading = (names: string[]) => ({ opens: names, reads: names });
const copying = (names: string[]) => ({ copies: names, compares: names });
const downloading = (names: string[]) => ({ downloads: names, lists: names, ...copying(names) });
const IN_ROOM = { ...reading(own("private")), ...downloading(own("private")) };
const READER = { ...reading(own("federation", "private")), ...downloading(own("federation", "private")) };
const CONTRIBUTOR = { ...READER, ...downloading(own(...KINDS.filter((kind) => kind !== "withdrawn"))) };
const ADMINISTRATOR = { ...READER, ...downloading(own(...KINDS)), manages: own(...KINDS) };
const TRUSTED = { ...reading(own("federation")), ...downloading(own("federation")), asks: own("federation") };

/** In addition to the rights of everyone. Only its owner gives any right in a mirror. */
const RIGHTS = {
  anonymous: {},
  "reading room": IN_ROOM,
  reader: READER,
  contributor: CONTRIBUTOR,
  "administrator of a mirror": {},
  "access token": ADMINISTRATOR,
  stranger: {},
  "former-custodian": {},
  "trusted-peer": TRUSTED,
  "trusted-holder": { ...TRUSTED, ...copying(both("federation")) },
  "trusted-owner": {
    ...TRUSTED,
    ...copying([...own("federation"), ...mirrored(...KINDS)]),
    downloads: [...own("federation"), ...mirrored("withdrawn")],
  },
  "trusted-custodian": { ...TRUSTED, ...copying(NAMES), downloads: [...own("federation"), ...both("withdrawn")] },
} satisfies Record<string, Partial<Rights>>;
type CallerName = keyof typeof RIGHTS;

interface Call {
  readonly url: string;
  readonly method?: "POST" | "DELETE";
  readonly payload?: object | string;
  readonly headers?: Readonly<Record<string, string>>;
}
/** The right that it needs, the request, and the text that its response reveals; without one, a success reveals it. */
type Route = readonly [Right, (content: Content) => string | Call, ((content: Content) => string)?];

const post = (url: string, payload: object): Call => ({ url, method: "POST", payload });
const form = (url: string, fields: Record<string, string>): Call => ({
  url,
  method: "POST",
  payload: new URLSearchParams(fields).toString(),
  headers: {
    "content-type": "application/x-www-form-urlencoded",
    "sec-fetch-site": "same-origin",
    origin: "http://localhost",
  },
});
const api = ({ name }: Content) => `/api/v1/collections/${name}`;
const text = (content: Content) => content.text;
const path = (content: Content) => content.path;
const filename = (content: Content) => content.filename;
const time = () => TIME;
const ROUTES: Readonly<Record<string, Route>> = {
  "list of collections": ["opens", () => "/api/v1/collections", ({ name }) => `"${name}"`],
  "start page": ["opens", () => "/", ({ about }) => about],
  "page of the collection": ["opens", ({ name }) => `/${name}/`, ({ about }) => about],
  "list of files": ["lists", (c) => `${api(c)}/warcs`, filename],
  "state of a file": ["lists", (c) => `${api(c)}/warcs/${c.hash}`, filename],
  search: ["reads", ({ word }) => `/api/v1/search?q=${word}`, text],
  "search page": ["reads", ({ word }) => `/search?q=${word}`, text],
  "suggested spelling": ["reads", ({ word }) => `/api/v1/search?q=tex${word}`, text],
  "results as CSV": ["reads", ({ word }) => `/search.csv?q=${word}`, text],
  "results as WARC": ["reads", ({ word }) => `/search.warc.gz?q=${word}`, text],
  charts: ["reads", ({ name }) => `/charts?collection=${name}`, ({ host }) => host],
  tags: ["reads", ({ name }) => `/tags?collection=${name}`, ({ tag }) => tag],
  CDX: ["reads", ({ name, url }) => `/${name}/cdx?url=${url}*`, path],
  "CDX of all collections": ["reads", ({ url }) => `/cdx/search/cdx?url=${url}*`, path],
  calendar: ["reads", ({ name, url }) => `/${name}/*/${url}*`, path],
  replay: ["reads", ({ name, url }) => `/${name}/2026id_/${url}`, text],
  "replay of all collections": ["reads", ({ url }) => `/web/${TIME}id_/${url}`, text],
  TimeMap: ["reads", ({ name, url }) => `/${name}/timemap/link/${url}`, time],
  "TimeMap of all collections": ["reads", ({ url }) => `/timemap/link/${url}`, time],
  TimeGate: ["reads", ({ name, url }) => `/${name}/timegate/${url}`, time],
  availability: ["reads", ({ url }) => `/wayback/available?url=${url}`, time],
  "missing resources": ["reads", (c) => `${api(c)}/missing?url=${c.url}&timestamp=2026`, text],
  "capture for peers": ["reads", ({ name, url }) => `${PEERS}/captures/${name}/${TIME}id_/${url}`, text],
  "search for peers": [
    "asks",
    ({ word }) => post(`${PEERS}/search`, { query: word, audience: "member", timeout_ms: 10_000 }),
    text,
  ],
  "captures for peers": ["asks", ({ url }) => `${PEERS}/captures?url=${url}&audience=member`, time],
  download: ["downloads", (c) => `${api(c)}/warcs/${c.hash}/content`, text],
  WACZ: ["downloads", (c) => `${api(c)}/wacz`],
  WASAPI: ["lists", () => "/wasapi/v1/webdata", filename],
  "files on the page": ["lists", ({ name }) => `/_files?collection=${name}`, filename],
  "offers to policies": ["lists", () => `${PEERS}/collections`, ({ name }) => `"${name}"`],
  changes: ["compares", ({ name }) => `${PEERS}/sync/changes?collection=${name}`, filename],
  blob: ["copies", ({ hash }) => `${PEERS}/blob/${hash}`, text],
  batch: ["copies", ({ hash }) => post(`${PEERS}/blobs`, { hashes: [hash] }), filename],
  "withdrawn pages": ["manages", (c) => `${api(c)}/withdrawn-pages`],
  "preview of a withdrawal": ["manages", (c) => `${api(c)}/withdrawn-pages/preview?address=${c.url}*`],
};

let dir: TempDir;
let archive: Archive;
let app: Awaited<ReturnType<typeof federationApp>>;
let members: typeof app;
const credentials = new Map<string, Readonly<Record<string, string>>>([
  ["anonymous", {}],
  ["reading room", {}],
  ["access token", CALLERS.token],
]);

async function fill({ services }: Archive): Promise<void> {
  for (const content of CONTENTS) {
    const { name, url, about } = content;
    await storeFile(archive, name, content.bytes, content.filename);
    await services.collectionList.describe(name, { title: about, text: "", language: "", contact: "" }, "");
    await services.tags.set(name, { url }, [content.tag], "");
    if (!name.endsWith("withdrawn")) continue;
    await services.withdrawnPages.withdraw(name, { address: `${url}*`, reason: "a test", tellReaders: true }, "");
  }
}

beforeAll(async () => {
  dir = await tempDir("custody-access");
  archive = await startedArchive(configOf(dir.path, OWN));
  archive.services.settings.declare("peer", { collections: MIRRORS });
  await fill(archive);
  const config = configOf(dir.path, [...archive.services.collectionList.all()]);
  const offers = { offered: async () => [] };
  const sent = { blob: () => {}, bytes: () => {} };
  // Each reading of the clock refills the rate limits.
  let nowMs = 0;
  const monotonicMs = () => (nowMs += 1_000);
  app = await federationApp(archive, config, { isPrivate: () => false, hasStore: true, offers, sent, monotonicMs });
  let issued: Promise<unknown> | undefined;
  members = await localWebApp(archive, config, undefined, ({ logins }) => {
    const issue = async (name: CallerName, ...[role, collection]: Parameters<typeof grantsOf>) => {
      const token = await logins.tokens.create({ name, grants: grantsOf(role, collection), days: 1, author: "" });
      credentials.set(name, { authorization: `Bearer ${token}` });
    };
    issued = Promise.all([
      issue("reader", "reader", undefined),
      issue("contributor", "contributor", undefined),
      issue("administrator of a mirror", "administrator", "mirror-private"),
    ]);
    return { hasReplicas: true, isMemberProof: (offered) => offered === PROOF };
  });
  await issued;
  await archive.searchable(AbortSignal.timeout(DEADLINE_MS));
}, DEADLINE_MS);
afterAll(async () => {
  await archive.stop(AbortSignal.timeout(DEADLINE_MS));
  await dir.remove();
});

async function send(caller: CallerName, call: string | Call) {
  const request = typeof call === "string" ? { url: call } : call;
  const authorization = credentials.get(caller) ?? { authorization: `ASFP ${caller}` };
  const { statusCode, rawPayload, headers } = await app.inject({
    ...request,
    headers: { accept: "text/html", ...authorization, ...request.headers },
    remoteAddress: caller === "reading room" ? ROOM : "198.51.100.7",
  });
  const body = rawPayload[0] === 0x1f ? gunzipSync(rawPayload) : rawPayload;
  return { status: statusCode, text: `${headers.location} ${body.toString()}` };
}

async function revealedTo(caller: CallerName, [, request, secret]: Route): Promise<readonly string[]> {
  const revealed: string[] = [];
  for (const content of CONTENTS) {
    const { status, text: shown } = await send(caller, request(content));
    expect(status, shown).toBeLessThan(500);
    if (secret === undefined ? status === 200 : shown.includes(secret(content))) revealed.push(content.name);
  }
  return revealed;
}

/** The callers that have the most rights of their kind. */
const FIRST: readonly CallerName[] = [
  "reading room",
  "contributor",
  "access token",
  "trusted-peer",
  "trusted-custodian",
];

for (const caller of Object.keys(RIGHTS) as CallerName[]) {
  test(`what ${caller} gets`, { timeout: DEADLINE_MS, ...(!FIRST.includes(caller) && { tags: "full" }) }, async () => {
    const added: Partial<Rights> = RIGHTS[caller];
    for (const [name, route] of Object.entries(ROUTES)) {
      const [right] = route;
      const allowed = NAMES.filter((one) => EVERYONE[right].includes(one) || added[right]?.includes(one));
      expect.soft((await revealedTo(caller, route)).join(" "), name).toBe(allowed.join(" "));
    }
  });
}

const CHANGES: Readonly<Record<string, (content: Content) => Call>> = {
  upload: (c) => ({ ...post(`${api(c)}/warcs`, c.bytes), headers: { "content-type": "application/warc" } }),
  "resumable upload": (c) => ({
    url: `${api(c)}/uploads`,
    method: "POST",
    headers: { "upload-length": "9", "tus-resumable": "1.0.0" },
  }),
  "withdrawal of a file": (c) => ({ url: `${api(c)}/warcs/${c.hash}?erase=true`, method: "DELETE" }),
  "withdrawal of a page": (c) => post(`${api(c)}/withdrawn-pages`, { address: c.url, reason: "a test" }),
  "end of a withdrawal": (c) => ({ url: `${api(c)}/withdrawn-pages/${"0".repeat(16)}`, method: "DELETE" }),
  tags: ({ name, url }) => form("/tags", { collection: name, url, tags: "new" }),
  description: ({ name }) => form("/collection", { name, title: "new" }),
  rules: ({ name }) => form("/collection", { name, access: "Public" }),
  "preview of rules": ({ name }) => form("/collection", { name, exclude: "*.org", do: "preview" }),
  deletion: ({ name }) => form("/collection/delete", { name, typed: name }),
};

test("not even the access token changes a mirror", async () => {
  for (const content of CONTENTS.filter(({ name }) => name.startsWith("mirror"))) {
    for (const [name, change] of Object.entries(CHANGES)) {
      const { status, text: shown } = await send("access token", change(content));
      expect.soft([status, shown.includes("is a mirror")], `${name} of ${content.name}`).toEqual([403, true]);
    }
  }
});

test("the summary for peers has only the pages that they may find", async () => {
  const summary = async (caller: CallerName) => (await send(caller, `${PEERS}/profile?audience=member`)).text;
  expect(await summary("trusted-custodian")).toBe(await summary("trusted-peer"));
  expect(await summary("trusted-owner")).toBe(await summary("trusted-peer"));
  expect(await summary("stranger")).not.toBe(await summary("trusted-peer"));
});

test("administrators see that a dark copy exists, and its size", async () => {
  for (const caller of ["access token", "administrator of a mirror"] as const) {
    expect((await send(caller, "/mirror-private/")).text).toMatch(/dark copy.*1 file/s);
  }
  expect((await send("contributor", "/mirror-private/")).status).toBe(404);
});

test("the routes for read replicas need more than the access token", async () => {
  const url = `/api/v1/members/files/${contentOf("mirror-private").hash}`;
  const statusWith = async (proof: string) =>
    (await members.inject({ url, headers: { ...CALLERS.token, [MEMBER_PROOF_HEADER]: proof } })).statusCode;
  expect([await statusWith("a guess"), await statusWith(PROOF)]).toEqual([401, 200]);
});

test("a revisit in a public collection does not show a page of a dark copy", async () => {
  const shownOf = async ({ url, body, text: secret }: Content): Promise<readonly boolean[]> => {
    const fields = {
      "WARC-Payload-Digest": `sha1:${toBase32(createHash("sha1").update(`${body}${url}`).digest())}`,
      "WARC-Refers-To-Target-URI": url,
      "WARC-Refers-To-Date": "2026-01-02T03:04:05Z",
    };
    const uri = `${url}again`;
    await storeFile(archive, "own-open", gzipEach([warcRecord({ type: "revisit", uri, fields, block: "" })]));
    const responses = await Promise.all(
      ["own-open", "web"].map((view) => send("access token", `/${view}/${TIME}id_/${uri}`)),
    );
    return responses.map(({ text: shown }) => shown.includes(secret));
  };
  expect(await shownOf(contentOf("own-open"))).toEqual([true, true]);
  expect(await shownOf(contentOf("mirror-private"))).toEqual([false, false]);
});

test("a file of a dark copy that is also in another collection has the rules and the name of that one", async () => {
  const dark = contentOf("mirror-private");
  await storeFile(archive, "own-federation", dark.bytes, "own-name");
  const blob = `${PEERS}/blob/${dark.hash}`;
  expect([(await send("anonymous", blob)).status, (await send("trusted-peer", blob)).status]).toEqual([404, 200]);
  const batch = await send("trusted-peer", post(`${PEERS}/blobs`, { hashes: [dark.hash] }));
  expect([batch.text.includes("own-name"), batch.text.includes(dark.filename)]).toEqual([true, false]);
});
