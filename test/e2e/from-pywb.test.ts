/**
 * The Kubernetes part of the guide "Coming from pywb", run in one shell from an empty folder, with an installation that pywb's
 * own tools have made. Only the folder in the claim and the local port are replaced.
 */
import { randomBytes } from "node:crypto";
import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import { containersOf } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { PYTHON_PINS, pythonEnv } from "../interop/python-env.ts";
import { CLUSTER_WAIT, DeliveredArchives, kindName, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { pluginFor } from "../testkit/cluster/plugin-in-cluster.ts";
import { freePort } from "../testkit/free-port.ts";
import { gzipEach, httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { backdate, manage, warcOf, writeFiles } from "../testkit/servers/pywb-installation.ts";
import { tempDir } from "../testkit/temp-dir.ts";

const TEST_MS = 15 * 60_000;
const POLL = { timeout: 2 * CLUSTER_WAIT.deadlineMs, interval: CLUSTER_WAIT.everyMs };
const VOLUME = "archive-e2e-pywb";
const ON_MACHINE = `/var/${VOLUME}`;
const DATE = "2020-01-01T00:00:00Z";
const VIDEO_BYTES = 4_000_000;
const DECISIONS = { "": true, "staff/list": false, "staff/contact": true, "court/case": false };

const cluster = e2eCluster();
const kind = kindName(cluster) ?? "";
const archives = new DeliveredArchives(cluster);
const plugin = pluginFor(cluster);

async function containers(...args: readonly string[]): Promise<string> {
  const { program, env } = await containersOf(kind);
  return output(program, [...args], { env });
}
const onMachine = (...args: readonly string[]) => containers("exec", `${kind}-control-plane`, ...args);
const removeVolume = async () => {
  await kubectl(cluster, ["delete", "persistentvolume", VOLUME, "--ignore-not-found"]);
  await onMachine("rm", "-rf", ON_MACHINE);
};

async function provideInstallation(): Promise<void> {
  await using folder = await tempDir("pywb-volume");
  const block = httpResponse({ body: randomBytes(VIDEO_BYTES), headers: { "Content-Type": "video/mp4" } });
  const pages = Object.keys(DECISIONS).map((path) => `http://example.org/${path} ${DATE}`);
  await writeFiles(folder.path, {
    "pages.warc.gz": warcOf("news", pages),
    "video.warc.gz": gzipEach([warcRecord({ uri: "http://example.org/video", date: DATE, block })]),
  });
  const home = join(folder.path, "webarchive");
  await mkdir(home);
  await manage(await pythonEnv(PYTHON_PINS.pywb), home, [
    "init news",
    "add news ../pages.warc.gz ../video.warc.gz",
    "acl add news http://example.org/staff exclude",
    "acl add news -e http://example.org/staff/contact allow",
    "acl add news http://example.org/court block",
  ]);
  await backdate(home);
  await onMachine("mkdir", ON_MACHINE);
  await containers("cp", home, `${kind}-control-plane:${ON_MACHINE}/webarchive`);
  await onMachine("chmod", "-R", "a+rX", ON_MACHINE);
  const [access, size] = [{ accessModes: ["ReadOnlyMany"], storageClassName: "" }, { storage: "1Gi" }];
  const volume = { ...access, capacity: size, hostPath: { path: ON_MACHINE } };
  const claim = { ...access, volumeName: VOLUME, resources: { requests: size } };
  const items = [
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: VOLUME }, spec: volume },
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "pywb", namespace: NAMESPACE }, spec: claim },
  ];
  await kubectl(cluster, ["apply", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
}

/** @returns what the commands print */
async function followGuide(): Promise<string> {
  await using folder = await tempDir("from-pywb");
  const guide = await readFile(new URL("../../docs/curate/from-pywb.md", import.meta.url), "utf8");
  const script = [...guide.slice(guide.indexOf("\n## In Kubernetes")).matchAll(/```sh\n(.*?)```/gs)]
    .map(([, block]) => block)
    .join("")
    .replace("FOLDER=$CLAIM", "FOLDER=$CLAIM/webarchive")
    .replaceAll("8090", String(await freePort()));
  await writeFile(join(folder.path, "guide.sh"), `trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n${script}`);
  const program = join(import.meta.dirname, "../../kubectl/dist/main.js");
  await writeFile(join(folder.path, "kubectl-archive"), `#!/bin/sh\nexec "${process.execPath}" "${program}" "$@"\n`, {
    mode: 0o755,
  });
  const kubeconfig = join(folder.path, "kubeconfig");
  await copyFile(cluster.kubeconfig, kubeconfig);
  const env = { ...cluster.env, KUBECONFIG: kubeconfig, PATH: `${folder.path}:${cluster.env["PATH"]}` };
  await output("kubectl", ["config", "set-context", "--current", "--namespace", NAMESPACE], { env });
  const cwd = join(folder.path, "empty");
  await mkdir(cwd);
  return await output("bash", ["-euxo", "pipefail", "../guide.sh"], { cwd, env });
}

const inPod = (pod: string, program: string) => archives.kubectl("exec", pod, "--", "node", "-e", program);

/** @returns for each page, whether it is shown */
async function decisionsOf(pod: string, collection: string): Promise<unknown> {
  const base = `http://127.0.0.1:8080/${collection}/2020id_/http://example.org/`;
  const each = `async (path) => [path, (await fetch("${base}" + path)).ok]`;
  const all = `Promise.all(${JSON.stringify(Object.keys(DECISIONS))}.map(${each}))`;
  return JSON.parse(await inPod(pod, `${all}.then((all) => console.log(JSON.stringify(Object.fromEntries(all))))`));
}

/** Of the files in the data folder that are large enough to be a copy of the video. */
async function largeFilesIn(pod: string): Promise<number> {
  const files = `fs.readdirSync("/var/lib/archive-node", { recursive: true }).filter((name) => !/-wal$/.test(name))`;
  const size = `fs.statSync("/var/lib/archive-node/" + name, { throwIfNoEntry: false })?.size`;
  return Number(await inPod(pod, `console.log(${files}.filter((name) => ${size} >= ${VIDEO_BYTES}).length)`));
}

describe.runIf(kind !== "")("coming from pywb", { tags: "full" }, () => {
  beforeAll(async () => {
    await Promise.all([buildProgram("kubectl"), provideRestrictedNamespace(cluster, NAMESPACE), removeVolume()]);
    await provideInstallation();
  });
  afterAll(async () => {
    await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"]);
    await removeVolume();
  });

  test(
    "an archive serves the installation from a read-only claim, and a partner mirrors it",
    async () => {
      const listing = () => onMachine("find", ON_MACHINE, "-printf", "%p %s %C@\n");
      const before = await listing();
      expect(await followGuide()).toContain(`[news http://example.org/ ${DATE}]`);
      const kept = "jsonpath={.metadata.labels.archive} {.spec.storage.size} {.spec.allowInBrowser.claimNames[0]}";
      expect(await archives.kubectl("get", "archivenode", "library", "-o", kept)).toBe("library 10Gi pywb");
      expect(await decisionsOf("library-0", "news")).toEqual(DECISIONS);

      await expect.poll(() => plugin("mirror", "partner"), POLL).toMatch(/library-news +Following +yes +2 /);
      await expect.poll(() => plugin("copies", "library", "news"), POLL).toMatch(/^partner .* current +2 /m);
      await expect.poll(() => decisionsOf("partner-0", "library-news"), POLL).toEqual(DECISIONS);
      expect([await largeFilesIn("library-0"), await largeFilesIn("partner-0")]).toEqual([0, 1]);
      expect(await listing()).toBe(before);
    },
    TEST_MS,
  );
});
