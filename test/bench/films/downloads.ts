/** One large file over HTTP/2 with a round trip of 100 ms, by the crawler's client and by curl. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { promisify } from "node:util";
import { selfSigned } from "../../../node/src/federation/identity/certificate.ts";
import { SiteClient } from "../../../node/src/platform/outgoing/sites/site-client.ts";
import { table } from "../table.ts";
import { filmOf } from "./film-node.ts";

const FILE_MIB = 100;
const ONE_WAY_MS = 50;

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return (server.address() as AddressInfo).port;
}

function delay(from: Socket, to: Socket): void {
  from.setNoDelay().on("error", () => undefined);
  from.on("data", (chunk) => setTimeout(() => to.write(chunk), ONE_WAY_MS));
  from.on("close", () => setTimeout(() => to.destroy(), ONE_WAY_MS));
}

async function crawled(url: string): Promise<void> {
  const client = new SiteClient({ isNamed: () => true, checksCertificates: false });
  const { body } = await client.send({ method: "GET", url, headers: {} }, AbortSignal.timeout(120_000));
  while ((await body.next()).done !== true);
  client.close();
}

export async function downloads(): Promise<string> {
  const validity = { notBefore: new Date(Date.now() - 1e8), notAfter: new Date(Date.now() + 1e8) };
  const made = await selfSigned({ commonName: "site", dnsNames: [], ipAddresses: ["127.0.0.1"], ...validity });
  const film = filmOf(FILE_MIB);
  const options = { key: made.key, cert: made.certificate, maxSessionMemory: 2 * FILE_MIB };
  const site = await portOf(createSecureServer(options, (_request, response) => response.end(film)));
  const far = createServer((near) => {
    const onward = connect(site, "127.0.0.1");
    delay(near, onward);
    delay(onward, near);
  });
  const url = `https://127.0.0.1:${await portOf(far)}/`;
  const curl = () => promisify(execFile)("curl", ["--http2", "--noproxy", "*", "-sk", "-o", "/dev/null", url]);
  const rows: (string | number)[][] = [];
  for (const [name, download] of Object.entries({ crawler: () => crawled(url), curl })) {
    const startedMs = performance.now();
    await download();
    rows.push([name, Math.round((1_000 * FILE_MIB) / (performance.now() - startedMs))]);
  }
  return table([`${FILE_MIB} MiB, 100 ms away`, "MiB/s"], rows);
}
