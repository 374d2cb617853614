/** Feeds of pages and searches, and the notifications of watches, on a primary with a read replica. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { OperationResult } from "../../../node/src/features/operations.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveMembers, archiveMembers } from "../../testkit/nodes/archive-members.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PUBLIC_URL = "https://archive.example/web";
const PATIENT = { deadlineMs: 90_000 };
const RULES = { embargoSeconds: 0, exclude: ["excluded.example"] };

const cleanUp = new AsyncDisposableStack();
const received: { readonly event: string; readonly text: string; readonly url: string }[] = [];
let isWebhookUp = true;
let members: ArchiveMembers;
let node: TestNode;

function capture(uri: string, day: string, text: string, markup = ""): Buffer {
  const body = `<html><title>Town &amp; river</title>${markup}<p>${text}</p></html>`;
  return warcRecord({ uri, date: `${day}T00:00:00Z`, block: httpResponse({ body }) });
}

async function upload(records: readonly Buffer[], collection = "default"): Promise<string> {
  await using archive = new NodeArchive(node);
  const bytes = Buffer.concat(records);
  expect((await archive.upload(bytes, collection)).status).toBe(201);
  await archive.searchable(sha256Of(bytes), collection);
  return sha256Of(bytes);
}

async function get(path: string, headers: Readonly<Record<string, string>> = {}, at = node) {
  await using client = nodeClient(at.url, { ca: at.caPem });
  return await client.call(path, { headers });
}

async function entries(query: string, headers: Readonly<Record<string, string>> = {}) {
  const whenCompared = async () => {
    const response = await get(`/_feed?${query}`, headers);
    return response.status !== 503 && response;
  };
  const { status, text } = await waitUntil("the feed", whenCompared, PATIENT);
  expect(status, text).toBe(200);
  return [...text.matchAll(/<entry>.*?<\/entry>/gs)].map(([entry]) => ({
    id: /<id>(.*?)</.exec(entry)?.[1],
    link: /rel="alternate"[^>]* href="(.*?)"/.exec(entry)?.[1]?.replace(PUBLIC_URL, ""),
    entry,
  }));
}

const links = async (query: string, headers = {}) => (await entries(query, headers)).map(({ link }) => link);
const command = (...args: readonly string[]) => runCommandInProcess(...args, "--data", node.dataDir);

async function succeed(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await command(...args);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

/** Checks a watch. @returns all its notifications so far */
async function checked(name: string) {
  const status = JSON.parse(await succeed("watch", "check", name, "--json")) as OperationResult<"watch-show">;
  return { status, sent: received.filter(({ text }) => text.includes(`watch ${name}`)) };
}

beforeAll(async () => {
  const webhook = createServer((request, response) => {
    void json(request).then((body) => {
      if (isWebhookUp) received.push(body as (typeof received)[number]);
      response.writeHead(isWebhookUp ? 204 : 500).end();
    });
  }).listen(0, "127.0.0.1");
  await once(cleanUp.use(webhook), "listening");
  const webhookFile = join(cleanUp.use(await tempDir("watches")).path, "webhook");
  await writeFile(webhookFile, `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`);
  members = cleanUp.use(
    await archiveMembers(2, {
      publicUrl: PUBLIC_URL,
      collections: [
        { name: "default", access: "Public", ...RULES },
        { name: "closed", access: "Private", ...RULES },
        { name: "delayed", access: "Public", ...RULES, embargoSeconds: 86_400 * 365 * 100 },
      ],
      notifications: { webhookFile },
      watches: [{ name: "configured", query: "heron", pauseMinutes: 0 }],
    }),
  );
  node = await members.startNewPrimary();
}, 240_000);
afterAll(() => cleanUp.disposeAsync());

test("the feed of a page has an entry for each change of its text, with stable ids", async () => {
  const url = "http://town.example/";
  await upload([
    capture(url, "2020-01-01", "The ferry runs daily."),
    capture(url, "2020-02-01", "The ferry runs daily.", "<script>let token = 1</script>"),
    capture(url, "2020-03-01", "The ferry &lt;b&gt; is closed.\u0001"),
  ]);
  const before = await entries(`url=${url}`);
  expect(before.map(({ link }) => link)).toEqual([`/default/20200301000000/${url}`, `/default/20200101000000/${url}`]);
  const compare = "/_compare?collection=default&amp;url=http%3A%2F%2Ftown.example%2F&amp;before=20200201000000";
  expect(before[0]?.entry).toContain(`href="${PUBLIC_URL}${compare}&amp;after=20200301000000"`);
  expect(before[0]?.entry).toContain("<title>New version of 1 March 2020, 00:00 UTC: Town &amp; river</title>");
  expect(before[0]?.entry).toMatch(/del&gt;The ferry runs daily.*ins&gt;The ferry &amp;lt;b&amp;gt; is closed/);
  expect(before[0]?.entry).not.toContain("\u0001");

  const { headers } = await get(`/_feed?url=${url}`);
  expect(headers["content-type"]).toBe("application/atom+xml; charset=utf-8");
  const statusNow = async () =>
    (await get(`/_feed?url=${url}`, { "if-none-match": `W/${String(headers["etag"])}` })).status;
  await upload([capture(url, "2020-04-01", "The ferry &lt;b&gt; is closed.\u0001", "<!-- again -->")]);
  expect(await statusNow()).toBe(304);
  const file = await upload([capture(url, "2020-05-01", "The bridge is open.")]);
  expect(await statusNow()).toBe(200);
  const after = await entries(`url=${url}&lang=de`);
  expect(after.slice(1).map(({ id }) => id)).toEqual(before.map(({ id }) => id));

  await using archive = new NodeArchive(node);
  await archive.withdraw(file);
  expect(await statusNow()).toBe(304);
});

test("the feed of a search lists pages by arrival, once, and only with all words", async () => {
  await upload([
    capture("http://a.example/", "2021-01-01", "grey lichen"),
    capture("http://b.example/", "2021-01-01", "grey"),
  ]);
  await upload([capture("http://old.example/", "1999-01-01", "grey lichen of old")]);
  const before = await entries("q=grey+lichen");
  expect(before.map(({ link }) => link)).toEqual([
    "/default/19990101000000/http://old.example/",
    "/default/20210101000000/http://a.example/",
  ]);
  expect(before[0]?.entry).toContain(`<updated>${new Date().getUTCFullYear()}`);
  await upload([capture("http://a.example/", "2022-01-01", "grey lichen", "<!-- again -->")]);
  expect(await entries("q=grey+lichen")).toEqual(before);
  await upload([capture("http://b.example/", "2022-01-01", "grey lichen, too")]);
  const [newest] = await entries("q=grey+lichen");
  expect(newest?.entry).toContain("before=20210101000000&amp;after=20220101000000");
  expect(await links("q=grey+lichen&to=2000")).toHaveLength(1);
});

test("the feed of a search with a period links to captures of that period", async () => {
  await upload(["2021", "2022", "2023"].map((year) => capture("http://fern.example/", `${year}-06-01`, "bracken")));
  expect(await links("q=bracken")).toEqual(["/default/20210601000000/http://fern.example/"]);
  for (const period of ["+year:2022", "+year:2022-2023", "&from=2022", "&from=2021-07&to=2022"])
    expect(await links(`q=bracken${period}`), period).toEqual(["/default/20220601000000/http://fern.example/"]);
});

test("feeds show nothing that is private, excluded, under embargo or withdrawn", async () => {
  const url = "http://moss.example/";
  await upload([
    capture(url, "2020-01-01", "moss in public"),
    capture("http://excluded.example/", "2020-01-01", "moss"),
  ]);
  await upload([capture(url, "2020-02-01", "moss in secret")], "closed");
  await upload([capture(url, "2020-03-01", "moss under embargo")], "delayed");
  const token = { authorization: `Bearer ${node.token}` };
  const [open, closed] = [`/default/20200101000000/${url}`, `/closed/20200201000000/${url}`];
  for (const query of ["q=moss", `url=${url}`]) {
    expect(await links(query, token)).toEqual([closed, open]);
    expect(await links(query)).toEqual([open]);
    expect((await get(`/_watch?${query}`)).text).not.toMatch(/in secret|under embargo/);
    for (const name of ["closed", "unknown"])
      expect((await get(`/_feed?${query}&collection=${name}`)).status).toBe(401);
  }
  await succeed("withdraw-page", url, "--collection", "default", "--reason", "asked");
  expect([await links("q=moss"), await links(`url=${url}`)]).toEqual([[], []]);
  expect(JSON.stringify(await entries(`url=${url}`, token))).not.toContain("in public");
});

test("requests without one subject are refused", async () => {
  for (const query of ["", "q=a&url=a.example", "q=%22%22", "q=a&from=never"])
    expect((await get(`/_feed?${query}`)).status, query).toBe(400);
  expect((await command("watch", "add", "bad", "--query", '""')).stderr).toContain("at least one word");
  expect((await command("watch", "add", "bad", "--query", "a", "--destination", "x")).stderr).toContain(
    "no destination",
  );
  expect((await command("watch", "add", "bad", "--url", "ftp://a.example/")).stderr).toContain("http or https");
  expect((await command("watch", "remove", "configured")).exitCode).not.toBe(0);
});

test("calendars and results lead to their feeds, under the path prefix", async () => {
  for (const path of ["/default/*/http://town.example/", "/search?q=ferry"]) {
    const { text } = await get(path, { accept: "text/html" });
    expect(text).toContain('<link rel="alternate" type="application/atom+xml" href="/web/_feed?');
    const offer = /href="(\/web\/_watch\?.*?)"/.exec(text)?.[1]?.replaceAll("&amp;", "&") ?? "";
    expect((await get(offer)).text).toContain(`${PUBLIC_URL}/_feed?`);
  }
});

test("a watch of a page reports changes of its text, and quotes only public ones", async () => {
  const url = "http://lock.example/";
  await upload([capture(url, "2020-01-01", "The lock is open."), capture(url, "2020-02-01", "The lock is shut.")]);
  await succeed("watch", "add", "lock", "--url", "lock.example", "--pause-minutes", "0");
  await upload([capture(url, "2020-03-01", "The lock is shut.", "<!-- again -->")]);
  expect((await checked("lock")).sent).toEqual([]);
  await upload([capture(url, "2020-04-01", "The lock is gone.")]);
  await checked("lock");
  await upload([capture(url, "2020-05-01", "A secret.")], "closed");
  await checked("lock");
  await upload([capture(url, "2020-06-01", "The lock is back.")]);
  const hidden = { text: "The page of the watch lock has changed: see the archive", url: `${PUBLIC_URL}/_watches` };
  expect((await checked("lock")).sent).toMatchObject([
    {
      event: "page-changed",
      text: `The page of the watch lock has changed: ${url}, captured on 1 April 2020, 00:00 UTC. Added: "The lock is gone." Removed: "The lock is shut."`,
      url: expect.stringContaining(`${PUBLIC_URL}/_compare?`) as unknown,
    },
    hidden,
    hidden,
  ]);
});

test("a server error is reported only when it lasts", async () => {
  const url = "http://weir.example/";
  const page = (day: string) => capture(url, `2020-01-${day}`, "The weir is open.");
  const error = (time: string, status: number) =>
    warcRecord({ uri: url, date: `2020-01-${time}:00:00Z`, block: httpResponse({ status }) });
  const sentAfter = async (...records: readonly Buffer[]) => {
    await upload(records);
    return (await checked("weir")).sent.map(({ text }) => /from \d+ to \d+/.exec(text)?.[0]);
  };
  await upload([page("01")]);
  await succeed("watch", "add", "weir", "--url", url, "--pause-minutes", "0");
  expect(await sentAfter(error("02T00", 503), error("02T01", 502))).toEqual([]);
  expect(await sentAfter(page("03"), error("04T00", 429), page("05"), error("06T00", 500))).toEqual([]);
  expect(await entries(`url=${url}`)).toHaveLength(1);
  expect(await sentAfter(error("07T00", 500))).toEqual(["from 200 to 500"]);
  expect(await sentAfter(error("08T00", 500), page("09"))).toEqual(["from 200 to 500", "from 500 to 200"]);
});

test("a watch of a search sends one notification for many pages, and then pauses", async () => {
  await succeed("watch", "add", "otters", "--query", "otter");
  await upload(Array.from({ length: 60 }, (_none, at) => capture(`http://otter.example/${at}`, "2020-01-01", "otter")));
  await checked("otters");
  await upload([capture("http://otter.example/more", "2020-01-01", "otter")]);
  const { sent, status } = await checked("otters");
  expect(sent).toHaveLength(1);
  expect(sent[0]?.text).toMatch(/^60 new pages match the watch otters: Town & river \(http:.*; and 55 more$/);
  expect(status).toMatchObject({ isWaiting: true, problems: [] });
});

test("what could not be sent survives a restart, is sent once, and omits what was withdrawn since", async () => {
  await upload([capture("http://heron.example/1", "2020-01-01", "heron")]);
  expect((await checked("configured")).sent).toMatchObject([
    { event: "search-matched", url: `${PUBLIC_URL}/default/20200101000000/http://heron.example/1` },
  ]);
  isWebhookUp = false;
  await upload(["2", "3"].map((path) => capture(`http://heron.example/${path}`, "1999-01-01", "heron")));
  await upload([capture("http://heron.example/secret", "2020-01-01", "heron")], "closed");
  expect((await checked("configured")).status).toMatchObject({
    isWaiting: true,
    problems: [expect.stringContaining("500")],
  });
  await succeed("withdraw-page", "http://heron.example/3", "--collection", "default", "--reason", "asked");

  const [primary, second] = members.places;
  const replica = await second?.start();
  const feeds = async (at: TestNode | undefined) =>
    Promise.all(["q=heron", "url=lock.example"].map(async (query) => (await get(`/_feed?${query}`, {}, at)).text));
  const expected = (await feeds(node)).join();
  await waitUntil(
    "the replica to have the same feeds",
    async () => (await feeds(replica)).join() === expected,
    PATIENT,
  );

  await primary?.kill();
  isWebhookUp = true;
  node = (await primary?.start()) ?? node;
  await waitUntil("the notification", () => received.some(({ text }) => text.startsWith("2 new pages")), PATIENT);
  const { sent } = await checked("configured");
  expect(sent.slice(1).map(({ text }) => text)).toEqual([
    "2 new pages match the watch configured: Town & river (http://heron.example/2); and 1 more",
  ]);
  expect((await checked("otters")).sent).toHaveLength(1);
  expect((await checked("lock")).sent).toHaveLength(3);
}, 240_000);

test("a feed that takes long to compare is refused until it is complete", {
  tags: "full",
  timeout: 300_000,
}, async () => {
  const url = "http://long.example/";
  const dayOf = (at: number) => new Date(Date.UTC(2020, 0, 1 + at)).toISOString().slice(0, 10);
  const markup = "<i></i>".repeat(10_000);
  await upload(
    Array.from({ length: 300 }, (_none, at) =>
      capture(url, dayOf(at), at === 0 ? "old" : "new", `<!--${at}-->${markup}`),
    ),
  );
  const answer = await waitUntil(
    "the feed",
    async () => {
      const { status, headers, text } = await get(`/_feed?url=${url}`);
      return status === 503 && headers["retry-after"] !== undefined ? undefined : text;
    },
    { deadlineMs: 200_000 },
  );
  expect(answer.match(/<entry>/g)).toHaveLength(2);
});
