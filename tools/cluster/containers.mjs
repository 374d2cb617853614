/**
 * The container engine for clusters: Docker where it can pull kind's published node image, else podman with a
 * separate store in the cache and a node image built here. No dependencies.
 */
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { output } from "../scripts/command.mjs";
import { locked } from "../scripts/lock.mjs";
import { step } from "../scripts/steps.mjs";
import { BIN, CACHE } from "./cache-folder.mjs";
import { keyOf } from "./once.mjs";

/** Packages for podman. iptables: netavark calls it, and fails with "No such file or directory" without it. */
export const PODMAN_PACKAGES = ["podman", "netavark", "aardvark-dns", "runc", "containerd", "iptables", "mmdebstrap"];

/**
 * @typedef {object} Containers
 * @property {"docker" | "podman"} program
 * @property {boolean} offline the node image is built here
 * @property {Record<string, string>} env for the program itself, kind, kubectl and helm
 * @property {string} [dockerProblem] why Docker was not chosen
 */

/** Podman's runtime state, which is lost at a reboot. */
export const RUN_FOLDER = `/run/archive-operator/${keyOf([], CACHE)}`;

const BUILD_STORE_SETTINGS = join(CACHE, "build-storage.conf");

/** Long enough for Docker on a busy machine. */
const ASK_SECONDS = 10;
/** For one image of 10 KB; a registry that does not respond in this time would take hours for the node image. */
const PULL_SECONDS = 20;

/**
 * Kills the client at the timeout, so that a hung daemon does not block us.
 *
 * @returns {Promise<{printed?: string, error?: NodeJS.ErrnoException | null, complaint: string}>} `printed` only after a success
 */
function docker(seconds, ...args) {
  return new Promise((resolve) => {
    execFile("docker", args, { timeout: seconds * 1_000, killSignal: "SIGKILL" }, (error, stdout, stderr) =>
      resolve({ printed: error ? undefined : stdout.trim(), error, complaint: stderr }),
    );
  });
}

/** Why Docker is not used; undefined when it is. */
async function dockerProblem() {
  // podman's Docker emulation has no such field; for kind it is not Docker.
  const { printed, error, complaint } = await docker(ASK_SECONDS, "info", "--format", "{{.ServerVersion}}");
  if (error?.code === "ENOENT") return "Docker is not installed";
  if (!printed)
    return /permission denied/i.test(complaint) ? "Docker denies this user access" : "Docker does not respond";
  if ((await docker(ASK_SECONDS, "images", "--quiet", "kindest/node")).printed) return undefined;
  const pull = await docker(PULL_SECONDS, "pull", "--quiet", "docker.io/library/hello-world");
  return pull.error ? "Docker cannot pull images here" : undefined;
}

/** @returns {Promise<Containers>} */
async function containersOf(program) {
  if (program === "podman") {
    // For other users and systems, host.mjs explains why no cluster can run.
    if (process.platform === "linux" && process.getuid() === 0) await writePodmanSettings();
    return { program, offline: true, env: podmanEnv() };
  }
  const env = { KIND_EXPERIMENTAL_PROVIDER: "docker", PATH: `${BIN}:${process.env.PATH}` };
  return { program: "docker", offline: false, env };
}

let chosen;

/**
 * @param {string | undefined} recorded "docker" or "podman": what an existing cluster runs in. Without it this process checks
 *   once which of them can be used; the result is not stored, because network access can change.
 * @returns {Promise<Containers>}
 */
export async function chooseContainers(recorded) {
  if (recorded) return await containersOf(recorded);
  if (chosen === undefined) {
    await step("containers", async () => {
      const problem = await dockerProblem();
      chosen = { ...(await containersOf(problem === undefined ? "docker" : "podman")), dockerProblem: problem };
      return problem === undefined ? "Docker, with kind's published node image" : `podman: ${problem}`;
    });
  }
  return chosen;
}

/**
 * Runs commands that build or remove images. Many podman commands read all images of a store, and fail with "image not known" if
 * one is removed meanwhile. So builds take turns in a store of their own, and no image is ever removed from that of the clusters.
 * Docker's daemon coordinates its clients itself.
 *
 * @template T
 * @param {Containers} containers
 * @param {(store: Containers) => Promise<T>} work must not call this function again
 * @returns {Promise<T>}
 */
export async function inBuildStore(containers, work) {
  if (containers.program === "docker") return await work(containers);
  const env = { ...containers.env, CONTAINERS_STORAGE_CONF: BUILD_STORE_SETTINGS };
  return await locked("image builds", () => work({ ...containers, env }));
}

/** @type {(folder: string, runFolder: string) => string} */
export const storeSettings = (folder, runFolder) => `[storage]
driver = "overlay"
graphroot = "${folder}"
runroot = "${runFolder}"
`;

/**
 * Atomic, because a podman that starts meanwhile would read empty settings, and not find its store.
 *
 * @param {string} path
 * @param {string} text
 */
function replaceFile(path, text) {
  writeFileSync(`${path}.${process.pid}`, text);
  renameSync(`${path}.${process.pid}`, path);
}

const podmanEnv = () => ({
  CONTAINERS_CONF: join(CACHE, "containers.conf"),
  CONTAINERS_STORAGE_CONF: join(CACHE, "storage.conf"),
  KIND_EXPERIMENTAL_PROVIDER: "podman",
  PATH: `${BIN}:${process.env.PATH}`,
});

/** Settings of our separate stores, so that the user's podman is not affected. */
async function writePodmanSettings() {
  mkdirSync(CACHE, { recursive: true });
  // kind mounts it into the node; a virtual machine with everything built into the kernel has none.
  mkdirSync("/lib/modules", { recursive: true });
  const openFiles = await output("bash", ["-c", "ulimit -Hn"]);
  const mayStart = await output("bash", ["-c", "ulimit -Hu"]);
  const exist = readFileSync("/proc/sys/kernel/pid_max", "utf8").trim();
  const processes = mayStart === "unlimited" ? exist : Math.min(Number(mayStart), Number(exist));
  // cgroupfs and file: the host may run no systemd and no journal. runc: containerd in the node needs it anyway.
  // ulimits: podman asks for more open files than the hard limit, and for as many processes as pid_max, which can be more than
  // we may start; without CAP_SYS_RESOURCE it then cannot start a container. These are our own limits.
  const containers = `[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[network]
network_backend = "netavark"
network_config_dir = "${join(CACHE, "networks")}"
[containers]
default_ulimits = ["nofile=${openFiles}:${openFiles}", "nproc=${processes}:${processes}"]
`;
  replaceFile(join(CACHE, "containers.conf"), containers);
  replaceFile(join(CACHE, "storage.conf"), storeSettings(join(CACHE, "storage"), RUN_FOLDER));
  replaceFile(BUILD_STORE_SETTINGS, storeSettings(join(CACHE, "build-storage"), `${RUN_FOLDER}-build`));
  const lines = Object.entries(podmanEnv()).map(([name, value]) =>
    name === "PATH" ? `export PATH="${BIN}:$PATH"` : `export ${name}="${value}"`,
  );
  replaceFile(join(CACHE, "env"), `${lines.join("\n")}\n`);
}
