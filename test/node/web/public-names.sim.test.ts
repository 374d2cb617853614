/** Public names of collections, and descriptions that both the configuration and users set. The tests build on each other. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type ReconfiguredNode, startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const POLL = { timeout: 60_000 };
const FILE = sampleFile({ name: "news", pages: 2 });
const [PAGE = "", HIDDEN = ""] = FILE.urls;
const HTML = { accept: "text/html" };
const NEWS = { name: "news", access: "Public", exclude: [HIDDEN] };
const STAFF = { name: "staff", access: "Private", publicName: "board", aliases: ["/old/papers"] };
let node: ReconfiguredNode;

const get = (path: string, headers = {}) => getFrom(node, path, headers);
const show = (name: string) => sendNodeCommand(node.dataDir, "collection-show", { name });
const run = (...args: string[]) => runCommandInProcess("collection", ...args, "--data", node.dataDir);
const configure = (news: object, ...others: object[]) =>
  node.configure({ collections: [{ ...NEWS, ...news }, STAFF, ...others] });
const untilProblem = (text: string) => expect.poll(node.statusPage, POLL).toContain(text);

beforeAll(async () => {
  node = await startWithConfig({ collections: [{ ...NEWS, publicName: "town" }, STAFF] }, { web: true });
  for (const name of ["news", "staff"]) expect((await node.archive.upload(FILE.bytes, name)).status).toBe(201);
  await waitUntil("the names", async () => (await show("staff")).publicName === "board", { deadlineMs: POLL.timeout });
}, 180_000);
afterAll(() => node[Symbol.asyncDispose]());

describe("a public name", { shuffle: false }, () => {
  test("shows the same as the collection's own name, and hides the same", async () => {
    const paths = (name: string, url: string) => [
      `/${name}/cdx?url=${url}`,
      `/cdx/search/cdx?collection=${name}&url=${url}`,
      `/${name}/timemap/link/${url}`,
      `/${name}/timegate/${url}`,
      `/${name}/2030id_/${url}`,
      `/${name}/*/${url}`,
    ];
    const outcomes = (name: string, url: string) =>
      Promise.all(paths(name, url).map((path) => get(path).then(({ status, body }) => [status, body.length > 0])));
    for (const url of FILE.urls) expect(await outcomes("town", url)).toEqual(await outcomes("news", url));
    expect([await node.shows("town", PAGE), await node.shows("town", HIDDEN)]).toEqual([true, false]);
    await expect
      .poll(async () => (await get(`/api/v1/search?q=${FILE.word}&collection=town`)).body, POLL)
      .toContain(PAGE);
  });

  test("names the collection in commands", async () => {
    const address = "https://example.org/libel";
    const options = ["--collection", "town", "--reason", "asked", "--data", node.dataDir];
    expect(await runCommandInProcess("withdraw-page", address, ...options)).toMatchObject({ exitCode: 0 });
    for (const collection of ["news", "town"])
      expect(await sendNodeCommand(node.dataDir, "withdrawn-page-list", { collection })).toMatchObject([{ address }]);
    expect(await show("town")).toMatchObject({ name: "news" });
    await expect(sendNodeCommand(node.dataDir, "collection-save", { name: "board", access: "Public" })).rejects.toThrow(
      "name",
    );
  });

  test("is in the links of pages and stays in redirects, except for rewritten pages", async () => {
    expect((await get("/", HTML)).body).toContain('href="/town/"');
    expect((await get("/", HTML)).body).not.toContain('href="/news/');
    expect((await get(`/town/*/${PAGE}`, HTML)).body).toMatch(/href="\/town\/\d{14}\//);
    const locations = ["/town", `/town/?url=${PAGE}`, `/news/?url=${PAGE}`, `/town/2030mp_/${PAGE}`];
    expect(await Promise.all(locations.map(async (path) => (await get(path)).headers["location"]))).toEqual([
      "/town/",
      `/town/*/${PAGE}`,
      `/news/*/${PAGE}`,
      `/news/2030mp_/${PAGE}`,
    ]);
  });

  test("of a private collection is like an unknown name to those who may not read it", async () => {
    const outcome = async (path: string, name: string, headers: object) => {
      const reply = await get(path.replace("NAME", name), { ...headers, "asfp-request-id": "same" });
      return [reply.status, reply.headers["location"], reply.body.replaceAll(name, "NAME")];
    };
    for (const headers of [HTML, {}, { authorization: "Bearer wrong" }]) {
      for (const path of ["/NAME", "/NAME/", `/NAME/2030mp_/${PAGE}`, "/api/v1/search?q=a&collection=NAME"])
        expect(await outcome(path, "board", headers)).toEqual(await outcome(path, "bread", headers));
    }
    expect((await get("/robots.txt")).body).not.toContain("board");
    expect((await node.archive.get(`/board/cdx?url=${PAGE}`)).text).toContain("text/html");
  });

  test("keeps leading to its collection after a change, whoever asks for it", async () => {
    await configure(
      { publicName: "city" },
      { name: "town", access: "Public" },
      { ...NEWS, name: "maps", publicName: "town" },
    );
    await expect.poll(() => show("news"), POLL).toMatchObject({ publicName: "city", formerNames: ["town"] });
    await untilProblem("the public name town of the collection maps has no effect");
    await untilProblem("the collection town has no effect");
    for (const ambiguous of [
      () => show("town"),
      () => sendNodeCommand(node.dataDir, "withdraw-page", { collection: "town", address: PAGE, reason: "asked" }),
      () => sendNodeCommand(node.dataDir, "tag-save", { collection: "town", url: PAGE, tags: ["a"] }),
      () => sendNodeCommand(node.dataDir, "export-start", { collections: ["town"], rows: "captures" }),
    ])
      await expect(ambiguous()).rejects.toThrow('write "news" if you mean that one');
    expect(await show("city")).toMatchObject({ name: "news" });
    expect([await node.shows("town", PAGE), await node.shows("city", PAGE)]).toEqual([true, true]);
    expect((await run("add", "city")).stderr).toContain("has or had this name");
    await run("add", "made");
    for (const name of ["town", "staff", "old"])
      expect((await run("set", "made", "--public-name", name)).stderr).toContain("has or had this name");
    for (const name of ["web", "api", "memento--x"])
      expect((await run("set", "made", "--public-name", name)).stderr).toContain("reserved");
    expect((await run("set", "news", "--public-name", "other")).exitCode).not.toBe(0);
  });

  test("is set and removed in the browser and by command, and is free only once it is released", async () => {
    const send = (publicName: string) =>
      node.person.send("/collection?name=made", "/collection/public-name", { name: "made", publicName });
    expect([await send("city"), await send("fresh")]).toEqual([400, 303]);
    expect((await get("/", HTML)).body).toContain('href="/fresh/"');
    expect((await run("release-name", "fresh")).stderr).toContain("present public name");
    await run("set", "made", "--public-name", "");
    expect((await get("/", HTML)).body).toContain('href="/made/"');
    expect((await get("/fresh/", HTML)).status).toBe(200);

    expect(await run("release-name", "town")).toMatchObject({ exitCode: 0 });
    expect(await show("town")).toMatchObject({ owner: "file" });
    expect(await node.shows("town", PAGE)).toBe(false);
  });
});

test("a declared description applies again when it changes, and a difference is reported until it is undone", async () => {
  const described = async () => (await show("news")).description;
  const send = (fields: Record<string, string>) =>
    node.person.send("/collection?name=news", "/collection", { name: "news", ...fields });
  await configure({ description: { title: "First", text: "From Git\n" } });
  await expect.poll(described, POLL).toMatchObject({ title: "First" });
  await send({ contact: "desk@example.org" });
  expect(await node.statusPage()).not.toContain("differs from the declared");

  await send({ title: "Typed", text: "Typed" });
  await untilProblem("differs from the declared one in title, text");
  expect((await node.person.get("/collection?name=news")).text).toContain('type="hidden" name="title" value="First"');
  await configure({ description: { title: "Second", text: "From Git\n", silent: true } });
  await expect.poll(described, POLL).toMatchObject({ title: "Second", text: "Typed", isSilent: true });

  await send({ title: "Second", text: "From Git\n", silent: "on" });
  expect(await described()).toMatchObject({ text: "From Git", contact: "desk@example.org" });
  expect(await node.statusPage()).not.toContain("differs from the declared");
});

test("the settings page shows the rules that a name inherits, and lifts them", async () => {
  const page = "/collection?name=news";
  await node.configure({ collections: [STAFF] });
  await expect.poll(() => node.shows("news", PAGE), POLL).toBe(false);
  await configure({ exclude: [] });
  await untilProblem("1 item waits for your decision");
  expect((await node.person.get(page)).text).toContain(HIDDEN);
  expect(await node.person.send(page, "/collection/lift/review", { name: "news" })).toBe(200);
  expect(await node.shows("news", HIDDEN)).toBe(false);
  expect(await node.person.send(page, "/collection/lift", { name: "news" })).toBe(303);
  expect(await node.shows("news", HIDDEN)).toBe(true);
});

test("a declared embargo with the unit m keeps the collection private until it is corrected", async () => {
  await configure({ embargo: "6m" });
  await untilProblem("6m can mean months or minutes");
  expect((await show("news")).access).toBe("Private");
  await configure({ embargo: "360s" });
  await expect.poll(node.statusPage, POLL).not.toContain("months or minutes");
  expect(await show("news")).toMatchObject({ access: "Public", embargoSeconds: 360 });
});
