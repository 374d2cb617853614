/**
 * A release as its maintainers make it and as users install it: pushed to a registry, and from there into a cluster, with Helm and
 * with kubectl alone. It takes a quarter of an hour.
 *
 * @module-tag full
 */
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { publish } from "../../build/release/publish.ts";
import type { Release } from "../../build/release/release-of.ts";
import type { Signer } from "../../build/release/signer.ts";
import { installTools, tool } from "../../build/release/tools.ts";
import { clusterDown, clusterUp, inMachineNetwork } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { copiedRepository } from "../testkit/copied-repository.ts";
import { freePort } from "../testkit/free-port.ts";
import { startRegistry } from "../testkit/servers/image-registry.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { containerHost, WAIT } from "./container-host.ts";

const TEST_MS = 60 * 60_000;
const CLUSTER = "archive-other";
const VERSION = "0.2.1";
const LONG = { maxBuffer: 64 * 1024 ** 2 };
const run = promisify(execFile);

const ARCHIVE = `
apiVersion: archivestream.io/v1alpha1
kind: ArchiveNode
metadata: { name: first, namespace: default }
spec: { storage: { size: 1Gi } }
`;

test(
  "a release is pushed, signed and reproducible, and installs into a cluster",
  async () => {
    await installTools();
    await using folder = await tempDir("registry");
    const port = await freePort();
    await using _registry = await startRegistry(folder.path, port);
    const registry = `localhost:${port}/archives`;
    const unlocked = { COSIGN_PASSWORD: "" };
    await using repository = await copiedRepository();
    const release = () =>
      run("npm", ["run", "release", "--", "--registry", registry, "--key", join(folder.path, "cosign.key")], {
        ...LONG,
        cwd: repository.path,
        env: { ...process.env, ...unlocked },
      });
    await release();
    // Different contents under the same version would be refused.
    await release();

    const image = `${registry}/archive-node:${VERSION}`;
    const known = ["--key", join(folder.path, "cosign.pub"), "--insecure-ignore-tlog=true", "--allow-http-registry"];
    await output(tool("cosign"), ["verify", ...known, image]);
    const arm = await output(tool("oras"), ["resolve", "--plain-http", "--platform", "linux/arm64", image]);
    const contents = ["verify-attestation", ...known, "--type", "spdxjson", image.replace(/:[^:]+$/, `@${arm}`)];
    // One line per signature.
    const [signed = ""] = (await output(tool("cosign"), contents)).split("\n");
    const { payload } = JSON.parse(signed) as { readonly payload: string };
    expect(Buffer.from(payload, "base64").toString()).toContain("pkg:npm/undici@");

    const cluster = await clusterUp(CLUSTER);
    const { env } = cluster;
    try {
      // The cluster's machine pulls from its own `localhost`.
      await using _inside = await startRegistry(folder.path, port, await inMachineNetwork(CLUSTER));
      const helm = (...args: readonly string[]) => output("helm", [...args], { env });
      const kubectl = (args: readonly string[], input?: string) => output("kubectl", [...args], { env, input });
      const ready = ["wait", "archivenode/first", "--for=condition=Ready", "--timeout=300s"];

      const chart = [`oci://${registry}/charts/archive-operator`, "--version", VERSION, "--plain-http"];
      const namespace = ["--namespace", "archive-system", "--create-namespace"];
      // The value is missing, as it is after `helm upgrade --reuse-values` from a chart without browser pods.
      const reused = ["--set", "browserImage=null"];
      await helm("install", "archive-operator", ...chart, ...namespace, ...reused, "--wait", "--timeout", "5m");
      const browserImage = 'jsonpath={..env[?(@.name=="BROWSER_IMAGE")].value}';
      expect(await kubectl(["get", "deployment/archive-operator", "-n", "archive-system", "-o", browserImage])).toBe(
        `${registry}/archive-browser:${VERSION}`,
      );
      await kubectl(["apply", "-f", "-"], ARCHIVE);
      await kubectl(ready);
      const pod = ["get", "pod", "first-0", "-o", "jsonpath={.spec.containers[0].image}"];
      expect(await kubectl(pod)).toBe(image);
      await kubectl(["delete", "archivenode", "first", "--timeout=120s"]);
      await helm("uninstall", "archive-operator", "--namespace", "archive-system", "--wait");
      await kubectl(["delete", "crd", "-l", "app.kubernetes.io/part-of=archivestream", "--timeout=120s"]);

      const manifests = await readFile(join(repository.path, "release/install.yaml"), "utf8");
      expect(manifests).not.toContain("helm.sh/hook");
      expect(await readFile(join(repository.path, "release/kustomize-schema.yaml"), "utf8")).toContain("ArchiveNode");
      await kubectl(["apply", "--server-side", "-f", "-"], manifests);
      await kubectl([
        "wait",
        "deployment/archive-operator",
        "-n",
        "archive-system",
        "--for=condition=Available",
        "--timeout=300s",
      ]);
      await kubectl(["apply", "-f", "-"], ARCHIVE);
      await kubectl(ready);
      const plugin = join(repository.path, "release/kubectl-archive");
      expect(await output(plugin, ["status", "-n", "default"], { env })).toMatch(/^archivenode\/first +True$/);
    } finally {
      await clusterDown(CLUSTER);
    }
  },
  TEST_MS,
);

test("a release can skip the browser; its node image has labels and licences, and runs", {
  timeout: TEST_MS,
}, async () => {
  await using host = await containerHost();
  const port = await freePort();
  await using folder = await tempDir("registry");
  await using _registry = await startRegistry(folder.path, port);
  await using repository = await copiedRepository();
  const registry = `localhost:${port}/archives`;
  const options = ["--registry", registry, "--key", join(folder.path, "cosign.key"), "--skip-browser"];
  await output("npm", ["run", "release", "--", ...options], { cwd: repository.path, env: { COSIGN_PASSWORD: "" } });
  const pushed = await output(tool("oras"), ["repo", "ls", "--plain-http", registry]);
  expect(pushed.split("\n")).toEqual(["archive-node", "archive-operator", "charts/archive-operator", "release"]);

  const layout = `${join(folder.path, "layout")}:node`;
  await output(tool("oras"), [
    "cp",
    "--from-plain-http",
    "--to-oci-layout",
    `${registry}/archive-node:${VERSION}`,
    layout,
  ]);
  await host.run("env", "-C", folder.path, "podman", "run", "-d", "--name=node", "--network=host", "oci:layout:node");
  await waitUntil("the archive", () => host.curl("http://127.0.0.1:8080/readyz"), WAIT);
  expect(await host.podman("exec", "node", "archive-node", "help")).toContain("serve");
  expect(
    JSON.parse(await host.podman("container", "inspect", "--format", "{{json .Config.Labels}}", "node")),
  ).toMatchObject({
    "org.opencontainers.image.version": VERSION,
    "org.opencontainers.image.revision": await output("git", ["rev-parse", "HEAD"], { cwd: repository.path }),
  });
  for (const path of ["doc/libc6/copyright", "doc/libstdc++6/copyright", "common-licenses/LGPL-2.1"]) {
    const text = await host.podman("exec", "node", "node", "-p", `fs.readFileSync("/usr/share/${path}", "utf8")`);
    expect(text).toContain("Free Software Foundation");
  }
});

test("a version is not replaced, also while the registry cannot say what it holds", async () => {
  await installTools();
  await using folder = await tempDir("registry");
  const port = await freePort();
  const push = async (content: string) => {
    await writeFile(join(folder.path, "file"), content);
    const layout = `${join(folder.path, content)}:1`;
    await output(tool("oras"), ["push", "--oci-layout", layout, "file"], { cwd: folder.path });
    const signer = { sign: async () => {} } as unknown as Signer;
    await publish({ isLocal: true } as Release, layout, `localhost:${port}/archives/file:1`, signer);
  };
  {
    await using _registry = await startRegistry(folder.path, port);
    await push("first");
    await expect(push("second")).rejects.toThrow("A release is never replaced");
  }
  await using _failing = createServer((_request, response) => response.writeHead(500).end()).listen(port, "127.0.0.1");
  await expect(push("third")).rejects.toThrow(/oras resolve .*500/s);
});
