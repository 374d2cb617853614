/** Heritrix from Maven Central, with the job that it ships as its default. Debian provides Java and Maven. */
import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { installPackages, isOnPath } from "../../tools/cluster/host.mjs";
import { tempDir } from "../testkit/temp-dir.ts";

export const HERITRIX_VERSION = "3.13.0";
const HOME = join(CACHE, `heritrix-bench-${HERITRIX_VERSION}`);
const LIBRARIES = join(HOME, "lib");
const JE = "<groupId>com.sleepycat</groupId><artifactId>je</artifactId>";
/** Heritrix names Berkeley DB JE 7.5.11, which is not in Maven Central. */
const PROJECT = `<project><modelVersion>4.0.0</modelVersion>
  <groupId>bench</groupId><artifactId>heritrix</artifactId><version>1</version>
  <dependencies>
    <dependency>${JE}<version>18.3.12</version></dependency>
    <dependency>
      <groupId>org.archive.heritrix</groupId><artifactId>heritrix-engine</artifactId><version>${HERITRIX_VERSION}</version>
      <exclusions><exclusion>${JE}</exclusion></exclusions>
    </dependency>
  </dependencies>
</project>`;

const PACKAGE_OF_PROGRAM = { java: "default-jre-headless", mvn: "maven", unzip: "unzip" };

const execute = promisify(execFile);

export async function installHeritrix(): Promise<void> {
  await installPackages(
    Object.entries(PACKAGE_OF_PROGRAM).flatMap(([program, name]) => (isOnPath(program) ? [] : name)),
  );
  if (existsSync(LIBRARIES)) return;
  await mkdir(HOME, { recursive: true });
  await writeFile(join(HOME, "pom.xml"), PROJECT);
  const copy = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies";
  await execute("mvn", ["-B", "-q", copy, "-DoutputDirectory=downloads"], { cwd: HOME });
  await rename(join(HOME, "downloads"), LIBRARIES);
}

export interface Heritrix extends AsyncDisposable {
  readonly pid: number;
  /** Rejects with its output when the process ends. */
  readonly ended: Promise<never>;
}

/** @param delayMs - between the end of a request and the next one to its host */
export async function startHeritrix(seeds: readonly string[], delayMs: number): Promise<Heritrix> {
  const folder = await tempDir("bench-heritrix");
  const job = join(folder.path, "jobs", "bench");
  await mkdir(job, { recursive: true });
  await writeFile(join(job, "crawler-beans.cxml"), await jobOf(seeds, delayMs));
  // Its start script sets this size of the heap.
  const java = ["-Xmx256m", `-Dheritrix.home=${folder.path}`, "-cp", join(LIBRARIES, "*")];
  const console = ["-b", "127.0.0.1", "-p", "0", "-a", `bench:${randomUUID()}`];
  const child = spawn("java", [...java, "org.archive.crawler.Heritrix", ...console, "-r", "bench"], {
    cwd: folder.path,
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk: Buffer) => (output += chunk.toString()));
  const closed = once(child, "close");
  const ended = closed.then(() => Promise.reject(new Error(`Heritrix has ended:\n${output}`)));
  ended.catch(() => undefined);
  return {
    pid: child.pid ?? 0,
    ended,
    [Symbol.asyncDispose]: async () => {
      child.kill("SIGKILL");
      await closed;
      await folder.remove();
    },
  };
}

async function jobOf(seeds: readonly string[], delayMs: number): Promise<string> {
  const engine = join(LIBRARIES, `heritrix-engine-${HERITRIX_VERSION}.jar`);
  const { stdout: profile } = await execute("unzip", ["-p", engine, "*/profile-crawler-beans.cxml"]);
  const settings = [
    "metadata.operatorContactUrl=http://127.0.0.1/",
    "crawlController.pauseAtStart=false",
    "disposition.delayFactor=0",
    `disposition.minDelayMs=${delayMs}`,
  ];
  return profile
    .replace(/^metadata\.operatorContactUrl=.*$/m, settings.join("\n"))
    .replace("http://example.example/example", seeds.join("\n"));
}
