/**
 * Administrators manage sources, notifications and login roles in the browser while the node runs.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { mkdir, readFile, utimes, writeFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { createServer, type Server } from "node:tls";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };

let dir: TempDir;
let site: Website;
let node: ArchiveNodeProcess;
let admin: LoggedIn;
let mailServer: Server;
let mailHost: string;
const mailLines: string[] = [];

const SMTP_REPLIES = new Map(
  Object.entries({
    EHLO: "250-here\r\n250 AUTH PLAIN",
    AUTH: "235 ok",
    MAIL: "250 ok",
    RCPT: "250 ok",
    DATA: "354 go on",
    ".": "250 ok",
  }),
);

/** With TLS and a login. @returns the certificate of its CA */
async function startMailServer(): Promise<string> {
  const authority = await testAuthority();
  mailServer = createServer(await authority.issue({ commonName: "localhost", usage: "serverAuth" }), (socket) => {
    socket.write("220 here\r\n");
    const lines = createInterface(socket).on("error", () => undefined);
    lines.on("line", (line) => {
      mailLines.push(line);
      const reply = SMTP_REPLIES.get(line.slice(0, 4));
      if (reply !== undefined) socket.write(`${reply}\r\n`);
    });
  });
  await once(mailServer.listen(0, "127.0.0.1"), "listening");
  mailHost = `localhost:${(mailServer.address() as AddressInfo).port}`;
  return authority.ca;
}

const at = (...names: readonly string[]) => join(dir.path, ...names);
const shown = (path: string, text: string) =>
  waitUntil(`"${text}" on ${path}`, async () => (await admin.get(path)).text.includes(text), WAIT);

async function configure(changes: object = {}): Promise<void> {
  const config = {
    allowInBrowser: { folders: [at("scans")], hosts: [new URL(site.url).host, mailHost] },
    sources: [{ name: "configured", collection: "default", from: { folder: at("empty") } }],
    notifications: [{ name: "operations", webhookFile: at("webhook") }],
    login: { issuer: `${site.url}/`, clientId: "archive", roles: [{ group: "directors", role: "administrator" }] },
    ...changes,
  };
  await writeFile(at("config.json"), JSON.stringify(config));
}

async function addScan(name: string): Promise<void> {
  const path = at("scans", "2026", `${name}.warc.gz`);
  await writeFile(path, gzipEach([pageRecord(`https://${name}.example/`)]));
  await utimes(path, 0, 0);
}

beforeAll(async () => {
  dir = await tempDir("settings-pages");
  site = await startWebsite((path) => (path.startsWith("/absent") ? undefined : "ok"));
  for (const path of [at("scans", "2026"), at("empty")]) await mkdir(path, { recursive: true });
  await writeFile(at("webhook"), `${site.url}/configured`);
  await writeFile(at("ca.crt"), await startMailServer());
  await configure();
  node = await startArchiveNode({
    args: ["--config", at("config.json")],
    env: { NODE_EXTRA_CA_CERTS: at("ca.crt"), AWS_CONTAINER_CREDENTIALS_FULL_URI: `${site.url}/role` },
  });
  admin = await logIn(node);
}, WAIT.deadlineMs);
afterAll(async () => {
  await node.stop();
  await site[Symbol.asyncDispose]();
  mailServer.close();
  await dir.remove();
});

test("the management page leads to the settings, and those of the file are read-only", async () => {
  const { text } = await admin.get("/manage");
  for (const path of ["/sources", "/notifications", "/roles"]) {
    expect(text).toContain(`href="${path}"`);
    const page = (await admin.get(path)).text;
    expect(page).toContain("Change it in the configuration file");
    expect(page).not.toContain('value="remove"');
  }
  expect(await admin.send("/sources", "/sources", { key: "configured", do: "remove" })).toBe(400);
});

test("a source fills a collection of users, and stops when its folder is no longer allowed", async () => {
  await addScan("first");
  await admin.send("/collection", "/collection", { name: "scans", new: "true", access: "Private" });
  const save = (fields: object) =>
    admin.send("/sources", "/source?type=folder", { name: "inbox", collection: "scans", root: at("scans"), ...fields });
  for (const mistake of [
    { subfolder: "../empty" },
    { root: at("empty") },
    { schedule: "custom", cron: "often" },
    { name: "configured" },
    { name: "A b" },
  ])
    expect(await save({ new: "true", ...mistake })).toBe(400);
  expect(await save({ new: "true", subfolder: "2026", schedule: "daily" })).toBe(303);
  await shown("/sources", "1 file imported");
  await shown("/_files?collection=scans", "first.warc.gz");
  await addScan("second");
  expect(await admin.send("/sources", "/sources", { key: "inbox", do: "check" })).toBe(303);
  await shown("/sources", "2 files imported");
  expect((await admin.get("/source?name=inbox")).text).toMatch(/value="2026".*value="daily" selected/s);
  expect(await save({ collection: "default" })).toBe(303);
  await shown("/_files?collection=default", "second.warc.gz");
  await configure({ allowInBrowser: { hosts: [new URL(site.url).host, mailHost] } });
  await shown("/state", "is not in one of allowInBrowser.folders");
  expect(await admin.send("/sources", "/sources", { key: "inbox", do: "remove" })).toBe(303);
  expect((await admin.get("/state")).text).not.toContain("inbox");
  await shown("/changes", "Source removed");
});

test("secrets of notifications work, but are in no page, journal or log", async () => {
  const save = (type: string, fields: Readonly<Record<string, string>>) =>
    admin.send("/notifications", `/notification?type=${type}`, fields);
  expect(await save("webhook", { new: "true", name: "chat", webhook: `${site.url}/hook/SESAME` })).toBe(303);
  expect(await save("webhook", { name: "chat", webhook: "", format: "slack" })).toBe(303);
  for (const key of ["chat", "operations"]) await admin.send("/notifications", "/notifications", { key, do: "test" });
  expect(site.asked).toEqual(["/hook/SESAME", "/configured"]);
  const mail = { name: "staff", host: mailHost, user: "ann", from: "a@example.org", to: "b@example.org" };
  expect(await save("email", { ...mail, new: "true", password: "SESAME %41@/ä" })).toBe(303);
  expect(await save("email", { ...mail, to: "c@example.org" })).toBe(303);
  await admin.send("/notifications", "/notifications", { key: "staff", do: "test" });
  expect(mailLines).toContain(`AUTH PLAIN ${Buffer.from("\0ann\0SESAME %41@/ä").toString("base64")}`);
  expect(mailLines).toContain("RCPT TO:<c@example.org>");
  // The saved password must not follow another server or user.
  expect(await save("email", { ...mail, user: "bob" })).toBe(400);
  const files = dataFiles(node.dataDir);
  const paths = ["/notifications", "/notification?name=chat", "/notification?name=staff", "/changes", "/state"];
  const pages = await Promise.all(paths.map(async (path) => (await admin.get(path)).text));
  const stored = await Promise.all([files.journal, files.secrets].map((file) => readFile(file, "utf8")));
  expect([...pages, ...stored, node.log()].join()).not.toContain("SESAME");
  for (const key of ["chat", "staff"]) await admin.send("/notifications", "/notifications", { key, do: "remove" });
  expect(await readFile(files.secrets, "utf8")).not.toContain("sealed");
});

test("the signature of a source's URL is sent, but is in no page, journal or log", async () => {
  const source = { name: "signed", collection: "default" };
  const save = (fields: object) => admin.send("/sources", "/source?type=urls", { ...source, ...fields });
  expect(await save({ new: "true", urls: `${site.url}/absent.warc?sig=SESAME` })).toBe(303);
  await shown("/sources", "responded with status 404");
  expect(site.asked).toContain("/absent.warc?sig=SESAME");
  const form = (await admin.get("/source?name=signed")).text;
  const files = dataFiles(node.dataDir);
  const stored = await Promise.all([files.journal, files.secrets].map((file) => readFile(file, "utf8")));
  expect([form, ...stored, node.log()].join()).not.toContain("SESAME");
  // The saved query must not follow another URL.
  expect(await save({ urls: `${site.url}/other.warc?${/saved-query=\w+/.exec(form)?.[0]}` })).toBe(400);
  expect(site.asked.join()).not.toContain("/other.warc");
  await admin.send("/sources", "/sources", { key: "signed", do: "remove" });
  expect(await readFile(files.secrets, "utf8")).not.toContain("sealed");
});

test("login roles are added, lowered and removed, and the status lists an invalid one", async () => {
  const keyOf = (role: string) => JSON.stringify(["staff", role, null]);
  expect(await admin.send("/roles", "/roles", { group: "", role: "administrator" })).toBe(400);
  expect(await admin.send("/roles", "/roles", { group: "staff", role: "administrator" })).toBe(303);
  expect(
    await admin.send("/roles", "/roles/change", { key: keyOf("administrator"), do: "change", role: "reader" }),
  ).toBe(303);
  expect(await admin.send("/roles", "/roles/change", { key: keyOf("administrator"), do: "remove" })).toBe(404);
  expect(await admin.send("/roles", "/roles/change", { key: keyOf("reader"), do: "remove" })).toBe(303);
  expect((await admin.get("/roles")).text).not.toContain("<b>staff");
  await configure({
    login: { issuer: `${site.url}/`, clientId: "archive", roles: [{ group: "directors", role: "boss" }] },
  });
  await shown("/state", "Entry 1 of roles");
  expect((await admin.get("/roles")).text).not.toContain("directors");
});

test("only configured sources use the role of the process", async () => {
  const fields = { new: "true", name: "bucket", collection: "default", service: site.url, bucket: "of-user" };
  expect(await admin.send("/sources", "/source?type=s3", fields)).toBe(303);
  await waitUntil("the listing", () => site.asked.some((path) => path.startsWith("/of-user")), WAIT);
  expect(site.asked).not.toContain("/role");
  await configure({ sources: [{ name: "own", collection: "default", from: { s3: site.url, bucket: "own" } }] });
  await waitUntil("the request for the role", () => site.asked.includes("/role"), WAIT);
});
