/**
 * The browser service of `deploy`, with Docker Compose and podman.
 *
 * @module-tag full
 */
import { cp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { chooseContainers } from "../../tools/cluster/containers.mjs";
import { installPackages } from "../../tools/cluster/host.mjs";
import { buildBrowserImage, buildImages } from "../../tools/cluster/images.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { waitUntil } from "../testkit/wait-until.ts";
import { CLIENTS, type ContainerHost, containerHost, WAIT } from "./container-host.ts";
import { COMPOSE, installServerTools } from "./server-tools.ts";

const [ARCHIVE, BROWSER] = ["archive-archive-1", "archive-browser-1"];
const SITE = `http://${CLIENTS[0]}:9000/`;
const SERVE_SITE = `http.createServer((_, response) => response.setHeader("content-type", "text/html")
  .end("<body><script>fetch('/from-' + 'script')</script>")).listen(9000, "${CLIENTS[0]}")`;
const SETUP_MS = 15 * 60_000;

let host: ContainerHost;

const folder = () => join(host.folder, "deploy");
const archive = (...args: readonly string[]) =>
  host.podman("exec", ARCHIVE, "archive-node", ...args, "--data", "/var/lib/archive-node");
const scriptCaptures = () => host.curl(`http://127.0.0.1:8080/default/cdx?url=${SITE}from-script`);

async function up(): Promise<void> {
  await host.run("env", "-C", folder(), COMPOSE, "up", "--detach", "--pull=never", "--remove-orphans", "archive");
  await waitUntil("the archive", () => host.curl("http://127.0.0.1:8080/readyz"), WAIT);
}

beforeAll(async () => {
  // The init program of podman.
  await installPackages(["catatonit"]);
  await installServerTools();
  host = await containerHost();
  const containers = await chooseContainers("podman");
  const images = { node: (await buildImages(containers)).node, browser: await buildBrowserImage(containers) };
  for (const [name, image] of Object.entries(images)) {
    await host.podman("load", "-i", image.archive);
    await host.podman("tag", `${image.repository}:${image.tag}`, `localhost/archive-${name}`);
  }
  await cp(join(ROOT, "deploy"), folder(), { recursive: true });
  await up();
  const variables = `COMPOSE_FILE=compose.yaml:compose.browser.yaml\nARCHIVE_NODE_ID=${await archive("identity")}\n`;
  await writeFile(join(folder(), ".env"), variables);
  await up();
  await host.podman("exec", "-d", ARCHIVE, "node", "-e", SERVE_SITE);
  await waitUntil("the site", () => host.curl(SITE), WAIT);
}, SETUP_MS);
afterAll(async () => {
  await using _host = host;
  // Podman keeps networks outside the temporary store.
  await host.podman("network", "rm", "--force", "archive_browser");
});

test("a crawl captures what a script requests", async () => {
  await archive("crawl", "--browser", SITE);
  expect(await scriptCaptures()).toContain("from-script");
});

test("the browser has no volume, and reaches neither the site nor the archive's port by itself", async () => {
  expect(await host.podman("inspect", "--format", "{{json .Mounts}}", BROWSER)).toBe("[]");
  const failureOf = (url: string) =>
    host.podman("exec", BROWSER, "node", "-e", `fetch("${url}").catch(({ cause }) => console.log(cause.code))`);
  expect(await failureOf(SITE)).toBe("ENETUNREACH");
  expect(await failureOf("http://127.0.0.1:8080/readyz")).toBe("ECONNREFUSED");
});

test("the archive keeps its captures when the browser is removed", async () => {
  await rm(join(folder(), ".env"));
  await up();
  expect(await host.podman("ps", "--all", "--format", "{{.Names}}")).toBe(ARCHIVE);
  expect(await scriptCaptures()).toContain("from-script");
});
