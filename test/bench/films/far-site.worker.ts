/** Serves a film over HTTP/2 behind a proxy that delays both directions. Its message is the proxy's port. */
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { parentPort, workerData } from "node:worker_threads";
import { selfSigned } from "../../../node/src/federation/identity/certificate.ts";
import { filmOf } from "./film-node.ts";

const { fileMib, oneWayMs } = workerData as Record<"fileMib" | "oneWayMs", number>;

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

function delay(from: Socket, to: Socket): void {
  from.setNoDelay().on("error", () => undefined);
  from.on("data", (chunk) => setTimeout(() => to.write(chunk), oneWayMs));
  from.on("close", () => setTimeout(() => to.destroy(), oneWayMs));
}

const validity = { notBefore: new Date(Date.now() - 1e8), notAfter: new Date(Date.now() + 1e8) };
const made = await selfSigned({ commonName: "site", dnsNames: [], ipAddresses: ["127.0.0.1"], ...validity });
const film = filmOf(fileMib);
const options = { key: made.key, cert: made.certificate, maxSessionMemory: 2 * fileMib };
const site = await portOf(
  createSecureServer(options, (_request, response) =>
    response.writeHead(200, { "content-length": film.length }).end(film),
  ),
);
const far = createServer((near) => {
  const onward = connect(site, "127.0.0.1");
  delay(near, onward);
  delay(onward, near);
});
parentPort?.postMessage(await portOf(far));
