/**
 * An archive without a cluster: the node's image by itself, and the files of `deploy` with Docker Compose, podman and Caddy.
 *
 * @module-tag system
 */
import { appendFile, cp, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { chooseContainers } from "../../tools/cluster/containers.mjs";
import { installPackages } from "../../tools/cluster/host.mjs";
import { buildImages } from "../../tools/cluster/images.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { gzipEach, pageRecord } from "../testkit/samples/warc-builder.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { CLIENTS, type ContainerHost, containerHost, WAIT } from "./container-host.ts";
import { CADDY, COMPOSE, installServerTools } from "./server-tools.ts";

const IMAGE = "localhost/archive-node";
const DATA = "/var/lib/archive-node";
/** A proxy that normalises paths would change it. */
const PAGE = "https://example.org/ferns//a%2Fb";
const SETUP_MS = 15 * 60_000;

let host: ContainerHost;

beforeAll(async () => {
  host = await containerHost();
  await installServerTools();
  const { node } = await buildImages(await chooseContainers("podman"));
  await host.podman("load", "-i", node.archive);
  await host.podman("tag", `${node.repository}:${node.tag}`, IMAGE);
  await writeFile(
    join(host.folder, "page.warc.gz"),
    gzipEach([pageRecord(PAGE, "<title>Ferns</title><p>A spleenwort.")]),
  );
}, SETUP_MS);
afterAll(() => host[Symbol.asyncDispose]());

const command = (container: string, ...args: readonly string[]) =>
  host.podman("exec", container, "archive-node", ...args, "--data", DATA);
const fileOf = (container: string, path: string) =>
  host.podman("exec", container, "node", "-p", `fs.readFileSync("${path}", "utf8")`);
const loginLink = (container: string) =>
  waitUntil(
    `${container} to start`,
    async () => /http\S+login\?code=\S+/.exec(await host.podman("logs", container))?.[0],
    WAIT,
  );

/** The arguments of curl that upload the page. */
async function upload(container: string, origin: string, collection: string): Promise<string[]> {
  const token = await fileOf(container, `${DATA}/access-token`);
  return [
    "--oauth2-bearer",
    token,
    "-T",
    join(host.folder, "page.warc.gz"),
    "-X",
    "POST",
    `${origin}/api/v1/collections/${collection}/warcs`,
  ];
}

async function start(name: string, ...args: readonly string[]): Promise<AsyncDisposable> {
  await host.podman("run", "-d", "--name", name, "--network=host", "-v", `${name}:${DATA}`, ...args);
  await loginLink(name);
  return {
    [Symbol.asyncDispose]: async () => {
      await host.podman("rm", "--force", name);
    },
  };
}

test("the image runs with just a volume, and has labels and licences", async () => {
  await using _archive = await start("alone", IMAGE);
  const origin = `http://${CLIENTS[0]}:8080`;
  await host.curl(...(await upload("alone", origin, "default")));
  expect(await host.curl("-L", `${origin}/default/2024id_/${PAGE}`)).toContain("spleenwort");
  // Connections through a published port do not come from loopback.
  expect(
    await host.curl("-i", "--interface", CLIENTS[1], "-H", "Sec-Fetch-Site: none", await loginLink("alone")),
  ).toMatch(/^set-cookie:/im);
  expect(await fileOf("alone", "/usr/share/doc/libc6/copyright")).toContain("GNU C Library");
  expect(await fileOf("alone", "/app/node/dist/THIRD-PARTY-LICENSES.txt")).toContain("\nchokidar ");
  expect(await host.podman("inspect", "--format", "{{json .Labels}}", IMAGE)).toContain(
    '"org.opencontainers.image.title":"archive-node"',
  );
  await host.podman("stop", "--time=60", "alone");
  expect(await host.podman("wait", "alone")).toBe("0");
});

test("systemd accepts the unit, and rates its exposure at 2.5 of 10 or less", async () => {
  await installPackages(["systemd"]);
  const unit = join(host.folder, "archive-node.service");
  const text = await readFile(join(ROOT, "deploy/archive-node.service"), "utf8");
  // The program must exist.
  await writeFile(unit, text.replace(/^ExecStart=\S+/m, `ExecStart="${join(ROOT, "node/bin/archive-node")}"`));
  // Unknown settings are only warnings.
  expect(await output("sh", ["-c", 'systemd-analyze verify "$0" 2>&1', unit])).not.toContain("archive-node");
  expect(await output("systemd-analyze", ["security", "--offline=true", "--threshold=25", unit])).toContain(
    "Overall exposure",
  );
});

describe("with Compose behind Caddy", () => {
  /** Caddy issues the certificates for such names itself. */
  const DOMAIN = "library.localhost";
  const ORIGIN = `https://archive.${DOMAIN}`;
  const ARCHIVE = "archive-archive-1";
  const path = (name: string) => join(host.folder, name);
  const compose = (...args: readonly string[]) => host.run(COMPOSE, "--project-directory", path("deploy"), ...args);
  const curl = (...args: readonly string[]) => host.curl("--cacert", path("root.crt"), ...args);

  async function edit(name: string, from: string, to: string): Promise<void> {
    const text = await readFile(path(name), "utf8");
    await writeFile(path(name), text.replace(from, to).replaceAll("example.org", DOMAIN));
  }

  /** The real Caddy with the command and folders of its official image, so that no registry is needed. Ours supplies the C library. */
  async function buildCaddyImage(): Promise<void> {
    await mkdir(path("caddy-image"));
    await cp(CADDY, path("caddy-image/caddy"));
    const dockerfile = `FROM ${IMAGE}
USER 0
ENTRYPOINT []
COPY caddy /usr/bin/
ENV XDG_CONFIG_HOME=/config XDG_DATA_HOME=/data
CMD ["caddy", "run", "--config", "/etc/caddy/Caddyfile", "--adapter", "caddyfile"]`;
    await writeFile(path("caddy-image/Dockerfile"), dockerfile);
    await host.build("--layers=false", "-t", "docker.io/library/caddy:2", path("caddy-image"));
  }

  beforeAll(async () => {
    await buildCaddyImage();
    await cp(join(ROOT, "deploy"), path("deploy"), { recursive: true });
    await edit("deploy/caddy/Caddyfile", "example.org {", "example.org, replay.example.org {");
    await edit("deploy/config/archive.yaml", "# replayHost", "replayHost");
    const collections = [
      { name: "default", access: "Public" },
      { name: "room", access: "Private", networks: [`${CLIENTS[0]}/32`] },
    ];
    await appendFile(path("deploy/config/archive.yaml"), `collections: ${JSON.stringify(collections)}\n`);
    await compose("up", "--detach", "--pull=never");
    await loginLink(ARCHIVE);
    await waitUntil(
      "Caddy's certificate",
      async () => {
        await host.podman("cp", "archive-caddy-1:/data/caddy/pki/authorities/local/root.crt", path("root.crt"));
        return curl(`${ORIGIN}/readyz`);
      },
      WAIT,
    );
    for (const { name } of collections) await curl(...(await upload(ARCHIVE, ORIGIN, name)));
  }, SETUP_MS);

  test("Compose and Caddy accept the unedited files, and the health check passes", async () => {
    expect(await host.run(COMPOSE, "-f", join(ROOT, "deploy/compose.yaml"), "config", "--images")).toContain(IMAGE);
    const validate = [CADDY, "validate", "--config", join(ROOT, "deploy/caddy/Caddyfile")];
    expect(await host.run("env", `HOME=${host.folder}`, ...validate)).toBe("Valid configuration");
    expect(await host.podman("healthcheck", "run", ARCHIVE)).toBe("");
  });

  test("the login link works over HTTPS, and pages open on the replay host", async () => {
    expect(await curl("-i", "-H", "Sec-Fetch-Site: none", await loginLink(ARCHIVE))).toMatch(
      /^set-cookie: __Host-.*Secure/im,
    );
    const page = await curl(
      "-L",
      "-H",
      "Accept: text/html",
      "-H",
      "Sec-Fetch-Dest: document",
      `${ORIGIN}/default/2024/${PAGE}`,
    );
    const [frame = ""] = /https:\/\/replay\.library\.localhost\/[^"]+/.exec(page) ?? [];
    expect(await curl("-H", "Sec-Fetch-Dest: iframe", frame)).toContain("<script");
  });

  test("the archive sees the addresses of clients, who cannot claim another or bypass Caddy", async () => {
    const [inRoom, outside] = CLIENTS;
    const page = `${ORIGIN}/room/2024id_/${PAGE}`;
    expect(await curl("-L", "--interface", inRoom, page)).toContain("spleenwort");
    await expect(curl("--interface", outside, "-H", `X-Forwarded-For: ${inRoom}`, page)).rejects.toThrow(
      /error: 40[134]/,
    );
    await expect(curl(`http://${outside}:8080/readyz`)).rejects.toThrow("Failed to connect");
  });

  test("an invited peer searches the archive through Caddy", async () => {
    const serve = ["serve", "--data", DATA, "--listen", "127.0.0.1:9443", "--advertise", "none"];
    await using _peer = await start("peer", `--add-host=archive.${DOMAIN}:127.0.0.1`, IMAGE, ...serve);
    const [invitation = ""] = /asfp-invite\S+/.exec(await command(ARCHIVE, "peer", "invite")) ?? [];
    await command("peer", "peer", "accept", invitation);
    await waitUntil(
      "a hit of the peer",
      async () => (await command("peer", "search", "spleenwort")).includes(PAGE),
      WAIT,
    );
    // After a missed probe, the list shows no route until the next one.
    await expect
      .poll(() => command("peer", "peer", "list"), { timeout: WAIT.deadlineMs, interval: 1_000 })
      .toContain("tunnel");
  });

  test("new containers keep the identity, the captures and the certificates", async () => {
    const identity = await command(ARCHIVE, "identity");
    await compose("down");
    await compose("up", "--detach", "--pull=never");
    expect(await waitUntil("the page", () => curl("-L", `${ORIGIN}/default/2024id_/${PAGE}`), WAIT)).toContain(
      "spleenwort",
    );
    expect(await command(ARCHIVE, "identity")).toBe(identity);
  });

  test("the commented lines mount a share, which takes backups through its group", async () => {
    await host.run("install", "-d", "-g", "2000", "-m", "2770", path("share/backups"));
    await edit("deploy/compose.yaml", "# - /mnt/share:", `- ${path("share")}:`);
    await edit("deploy/compose.yaml", "# group_add", "group_add");
    await appendFile(path("deploy/config/archive.yaml"), "backup: { destination: { folder: /mnt/share/backups } }\n");
    await compose("down");
    await compose("up", "--detach", "--pull=never");
    await loginLink(ARCHIVE);
    await command(ARCHIVE, "folder", "init", "--for", "backups");
    await command(ARCHIVE, "backup");
    expect(await host.run("find", path("share/backups/files"), "-type", "f", "-printf", "%U:%G %m")).toBe(
      "65532:2000 660",
    );
  });
});
