/**
 * Runs the commands of the getting-started pages unchanged, except for folders and addresses.
 *
 * @module-tag system
 */
import { type ChildProcess, execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { freePort } from "../../testkit/free-port.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { runsWithoutError } from "../../testkit/volumes/no-hard-links.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const ROOT = resolve(import.meta.dirname, "../../..");
const withCurl = test.skipIf(!runsWithoutError(() => execFileSync("curl", ["--version"], { stdio: "pipe" })));
const runProgram = promisify(execFile);
const WAIT = { deadlineMs: 120_000, everyMs: 500 };

/** The blocks of shell lines on a page. */
async function shellBlocks(page: string): Promise<readonly string[]> {
  const text = await readFile(join(ROOT, page), "utf8");
  return [...text.matchAll(/```sh\n(.*?)\n```/gs)].map(([, block = ""]) => block);
}

/** The requests that the guides for readers send to the archive of the start pages. */
async function requestsOfReaders(): Promise<readonly string[]> {
  const pages = ["apis", "search", "cite", "export", "compare-and-watch"];
  const blocks = await Promise.all(pages.map((name) => shellBlocks(`docs/read/${name}.md`)));
  return blocks.flat().flatMap((block) => block.match(/^curl .*127\.0\.0\.1:8080(?:.*\\\n)*.*/gm) ?? []);
}

interface SearchAnswer {
  readonly hits: readonly { readonly url: string }[];
}

withCurl.each(["README.md", "docs/start/one-server.md"])(
  "%s: an archive starts, accepts a file and finds it",
  async (page) => {
    const blocks = await shellBlocks(page);
    const [start = "", store = "", ...asking] = blocks.slice(
      blocks.findIndex((block) => block.includes("archive-node serve")),
    );
    await using folder = await tempDir("start-page");
    const port = await freePort();
    const here = (text: string) =>
      text
        .replaceAll("/tmp/archive", join(folder.path, "archive"))
        .replaceAll("127.0.0.1:8080", `127.0.0.1:${port}`)
        // The default HTTPS port may be in use by another archive on this machine.
        .replace("archive-node serve", "archive-node serve --listen 127.0.0.1:0");
    expect(start).toMatch(/^npm install --no-save\n.*\narchive-node serve --data \S+ --web \S+/);
    await using shell = new Shell(here(start.replace("npm install --no-save\n", "")).concat(" &"));
    const isReady = async () => shell.output.includes("archive-node ready");
    await waitUntil("the archive to be ready", isReady, WAIT);
    const run = async (line: string) => (await runProgram("bash", ["-euc", here(line)], { cwd: ROOT })).stdout;
    const lines = [...store.split("\n"), ...asking.join("\n").split("\n")];
    const upload = lines.slice(0, lines.findIndex((line) => line.includes(" -T ")) + 1).join("\n");
    expect(JSON.parse(await run(upload))).toMatchObject({ captures: 3, damaged: [] });
    const search = lines.find((line) => line.includes("/search?q=")) ?? "";
    const hits = () => run(search).then((answer) => (JSON.parse(answer) as SearchAnswer).hits);
    await waitUntil("the page to be found", async () => (await hits()).length > 0, WAIT);
    expect((await hits()).map(({ url }) => url)).toEqual(["https://example.org/ferns/"]);
    const [lookUp, recorded] = ["/default/cdx?", "id_/"].map((part) => lines.find((line) => line.includes(part)));
    if (lookUp !== undefined) expect((await run(lookUp)).trim().split("\n")).toHaveLength(2);
    if (recorded !== undefined) expect(await run(recorded)).toContain("three places");
    if (page !== "README.md") return;
    const setUp = "set -o pipefail; TOKEN=$(cat /tmp/archive/access-token); cd /tmp/archive/..\n";
    for (const example of await requestsOfReaders()) {
      const body = await run(setUp + example.replace("curl ", "curl --fail "));
      if (example.includes("/cdx?")) expect(body, example).toContain("example.org/ferns/");
    }
  },
);

withCurl("docs/start/one-server.md: two archives meet, and one finds and mirrors the file of the other", async () => {
  const blocks = await shellBlocks("docs/start/one-server.md");
  const [starting = "", peering = "", asking = ""] = blocks.slice(blocks.findIndex((block) => block.includes("9443")));
  await using folder = await tempDir("start-page");
  const ports = [await freePort(), await freePort()];
  const here = (text: string) =>
    text
      .replaceAll(/\/tmp\/([ab])\b/g, `${folder.path}/$1`)
      .replaceAll("9443", String(ports[0]))
      .replaceAll("9444", String(ports[1]));
  await using shell = new Shell(here(starting));
  const areReady = async () => shell.output.split("archive-node ready").length === 3;
  await waitUntil("both archives to be ready", areReady, WAIT);
  const [upload = "", search = "", ...lists] = here(asking).split("\n");
  const run = async (line: string) => (await runProgram("bash", ["-euc", line], { cwd: ROOT })).stdout;
  const setUp = 'export PATH="$PWD/node/bin:$PATH"\n';
  expect(await run(`${setUp}${here(peering)}`)).toMatch(/invited by.*default is mirrored as/s);
  expect(JSON.parse(await run(upload))).toMatchObject({ captures: 3, damaged: [] });
  const isFoundBy = (line: string) => async () =>
    (JSON.parse(await run(line)) as SearchAnswer).hits.some(({ url }) => url === "https://example.org/ferns/");
  await waitUntil("the second archive to find the page", isFoundBy(search), WAIT);
  await waitUntil("the second archive to hold the file", isFoundBy(search.replace("?q=", "?scope=local&q=")), WAIT);
  for (const list of lists) expect(await run(`${setUp}${list}`)).toContain("\n");
});

/** Runs lines, and keeps what they started in the background until it is disposed of. */
class Shell implements AsyncDisposable {
  readonly #child: ChildProcess;
  #output = "";

  constructor(lines: string) {
    const script = `trap 'kill $(jobs -p); wait' EXIT\n${lines}\nread -r _ || true`;
    this.#child = spawn("bash", ["-euc", script], { cwd: ROOT, stdio: "pipe" });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on("data", (chunk: Buffer) => {
        this.#output += chunk.toString();
      });
    }
  }

  /** @throws {Error} when the lines failed */
  get output(): string {
    if (this.#child.exitCode !== null) throw new Error(`the shell ended with ${this.#child.exitCode}: ${this.#output}`);
    return this.#output;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = once(this.#child, "close");
    this.#child.stdin?.end();
    if (this.#child.exitCode === null) await ended;
  }
}
