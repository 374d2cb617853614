/** Flux's real controllers for Git and Kustomize, as processes of this machine, and a Git server for them on loopback. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { compiledProgram, sourcesOf } from "../../../tools/cluster/go-programs.mjs";
import { startServer } from "../api-server/server-process.ts";
import { freePort } from "../free-port.ts";
import { type E2eCluster, kubectl } from "./e2e-cluster.ts";

const NAMESPACE = "flux-system";

/** Serves a bare repository for fetching, in Git's smart protocol. */
export async function serveRepository(path: string) {
  const server = createServer((request, response) => {
    const isListing = request.method === "GET";
    response.setHeader("content-type", `application/x-git-upload-pack-${isListing ? "advertisement" : "result"}`);
    if (isListing) response.write("001e# service=git-upload-pack\n0000");
    const git = spawn("git", ["upload-pack", "--stateless-rpc", ...(isListing ? ["--advertise-refs"] : []), path]);
    request.pipe(git.stdin).on("error", () => response.destroy());
    git.stdout.pipe(response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/fleet.git`;
  return { url, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

/** Leaves the cluster as `flux bootstrap` does, with its interval. @param folder - for the logs and the sources */
export async function startFlux(cluster: E2eCluster, url: string, folder: string): Promise<AsyncDisposable> {
  await using starting = new AsyncDisposableStack();
  const storage = `127.0.0.1:${await freePort()}`;
  const flags = {
    "source-controller": [`--storage-path=${folder}`, `--storage-addr=${storage}`, `--storage-adv-addr=${storage}`],
    "kustomize-controller": [],
  };
  const names = ["source-controller", "kustomize-controller"] as const;
  await kubectl(cluster, ["create", "namespace", NAMESPACE]);
  for (const name of names)
    await kubectl(cluster, ["apply", "--server-side", "-f", join(await sourcesOf(name), "config/crd/bases")]);
  await kubectl(cluster, ["wait", "crd", "--all", "--for=condition=Established"]);
  for (const name of names) {
    const env = [`KUBECONFIG=${cluster.kubeconfig}`, `RUNTIME_NAMESPACE=${NAMESPACE}`];
    const args = [...env, await compiledProgram(name), "--metrics-addr=0", "--health-addr=0", ...flags[name]];
    const server = await startServer({ name, program: "env", args, logPath: join(folder, `${name}.log`) });
    starting.defer(() => server.stop(0));
  }
  const repository = {
    apiVersion: "source.toolkit.fluxcd.io/v1",
    kind: "GitRepository",
    metadata: { name: NAMESPACE, namespace: NAMESPACE },
    spec: { url, ref: { branch: "main" }, interval: "1m" },
  };
  await kubectl(cluster, ["apply", "-f", "-"], JSON.stringify(repository));
  return starting.move();
}
