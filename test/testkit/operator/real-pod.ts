/** Runs a node program in the place of a pod, with the files that the operator has stored. The simulator must hold that pod. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { type NodeConfig, SETTINGS_VARIABLES } from "@archivestream/node/contract";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../nodes/archive-node-process.ts";
import { waitUntil } from "../wait-until.ts";
import type { OperatorEnv } from "./operator-env.ts";

const WAIT = { deadlineMs: 90_000 };

type Stored = KubeObject & { readonly data?: Record<string, string> };

interface RealPod {
  readonly archive: string;
  readonly pod: string;
  /** The loopback address of each pod of the archive. */
  readonly addresses: Readonly<Record<string, string>>;
  /** For the volumes of all pods. */
  readonly folder: string;
  readonly adminPort: number;
  /** Default: the current one. */
  readonly program?: string;
  /** The pod does not mount the settings document. */
  readonly readsEntriesFromFile?: boolean;
}

export async function setPodStatus(
  { admin, namespace, signal }: OperatorEnv,
  { name, address }: { readonly name: string; readonly address: string },
  phase: string,
  ready: "True" | "False",
): Promise<void> {
  const conditions = ["Ready", "ContainersReady"].map((type) => ({ type, status: ready }));
  const status = { phase, conditions, podIP: address, podIPs: [{ ip: address }] };
  const options = { subresource: "status", contentType: "application/merge-patch+json", fieldManager: "test" } as const;
  await admin.patch({ resource: RESOURCES.Pod, key: { namespace, name } }, { status }, options, signal);
}

/** The pod has an address, but is not marked as ready. Its configuration has local paths, and so another digest. */
export async function startRealPod(world: OperatorEnv, wanted: RealPod): Promise<ArchiveNodeProcess> {
  const { archive, pod, addresses, folder, adminPort, program } = wanted;
  const address = addresses[pod] ?? "";
  /** @returns the folder with the present content of a Secret or ConfigMap */
  const mount = async (kind: "Secret" | "ConfigMap", suffix: string): Promise<string> => {
    const read = async () => (await world.get<Stored>(kind, `${archive}-${suffix}`))?.data;
    const path = join(folder, pod, suffix);
    await mkdir(path, { recursive: true });
    for (const [file, value] of Object.entries(await waitUntil(suffix, read, WAIT)))
      await writeFile(join(path, file), Buffer.from(value, kind === "Secret" ? "base64" : "utf8"));
    return path;
  };
  const file = join(await mount("ConfigMap", "config"), "config.json");
  const files = {
    keys: await mount("Secret", "keys"),
    access: await mount("Secret", "access"),
    trust: await mount("Secret", "trust"),
    federation: await mount("ConfigMap", "federation"),
    adminTls: await mount("Secret", "admin-tls"),
  };
  const config = JSON.parse(await readFile(file, "utf8")) as NodeConfig;
  const { port } = new URL(config.primary?.url ?? "");
  const listen = { federation: `${address}:${port}`, admin: `${address}:${adminPort}` };
  const [dataDir, credentials] = [join(folder, pod, "data"), join(folder, pod, "credentials")];
  await mkdir(credentials, { recursive: true });
  await writeFile(file, JSON.stringify({ ...config, dataDir, files, listen }));
  const hosts = Object.entries(addresses).map(([one, at]) => [`${one}.${archive}-headless.${world.namespace}.svc`, at]);
  const settings = {
    [SETTINGS_VARIABLES.document]: await mount("Secret", "settings"),
    [SETTINGS_VARIABLES.credentials]: credentials,
  };
  const env = {
    ...(wanted.readsEntriesFromFile === true ? {} : settings),
    ARCHIVE_MEMBER: pod,
    POD_HOSTS: JSON.stringify(Object.fromEntries(hosts)),
    NODE_OPTIONS: `--import ${new URL("pod-hosts.mjs", import.meta.url).href}`,
  };
  await waitUntil(`pod ${pod}`, () => world.get("Pod", pod), WAIT);
  await setPodStatus(world, { name: pod, address }, "Running", "False");
  const place = { dataDir, env, host: address, port: Number(port), args: ["--config", file] };
  return startArchiveNode({ ...place, ...(program !== undefined && { program }) });
}
