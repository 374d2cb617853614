/**
 * Creates Python environments for the programs that tests use, once per machine, and returns the paths of their
 * interpreters.
 *
 * Each is in the cache folder, named by a digest of its pinned packages, so that a new pin creates a new environment.
 * Run directly, this creates all of them and prints the interpreters' paths: `npm run test:system` does so before it isolates the
 * network.
 */
import { execFile } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { access, mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { locked } from "../../tools/scripts/lock.mjs";
import { needNetwork } from "../testkit/networks/closed-network.ts";

const run = promisify(execFile);

/** The packages of the test environments. All run as separate programs, and none is shipped. */
export const PYTHON_PINS = {
  /** Two readers, and the indexer whose lines ours must equal. */
  readers: ["warcio==1.8.2", "cdxj-indexer==1.5.0", "fastwarc==2.1.0"],
  /** A CDX server. */
  pywb: ["pywb==2.12.0"],
  /** Clients of the Wayback Machine and of Memento, and one of WASAPI services. */
  clients: [
    "waybackpy==3.0.6",
    "wayback==0.5.1",
    "cdx-toolkit==0.9.39",
    "memento-client==0.6.1",
    "py-wasapi-client==1.1.0",
  ],
  /** Checks WACZ files. */
  wacz: ["wacz==0.6.0"],
  /** Runs the queries of the guide to exports. */
  duckdb: ["duckdb==2.0.1"],
  /** Sends requests that it makes from an OpenAPI description. */
  schemathesis: ["schemathesis==4.32.5"],
} as const;

export interface PythonEnv {
  readonly python: string;
  /** Folder of the console scripts, such as `cdxj-indexer`. */
  readonly bin: string;
}

/**
 * @param pins - `name==version` of each package
 * @returns the environment, created on first call (needs PyPI)
 * @throws if Python 3 or PyPI is missing; callers then skip their tests
 */
export async function pythonEnv(pins: readonly string[]): Promise<PythonEnv> {
  const name = createHash("sha256").update(pins.join("\n")).digest("hex").slice(0, 12);
  return madeOnce(name, async (home) => {
    needNetwork(`${pins.join(" ")} of PyPI`, "node test/interop/python-env.ts");
    const { python } = await pipEnv();
    await run("python3", ["-m", "venv", "--without-pip", home]);
    const into = ["--python", join(home, "bin", "python")];
    await run(python, ["-m", "pip", ...into, "install", "--quiet", "--disable-pip-version-check", ...pins]);
  });
}

let pip: Promise<PythonEnv> | undefined;

/** One pip installs into all environments: a separate pip for each takes 4 s of CPU time. */
function pipEnv(): Promise<PythonEnv> {
  pip ??= madeOnce("pip", async (home) => void (await run("python3", ["-m", "venv", home])));
  return pip;
}

async function madeOnce(name: string, make: (home: string) => Promise<void>): Promise<PythonEnv> {
  const home = join(CACHE, "python", name);
  const done: PythonEnv = { python: join(home, "bin", "python"), bin: join(home, "bin") };
  if (await exists(join(home, "ready"))) return done;
  // An environment cannot be moved, so other processes must wait while it is made in its place.
  await locked(`python ${name}`, async () => {
    if (await exists(join(home, "ready"))) return;
    await rm(home, { recursive: true, force: true });
    await mkdir(dirname(home), { recursive: true });
    await make(home);
    await markReady(home);
  });
  return done;
}

/** The marker is written last and atomically, so that an interrupted install is redone. */
async function markReady(home: string): Promise<void> {
  const draft = join(home, `ready.${randomUUID()}`);
  await mkdir(draft);
  await rename(draft, join(home, "ready"));
}

async function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const all = await Promise.all(Object.values(PYTHON_PINS).map(pythonEnv));
  for (const { python } of all) console.log(python);
}
