/** Azure Blob Storage on loopback: Azurite with TLS and OAuth, and a token endpoint like that of Microsoft Entra ID. */
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import {
  ContainerSASPermissions,
  generateBlobSASQueryParameters,
  StorageSharedKeyCredential,
} from "@azure/storage-blob";
import { Agent, request } from "undici";
import { selfSigned } from "../../../node/src/federation/identity/certificate.ts";
import { azuriteProgram } from "../../../tools/cluster/azurite-program.mjs";
import { startServer, untilReady } from "../api-server/server-process.ts";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";

const ACCOUNT = "library";
const TENANT = "tenant-of-the-library";
const HOUR_MS = 3_600_000;
/** The only token of a ServiceAccount that the token endpoint accepts. */
export const FEDERATED_TOKEN = "federated-token";

export type Azurite = Awaited<ReturnType<typeof startAzurite>>;

export async function startAzurite() {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await tempDir("azurite"));
  /** A folder like a mounted Secret. */
  const folderWith = async (files: Readonly<Record<string, string>>): Promise<string> => {
    const path = join(folder.path, randomUUID());
    await mkdir(path);
    for (const [name, content] of Object.entries(files)) await writeFile(join(path, name), content);
    return path;
  };
  const validity = { notBefore: new Date(Date.now() - HOUR_MS), notAfter: new Date(Date.now() + HOUR_MS) };
  const tls = await selfSigned({ commonName: "azurite", dnsNames: [], ipAddresses: ["127.0.0.1"], ...validity });
  const tlsFolder = await folderWith({ "key.pem": tls.key, "cert.pem": tls.certificate });
  const port = await freePort();
  const accountKey = randomBytes(64).toString("base64");
  const args = [
    ...[`AZURITE_ACCOUNTS=${ACCOUNT}:${accountKey}`, process.execPath, await azuriteProgram()],
    ...["--blobHost", "127.0.0.1", "--blobPort", `${port}`, "--oauth", "basic"],
    ...["--key", join(tlsFolder, "key.pem"), "--cert", join(tlsFolder, "cert.pem")],
    // The SDK is released before the emulator knows its version of the API.
    ...["--inMemoryPersistence", "--disableTelemetry", "--skipApiVersionCheck", "--silent"],
  ];
  const server = await startServer({ name: "azurite", program: "env", args, logPath: join(folder.path, "log") });
  cleanUp.defer(() => server.stop(0));
  const dispatcher = new Agent({ connect: { ca: tls.certificate } });
  cleanUp.defer(() => dispatcher.destroy());
  const endpoint = `https://127.0.0.1:${port}/${ACCOUNT}`;
  const create = async (name: string): Promise<boolean> => {
    const headers = { authorization: `Bearer ${accessToken()}` };
    const response = await request(`${endpoint}/${name}?restype=container`, { method: "PUT", headers, dispatcher });
    await response.body.dump();
    return response.statusCode === 201;
  };
  await untilReady([server], () => create("ready").catch(() => false), { deadlineMs: 120_000 });
  const entra = cleanUp.use(await tokenEndpoint(`https://127.0.0.1:${port}/.default`));

  /** An empty container. Its Secrets have all settings, as those of backups do. */
  const container = async () => {
    const name = `container-${randomUUID()}`;
    if (!(await create(name))) throw new Error(`Azurite did not create ${name}`);
    const secret = (files: Readonly<Record<string, string>>) =>
      folderWith({ provider: "Azure", endpoint, bucket: name, "ca.crt": tls.certificate, ...files });
    const sas = (permissions: string, expiresOn = validity.notAfter): string =>
      generateBlobSASQueryParameters(
        { containerName: name, permissions: ContainerSASPermissions.parse(permissions), expiresOn },
        new StorageSharedKeyCredential(ACCOUNT, accountKey),
      ).toString();
    const secrets = {
      all: await secret({ "account-key": `${accountKey}\n` }),
      reading: await secret({ "sas-token": `?${sas("rl")}` }),
      wrong: await secret({ "account-key": randomBytes(64).toString("base64") }),
    };
    return { endpoint, name, secrets, secret, sas };
  };
  /** The environment that Azure's webhook gives a pod. */
  const identity = async (token = FEDERATED_TOKEN) => ({
    AZURE_CLIENT_ID: randomUUID(),
    AZURE_TENANT_ID: TENANT,
    AZURE_AUTHORITY_HOST: `http://127.0.0.1:${(entra.address() as AddressInfo).port}/`,
    AZURE_FEDERATED_TOKEN_FILE: join(await folderWith({ token }), "token"),
  });
  const running = cleanUp.move();
  return { container, identity, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

/** Azurite checks issuer, audience and times, but no signature. */
function accessToken(): string {
  const now = Math.floor(Date.now() / 1_000);
  const about = { iss: `https://sts.windows.net/${TENANT}/`, aud: `https://${ACCOUNT}.blob.core.windows.net` };
  const parts = [
    { alg: "RS256", typ: "JWT" },
    { ...about, iat: now - 60, nbf: now - 60, exp: now + 3_600 },
    "unsigned",
  ];
  return parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
}

async function tokenEndpoint(scope: string) {
  const expected = {
    grant_type: "client_credentials",
    scope,
    client_assertion_type: "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
    client_assertion: FEDERATED_TOKEN,
  };
  const server = createServer((incoming, response) => {
    void text(incoming).then((body) => {
      const form = new URLSearchParams(body);
      const isValid =
        incoming.url === `/${TENANT}/oauth2/v2.0/token` &&
        form.has("client_id") &&
        Object.entries(expected).every(([name, value]) => form.get(name) === value);
      const description = `AADSTS700213: No matching federated identity record found. Trace ID: ${randomUUID()}`;
      const result = isValid
        ? { token_type: "Bearer", expires_in: 3_599, access_token: accessToken() }
        : { error: "invalid_client", error_description: description };
      response.writeHead(isValid ? 200 : 401, { connection: "close" }).end(JSON.stringify(result));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}
