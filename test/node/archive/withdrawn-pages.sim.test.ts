/** Pages withdrawn by URL are hidden from all callers in every response, and shown again when the withdrawal is undone. */
import { expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { configOf, openFolder, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const DEADLINE_MS = 120_000;
const PAGES = "/api/v1/collections/default/withdrawn-pages";
const PERSON = "http://example.org/people/ann";
const OTHER = "http://example.org/people/anna";

const page = (uri: string, year: number, word: string) =>
  warcRecord({ uri, date: `${year}-05-06T07:08:09Z`, block: httpResponse({ body: `<title>${word}</title>${word}` }) });
const FILE = gzipEach([page(PERSON, 2014, "quillwort"), page(PERSON, 2020, "sundew"), page(OTHER, 2014, "horsetail")]);

const found = async (archive: NodeArchive) => ({
  captures: (await archive.cdx(`${PERSON}*`)).length,
  early: (await archive.search("quillwort")).length,
  late: (await archive.search("sundew")).length,
});

test(
  "a withdrawn page is in no response, also after a restart and a rebuild",
  async () => {
    await using dir = await tempDir("withdrawn-pages");
    {
      await using archive = await openFolder(dir.path);
      await archive.upload(FILE);
      await archive.searchable(sha256Of(FILE));
      const all = { captures: 3, early: 1, late: 1 };
      expect(await found(archive)).toEqual(all);
      const preview = await archive.get(`${PAGES}/preview?address=${PERSON}&to=2015`);
      expect(preview.json).toEqual({
        ...{ captures: 1, isCut: false, addresses: [PERSON] },
        ...{ first: "20140506070809", last: "20140506070809" },
      });
      for (const [from, cause] of [
        ["201435", "no month 35"],
        ["1/2/2014", "2014-02-01 or 2014-01-02"],
      ]) {
        const refused = await archive.send("POST", PAGES, { address: PERSON, from, reason: "a test" });
        expect(refused).toMatchObject({
          status: 400,
          json: { detail: expect.stringContaining(cause ?? "") as string },
        });
      }
      expect((await archive.get("/api/v1/search?q=sundew&to=1.1.2015")).json).toMatchObject({ total: 0 });
      expect((await archive.get("/api/v1/search?q=sundew&from=2020-5-6")).json).toMatchObject({ total: 1 });
      const early = await archive.send("POST", PAGES, {
        address: PERSON,
        to: "1 Jan 2015",
        reason: "asked for by Ann",
      });
      expect(early).toMatchObject({
        status: 200,
        json: { address: PERSON, to: "20150101", captures: 1, reason: "asked for by Ann", tellReaders: true },
      });
      expect(await found(archive)).toEqual({ captures: 2, early: 0, late: 1 });
      const whole = await archive.send("POST", PAGES, { address: PERSON, reason: "asked for by Ann" });
      expect(await found(archive)).toEqual({ captures: 1, early: 0, late: 0 });
      expect((await archive.get(`/default/2020id_/${PERSON}`)).status).toBe(404);
      expect((await archive.get(`/default/2020id_/${OTHER}`)).status).toBe(200);
      const { id } = whole.json as { readonly id: string };
      expect((await archive.send("DELETE", `${PAGES}/${id}`)).status).toBe(204);
      expect(await found(archive)).toEqual({ captures: 2, early: 0, late: 1 });
    }
    expect(await runCommandInProcess("rebuild", "--data", dir.path)).toMatchObject({ exitCode: 0 });
    const byCommand = await runCommandInProcess(
      "withdraw-page",
      OTHER,
      ...["--reason", "a test", "--from", "2014-1-1", "--data", dir.path],
    );
    expect(byCommand).toMatchObject({ exitCode: 0 });
    expect(byCommand.stdout).toContain("1 capture hidden, from 2014-01-01 (UTC)");
    expect(byCommand.stderr).toContain("pages that quote it stay readable");
    await using archive = await openFolder(dir.path);
    await archive.searchable(sha256Of(FILE));
    expect(await found(archive)).toEqual({ captures: 1, early: 0, late: 1 });
  },
  DEADLINE_MS,
);

test(
  "a page is withdrawn in the browser after a preview; readers see a notice and cannot download the file",
  async () => {
    await using node = await startTestNode();
    await using archive = new NodeArchive(node);
    await archive.upload(FILE);
    const typed = { "sec-fetch-site": "none", accept: "text/html" };
    const login = await fetch(node.loginLink ?? "", { redirect: "manual", headers: typed });
    const cookie = login.headers.get("set-cookie")?.split(";")[0] ?? "";
    const get = async (path: string, headers: Record<string, string> = { cookie }) => {
      const answer = await fetch(`${node.webUrl}${path}`, { headers: { ...typed, ...headers } });
      return { status: answer.status, text: await answer.text() };
    };
    const withdraw = "/withdraw-page?collection=default&address=example.org/people*";
    const asked = await get(`${withdraw}&from=2014&to=2014-12`);
    expect(asked.text).toContain("This hides 2 captures");
    expect(asked.text).toContain(OTHER);
    const form = /name="form" value="([^"]+)"/.exec(asked.text)?.[1] ?? "";
    const send = async (path: string, fields: Record<string, string>) => {
      const body = new URLSearchParams({ collection: "default", ...fields });
      const headers = { cookie, origin: node.webUrl ?? "", "sec-fetch-site": "same-origin" };
      return (await fetch(`${node.webUrl}${path}`, { method: "POST", redirect: "manual", headers, body })).status;
    };
    const fields = { address: "example.org/people*", from: "", to: "", reason: "<b>privacy</b>", tell: "on" };
    expect(await send("/withdraw-page", fields)).toBe(403);
    expect(await send("/withdraw-page", { ...fields, form })).toBe(303);
    const told = await get(`/default/2014/${OTHER}`, {});
    expect(told.status).toBe(410);
    expect(told.text).toContain("This page was withdrawn");
    expect(told.text).not.toContain("privacy");
    const content = `/api/v1/collections/default/warcs/${sha256Of(FILE)}/content`;
    for (const path of [content, "/api/v1/collections/default/wacz"]) {
      const refused = await get(path, { accept: "application/json" });
      expect(refused.status).toBe(401);
      expect(refused.text).toContain("content-restricted");
    }
    expect((await archive.get(content)).status).toBe(200);
    const listed = await get("/withdraw-page?collection=default");
    expect(listed.text).toContain("&lt;b&gt;privacy&lt;/b&gt;");
    const id = /name="id" value="([^"]+)"/.exec(listed.text)?.[1] ?? "";
    expect((await get(`/withdraw-page?collection=default&done=${id}`)).text).toContain("This hides 3 captures");
    expect((await get(`${withdraw}&to=30.2.2014`)).text).toContain("There is no day 30 in 2014-02");
    expect(await send("/withdraw-page/restore", { form, id })).toBe(303);
    expect(await archive.cdx(OTHER)).toHaveLength(1);
  },
  DEADLINE_MS,
);

test(
  "a stored withdrawal with an impossible date hides all that it can have meant, and is reported",
  async () => {
    await using dir = await tempDir("withdrawn-pages");
    const collections = [{ name: "default", access: "Public" as const, embargoSeconds: 0, exclude: [] }];
    const earlier = await startedArchive(configOf(dir.path, collections));
    await storeFile(earlier, "default", FILE);
    // What earlier releases stored for 2014-3-5 and for 20.05.2014.
    for (const dates of [
      { address: PERSON, from: "201435", to: "2014" },
      { address: OTHER, to: "20052014" },
    ]) {
      await earlier.services.withdrawnPages.withdraw("default", { ...dates, reason: "a test", tellReaders: true }, "");
    }
    await earlier.stop(AbortSignal.timeout(DEADLINE_MS));
    await using node = await startTestNode({ dataDir: dir.path });
    await using archive = new NodeArchive(node);
    expect(await archive.cdx(`${PERSON}*`)).toHaveLength(1);
    const reported = { problem: expect.stringContaining("impossible") as string };
    expect((await archive.get(PAGES)).json).toMatchObject({ pages: [reported, reported] });
    const person = await logIn(node);
    expect((await person.get("/state")).text).toContain(`Withdrawal of ${PERSON}`);
    expect((await person.get("/withdraw-page?collection=default")).text).toContain("invalid (2014-35 to 2014)");
  },
  DEADLINE_MS,
);

test(
  "command, API and page name the other collections that still have a withdrawn page or file",
  async () => {
    await using dir = await tempDir("withdrawn-pages");
    const rules = { access: "Public" as const, embargoSeconds: 0, exclude: [] };
    const earlier = await startedArchive(configOf(dir.path, [{ name: "default", ...rules }]));
    await earlier.services.collectionList.save("news", rules, "");
    await earlier.services.collectionList.save("staff", { ...rules, access: "Private" }, "");
    await earlier.services.collectionList.save("trimmed", { ...rules, exclude: ["example.org/people"] }, "");
    for (const name of ["default", "news", "staff", "trimmed"]) await storeFile(earlier, name, FILE);
    await earlier.stop(AbortSignal.timeout(DEADLINE_MS));
    const run = (...args: string[]) => runCommandInProcess(...args, "--data", dir.path);
    const named = async (...args: string[]) => (await run(...args)).stderr.match(/(?<=--collection )\w+/g)?.toSorted();
    expect(await named("withdraw-page", PERSON, "--reason", "a test")).toEqual(["news", "staff"]);

    await using node = await startTestNode({ dataDir: dir.path });
    const created = await run("token", "create", "ann", "--role", "administrator", "--collection", "default");
    const authorization = `Bearer ${created.stdout.trim()}`;
    const headers = { authorization, "content-type": "application/json" };
    const body = JSON.stringify({ address: PERSON, reason: "a test" });
    const response = await fetch(`${node.webUrl}${PAGES}`, { method: "POST", headers, body });
    const { id, stillIn } = (await response.json()) as { readonly id: string; readonly stillIn: unknown };
    expect(stillIn).toEqual(["news"]);
    const person = await logIn(node);
    const done = await person.get(`/withdraw-page?collection=default&done=${id}`);
    expect(done.text).toMatch(/still show captures.*news.*staff/);
    expect(await named("withdraw-page", PERSON, "--reason", "a test", "--collection", "news")).toEqual(["staff"]);

    const hash = sha256Of(FILE);
    expect((await person.get(`/withdraw?collection=default&hash=${hash}`)).text).toMatch(
      /The collection news still has it/,
    );
    const file = `${node.webUrl}/api/v1/collections/default/warcs/${hash}`;
    const removed = await fetch(`${file}?erase=true`, { method: "DELETE", headers: { authorization } });
    expect(removed.headers.get("archive-still-in")).toBe("news, trimmed");
    expect(await named("withdraw", hash, "--erase", "--collection", "news")).toEqual(["staff", "trimmed"]);
  },
  DEADLINE_MS,
);

test("the withdrawal of a site with a query hides its pages whatever their other parameters are called", async () => {
  await using dir = await tempDir("withdrawn-site");
  await using archive = await openFolder(dir.path);
  const own = ["id=7", "action=print&id=7", "a=1&b=2&id=7&z=3", "id=7&page=2"];
  const others = ["id=70", "action=print&id=8", "action=print&id=70"];
  const urlOf = (query: string) => `http://town.example/club.php?${query}`;
  await archive.upload(gzipEach([...own, ...others].map((query) => page(urlOf(query), 2020, "club"))));
  const site = { address: "site://town.example/club.php?id=7*", reason: "request" };
  const { id } = (await archive.send("POST", PAGES, site)).json as { id: string };
  const shown = (await archive.cdx("http://town.example/*")).map((line) => /php\?(\S+)/.exec(line)?.[1] ?? "");
  expect(shown.toSorted()).toEqual(others.toSorted());
  await archive.send("DELETE", `${PAGES}/${id}`, undefined);
  expect(await archive.cdx("http://town.example/*")).toHaveLength(own.length + others.length);
});
