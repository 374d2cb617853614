/** A server for containers: podman with a temporary store, in a network namespace that has no route to anywhere else. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { chooseContainers, PODMAN_PACKAGES, storeSettings } from "../../tools/cluster/containers.mjs";
import { installPackages } from "../../tools/cluster/host.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

/** Addresses from which `curl --interface` can connect. */
export const CLIENTS = ["198.18.250.1", "198.18.250.2"] as const;
export const WAIT = { deadlineMs: 120_000, everyMs: 500 };
/** Ends the service if the test process is killed. */
const LIFETIME = "1h";

type Command = (...args: readonly string[]) => Promise<string>;

export interface ContainerHost extends AsyncDisposable {
  /** For the files of a test. */
  readonly folder: string;
  /** Runs a program in the server's network. Docker clients reach its podman. */
  readonly run: Command;
  readonly podman: Command;
  /** Fails for an error status. */
  readonly curl: Command;
  /** `podman build` in the network of this machine, where packages can be downloaded. */
  readonly build: Command;
}

export async function containerHost(): Promise<ContainerHost> {
  await installPackages([...PODMAN_PACKAGES, "iproute2", "curl"]);
  const containers = await chooseContainers("podman");
  await using stack = new AsyncDisposableStack();
  const { path: folder } = stack.use(await tempDir("host"));
  // The temporary folder may be in memory.
  const store = await mkdtemp(join(CACHE, "host-storage-"));
  stack.defer(() => rm(store, { recursive: true, force: true, maxRetries: 5 }));
  const socket = join(folder, "podman.sock");
  const env = {
    ...containers.env,
    CONTAINERS_STORAGE_CONF: join(folder, "storage.conf"),
    DOCKER_HOST: `unix://${socket}`,
    DOCKER_CONFIG: folder,
  };
  await writeFile(join(folder, "config.json"), "{}");
  await writeFile(env.CONTAINERS_STORAGE_CONF, storeSettings(store, join(folder, "run")));

  // Podman's mounts end with the mount namespace.
  const serve = ["timeout", LIFETIME, "podman", "system", "service", "--time=0", env.DOCKER_HOST];
  const service = spawn("unshare", ["--net", "--mount", ...serve], {
    env: { ...process.env, ...env },
    stdio: "ignore",
  });
  const ended = once(service, "exit");
  stack.defer(async () => {
    service.kill();
    await ended;
  });
  await waitUntil(
    "podman's API",
    () => output("curl", ["-fsS", "--unix-socket", socket, "http://localhost/_ping"]),
    WAIT,
  );
  const enter: Command = (...args) => output("nsenter", [`--target=${service.pid}`, "--mount", ...args], { env });
  const run: Command = (...args) => enter("--net", ...args);
  stack.defer(async () => {
    await run("podman", "rm", "--all", "--force", "--time=0");
    // Volumes hold locks, of which a machine has a limited number.
    await run("podman", "volume", "rm", "--all");
  });
  await run("ip", "link", "set", "lo", "up");
  for (const address of CLIENTS) await run("ip", "address", "add", address, "dev", "lo");
  const resources = stack.move();
  return {
    folder,
    run,
    podman: (...args) => run("podman", ...args),
    curl: (...args) => run("curl", "-4fsS", "--noproxy", "*", "--max-time", "60", ...args),
    build: (...args) => enter("podman", "build", "--pull=never", "--network=host", ...args),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
