/** @module-tag linux */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createServer } from "node:tls";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { selfSigned } from "../../federation/identity/certificate.ts";

/** Prints the names of the servers that it trusts. A process of its own, because Node reads the machine's CAs once. */
const CLIENT = `
import { once } from "node:events";
import { connect } from "node:tls";
import { trustedAuthorities } from ${JSON.stringify(import.meta.resolve("./authorities.ts"))};
const { ports, own } = JSON.parse(process.argv[1]);
for (const [name, port] of Object.entries(ports)) {
  const socket = connect({ host: "127.0.0.1", port, ...(await trustedAuthorities(own)) });
  await once(socket, "secureConnect").then(() => console.log(name), () => {});
  socket.destroy();
}`;

test("the machine's CAs are trusted, unless a service has its own", async () => {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(await tempDir("authorities"));
  const validity = { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + DAY_MS) };
  const ports: Record<string, number> = {};
  async function serve(name: string): Promise<string> {
    const made = await selfSigned({ commonName: name, dnsNames: [], ipAddresses: ["127.0.0.1"], ...validity });
    const server = createServer({ key: made.key, cert: made.certificate }, (socket) => socket.destroy());
    await once(stack.use(server).listen(0, "127.0.0.1"), "listening");
    ports[name] = (server.address() as AddressInfo).port;
    await writeFile(join(path, name), made.certificate);
    return made.certificate;
  }
  async function trusted(env: Record<string, string>, own?: string): Promise<string[]> {
    const args = ["--input-type=module", "-e", CLIENT, JSON.stringify({ ports, own })];
    return (await promisify(execFile)(process.execPath, args, { env, cwd: path })).stdout.trim().split("\n");
  }
  await mkdir(join(path, "certs"));
  await writeFile(join(path, "certs/broken"), "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
  for (const name of ["bundle", "certs/campus", "extra", "added"]) await serve(name);
  const own = await serve("own");
  const machine = { SSL_CERT_FILE: "bundle", SSL_CERT_DIR: "certs", NODE_EXTRA_CA_CERTS: "extra" };

  expect(await trusted(machine)).toEqual(["bundle", "certs/campus", "extra"]);
  expect(await trusted({ ...machine, ARCHIVE_CA_FILE: "added" })).toEqual(["bundle", "certs/campus", "extra", "added"]);
  expect(await trusted(machine, own)).toEqual(["own"]);
  expect(await trusted({ ...machine, SSL_CERT_FILE: "missing", SSL_CERT_DIR: "missing" })).toEqual(["extra"]);
});
