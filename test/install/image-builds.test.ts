/**
 * Builds each image from a clone that has no dependencies and no bundle, and runs the systemd unit under a real systemd. Debian with
 * Node and npm stands in for the published base, so that no image registry is needed.
 *
 * @module-tag full
 */
import { cp, readFile, realpath, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NOTICES } from "../../build/licences.mjs";
import { packDebianBase } from "../../tools/cluster/base-images.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { copiedRepository } from "../testkit/copied-repository.ts";
import type { TempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { type ContainerHost, containerHost, WAIT } from "./container-host.ts";

const BASE = "localhost/base";
const LONG = { timeout: 30 * 60_000 };
const DATA = "/var/lib/archive-node";
const SITE = `http.createServer((_, response) => response.setHeader("content-type", "text/html")
  .end("<body><script>fetch('/from-' + 'script')</script>")).listen(9000, "127.0.0.1")`;

let host: ContainerHost;
let clone: TempDir;

beforeAll(async () => {
  host = await containerHost();
  clone = await copiedRepository();
  await rm(join(clone.path, "node_modules"), { recursive: true });
  const context = join(host.folder, "base");
  await cp(join(await realpath(await output("which", ["npm"])), "../.."), join(context, "npm"), { recursive: true });
  await cp("/etc/ssl/certs/ca-certificates.crt", join(context, "ca.crt"));
  await packDebianBase(join(context, "base.tar"), ["apt", "systemd"]);
  const dockerfile = `FROM scratch
ADD base.tar /
COPY npm /opt/npm
COPY ca.crt /opt/
ENV NODE_EXTRA_CA_CERTS=/opt/ca.crt npm_config_registry=${await output("npm", ["config", "get", "registry"])}
RUN ln -s /opt/npm/bin/npm-cli.js /usr/local/bin/npm`;
  await writeFile(join(context, "Dockerfile"), dockerfile);
  await host.build("--layers=false", "-t", BASE, context);
}, LONG.timeout);
afterAll(async () => {
  await host[Symbol.asyncDispose]();
  await clone.remove();
});

async function build(name: string, folder: string): Promise<string> {
  const image = `localhost/archive-${name}`;
  const args = ["--build-arg", `BASE=${BASE}`, "--build-arg", "VERSION=1.2.3"];
  await host.build(...args, "-f", join(clone.path, folder, "Dockerfile"), "-t", image, clone.path);
  expect(JSON.parse(await host.podman("inspect", "--format", "{{json .Labels}}", image))).toMatchObject({
    "org.opencontainers.image.title": `archive-${name}`,
    "org.opencontainers.image.version": "1.2.3",
  });
  return image;
}

async function starts(image: string, message: string, ...options: readonly string[]): Promise<void> {
  // With a terminal, the log has both output streams in one.
  const container = await host.podman("run", "-dt", "--network=none", ...options, image);
  await expect
    .poll(() => host.podman("logs", container), { timeout: WAIT.deadlineMs, interval: WAIT.everyMs })
    .toContain(message);
  await host.podman("kill", container);
}

const ready = () => waitUntil("the archive", () => host.curl("http://127.0.0.1:8080/readyz"), WAIT);

test("the node's image has the locked packages, and starts with a volume", LONG, async () => {
  const image = await build("node", "node");
  const notices = await readFile(join(ROOT, "node/dist", NOTICES), "utf8");
  expect(
    await host.podman("run", "--rm", "--network=none", "--entrypoint=cat", image, `/app/node/dist/${NOTICES}`),
  ).toBe(notices.trimEnd());
  await host.podman("run", "-d", "--name=node", "--network=host", "-v", `data:${DATA}`, image);
  await ready();
  await host.podman("stop", "node");
});

test("the operator's image starts", LONG, async () => {
  await starts(await build("operator", "operator"), '"msg":"starting"');
});

test("the browser's image has a Chromium, with which the systemd unit crawls", LONG, async ({ onTestFailed }) => {
  const image = await build("browser", "node/browser");
  await starts(image, "ready for the node", `--env=ARCHIVE_NODE_ID=${"a".repeat(64)}`);
  const installed = "/opt/archive-node/node_modules";
  const mounts = Object.entries({
    "deploy/archive-node.service": "/etc/systemd/system/archive-node.service",
    "deploy/config": "/etc/archive-node",
    "node/bin": `${installed}/.bin`,
    "node/dist": `${installed}/dist`,
  }).flatMap(([from, to]) => ["-v", `${join(ROOT, from)}:${to}:ro`]);
  // systemd needs these rights to set up the unit's sandbox. Only the unit's own filter of system calls applies.
  const rights = ["--user=0", "--systemd=always", "--cap-add=SYS_ADMIN", "--security-opt=seccomp=unconfined"];
  const boot = "useradd --system archive-node && exec /lib/systemd/systemd --unit=archive-node.service";
  await host.podman(
    "run",
    "-d",
    "--name=server",
    "--network=host",
    ...rights,
    ...mounts,
    "--entrypoint=sh",
    image,
    "-c",
    boot,
  );
  onTestFailed(async () => {
    console.error(await host.podman("exec", "server", "journalctl", "--lines=50"));
  });
  await host.podman("exec", "-d", "server", "node", "-e", SITE);
  await waitUntil("the site", () => host.curl("http://127.0.0.1:9000/"), WAIT);
  await ready();
  const crawl = [`${installed}/.bin/archive-node`, "crawl", "--browser", "http://127.0.0.1:9000/", "--data", DATA];
  await host.podman("exec", "--user=archive-node", "server", ...crawl);
  expect(await host.curl("http://127.0.0.1:8080/default/cdx?url=http://127.0.0.1:9000/from-script")).toContain(
    "from-script",
  );
  await host.podman("exec", "server", "systemctl", "stop", "archive-node");
  expect(await host.podman("exec", "server", "systemctl", "show", "-P", "Result", "archive-node")).toBe("success");
});
