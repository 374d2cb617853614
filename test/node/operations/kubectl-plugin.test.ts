/**
 * `kubectl archive` runs the commands of the command line against a real node, through a stand-in for kubectl.
 *
 * @module-tag system
 */
import { readFile, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { buildProgram } from "../../../build/programs.mjs";
import { loadCommands } from "../../../node/src/cli/groups.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { PLUGIN, pluginAt } from "../../testkit/clients/plugin-at-node.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

type Plugin = Awaited<ReturnType<typeof pluginAt>>;

const SOON = { deadlineMs: 60_000 };
let node: TestNode;

beforeAll(async () => {
  await buildProgram("kubectl");
  node = await startTestNode({ web: true });
});
afterAll(() => node.stop());

async function printed(plugin: Plugin, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await plugin.run(...args);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function forwardsAreClosed(plugin: Plugin): Promise<void> {
  const isClosed = (port: number) =>
    new Promise<boolean>((resolve) => {
      const socket = connect(port, "127.0.0.1", () => resolve(!socket.destroy()));
      socket.on("error", () => resolve(true));
    });
  const forwards = await plugin.calls("port-forward");
  expect(forwards).not.toEqual([]);
  for (const { port = 0 } of forwards) await waitUntil("the end of the forward", () => isClosed(port), SOON);
}

test("it offers every command that calls an archive, in one small file without the server", async () => {
  await using plugin = await pluginAt(node);
  const help = await printed(plugin, "help", "--all");
  const declared = Object.entries(await loadCommands()).filter(([, { hasTarget }]) => hasTarget);
  expect(declared.map(([name]) => name).filter((name) => !help.includes(`\n  ${name} `))).toEqual([]);
  const usage = await printed(plugin, "mirror", "library", "add", "--help");
  expect(usage).toContain("usage: kubectl archive mirror ARCHIVE add NAME");
  expect(usage).not.toContain("--server");
  expect(await printed(plugin, "--version")).toMatch(/^kubectl-archive \d+\.\d+\.\d+\n$/);
  expect(await printed(plugin, "__complete", "mirror", "")).toBe("library\n:4\n");
  expect(await printed(plugin, "__complete", "mirror", "library", "con")).toBe("consent\n:4\n");
  expect(await printed(plugin, "__complete", "mirror", "library", "add", "--pe")).toBe("--peer\n:4\n");
  expect((await plugin.run("serve", "library")).exitCode).toBe(2);
  const code = await readFile(PLUGIN, "utf8");
  expect(code.length).toBeLessThan(2_500_000);
  const topics = Array.from(code.matchAll(/\bcatalog\(`(\w+)`\)/g), ([, topic]) => topic);
  expect(topics).toContain("previews");
  expect([...topics, "formats"].filter((topic) => !code.includes(`"${topic}.`))).toEqual([]);
  expect(code.includes("node:sqlite")).toBe(false);
  const bundled = await readFile(join(PLUGIN, "../THIRD-PARTY-LICENSES.txt"), "utf8");
  expect(bundled.match(/^(commander|fastify|undici|playwright-core) /gm)).toEqual(["commander "]);
});

test("a curator with a token needs neither the Secret nor exec, and uses local files", async () => {
  const token = await sendNodeCommand(node.dataDir, "token-create", { name: "ada", role: "administrator", days: 1 });
  const status = { primary: { pod: "library-2" } };
  const spec = { collections: [{ name: "news" }] };
  await using plugin = await pluginAt(node, {
    forbidden: ["secret", "exec"],
    spec,
    status,
    env: { ARCHIVE_TOKEN: token },
  });
  const { bytes, urls } = sampleFile({ name: "minutes", pages: 2 });
  await writeFile(join(plugin.folder, "a.warc.gz"), bytes);
  await printed(plugin, "collection", "library", "add", "news");
  expect(await printed(plugin, "upload", "library", "a.warc.gz")).toBe("a.warc.gz: stored, 2 captures, in news\n");
  expect(await printed(plugin, "upload", "-c", "news", "library", "a.warc.gz")).toContain(": already stored, 2");
  expect(await printed(plugin, "cite", "library", urls[0] ?? "")).toContain("http://library.web.svc:8080/");
  await printed(plugin, "copies", "library", "report", "news", "--output", "news.csv");
  expect(await readFile(join(plugin.folder, "news.csv"), "utf8")).not.toBe("");
  await printed(plugin, "withdraw-page", "library", urls[0] ?? "", "--collection", "news", "--reason=law", "--dry-run");
  const audit = await printed(plugin, "audit", "library");
  expect(audit).toMatch(/ada.* upload /);
  expect(audit).not.toContain("withdraw");

  const refused = await plugin.run("verify", "library", "--json");
  expect(refused.exitCode).toBe(1);
  const message = expect.stringMatching(/pod library-2, and you lack the permission pods\/exec/) as string;
  expect(JSON.parse(refused.stderr)).toEqual({ error: { code: "forbidden", message } });
  expect(await plugin.calls("exec")).toEqual([]);
  const [forward] = await plugin.calls("port-forward");
  expect(forward?.args).toEqual(["port-forward", "--address=127.0.0.1", "pod/library-2", ":8080"]);
  await forwardsAreClosed(plugin);
});

test("a group's next step is a command of the plugin", async () => {
  await using plugin = await pluginAt(node);
  const text = await printed(plugin, "group", "library", "create", "heritage", "--space", "1Mi");
  expect(text).toContain("run kubectl archive group ARCHIVE invite heritage");
});

test("failures have the exit codes and the JSON of the command line", async () => {
  await using plugin = await pluginAt(node);
  const failure = async (...args: readonly string[]) => {
    const { exitCode, stderr } = await plugin.run(...args, "--json");
    return [exitCode, (JSON.parse(stderr) as { error: { code: string } }).error.code];
  };
  expect(await failure("watch", "library", "remove", "none")).toEqual([1, "not-found"]);
  expect((await failure("backup", "library", "--everything"))[0]).toBe(2);
  expect(await failure("peer", "annex", "list")).toEqual([1, "FAILED"]);
  await writeFile(join(plugin.folder, "token"), "wrong");
  expect(await failure("peer", "library", "list", "--token-file", "token")).toEqual([1, "auth-required"]);
  expect(await plugin.calls("exec")).toEqual([]);
  await using stopped = await pluginAt({ ...node, webUrl: `http://127.0.0.1:${await freePort()}` });
  expect((await stopped.run("backups", "library")).stderr).toMatch(/^pod library-0 cannot be reached: .*why library/);
  expect(await stopped.calls("exec")).toEqual([]);
});

test("a token for another server is not sent, and a mistyped archive is not crawled", async () => {
  const spec = { endpoint: { publicURL: "https://archive.example/" } };
  const env = (server: string) => ({ ARCHIVE_SERVER: server, ARCHIVE_TOKEN: "wrong" });
  await using forOther = await pluginAt(node, { spec, env: env("https://other.example") });
  await printed(forOther, "peer", "library", "list");
  await using forThis = await pluginAt(node, { spec, env: env("https://archive.example") });
  expect((await forThis.run("peer", "library", "list", "--json")).stderr).toContain("auth-required");
  expect((await forOther.run("crawl", "libary", "stop", "abc")).exitCode).toBe(1);
  expect(await forOther.calls("create")).toEqual([]);
});

test("invitations keep their short commands", async () => {
  await using plugin = await pluginAt(node, { forbidden: ["exec"] });
  const invitation = await printed(plugin, "invite", "--name", "town", "library");
  expect(await printed(plugin, "revoke", "library", invitation.trim())).toMatch(/^invitation \w+ revoked\n$/);
  expect(JSON.parse(await printed(plugin, "invitations", "library", "--json"))).toMatchObject([{ state: "revoked" }]);
  expect((await plugin.run("invite", "library", "--expires", "never")).exitCode).toBe(1);
});

test("only what the API refuses runs in the pod, and only once", async () => {
  await using site = await startWebsite({ "/": "<p>agenda</p>" });
  await using plugin = await pluginAt(node);
  await writeFile(join(plugin.folder, "list.txt"), `${site.url}/\n`);
  const args = ["crawl", "library", "--list", "list.txt", "--delay", "0s", "--private-networks"];
  expect(await printed(plugin, ...args, "--dry-run")).toBe(`${site.url}/\n`);
  expect(await plugin.calls("exec")).toEqual([]);
  await printed(plugin, ...args);
  expect(await plugin.calls("exec")).toHaveLength(1);
  const crawls = await sendNodeCommand(node.dataDir, "crawl-list", {});
  expect(crawls.filter(({ seed }) => seed.startsWith(site.url))).toHaveLength(1);
});

test("an address is tested in the pod only if the archive accepts no peers from its users", async () => {
  await using withoutExec = await pluginAt(node, { forbidden: ["exec"] });
  expect((await withoutExec.run("peer", "library", "check", node.url)).stdout).toContain(`direct ${node.url}`);

  await using folder = await tempDir("managed");
  const trust = { node: "library", mode: "Public", require: "Key", entries: [], revoked: [], userEntries: "Forbidden" };
  const issue = { sequence: 1, issuedAt: "2026-01-01T00:00:00Z", digest: documentDigest(trust) };
  await writeFile(join(folder.path, "trust.json"), JSON.stringify({ ...trust, ...issue }));
  await using managed = await startTestNode({ web: true, dataDir: folder.path });
  await using plugin = await pluginAt(managed);
  expect((await plugin.run("peer", "library", "check", node.url)).stdout).toContain(`direct ${node.url}`);
  expect(await plugin.calls("exec")).toHaveLength(1);
});

test("a link has the public address", async () => {
  await using site = await startWebsite({ "/": "<p>news</p>" });
  await using plugin = await pluginAt(node, { spec: { endpoint: { publicURL: "https://archive.example/old" } } });
  const link = await printed(plugin, "crawl", "library", `${site.url}/`, "--private-networks");
  expect(link).toMatch(/^https:\/\/archive\.example\/old\/\w+\/\d{14}\//);
});

test("a role with only exec uses the pod, but cannot upload", async () => {
  await using plugin = await pluginAt(node, { forbidden: ["secret", "port-forward"] });
  expect(await printed(plugin, "collection", "library", "list")).toContain("default");
  const { exitCode, stderr } = await plugin.run("watch", "library", "remove", "none", "--json");
  expect([exitCode, JSON.parse(stderr)]).toMatchObject([1, { error: { code: "not-found" } }]);
  await writeFile(join(plugin.folder, "one.warc.gz"), sampleFile({ name: "refused", pages: 1 }).bytes);
  // The Secret and the forward are requested together, and the first refusal is shown.
  const refused = await plugin.run("upload", "library", "one.warc.gz");
  expect(refused.stderr).toMatch(/forbidden|you may not read the Secret/i);
  expect(await plugin.calls("exec")).toHaveLength(2);
  await plugin.run("import", "library", "pywb", "old/wayback", "--all-files");
  const claims = "/etc/archive-node/allowed/volumes";
  expect((await plugin.calls("exec")).at(-1)?.args.join(" ")).toContain(
    `import pywb ${claims}/old/wayback --archive-node - --claims-in ${claims} --all-files`,
  );
  expect((await plugin.run("import", "library", "pywb")).stderr).toContain("CLAIM");
});

test.each(["SIGINT", "SIGTERM", "SIGHUP"] as const)("%s closes the forward", async (signal) => {
  await using plugin = await pluginAt(node);
  const { child, ended } = plugin.start("policy", "library", "list", "--watch");
  await waitUntil("the forward", async () => (await plugin.calls("port-forward")).length > 0, SOON);
  child.kill(signal);
  await ended;
  await forwardsAreClosed(plugin);
});

test("in a terminal, a removal with a mistyped name is refused without a question", async () => {
  const env = { NODE_OPTIONS: "--import=data:text/javascript,process.stdin.isTTY=true" };
  await using plugin = await pluginAt(node, { env });
  const { exitCode, stderr } = await plugin.run("mirror", "library", "remove", "nwes", "--delete-files");
  expect(exitCode).toBe(1);
  expect(stderr).toContain("there is no mirror nwes");
  expect(stderr).not.toContain("[y/N]");
});
