/**
 * A takedown in the browser, from its checklist to its record.
 *
 * @module-tag system
 * @module-tag gate
 */

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const at = (path: string) => `https://town.example/${path}`;
const ANN = '<title>Ann</title><img src="/ann.png"><script src="/site.js"></script><p>Ann Miller';
const record = (path: string, body: string, type = "text/html") =>
  warcRecord({ uri: at(path), block: Buffer.from(`HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\n\r\n${body}`) });
const redirect = (path: string, to: string) =>
  warcRecord({ uri: at(path), block: Buffer.from(`HTTP/1.1 301 Moved\r\nLocation: ${to}\r\n\r\n`) });
const FILE = gzipEach([
  redirect("short", "/old"),
  redirect("old", "/ann"),
  redirect("older", "/anna"),
  record("ann", ANN),
  record("ann?fbclid=1", `${ANN} again`),
  record("ann?print=1", "for printing"),
  record("ann/index.html", "an index"),
  record("node/7", ANN),
  record("ann.png", "a portrait", "image/png"),
  record("site.js", "void 0", "text/javascript"),
  record("anna", "Anna Smith"),
]);
const FORM = "/withdraw-page?collection=town";
const collection = "town";

async function withBackups(stack: AsyncDisposableStack, owner: MirrorArchive) {
  const { all: destination } = stack.use(await simulatedBucket()).secrets;
  await owner.restart(() => owner.configure({ backup: { destination, schedule: "0 0 1 7 *", copies: 2 } }));
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  const backUp = async () => {
    await world.pass("2s");
    await owner.place.command("backup");
  };
  return { destination, backUp };
}

test("the form reads a link to a capture as its page, unless that link was captured itself", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  const captured = `https://web.archive.org/web/2014/${at("anna")}`;
  const copy = gzipEach([warcRecord({ uri: captured, block: httpResponse() })]);
  await owner.api.upload(Buffer.concat([FILE, copy]), collection);
  const user = await owner.user();
  const understood = async (link: string) => {
    const { text } = await user.get(`${FORM}&address=${encodeURIComponent(link)}`);
    return /type="hidden" name="address" value="([^"]*)"/.exec(text)?.[1];
  };
  for (const link of [
    `https://archive.example/town/20260102030405/${at("ann?utm_source=mail#photo")}`,
    `https://archive.example/town/*/${at("ann")}`,
    `https://archive.example/_cite?url=${at("ann")}&time=20260102030405&digest=sha256:00`,
    "http://20260102030405---town-example---s443---town.localhost:8080/ann",
    `https://web.archive.org/web/2014/${at("ann")}`,
  ])
    expect(await understood(link), link).toBe(at("ann"));
  expect(await understood(captured)).toBe(captured);
});

test("the preview offers what belongs to a page, and only what is ticked goes with it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  await owner.api.upload(FILE, collection);
  await owner.api.upload(
    gzipEach([warcRecord({ uri: at("ann?gclid=2"), block: httpResponse({ body: "Ann" }) })]),
    "default",
  );
  const user = await owner.user();
  const { text } = await user.get(`${FORM}&address=${encodeURIComponent(at("ann?utm_source=mail"))}`);
  const offered = [...text.matchAll(/name="also-\d+" value="([^"]+)">/g)].map(([, value]) => value);
  const others = ["ann/index.html", "ann?print=1", "node/7", "old", "short", "ann.png"];
  expect(offered).toEqual([...others.map((path) => `town ${at(path)}`), `default ${at("ann")}`]);
  expect(
    (await runCommandInProcess("withdrawn", "related", collection, at("ann"), "--data", owner.place.dataDir)).stdout,
  ).toMatch(/image +town/);

  const fields = { collection, address: at("ann"), reason: "<b>asked</b>", "also-3": `town ${at("ann.png")}` };
  expect(
    await user.send(`${FORM}&address=a.example`, "/withdraw-page", { ...fields, "also-4": `absent ${at("ann")}` }),
  ).toBe(404);
  expect(await owner.shows(collection, at("ann"))).toBe(true);
  expect(
    await user.send(`${FORM}&address=a.example`, "/withdraw-page", { ...fields, "also-4": `default ${at("ann")}` }),
  ).toBe(303);
  const shown = await Promise.all(
    ["ann?fbclid=1", "ann?print=1", "node/7"].map((path) => owner.shows(collection, at(path))),
  );
  expect([...shown, await owner.shows("default", at("ann?gclid=2"))]).toEqual([false, true, true, false]);

  const done = (await owner.place.ask("withdrawn-page-list", { collection })).find((one) => !one.partOf)?.id ?? "";
  expect((await user.get(`${FORM}&done=${done}`)).text).toContain("hides 3 captures");

  const link = /href="(\/_takedown[^"]+)"/.exec((await user.get(FORM)).text)?.[1]?.replace("&amp;", "&") ?? "";
  const page = (await user.get(link)).text;
  expect(page).toMatch(/<h2>Summary.*and 2 more addresses.*Hidden, but not erased \(3\).*<h2>What it waits for/s);
  expect(page.match(/Hidden, but not erased</g)).toHaveLength(3);
  expect(page).toContain("&lt;b&gt;asked");
  expect(await (await fetch(`${owner.node.webUrl}${link}`)).text()).not.toContain("ann.png");
});

test("the preview offers feeds and pages that quote a page, and neither its template nor files that all sites have", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  const [first, later] = ["Rhoda was treated for an illness last winter", "Her doctor didn't allow her to run"];
  const template = "<p>Our club meets on every second Monday.";
  const stock = (site: string) =>
    [
      ["robots.txt", "text/plain", "User-agent: *"],
      ["theme.css", "text/css", "p { margin: 0 }"],
    ].map(([path, type, body]) => {
      const block = Buffer.from(`HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\n\r\n${body}`);
      return warcRecord({ uri: `${site}${path}`, block });
    });
  const item = `<item><description>&lt;p&gt;${first} and [&#8230;]&lt;/p&gt;</description></item>`;
  await owner.api.upload(
    gzipEach([
      record("rhoda", `<title>A hard year for Rhoda | Town</title>${template}<p>${first} and spring. ${later}.`),
      record("feed", `<?xml version="1.0"?><rss><channel>${item}</channel></rss>`, "application/rss+xml"),
      record("api/posts", JSON.stringify([{ excerpt: first }]), "application/json"),
      record("2026", "<title>Posts</title><li>A hard year for Rhoda"),
      record("words", "<p>Last winter an illness was treated, for Rhoda"),
      warcRecord({ uri: "https://blog.example/", block: httpResponse({ body: `<p>They write: “${later}”.` }) }),
      ...Array.from({ length: 31 }, (_, number) => record(`news/${number}`, `${template}<p>Race ${number}`)),
      ...[at(""), "https://other.example/"].flatMap(stock),
    ]),
    collection,
  );
  await world.pass("20s");
  const offered = async (address: string) => {
    const { related } = await owner.place.ask("withdrawn-page-related", { collection, address });
    return related.map(({ kind, address: found }) => `${kind} ${found}`).sort();
  };
  const quoting = ["https://blog.example/", at("2026"), at("api/posts"), at("feed")].map((url) => `quotation ${url}`);
  expect(await offered(at("rhoda"))).toEqual(quoting);
  await owner.place.ask("withdraw-page", { collection, address: at("rhoda"), reason: "asked" });
  expect(await offered(at("rhoda"))).toEqual(quoting);
  expect((await offered(at("*"))).filter((one) => one.includes("other.example"))).toEqual([]);
  expect(await offered(at("theme.css"))).toEqual(["same-content https://other.example/theme.css"]);
});

test("all copies of a page are offered, and its erasure finds each file, also among thousands of indexed captures", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection, fullText: false });
  const some = (count: number, make: (number: number) => Buffer) =>
    Array.from({ length: count }, (_none, n) => make(n));
  const upload = (...records: readonly Buffer[]) => owner.api.upload(gzipEach(records), collection);
  await upload(record("ann", ANN), ...some(40, (n) => record(`copy/${n}`, ANN)));
  await upload(
    warcRecord({ type: "resource", uri: `urn:text:${at("ann")}`, block: "Ann Miller" }),
    record("bob", "Bob"),
  );
  await upload(...some(4_200, (n) => record(`other/${n}`, `${n}`, "image/png")));
  await world.pass("5s");
  using catalog = new DatabaseSync(join(owner.place.dataDir, "catalog.db"), { readOnly: true });
  const isIndexed = () => catalog.prepare("SELECT file FROM takedown_index").get()?.["file"] === 4;
  await waitUntil("the index of the three files", isIndexed, { deadlineMs: 30_000 });
  await upload(record("late-copy", ANN), record("ann", "a later version"));
  const page = { collection, address: at("ann") };
  const { related, isCut } = await owner.place.ask("withdrawn-page-related", page);
  expect([related.filter(({ kind }) => kind === "same-content").length, isCut]).toEqual([41, false]);
  const { id } = await owner.place.ask("erase-page", { ...page, reason: "asked" });
  await world.pass("20s");
  const { state, files } = await owner.place.ask("erasure-show", { collection, id });
  expect([state, files.length]).toEqual(["complete", 3]);
});

test("the preview of an erasure counts the copies that stay, also in other collections that the caller manages", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection }, { name: "press" }, { name: "board" });
  await owner.api.upload(gzipEach(["ann", "cv", "node/7"].map((path) => record(path, ANN))), collection);
  await owner.api.upload(gzipEach([record("ann", ANN), record("cv", ANN), record("bob", "Bob")]), "press");
  await owner.api.upload(gzipEach([record("minutes", ANN)]), "board");
  const page = { collection, address: at("ann") };
  const { related } = await owner.place.ask("withdrawn-page-related", page);
  expect(related.map((one) => `${one.kind} ${one.collection} ${one.address}`)).toEqual([
    `same-content town ${at("cv")}`,
    `same-content press ${at("cv")}`,
    `same-content board ${at("minutes")}`,
    `same-content town ${at("node/7")}`,
    `other-collection press ${at("ann")}`,
  ]);
  const staying = (text: string) => /keep the same content: (.*)\. If/.exec(text)?.[1];
  const previewed = async () => {
    const args = [page.address, "--collection", collection, "--reason", "asked", "--dry-run"];
    const { stdout, stderr } = await runCommandInProcess("erase-page", ...args, "--data", owner.place.dataDir);
    return staying(stdout + stderr);
  };
  expect(await previewed()).toBe(`4 (${at("cv")}, ${at("node/7")}, press: ${at("cv")}, board: ${at("minutes")})`);

  const { token } = await owner.place.ask("token-issue", {
    name: "kim",
    role: "administrator",
    collection,
    days: 1,
  });
  const kim = await logIn({ ...owner.node, loginLink: undefined, token });
  const form = `${FORM}&address=${encodeURIComponent(page.address)}`;
  const offered = Array.from((await kim.get(form)).text.matchAll(/name="also-\d+" value="(\w+) /g), ([, name]) => name);
  expect(offered).toEqual(["town", "town"]);
  const fields = { ...page, reason: "asked", "also-0": `town ${at("cv")}` };
  const { text } = await kim.submit(form, "/withdraw-page/erase/review", fields);
  expect(staying(text)).toBe(`1 (${at("node/7")})`);
  // Another version of a ticked address is erased too, so its copies count.
  await owner.api.upload(gzipEach(["cv", "draft"].map((path) => record(path, "Earlier posts"))), collection);
  const withDraft = await kim.submit(form, "/withdraw-page/erase/review", fields);
  expect(staying(withDraft.text)).toBe(`2 (${at("draft")}, ${at("node/7")})`);

  await owner.place.ask("erase-page", { collection: "board", address: at("minutes"), reason: "asked" });
  await owner.place.ask("erase-page", { collection: "press", address: at("cv"), to: "1999", reason: "asked" });
  expect(await previewed()).toBe(`3 (${at("cv")}, ${at("node/7")}, press: ${at("cv")})`);
});

test("the preview of an erasure names each collection that keeps or loses the page, and counts no revisit as a copy", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection }, { name: "press" });
  const fields = { "WARC-Payload-Digest": `sha1:${"A".repeat(32)}` };
  const original = warcRecord({ uri: at("ann"), block: httpResponse(), fields });
  const revisit = warcRecord({
    type: "revisit",
    uri: at("alias"),
    block: "",
    fields: { ...fields, "WARC-Refers-To-Target-URI": at("ann") },
  });
  await owner.api.upload(gzipEach([original, revisit]), collection);
  await owner.api.upload(gzipEach([original]), "press");
  const page = { collection, address: at("ann"), reason: "asked" };
  await owner.place.ask("withdraw-page", { ...page, collection: "press" });
  const user = await owner.user();
  const review = async (ticked: object) => {
    const { text } = await user.submit(`${FORM}&address=a.example`, "/withdraw-page/erase/review", {
      ...page,
      ...ticked,
    });
    return text.replace(/<[^>]*>/g, "").match(/\w+ still has it|erased from the collection \w+|keep the same content/g);
  };
  expect(await review({})).toEqual(["press still has it"]);
  expect(await review({ "also-0": `press ${at("ann")}` })).toEqual([
    "erased from the collection town",
    "erased from the collection press",
  ]);
  await owner.place.ask("erase-page", { ...page, collection: "press" });
  expect(await review({})).toBeNull();
});

test("the search for the same content can be continued to its end", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection, fullText: false });
  const copies = Array.from({ length: 2_010 }, (_none, n) => `copy/${(n * 7) % 2_010}?a=1&b=2`);
  const records = ["ann", ...copies, ...copies.slice(0, 20)].map((path) => record(path, "Ann", "image/png"));
  await owner.api.upload(gzipEach(records), collection);
  const all = copies.map(at).sort();
  const page = { collection, address: at("ann") };

  const parts = [await owner.place.ask("withdrawn-page-related", page)];
  for (let after = parts[0]?.next; after !== undefined; after = parts.at(-1)?.next)
    parts.push(await owner.place.ask("withdrawn-page-related", { ...page, after }));
  expect(parts.map(({ related, isCut }) => `${related.length} ${isCut}`)).toEqual([
    "1000 true",
    "1000 true",
    "10 false",
  ]);
  expect(parts.flatMap(({ related }) => related.map(({ address }) => address))).toEqual(all);
  // As after a search that has reached its time limit.
  expect(await owner.place.ask("withdrawn-page-related", { ...page, after: "" })).toEqual(parts[0]);

  const { stdout, stderr } = await runCommandInProcess(
    "withdrawn",
    "related",
    collection,
    at("ann"),
    "--data",
    owner.place.dataDir,
  );
  expect([stdout.match(/https:\S+/g), stderr]).toEqual([all, ""]);

  const user = await owner.user();
  const offered: string[] = [];
  for (let path: string | undefined = `${FORM}&address=${encodeURIComponent(at("ann"))}`; path !== undefined;) {
    const text: string = (await user.get(path)).text.replaceAll("&amp;", "&");
    offered.push(...Array.from(text.matchAll(/name="also-\d+" value="town ([^"]+)">/g), ([, value = ""]) => value));
    path = /href="([^"]+)"[^>]*>Continue the search/.exec(text)?.[1];
  }
  expect(offered).toEqual(all);
});

test("if a ticked page cannot be erased, it and the later ones are hidden, and the record says so", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  await owner.api.upload(FILE, collection);
  await owner.api.upload(gzipEach([record("cv", ANN), record("cut", ANN)]).subarray(0, -40), collection);
  const ticked = { "also-0": `town ${at("cv")}`, "also-1": `town ${at("node/7")}` };
  const fields = { collection, address: at("ann"), reason: "asked", ...ticked };
  expect(await (await owner.user()).send(`${FORM}&address=a.example`, "/withdraw-page/erase", fields)).toBe(409);
  await world.pass("20s");
  const id = (await owner.place.ask("erasure-list", { collection }))[0]?.id ?? "";
  const { items } = await owner.place.ask("takedown-record", { collection, id });
  expect(items.map(({ state }) => state)).toEqual(["erased", "hidden", "hidden"]);
});

test("ticked revisits need no consent, the file is rewritten once, and undoing the erasure takes two decisions", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  const digest = { "WARC-Payload-Digest": `sha1:${"A".repeat(32)}` };
  const reference = {
    ...digest,
    "WARC-Refers-To-Target-URI": at("ann"),
    "WARC-Refers-To-Date": "2026-01-02T03:04:05Z",
  };
  const file = gzipEach([
    warcRecord({ uri: at("ann"), block: httpResponse(), fields: digest }),
    warcRecord({ type: "revisit", uri: at("copy"), block: "", fields: reference }),
    record("bob", "Bob"),
  ]);
  await owner.api.upload(file, collection);
  const user = await owner.user();
  const fields = { collection, address: at("ann"), reason: "court order" };
  const erase = (ticked: string) =>
    user.send(`${FORM}&address=a.example`, "/withdraw-page/erase", { ...fields, "also-0": `town ${at(ticked)}` });
  expect([await erase("bob"), await erase("copy")]).toEqual([409, 303]);
  await world.pass("20s");
  const erasures = await owner.place.ask("erasure-list", { collection });
  const hash = sha256Of(file);
  expect(erasures).toMatchObject([1, 2].map(() => ({ state: "complete", files: [{ hash }] })));

  const command = async (...args: readonly string[]) => {
    const { stdout, stderr } = await runCommandInProcess(...args, "--data", owner.place.dataDir);
    return stdout + stderr;
  };
  const id = erasures[0]?.id ?? "";
  expect(await command("withdrawn", "record", collection, id)).toMatch(/shared access token.*Erasure completed/s);
  expect(await command("collection", "recover", collection, "--file", hash)).toContain("has a page that was erased");
  expect(await command("withdrawn", "restore", collection, id, "--dry-run")).toMatch(/ends the erasure.*court order/);
  for (const one of erasures) await owner.place.ask("withdrawn-page-restore", { collection, id: one.id });
  expect(await command("collection", "recover", collection, "--file", hash, "--dry-run")).toContain("was taken down");
});

test("crawls leave out a withdrawn page if that is ticked, until it is restored", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const links = ["/ann", "/ann?fbclid=1", "/anna", "/bob"].map((path) => `<a href="${path}">link</a>`).join("");
  const site = stack.use(await startWebsite((path) => (path === "/robots.txt" ? undefined : path + links)));
  const page = { collection: "default", address: `${site.url}/ann`, reason: "asked" };
  await owner.place.ask("withdraw-page", { ...page, skipInCrawls: true });
  const repeated = await owner.place.ask("withdraw-page", page);
  await owner.place.ask("withdraw-page", { ...page, address: `${site.url}/bob` });
  const crawl = async () => {
    await owner.place.ask("crawl-create", { seed: `${site.url}/`, scope: "Host" });
    await world.pass("2m");
    return site.asked.filter((path) => /ann|bob/.test(path)).sort();
  };
  expect(await crawl()).toEqual(["/anna", "/bob"]);
  await owner.place.ask("withdrawn-page-restore", { collection: "default", id: repeated?.id ?? "" });
  expect(await crawl()).toContain("/ann");
});

test("the record follows an erased page through its holder and the backups", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const { backUp } = await withBackups(stack, owner);
  await owner.api.upload(FILE, collection, "?filename=town.warc.gz");
  await holder.addMirror(collection, owner);
  await holder.untilShown(collection, at("ann"));
  await backUp();
  await holder.stop();
  const id = (await owner.place.ask("withdraw-page", { collection, address: at("ann"), reason: "asked" }))?.id ?? "";
  const read = () => owner.place.ask("takedown-record", { collection, id });
  const [newest] = await owner.place.ask("backup-list", {});
  expect(await read()).toMatchObject({
    holders: [{ state: "unknown" }],
    backups: { state: "kept", names: [newest?.backup] },
  });
  await holder.start();
  await owner.until("the holder to hide it", async () => (await read()).holders[0]?.state === "hidden");

  const user = await owner.user();
  const fields = { collection, address: at("ann"), reason: "court order", "also-0": `town ${at("ann.png")}` };
  expect(await user.send(FORM, "/withdraw-page/erase/review", fields)).toBe(200);
  expect(await owner.place.ask("erasure-list", { collection })).toEqual([]);
  expect(await user.send(FORM, "/withdraw-page/erase", fields)).toBe(303);
  await world.pass("15m");
  const items = [{ state: "erased", reason: "court order", first: { reason: "asked" } }, { state: "erased" }];
  expect(await read()).toMatchObject({ items, holders: [{ state: "hidden" }], backups: { state: "kept" } });
  expect((await user.get("/restore")).text).toMatch(/Taken down.*town\.warc\.gz.*court order/s);

  await holder.consent(collection, await holder.untilPending(collection, { kind: "deletions" }));
  await backUp();
  await backUp();
  await owner.until("the holder's report", async () => (await read()).holders[0]?.state === "reportedly-erased");
  expect((await read()).backups).toEqual({ state: "none", names: [] });
  expect(await owner.shows(collection, at("anna"))).toBe(true);
});

test("the reason of a file survives the restore of an older backup, and recovery shows it first", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const { destination, backUp } = await withBackups(stack, owner);
  const [file, trashed] = [sampleFile({ name: "libel", pages: 1 }), sampleFile({ name: "draft", pages: 1 })];
  await owner.upload(collection, file, trashed, sampleFile({ name: "kept", pages: 1 }));
  await backUp();
  await owner.place.ask("withdraw", { collection, hash: file.sha256, reason: "court order", erase: true });
  await owner.place.ask("withdraw", { collection, hash: file.sha256, erase: true });
  await owner.place.ask("withdraw", { collection, hash: trashed.sha256, trash: true });
  const read = (id = file.sha256) => owner.place.ask("takedown-record", { collection, id });
  expect((await read(trashed.sha256)).items).toMatchObject([{ state: "hidden" }]);
  const { items } = await read();
  expect(items).toMatchObject([{ state: "erased", reason: "court order", subject: `${file.word}.warc.gz` }]);
  await world.pass("20s");
  await owner.restart(async () => {
    await rm(owner.place.dataDir, { recursive: true });
    await owner.configure({ restoreFrom: destination });
  });
  await world.pass("20s");
  expect(await read()).toMatchObject({ items, backups: { state: "kept" } });
  expect(
    (await runCommandInProcess("withdrawn", "record", collection, file.sha256, "--data", owner.place.dataDir)).stdout,
  ).toMatch(/Reason: court order/);

  const user = await owner.user();
  expect((await user.get(FORM)).text).toContain(`id=${file.sha256}`);
  const [mistakes, takedowns] = (await user.get("/restore")).text.split("<h2>Taken down");
  expect(mistakes).not.toContain(file.sha256);
  expect(takedowns).toMatch(/action="\/restore\/recover\/review".*court order/s);
  expect(await user.send("/restore", "/restore/recover/review", { name: collection, file: file.sha256 })).toBe(200);
  await world.pass("1m");
  expect(await owner.shows(collection, file.urls[0])).toBe(false);
});

test("the preview of an erasure counts the copies beside its folder and outside its period", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await owner.declare({ name: collection });
  const dated = (path: string, date: string) =>
    warcRecord({ uri: at(path), date, block: httpResponse({ body: "Kim" }) });
  const pages = { "ann/cv": "Ann", "ann-cv": "Ann", anna: "Anna", other: "Anna" };
  const ofKim = [dated("kim", "2019-12-31T23:59:00Z"), dated("kim-print", "2020-01-01T00:01:00Z")];
  const records = Object.entries(pages).map(([path, body]) => record(path, body));
  await owner.api.upload(gzipEach([...records, ...ofKim]), collection);
  const staying = async (path: string, ...period: readonly string[]) => {
    const args = [at(path), "--collection", collection, "--reason", "asked", "--dry-run", ...period];
    const { stdout, stderr } = await runCommandInProcess("erase-page", ...args, "--data", owner.place.dataDir);
    return /keep the same content: (.*)\. If/.exec(stdout + stderr)?.[1];
  };
  expect(await staying("ann/*")).toBe(`1 (${at("ann-cv")})`);
  expect(await staying("kim", "--to", "2019")).toBe(`1 (${at("kim-print")})`);
  await owner.place.ask("erase-page", { collection, address: at("kim-print"), to: "2019", reason: "asked" });
  expect(await staying("kim", "--to", "2019")).toBe(`1 (${at("kim-print")})`);
  await owner.place.ask("erase-page", { collection, address: at("kim-print"), from: "2020", reason: "asked" });
  expect(await staying("kim", "--to", "2019")).toBeUndefined();
  await owner.api.upload(gzipEach([dated("kim", "2021-01-01T00:00:00Z")]), collection);
  expect(await staying("kim", "--to", "2019")).toBe(`1 (${at("kim")})`);
  const noteOf = async (path: string) =>
    (await runCommandInProcess("withdrawn", "related", collection, at(path), "--data", owner.place.dataDir)).stderr;
  const erased: unknown = expect.stringContaining("copies of erased captures cannot be found");
  expect([await noteOf("kim"), await noteOf("kim-print"), await noteOf("*")]).toEqual(["", erased, erased]);
});
