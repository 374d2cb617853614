/** The servers that replay a crawl: a node as it is deployed for each replay mode, and pywb with its defaults. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Frame } from "playwright-core";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { output } from "../../../tools/scripts/command.mjs";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import type { Job, Mode } from "./job.ts";

export interface ReplayServer extends AsyncDisposable {
  /** Of the addresses that readers cite. */
  readonly origin: string;
  /** For the gateway. */
  readonly ports: ReadonlyMap<string, number>;
  /** Recognises the frame with the archived page, so that a fallback to another mode is not measured as this one. */
  readonly isPage: (frame: Frame) => boolean;
  readonly add: (collection: string, warcFiles: readonly string[]) => Promise<void>;
}

const ARCHIVE_HOST = "archive.library.example";
const ARCHIVE = `https://${ARCHIVE_HOST}`;
const SITES_DOMAIN = "library-sites.example";
const REPLAY_HOST = "replay.library.example";
const START_MS = 120_000;

const hostOf = (frame: Frame): string => URL.parse(frame.url())?.hostname ?? "";
const isFramed = (frame: Frame): boolean => frame.parentFrame() !== null && hostOf(frame) === ARCHIVE_HOST;

interface Deployment extends Pick<ReplayServer, "isPage"> {
  /** Besides the archive's own. */
  readonly hosts: readonly string[];
  readonly archivedSites?: NodeConfig["archivedSites"];
  readonly args?: readonly string[];
}

const DEPLOYMENTS: Readonly<Record<Exclude<Mode, "pywb">, Deployment>> = {
  "site-hosts": {
    hosts: [`*.${SITES_DOMAIN}`],
    archivedSites: { url: `https://*.${SITES_DOMAIN}`, archive: ARCHIVE },
    isPage: (frame) => hostOf(frame).endsWith(`.${SITES_DOMAIN}`),
  },
  "one-host": {
    hosts: [REPLAY_HOST],
    args: ["--public-url", ARCHIVE, "--replay-host", `https://${REPLAY_HOST}`],
    isPage: (frame) => hostOf(frame) === REPLAY_HOST,
  },
  rewriting: { hosts: [], isPage: isFramed },
};

export function startReplayServer(mode: Mode, job: Job): Promise<ReplayServer> {
  return mode === "pywb" ? startPywb(job.pywbBin) : startNode(DEPLOYMENTS[mode], job);
}

async function startNode({ hosts, archivedSites, args = [], isPage }: Deployment, job: Job): Promise<ReplayServer> {
  await using open = new AsyncDisposableStack();
  const { path: dataDir } = open.use(await tempDir("fidelity"));
  const collections: NodeConfig["collections"] = job.sites.map(({ name }) => ({
    name,
    access: "Public",
    embargoSeconds: 0,
    exclude: [],
  }));
  const { configFile } = open.use(await configuredNode({ dataDir, collections, archivedSites }));
  const node = open.use(await startArchiveNode({ dataDir, web: true, args: ["--config", configFile, ...args] }));
  const archive = open.use(new NodeArchive(node));
  const port = Number(new URL(node.webUrl ?? "").port);
  const started = open.move();
  return {
    origin: ARCHIVE,
    ports: new Map([ARCHIVE_HOST, ...hosts].map((host) => [host, port])),
    isPage,
    add: async (collection, warcFiles) => {
      for (const file of warcFiles) {
        const { status, text } = await archive.upload(await readFile(file), collection);
        if (status !== 201) throw new Error(`the upload of ${file} got ${status}: ${text}`);
      }
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

async function startPywb(bin: string): Promise<ReplayServer> {
  await using open = new AsyncDisposableStack();
  const { path: cwd } = open.use(await tempDir("fidelity-pywb"));
  const port = await freePort();
  const child = spawn(join(bin, "pywb"), ["--bind", "127.0.0.1", "--port", String(port)], { cwd, stdio: "ignore" });
  const ended = once(child, "exit");
  open.defer(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  await waitUntil("pywb to start", () => fetch(`http://127.0.0.1:${port}/`), { deadlineMs: START_MS });
  const started = open.move();
  return {
    origin: ARCHIVE,
    ports: new Map([[ARCHIVE_HOST, port]]),
    isPage: isFramed,
    add: async (collection, warcFiles) => {
      await output(join(bin, "wb-manager"), ["init", collection], { cwd });
      await output(join(bin, "wb-manager"), ["add", collection, ...warcFiles], { cwd });
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
