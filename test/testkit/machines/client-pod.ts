/** Runs `client-program.ts` on the control plane's machine, which no fault stops. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { applyObjects } from "../cluster/peering-in-cluster.ts";
import { waitUntil } from "../wait-until.ts";
import { type ClientLog, hasSucceeded, type LoggedRequest, requestsIn } from "./client-log.ts";
import type { ClientArchive } from "./client-program.ts";
import { type MachineArchives, NAMESPACE, PATIENCE } from "./machine-archives.ts";

export interface ClientPod extends AsyncDisposable {
  readonly address: string;
  log(): Promise<ClientLog>;
  /** Waits until each of these archives has had a matching request that was sent after this call. */
  untilNext(what: string, names: readonly string[], matches: (request: LoggedRequest) => boolean): Promise<void>;
  /** Waits until the Services of these archives have served each kind of request again. */
  untilServed(names: readonly string[]): Promise<void>;
  beginInventories(): Promise<unknown>;
}

export async function startClient(archives: MachineArchives): Promise<ClientPod> {
  await createPod(archives);
  await archives.kubectl("wait", "pod/client", "--for=condition=Ready", "--timeout=5m");
  const log = async (...options: string[]): Promise<ClientLog> =>
    (await archives.kubectl("logs", "client", ...options))
      .split("\n")
      .filter((line) => line.startsWith("{") && line.endsWith("}"))
      .map((line) => JSON.parse(line) as ClientLog[number]);
  const untilAll = async (what: string, names: readonly string[], tests: ((one: LoggedRequest) => boolean)[]) => {
    const sinceMs = Date.now();
    const haveAll = async () => {
      const recent = requestsIn(await log("--tail=500")).filter(({ sentMs }) => sentMs >= sinceMs);
      return names.every((name) => tests.every((test) => recent.some((one) => one.archive === name && test(one))));
    };
    await waitUntil(`${what} of ${names.join(", ")}`, haveAll, PATIENCE);
  };
  const served = ["read", "upload", "takedown"].map(
    (kind) => (one: LoggedRequest) => one.kind === kind && one.pod === undefined && hasSucceeded(one),
  );
  return {
    address: await archives.field("pod/client", "{.status.podIP}"),
    log,
    untilNext: (what, names, matches) => untilAll(what, names, [matches]),
    untilServed: (names) => untilAll("a read, an upload and a takedown", names, served),
    beginInventories: () => archives.kubectl("exec", "client", "--", "node", "-e", "process.kill(1, 'SIGUSR2')"),
    [Symbol.asyncDispose]: async () => void (await archives.kubectl("delete", "pod/client")),
  };
}

async function createPod(archives: MachineArchives): Promise<void> {
  const { cluster } = archives;
  const domain = `${NAMESPACE}.svc.cluster.local`;
  const describe = async (name: string): Promise<ClientArchive> => ({
    name,
    token: atob(await archives.field(`secret/${name}-access`, "{.data.token}")),
    writeHost: `${name}.${domain}`,
    readHost: `${name}-read.${domain}`,
    pods: archives.podsOf(name).map((pod) => ({ pod, host: `${pod}.${name}-headless.${domain}` })),
    stock: archives.stockOf(name),
  });
  const container = {
    name: "client",
    image: `${cluster.images.node.repository}:${cluster.images.node.tag}`,
    imagePullPolicy: "Never",
    command: ["node", "/client/main.mts"],
    env: [{ name: "ARCHIVES", value: JSON.stringify(await Promise.all(archives.names.map(describe))) }],
    resources: { requests: { cpu: "200m" } },
    volumeMounts: [{ name: "program", mountPath: "/client" }],
  };
  const spec = {
    nodeName: cluster.controlPlane,
    tolerations: [{ operator: "Exists" }],
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 0,
    containers: [container],
    volumes: [{ name: "program", configMap: { name: "client" } }],
  };
  const metadata = { namespace: NAMESPACE, name: "client" };
  const data = { "main.mts": await readFile(join(import.meta.dirname, "client-program.ts"), "utf8") };
  await applyObjects(
    cluster,
    { apiVersion: "v1", kind: "ConfigMap", metadata, data },
    { apiVersion: "v1", kind: "Pod", metadata, spec },
  );
}
