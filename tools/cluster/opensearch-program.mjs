/**
 * Installs OpenSearch for the tests from Maven Central into the cache: the minimal distribution, and the one module that the node needs.
 * No dependencies. As a program, it installs all versions.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { logged, succeeds } from "../scripts/command.mjs";
import { CACHE } from "./cache-folder.mjs";
import { once } from "./once.mjs";

/** Tested versions, each with the oldest Java that runs it and the main class of its module `mapper-extras`. */
const OPENSEARCH_VERSIONS = {
  2: { version: "2.19.6", java: 17, extras: "MapperExtrasPlugin" },
  3: { version: "3.3.2", java: 21, extras: "MapperExtrasModulePlugin" },
};

const COPY = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy";
const JVMS = "/usr/lib/jvm";

/** The oldest installed Java of at least this version. */
function javaHome(least) {
  const installed = existsSync(JVMS) ? readdirSync(JVMS).map((name) => join(JVMS, name)) : [];
  const homes = [...(process.env.JAVA_HOME ? [process.env.JAVA_HOME] : []), ...installed];
  return homes
    .filter((home) => existsSync(join(home, "release")) && existsSync(join(home, "bin", "java")))
    .map((home) => ({
      home,
      java: Number(/JAVA_VERSION="(\d+)/.exec(readFileSync(join(home, "release"), "utf8"))?.[1]),
    }))
    .filter(({ java }) => java >= least)
    .sort((a, b) => a.java - b.java)[0]?.home;
}

/**
 * @param {2 | 3} major
 * @returns {Promise<{home: string, javaHome: string} | undefined>} `undefined` on machines without Maven or a suitable Java
 */
export async function openSearchProgram(major) {
  const { version, java } = OPENSEARCH_VERSIONS[major];
  const name = `opensearch-${version}`;
  const home = join(CACHE, name);
  const present = () => existsSync(join(home, "bin", "opensearch"));
  const jdk = javaHome(java);
  if (jdk === undefined || !(present() || (await succeeds("mvn", ["--version"])))) return undefined;
  await once(name, version, () => install(name, OPENSEARCH_VERSIONS[major]), { present });
  return { home, javaHome: jdk };
}

async function install(name, { version, extras }) {
  const home = join(CACHE, name);
  const downloads = join(CACHE, `${name}.downloads`);
  for (const folder of [home, downloads]) rmSync(folder, { recursive: true, force: true });
  mkdirSync(downloads, { recursive: true });
  const download = (artifact, folder) =>
    logged(name, "mvn", ["-B", COPY, `-Dartifact=${artifact}`, `-DoutputDirectory=${folder}`], { cwd: downloads });
  await download(`org.opensearch.distribution.integ-test-zip:opensearch:${version}:zip`, downloads);
  await logged(name, "unzip", ["-q", `${name}.zip`], { cwd: downloads });
  // Every regular distribution has this module. It provides the field type `rank_features`.
  const module = join(downloads, name, "modules", "mapper-extras");
  await download(`org.opensearch.plugin:mapper-extras-client:${version}`, module);
  const descriptor = {
    name: "mapper-extras",
    description: "Additional field types",
    classname: `org.opensearch.index.mapper.${extras}`,
    version,
    "opensearch.version": version,
    "java.version": "11",
  };
  const lines = Object.entries(descriptor).map(([key, value]) => `${key}=${value}\n`);
  writeFileSync(join(module, "plugin-descriptor.properties"), lines.join(""));
  renameSync(join(downloads, name), home);
  rmSync(downloads, { recursive: true });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const major of Object.keys(OPENSEARCH_VERSIONS)) await openSearchProgram(Number(major));
}
