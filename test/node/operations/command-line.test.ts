/**
 * The command line with an archive on a server or in a folder: targets, errors, uploads, help and completion.
 *
 * @module-tag system
 */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdir, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type RequestListener, request, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { createClient } from "../../../node/src/client/client.ts";
import { runCommandInProcess as run } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, pageRecord, warcinfo } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const MIB = 1024 ** 2;
let node: TestNode;
let folder: Awaited<ReturnType<typeof tempDir>>;
let server: readonly string[];

beforeAll(async () => {
  [node, folder] = await Promise.all([startTestNode({ web: true }), tempDir("commands")]);
  server = ["--server", node.webUrl ?? ""];
});
afterAll(async () => {
  await node[Symbol.asyncDispose]();
  await folder.remove();
});
beforeEach(() => void vi.stubEnv("ARCHIVE_TOKEN", node.token).stubEnv("ARCHIVE_CACHE", folder.path));
afterEach(() => void vi.unstubAllEnvs());

const containing = (text: string): unknown => expect.stringContaining(text);

async function fileWith(name: string, contents: string | Uint8Array): Promise<string> {
  await writeFile(join(folder.path, name), contents);
  return join(folder.path, name);
}

const warcOf = (bytes: number) =>
  gzipEach([warcinfo(), pageRecord("http://example.org/", `<!--${randomBytes(bytes).toString("base64")}-->`)]);

/** @returns the address of a server that lasts for the test */
async function listen(listener: RequestListener): Promise<string> {
  const listening = createServer(listener).listen(0, "127.0.0.1");
  onTestFinished(() => listening.close().closeAllConnections());
  await once(listening, "listening");
  return `http://127.0.0.1:${(listening.address() as AddressInfo).port}`;
}

/** A proxy that serves the archive below a path. @param intercept - returns true if it has dealt with the request */
async function proxy(intercept: (incoming: IncomingMessage, response: ServerResponse) => boolean): Promise<string> {
  const origin = await listen((incoming, response) => {
    if (intercept(incoming, response)) return;
    const { method, headers, url = "" } = incoming;
    const forwarded = request(`${node.webUrl}${url.slice("/prefix".length)}`, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 0, answer.headers)),
    );
    incoming.pipe(forwarded.on("error", () => response.destroy()));
  });
  return `${origin}/prefix/`;
}

test("a command has the same effect and output with --server as with --data", async () => {
  expect(await run("watch", "add", "ferns", "--query", "ferns", ...server)).toMatchObject({
    exitCode: 0,
    stdout: "watch ferns added\n",
  });
  const local = await run("watch", "list", "--data", node.dataDir);
  expect(local.stdout).toContain("ferns");
  expect(await run("watch", "list", "--server", await proxy(() => false))).toEqual(local);
  expect((await run("watch", "remove", "ferns", "--json", ...server)).stdout).toBe(
    '{"message":"watch ferns removed"}\n',
  );
});

test("the archive's own certificate is trusted only with --ca-file, under any name", async () => {
  const list = ["watch", "list", "--server", node.url.replace("localhost", "127.0.0.1")];
  expect(await run(...list)).toMatchObject({ exitCode: 1, stderr: containing("--ca-file") });
  expect(await run(...list, "--ca-file", node.caFile)).toMatchObject({ exitCode: 0 });
  expect(await run(...list, "--ca-file", await fileWith("not.pem", "text"))).toMatchObject({ exitCode: 2 });
  vi.stubEnv("ARCHIVE_CA_FILE", node.caFile);
  expect(await run("watch", "list", "--server", node.url)).toMatchObject({ exitCode: 0 });
});

test("HTTPS goes through HTTPS_PROXY, except to loopback", async () => {
  const asked: (string | undefined)[] = [];
  const tunnels = createServer().on("connect", ({ url, headers }, socket) => {
    asked.push(url, headers["proxy-authorization"]);
    const onward = connect(Number(new URL(node.url).port), "127.0.0.1").on("error", () => socket.destroy());
    onTestFinished(() => void onward.destroy());
    socket.on("error", () => onward.destroy()).write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(onward).pipe(socket);
  });
  onTestFinished(() => void tunnels.close());
  await once(tunnels.listen(0, "127.0.0.1"), "listening");
  vi.stubEnv("https_proxy", `ann:p@ss:w@127.0.0.1:${(tunnels.address() as AddressInfo).port}`).stubEnv(
    "no_proxy",
    "a.test",
  );
  for (const url of ["https://archive.test", node.url])
    expect(await run("watch", "list", "--server", url, "--ca-file", node.caFile)).toMatchObject({ exitCode: 0 });
  expect(asked).toEqual(["archive.test:443", `Basic ${btoa("ann:p@ss:w")}`]);

  const list = () => run("watch", "list", "--server", "https://archive.test", "--ca-file", node.caFile);
  vi.stubEnv("ARCHIVE_PROXY_CREDENTIALS", folder.path);
  expect(await list()).toMatchObject({ exitCode: 2, stderr: containing("username and password") });
  await Promise.all([fileWith("username", "bob\n"), fileWith("password", "50%:ö\n")]);
  expect(await list()).toMatchObject({ exitCode: 0 });
  expect(asked.at(-1)).toBe(`Basic ${Buffer.from("bob:50%:ö").toString("base64")}`);
});

test("call runs any operation, and refuses a misspelt field in the same way everywhere", async () => {
  for (const target of [server, ["--data", node.dataDir]]) {
    const saved = await run("call", "watch-save", '{"name": "moss", "query": "moss"}', ...target);
    expect(JSON.parse(saved.stdout)).toMatchObject({ name: "moss", query: "moss" });
    const invalid = await run("call", "watch-save", '{"name": "moss", "query": 5}', "--json", ...target);
    expect(JSON.parse(invalid.stderr)).toMatchObject({ error: { code: "bad-request", field: "/query" } });
    for (const args of [["watch-remove", '{"name": "moss", "dry": true}'], ["watch-remove", "moss"], ["watch-delete"]])
      expect(await run("call", ...args, ...target)).toMatchObject({ exitCode: 2, stdout: "" });
    const file = await fileWith("moss.json", '{"name": "moss"}');
    expect(await run("call", "watch-remove", "--input", file, ...target)).toMatchObject({ exitCode: 0 });
  }
});

test("collection files lists the hashes that withdraw takes", async () => {
  await run("collection", "add", "filed", ...server);
  const into = ["--collection", "filed", ...server];
  await run("upload", await fileWith("a.warc.gz", warcOf(10)), await fileWith("b.warc.gz", warcOf(10)), ...into);
  const listed = async () =>
    JSON.parse((await run("collection", "files", "filed", "--json", ...server)).stdout) as { hash: string }[];
  const files = await listed();
  expect(files).toMatchObject([{ filename: "b.warc.gz", captures: 1 }, { filename: "a.warc.gz" }]);
  const [hash = "", older] = files.map((file) => file.hash);
  const { stdout } = await run("collection", "files", "filed", "--data", node.dataDir);
  expect(stdout).toMatch(new RegExp(`^HASH .*\\n${hash} .* b.warc.gz\\n${older} `));
  const client = createClient({ server: node.webUrl ?? "", token: node.token });
  expect(await client.call("file-list", { collection: "filed", limit: 1 })).toMatchObject({ next: hash });
  expect(await client.call("file-list", { collection: "filed", after: hash })).toMatchObject({
    files: [{ hash: older }],
  });
  await run("withdraw", hash, "--erase", ...into);
  expect(await listed()).toMatchObject([{ hash: older }]);
  expect(await run("collection", "files", "absent", ...server)).toMatchObject({ exitCode: 1 });

  const pages = [{ files: [files[0]], next: hash }, { files: [files[1]] }];
  const url = await listen((_request, response) => response.end(JSON.stringify({ result: pages.shift() })));
  expect(JSON.parse((await run("collection", "files", "filed", "--json", "--server", url)).stdout)).toEqual(files);
});

test("a withdrawn page is listed and restored", async () => {
  const page = { collection: "default", address: "http://example.org/private", reason: "asked" };
  const { id } = JSON.parse((await run("call", "withdraw-page", JSON.stringify(page), ...server)).stdout) as {
    id: string;
  };
  expect((await run("withdrawn", "list", "default", ...server)).stdout).toContain(`${id}  ${page.address}`);
  expect(await run("withdrawn", "restore", "default", id, ...server)).toMatchObject({ exitCode: 0 });
  expect((await run("withdrawn", "list", "default", "--json", ...server)).stdout).toBe("[]\n");
  expect(await run("request", "accept", "a".repeat(64), "none", ...server)).toMatchObject({ exitCode: 1 });
});

test("a crawl is paused, resumed, stopped and deleted", async () => {
  const seed = await listen(() => undefined);
  const local = ["--data", node.dataDir];
  const id = JSON.parse((await run("call", "crawl-start", JSON.stringify({ seed }), ...local)).stdout) as string;
  const after = async (verb: string) =>
    JSON.parse((await run("crawl", verb, id, "--json", ...server)).stdout) as object;
  expect(await after("pause")).toMatchObject({ isPaused: true });
  expect((await run("crawl", "show", id, ...server)).stdout).toContain("paused");
  expect(await after("resume")).not.toMatchObject({ isPaused: true });
  await after("stop");
  await expect.poll(() => after("show"), { timeout: 30_000 }).toMatchObject({ isOver: true });
  expect(await after("delete")).toEqual({ message: `crawl ${id} deleted` });
  expect(await run("crawl", "show", id, ...server)).toMatchObject({ exitCode: 1 });
});

test("the token comes from the option, else from a variable", async () => {
  const file = await fileWith("token", `${node.token}\n`);
  vi.stubEnv("ARCHIVE_TOKEN", "wrong");
  expect(await run("watch", "list", ...server)).toMatchObject({ exitCode: 1, stdout: "" });
  expect(await run("watch", "list", ...server, "--token-file", file)).toMatchObject({ exitCode: 0 });
  vi.stubEnv("ARCHIVE_TOKEN", "");
  expect(await run("watch", "list", ...server)).toMatchObject({ exitCode: 2, stderr: containing("ARCHIVE_TOKEN") });
  vi.stubEnv("ARCHIVE_TOKEN_FILE", file);
  expect(await run("watch", "list", ...server)).toMatchObject({ exitCode: 0 });
});

test("variables name the archive unless an option does", async () => {
  const missing = { exitCode: 2, stderr: containing("--data DIR is missing") };
  expect(await run("peer", "list")).toMatchObject(missing);
  expect(await run("identity")).toMatchObject(missing);
  vi.stubEnv("ARCHIVE_SERVER", node.webUrl);
  expect(await run("watch", "list")).toMatchObject({ exitCode: 0 });
  for (const name of ["identity", "serve", "rebuild"])
    expect(await run(name)).toMatchObject({ exitCode: 2, stderr: containing("cannot use ARCHIVE_SERVER") });
  vi.stubEnv("ARCHIVE_DATA", node.dataDir);
  expect(await run("identity")).toMatchObject({ stdout: `${node.nodeId}\n` });
  expect(await run("watch", "list")).toMatchObject({ exitCode: 2, stderr: containing("both set") });
  expect(await run("crawl", "--dry-run", "example.org")).toMatchObject({ exitCode: 0 });
  expect(await run("watch", "list", ...server)).toMatchObject({ exitCode: 0 });
  vi.stubEnv("ARCHIVE_TOKEN", "");
  expect(await run("watch", "list", "--data", node.dataDir)).toMatchObject({ exitCode: 0 });
});

test("with --json, an error is JSON on standard error", async () => {
  for (const [args, exitCode, code] of [
    [["none", "--data", node.dataDir], 1, "not-found"],
    [["none", ...server], 1, "not-found"],
    [server, 2, "bad-usage"],
  ] as const) {
    const result = await run("watch", "remove", "--json", ...args);
    expect(result).toMatchObject({ exitCode, stdout: "" });
    expect(JSON.parse(result.stderr)).toEqual({ error: { code, message: expect.any(String) as string } });
  }
});

test("no control character of a server is printed, and no redirect is followed", async () => {
  const text = "a\u001b[2J\u009b\u0007\rb";
  const responses = [
    [200, { result: [{ name: text, query: text, owner: text, problems: [] }] }],
    [400, { code: text, detail: text }],
    [307, {}],
  ] as const;
  for (const [status, body] of responses) {
    let requests = 0;
    const url = await listen((_request, response) => {
      requests += 1;
      response.writeHead(status, { location: "/other" }).end(JSON.stringify(body));
    });
    for (const json of [[], ["--json"]]) {
      const { exitCode, stdout, stderr } = await run("watch", "list", "--server", url, ...json);
      expect(exitCode).toBe(status === 200 ? 0 : 1);
      expect((stdout + stderr).replaceAll("\n", "")).toMatch(/^\P{Cc}+$/u);
    }
    expect(requests).toBe(2);
  }
});

test("status prints errors first, and exits with 1 for them", async () => {
  const problems = ["warning", "error"].map((severity) => ({
    code: "late",
    severity,
    subject: "backup",
    message: "is late",
    remedy: "Run it.",
  }));
  const facts = { name: "a", nodeId: "b", phase: "Serving", collections: 1, files: 2, bytes: 3 };
  const result = { ...facts, peers: { total: 2, alive: 1 }, problems };
  const url = await listen((_request, response) => response.end(JSON.stringify({ result })));
  const { exitCode, stdout } = await run("status", "--server", url);
  expect(stdout).toMatch(/^error: backup: is late\n {2}Run it\. \[late\]\nwarning: .*1 of 2 alive\n$/s);
  expect(exitCode).toBe(1);
});

test("watch check fails only if the check did", async () => {
  await run("watch", "add", "moss", "--query", "moss", ...server);
  expect(await run("watch", "check", "moss", ...server)).toMatchObject({ exitCode: 0, stdout: containing("nobody") });
  const result = { name: "moss", owner: "user", checkedMs: 1, problems: ["the text cannot be read"] };
  const url = await listen((_request, response) => response.end(JSON.stringify({ result })));
  expect(await run("watch", "check", "moss", "--server", url)).toMatchObject({ exitCode: 1 });
});

test("upload with --data stores each file that it can, and fails for damaged and rejected ones", async () => {
  const good = await fileWith("gööd.warc.gz", warcOf(10));
  expect(await run("upload", good, "--data", node.dataDir)).toMatchObject({
    exitCode: 0,
    stdout: containing("1 captures"),
  });
  const cut = await fileWith("cut.warc.gz", Buffer.concat([warcOf(10), warcOf(1_000).subarray(0, -200)]));
  expect(await run("upload", cut, ...server)).toMatchObject({ exitCode: 1, stderr: containing("is damaged") });
  const { exitCode, stdout } = await run("upload", await fileWith("text", "hello"), good, "--json", ...server);
  expect(exitCode).toBe(1);
  expect(
    stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as unknown),
  ).toMatchObject([{ error: { code: expect.any(String) as string } }, { file: good, captures: 1 }]);
  expect(await run("upload", good, "--collection", "none", ...server)).toMatchObject({ exitCode: 1 });
  expect(await run("upload", folder.path, ...server)).toMatchObject({ exitCode: 2 });
});

test("upload resumes after a broken connection, and when it is run again", async () => {
  const file = await fileWith("large.warc.gz", warcOf(4 * MIB));
  const offsets: number[] = [];
  const url = await proxy(({ method, headers, socket }, response) => {
    if (method !== "PATCH") return false;
    const count = offsets.push(Number(headers["upload-offset"]));
    if (count === 2) socket.destroy();
    if (count === 4) response.writeHead(500).end();
    return count === 2 || count === 4;
  });
  expect(await run("upload", file, "--server", url)).toMatchObject({ exitCode: 1 });
  expect(await run("upload", file, "--server", url)).toMatchObject({ exitCode: 0, stderr: "" });
  const [first, broken, repeated, failed = 0, resumed] = offsets;
  expect([first, broken, repeated, resumed]).toEqual([0, MIB, MIB, failed]);
  expect(failed).toBeGreaterThan(MIB);
  expect(await readdir(join(folder.path, "uploads"))).toEqual([]);
});

test("the client uploads a File with the standard fetch, in parts that a proxy accepts", async () => {
  const url = await proxy((incoming, response) => {
    const isTooLarge = Number(incoming.headers["content-length"]) > MIB / 2;
    if (isTooLarge) incoming.resume().on("end", () => response.writeHead(413).end());
    return isTooLarge;
  });
  const client = createClient({ server: url, token: node.token });
  const file = new File([new Uint8Array(warcOf(MIB))], "a.warc.gz");
  const onProgress = vi.fn();
  expect(await client.upload("default", file, { uploadId: "expired", onProgress })).toMatchObject({ captures: 1 });
  expect(onProgress).toHaveBeenLastCalledWith(file.size, file.size);
  await expect(client.call("watch-save", { name: "x", query: 1 })).rejects.toMatchObject({
    status: 400,
    field: "/query",
  });
});

test("the help starts short, and an unknown topic is an error", async () => {
  expect((await run("help")).stdout).not.toContain("campaign");
  expect((await run("help", "--all")).stdout).toContain("campaign add-seeds");
  expect((await run("upload", "--help")).stdout).toContain("--token-file");
  expect(await run("help", "nonsense")).toMatchObject({ exitCode: 2 });
  expect((await run("--version")).stdout).toMatch(/^archive-node \d+\.\d+\.\d+/);
});

test.each([
  ["upl", "upload"],
  ["peer inv", "invite invitations"],
  ["crawl --dr", "--dry-run"],
  ["collection set a --acc", "--access"],
  ["upload a", ""],
])("bash completes %s", async (typed, expected) => {
  const { stdout } = await run("completion", "bash");
  const words = `COMP_WORDS=(archive-node ${typed}); COMP_CWORD=${typed.split(" ").length}`;
  const input = `${stdout}${words}; _archive_node; echo "\${COMPREPLY[*]}"`;
  expect(execFileSync("bash", { input, encoding: "utf8" }).trim()).toBe(expected);
});
