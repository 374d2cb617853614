/** A bucket that pods can reach: SeaweedFS in the network namespace of the cluster's machine. */
import { createHash } from "node:crypto";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inMachineNetwork } from "../../../tools/cluster/kind.mjs";
import { output, succeeds } from "../../../tools/scripts/command.mjs";
import { startServer, untilReady } from "../api-server/server-process.ts";
import { S3_PROGRAM } from "../servers/s3-service.ts";
import { tempDir } from "../temp-dir.ts";
import { type E2eCluster, machineAddress } from "./e2e-cluster.ts";

const BUCKET = { name: "backups", key: "archive", secret: "archive-secret" } as const;

export async function startBucketInCluster(cluster: E2eCluster, clusterName: string) {
  await using starting = new AsyncDisposableStack();
  const folder = starting.use(await tempDir("cluster-s3")).path;
  const address = await machineAddress(cluster);
  const inside = await inMachineNetwork(clusterName);
  const settings = {
    dir: folder,
    ip: "127.0.0.1",
    "ip.bind": "127.0.0.1",
    s3: true,
    "s3.ip.bind": address,
    "s3.port.iceberg": 0,
    "s3.localSocket": join(folder, "s3.sock"),
    "filer.localSocket": join(folder, "filer.sock"),
    "master.volumeSizeLimitMB": 64,
    "volume.max": 100,
  };
  const login = [`AWS_ACCESS_KEY_ID=${BUCKET.key}`, `AWS_SECRET_ACCESS_KEY=${BUCKET.secret}`];
  const flags = Object.entries(settings).map(([name, value]) => `-${name}=${value}`);
  const args = [...login, ...inside, S3_PROGRAM ?? "weed", "-logtostderr=true", "server", ...flags];
  const server = await startServer({ name: "seaweedfs", program: "env", args, logPath: join(folder, "log") });
  starting.defer(() => server.stop(0));

  const endpoint = `http://${address}:8333`;
  const signed = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", `${BUCKET.key}:${BUCKET.secret}`];
  const curl = ["curl", "--fail", "--noproxy", "*", ...signed, "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"];
  const create = () => succeeds("env", [...inside, ...curl, "-X", "PUT", `${endpoint}/${BUCKET.name}`]);
  await untilReady([server], create, { deadlineMs: 120_000, everyMs: 1_000 });
  const running = starting.move();
  const put = async (key: string, content: Uint8Array) => {
    await writeFile(join(folder, "upload"), content);
    await output("env", [
      ...inside,
      ...curl,
      "--silent",
      "-T",
      join(folder, "upload"),
      `${endpoint}/${BUCKET.name}/${key}`,
    ]);
  };
  /** The SHA-256 of those of these objects that exist, by their names below the prefix. */
  const hashes = async (prefix: string, names: readonly string[]): Promise<ReadonlyMap<string, string>> => {
    await using copies = await tempDir("cluster-objects");
    const urls = names.map((name) => `${endpoint}/${BUCKET.name}/${prefix}${name}`);
    await succeeds("env", [...inside, ...curl, "--silent", "--output-dir", copies.path, "--remote-name-all", ...urls]);
    const hashOf = async (name: string) =>
      createHash("sha256")
        .update(await readFile(join(copies.path, name)))
        .digest("hex");
    return new Map(
      await Promise.all((await readdir(copies.path)).map(async (name) => [name, await hashOf(name)] as const)),
    );
  };
  return { ...BUCKET, endpoint, put, hashes, [Symbol.asyncDispose]: () => running.disposeAsync() };
}
