/** Decides whether this machine can run clusters. Pure. Each problem is one line with its remedy. */

const GIB = 2 ** 30;
/** Cold: 4 GiB of our own, 1 per cluster, and what tests write. */
const NEEDED_GIB = 8;
/** With 4 GiB of Go caches. */
const NEEDED_TO_COMPILE_GIB = 12;
/** With everything built, a cluster and the tests' data remain. */
const NEEDED_WARM_GIB = 4;
const GO_MINIMUM = [1, 27];
/** The first whose node image has Kubernetes 1.32, the chart's `kubeVersion`. */
const KIND_MINIMUM = [0, 26];

/** @type {(version: string, minimum: number[]) => boolean} */
function isOlder(version, minimum) {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major < minimum[0] || (major === minimum[0] && minor < minimum[1]);
}

/**
 * @typedef {object} HostFacts
 * @property {boolean} isWarm the cluster's programs are there already
 * @property {boolean} mustCompile if they are not: they cannot be installed, so Go is needed
 * @property {string[]} [tools] the missing programs, if only clients are needed, which users can install themselves
 * @property {string | undefined} goVersion what `go env GOVERSION` prints; undefined without Go
 * @property {number} freeBytes
 * @property {string} cache folder that `freeBytes` refers to
 */

/**
 * @param {HostFacts} facts
 * @returns {string | undefined} the first problem
 */
export function hostProblem(facts) {
  return goProblem(facts) ?? diskProblem(facts);
}

/**
 * Without Docker, podman runs a node image that is made of Debian packages.
 *
 * @param {{platform: string, userId: number | undefined, hasApt: boolean, dockerProblem?: string}} facts
 *   `dockerProblem`: absent if a cluster exists in podman already
 * @returns {string | undefined}
 */
export function podmanProblem({ platform, userId, hasApt, dockerProblem = "The existing cluster runs in podman" }) {
  const needsDocker = `${dockerProblem}. The cluster needs a Docker that this user may use and that can pull images (https://docs.docker.com/get-docker/).`;
  if (platform !== "linux" || !hasApt) return needsDocker;
  return userId === 0 ? undefined : `${needsDocker} As root, this command installs and uses podman instead.`;
}

/**
 * @param {string} printed by `kind version`; empty if that failed
 * @returns {string | undefined}
 */
export function kindProblem(printed) {
  const version = /^(?:kind )?v(\d+\.\d+\S*)/.exec(printed)?.[1];
  const hint = `Install kind ${KIND_MINIMUM.join(".")} or newer (https://kind.sigs.k8s.io/)`;
  if (version === undefined) return `"kind version" does not print a version. ${hint}.`;
  if (!isOlder(version, KIND_MINIMUM)) return undefined;
  return `kind is ${version}, and its Kubernetes is too old for the operator. ${hint}. If the demo has a cluster already, remove it: npm run demo -- --down`;
}

/** @param {HostFacts} facts */
function goProblem({ isWarm, mustCompile, goVersion, tools }) {
  if (isWarm || !mustCompile) return undefined;
  const start = tools === undefined ? "Put" : `Install ${tools.join(", ")}. Or put`;
  const hint = `${start} micromamba on PATH, which installs them in seconds, or Go ${GO_MINIMUM.join(".")} or newer (https://go.dev/dl/).`;
  if (goVersion === undefined) return `Nothing here can provide the cluster's programs. ${hint}`;
  const isOld = isOlder(goVersion.replace(/^go/, ""), GO_MINIMUM);
  return isOld ? `Go is ${goVersion}, too old to compile the cluster's programs. ${hint}` : undefined;
}

/** @param {HostFacts} facts */
function diskProblem({ isWarm, mustCompile, freeBytes, cache }) {
  const neededCold = mustCompile ? NEEDED_TO_COMPILE_GIB : NEEDED_GIB;
  const needed = isWarm ? NEEDED_WARM_GIB : neededCold;
  if (freeBytes >= needed * GIB) return undefined;
  const have = (freeBytes / GIB).toFixed(1);
  return `Only ${have} GiB are free at ${cache}, ${needed} are needed. Free some, or set ARCHIVE_CACHE to a folder on a larger disk.`;
}
