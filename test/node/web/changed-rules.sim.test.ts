/**
 * Access rules that change while a response is running, or after it was cached.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { finished } from "node:stream/promises";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

/** More than the buffers of a connection hold. */
const LONG_BYTES = 24 * 1024 ** 2;
const FILM = "http://example.org/film";
const record = (uri: string, body: Uint8Array, date = "2020-01-01T00:00:00Z") =>
  warcRecord({ uri, date, block: httpResponse({ headers: { "Content-Type": "video/mp4" }, body }) });
const FILE = record(FILM, randomBytes(LONG_BYTES));
const LISTED = Buffer.concat(
  Array.from({ length: LONG_BYTES / 16_384 }, (_none, at) =>
    record(`http://list.example/${at}/${"a".repeat(8_000)}`, Buffer.from("a")),
  ),
);
const HASH = sha256Of(FILE);
const PATHS = {
  file: `/api/v1/collections/default/warcs/${HASH}/content`,
  export: "/api/v1/collections/default/wacz",
  transfer: `/api/v1/federation/blob/${HASH}`,
  capture: `/default/2020id_/${FILM}`,
  list: "/default/cdx?url=list.example/*",
};

const cleanUp = new AsyncDisposableStack();
let node: TestNode;
let archive: NodeArchive;
let person: LoggedIn;

async function setRules(fields: Readonly<Record<string, string>>, status = 303): Promise<void> {
  const all = { name: "default", access: "Public", embargo: "0", exclude: "", rules: "", ...fields };
  expect(await person.send("/collection", "/collection", all)).toBe(status);
}

/** Starts the responses, makes the change while their readers pause, and returns those that end complete. */
async function completed(change: () => Promise<unknown>, token?: string): Promise<readonly string[]> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const running = new Map<string, IncomingMessage>();
  for (const [name, path] of Object.entries(PATHS)) {
    const request = get(`${node.url}${path}`, { ca: node.caPem, headers, agent: false });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    expect(response.statusCode, name).toBe(200);
    running.set(name, response);
  }
  await change();
  await Promise.allSettled([...running.values()].map((response) => finished(response.resume())));
  return [...running].flatMap(([name, { complete }]) => (complete ? name : []));
}

beforeAll(async () => {
  node = cleanUp.use(await startTestNode());
  archive = cleanUp.use(new NodeArchive(node));
  person = await logIn(node);
  for (const bytes of [FILE, LISTED]) expect((await archive.upload(bytes)).status).toBe(201);
});
beforeEach(() => setRules({}));
afterAll(() => cleanUp.disposeAsync());

test("a collection that becomes private ends every response to the public", async () => {
  expect(await completed(() => setRules({ access: "Private" }))).toEqual([]);
});

test("a new rule ends whole files and lists, and a capture only if it hides it", async () => {
  expect(await completed(() => setRules({ rules: "exclude example.org to=2019" }))).toEqual(["capture"]);
  await setRules({});
  expect(await completed(() => setRules({ rules: "exclude example.org from=2020" }))).toEqual([]);
});

test("responses that stay allowed are not disturbed, until their token is revoked", async () => {
  const command = (...args: readonly string[]) => runCommandInProcess("token", ...args, "--data", node.dataDir);
  const { stdout } = await command("create", "script", "--role", "reader");
  const [token = "", id = ""] = /archivenode_([0-9a-f]+)_[0-9a-f]+/.exec(stdout) ?? [];
  const changes = async () => {
    await setRules({ access: "Private" });
    await setRules({ name: "other", exclude: "example.org" });
  };
  expect(await completed(changes, token)).toEqual(Object.keys(PATHS));
  expect(await completed(() => command("revoke", id), token)).toEqual([]);
});

test("rules apply at once to lookups, search, tags and the summary for peers, and the page explains them", async () => {
  const [old, recent] = ["2014", "2020"].map((year) =>
    sampleFile({ name: "dated", pages: 1, date: `${year}-05-01T00:00:00Z` }),
  );
  for (const file of [old, recent]) await archive.upload(file?.bytes ?? Buffer.alloc(0));
  await archive.searchable(recent?.sha256 ?? "");
  const url = old?.urls[0] ?? "";
  await person.send("/collection", "/tags", { collection: "default", url, tags: "dated" });
  const seen = async () => [
    (await archive.cdx(url)).length,
    (await archive.search(old?.word ?? "")).length,
    (await person.get("/tags?collection=default")).text.includes("tag=dated"),
    ((await archive.get("/api/v1/federation/profile")).json as { readonly documents: number }).documents > 0,
  ];
  const check = async (date: string) => (await person.get(`/collection?name=default&url=${url}&date=${date}`)).text;
  expect(await seen()).toEqual([2, 1, true, true]);
  await setRules({ rules: "allow example.org user=staff" }, 400);
  await setRules({ rules: `exclude *\r\nallow ${url} from=2015` });
  expect(await seen()).toEqual([1, 1, true, true]);
  expect(await check("2014-05-01")).toMatch(/is excluded\. Rule: <code[^>]*>exclude \*/);
  expect(await check("2020")).toMatch(/is shown\. Rule: <code[^>]*>allow /);
  expect(await check("soon")).toContain("Write the date");
  await setRules({ rules: "exclude *" });
  expect(await seen()).toEqual([0, 0, false, false]);
});

test("a withdrawn page, and then a withdrawn file, end the responses that have them", async () => {
  const pages = "/api/v1/collections/default/withdrawn-pages";
  const withdraw = (address: string) => archive.send("POST", pages, { address, reason: "asked" });
  const ofFilm = ["file", "transfer", "capture"];
  expect(await completed(() => withdraw("http://elsewhere.example/"))).toEqual(ofFilm.toSpliced(1, 0, "export"));
  expect(await completed(() => withdraw("http://list.example/0/*"))).toEqual(ofFilm);
  expect(await completed(() => archive.withdraw(HASH), node.token)).toEqual([]);
});
