/** The commands of `kubectl archive` that need running pods, with the program as it is released. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { buildProgram } from "../../build/programs.mjs";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { CLUSTER_WAIT, DeliveredArchives, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { pluginFor } from "../testkit/cluster/plugin-in-cluster.ts";
import { tempDir } from "../testkit/temp-dir.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: CLUSTER_WAIT.everyMs };

const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);
const file = sampleFile({ name: "uploaded", pages: 2 });
const archive = pluginFor(cluster);

beforeAll(async () => {
  await buildProgram("kubectl");
  await provideRestrictedNamespace(cluster, NAMESPACE);
  await archives.applyPair();
  const tiny = JSON.stringify({ spec: { limits: { maxItemSize: 10 } } });
  await archives.kubectl("patch", "syncpolicy", "copies", "--type=merge", "-p", tiny);
  await archives.ready("--all", "archivenodes,federationpeers");
});
afterAll(async () => {
  await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"]);
});

test("upload stores a file once, and says why it rejects another", async () => {
  await using folder = await tempDir("upload");
  const path = join(folder.path, "two pages.warc.gz");
  await writeFile(path, file.bytes);
  expect(await archive("upload", "library", path)).toBe(`${path}: stored, 2 captures, in manuals`);
  expect(await archive("upload", "library", path)).toContain("already stored");
  await archives.untilHeld("library-0", file);
  await writeFile(path, "not an archive");
  await expect(archive("upload", "library", path)).rejects.toThrow(/\n.*two pages\.warc\.gz was not stored: .*WARC/);
  await expect(archive("upload", "library", join(folder.path, "absent"))).rejects.toThrow("absent cannot be read");
  await expect(archive("upload", "library", folder.path)).rejects.toThrow("is not a regular file");
});

test("a curator works with a token and the chart's role, without Secrets and pods/exec", async () => {
  await using folder = await tempDir("curator");
  const [tokenFile = "", kubeconfig = "", path = ""] = ["token", "kubeconfig", "minutes.warc.gz"].map((name) =>
    join(folder.path, name),
  );
  const [role] = /[-\w]+-curator$/m.exec(await kubectl(cluster, ["get", "clusterroles", "-o", "name"])) ?? [];
  await archives.kubectl("create", "rolebinding", "curator", `--clusterrole=${role}`, "--user=curator");
  const config = parse(await readFile(cluster.kubeconfig, "utf8")) as { users: { user: object }[] };
  const users = config.users.map((one) => ({ ...one, user: { ...one.user, as: "curator" } }));
  await writeFile(kubeconfig, JSON.stringify({ ...config, users }));
  await writeFile(tokenFile, await archive("token", "library", "create", "ada", "--role", "administrator"));
  const minutes = sampleFile({ name: "minutes", pages: 1 });
  await writeFile(path, minutes.bytes);
  const asCurator = (...args: readonly string[]) =>
    archive(...args, "--kubeconfig", kubeconfig, "--token-file", tokenFile);

  await expect.poll(() => asCurator("collection", "library", "list"), POLL).toContain("manuals");
  expect(await asCurator("upload", "library", path)).toBe(`${path}: stored, 1 captures, in manuals`);
  expect(await asCurator("cite", "library", minutes.urls[0] ?? "")).toContain(`http://library.${NAMESPACE}.svc:8080/`);
  await asCurator("withdraw", "library", minutes.sha256, "--erase", "--collection", "manuals");
  expect(await asCurator("audit", "library")).toMatch(/ada.* withdraw /);
  await expect(asCurator("verify", "library")).rejects.toThrow("you lack the permission pods/exec");
  await expect(archive("peer", "library", "list", "--kubeconfig", kubeconfig)).rejects.toThrow("set ARCHIVE_TOKEN");
  expect(await archive("verify", "library")).toContain("files checked");
});

test("logs shows the lines of an archive's pods only", async () => {
  const logs = await archive("logs", "library");
  expect(logs).toMatch(/^\[pod\/library-0\/.*node ready/m);
  expect(logs).not.toContain("[pod/annex-0/");
});

test("why names the reason for a file that is not copied, from its hash and from its policy", async () => {
  const reason = "exceeds the size limit of the policy";
  await expect
    .poll(() => archive("why", file.sha256), POLL)
    .toMatch(new RegExp(`^archivenode/annex\\n.*policy copies.*${reason}`));
  await expect
    .poll(() => archive("why", "syncpolicy/copies"), POLL)
    .toMatch(new RegExp(`archivenode/annex\\n.*${reason}`));
});
