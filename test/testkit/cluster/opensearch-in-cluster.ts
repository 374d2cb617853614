/**
 * An OpenSearch server that pods can reach. It listens on this machine's loopback interface; a relay in the network namespace of the
 * cluster's machine forwards to it through a Unix socket.
 */
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { inMachineNetwork } from "../../../tools/cluster/kind.mjs";
import { startServer } from "../api-server/server-process.ts";
import { startOpenSearch } from "../servers/opensearch-server.ts";
import { tempDir } from "../temp-dir.ts";
import { type E2eCluster, machineAddress } from "./e2e-cluster.ts";

const PORT = 9200;
const RELAY = `const [, host, path] = process.argv;
net.createServer((client) => stream.pipeline(client, net.connect(path), client, () => {})).listen(${PORT}, host);`;

export async function startOpenSearchInCluster(cluster: E2eCluster, clusterName: string) {
  await using starting = new AsyncDisposableStack();
  const server = starting.use(await startOpenSearch(2));
  const folder = starting.use(await tempDir("cluster-opensearch")).path;
  const socket = join(folder, "socket");
  const { hostname, port } = new URL(server.url);
  const outside = createServer((client) => pipeline(client, connect(Number(port), hostname), client, () => {}));
  await once(outside.listen(socket), "listening");
  starting.defer(() => void outside.close());

  const address = await machineAddress(cluster);
  const args = [...(await inMachineNetwork(clusterName)), process.execPath, "-e", RELAY, address, socket];
  const inside = await startServer({ name: "relay", program: "env", args, logPath: join(folder, "log") });
  starting.defer(() => inside.stop(0));
  const running = starting.move();
  return {
    endpoint: `http://${address}:${PORT}`,
    call: server.call.bind(server),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
