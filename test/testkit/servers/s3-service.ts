/** The S3 service of a test run: a real one, on loopback. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { s3Program } from "../../../tools/cluster/s3-program.mjs";
import { startServer, untilReady } from "../api-server/server-process.ts";
import { freePort } from "../free-port.ts";
import { isClosed } from "../networks/closed-network.ts";
import { tempDir } from "../temp-dir.ts";
import { TOKEN_AUDIENCE, type TokenIssuer, tokenIssuer } from "./token-issuer.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** Starts the service and responds with its `S3Ports`. */
    readonly s3Service: string;
  }
}

const READY_MS = 60_000;

/** `undefined` in `npm test`, and where it cannot be installed; tests that need it are skipped there. */
export const S3_PROGRAM: string | undefined =
  process.env["ARCHIVE_TEST_LEVEL"] === "standard" ? undefined : await s3Program().catch(() => undefined);

export interface S3Ports {
  readonly s3: number;
  /** Here objects are files of a folder. */
  readonly filer: number;
  /** URL that issues tokens for `S3_ROLE`: see `TokenIssuer`. */
  readonly tokenUrl: string;
}

/** A role with the IAM policy of the manual, for all buckets. Any holder of a token can assume it. */
export const S3_ROLE = "arn:aws:iam::role/archive";
/** Requests to `BUCKET.S3_DOMAIN` lead to the bucket. */
export const S3_DOMAIN = "s3.test";

async function documentedPolicy(): Promise<unknown> {
  const page = await readFile(new URL("../../../docs/reference/object-storage.md", import.meta.url), "utf8");
  const [, policy = ""] = /## Permissions.*?```json\n(.*?)```/s.exec(page) ?? [];
  // Unlike AWS, this version has separate permissions for uploads in parts (seaweedfs/seaweedfs#8929).
  const withParts = '$&, "s3:CreateMultipartUpload", "s3:UploadPart", "s3:CompleteMultipartUpload"';
  return JSON.parse(policy.replaceAll(":library", ":*").replace('"s3:PutObject"', withParts));
}

function rolesFor({ url, keysUrl }: TokenIssuer, permissions: unknown): object {
  const policy = (statement: object) => ({ Version: "2012-10-17", Statement: [{ Effect: "Allow", ...statement }] });
  const trustPolicy = policy({ Principal: { Federated: "cluster" }, Action: ["sts:AssumeRoleWithWebIdentity"] });
  const provider = { issuer: url, clientId: TOKEN_AUDIENCE, jwksUri: keysUrl };
  return {
    sts: { issuer: "s3", tokenDuration: "1h", maxSessionLength: "12h", signingKey: randomBytes(32).toString("base64") },
    providers: [{ name: "cluster", type: "oidc", enabled: true, config: provider }],
    policy: { defaultEffect: "Deny", storeType: "memory" },
    policies: [{ name: "documented", document: permissions }],
    roles: [{ roleName: "archive", roleArn: S3_ROLE, trustPolicy, attachedPolicies: ["documented"] }],
  };
}

/**
 * One service for all test files of a run, started on first use: for 15 s after its start it blocks the second upload.
 * Called by vitest before the first test; what it returns is called after the last one.
 */
export async function setup({ provide }: TestProject): Promise<() => Promise<void>> {
  let service: ReturnType<typeof startService> | undefined;
  const start = () => {
    service ??= startService();
    return service;
  };
  const starter = createServer((_request, response) => {
    start().then(
      ({ ports }) => response.end(JSON.stringify(ports)),
      (error: Error) => response.writeHead(500).end(error.message),
    );
  }).listen(0, "127.0.0.1");
  await once(starter, "listening");
  provide("s3Service", `http://127.0.0.1:${(starter.address() as AddressInfo).port}`);
  // A full test run will need it, so start it early.
  if (isClosed() && S3_PROGRAM !== undefined) start().catch(() => {});
  return async () => {
    starter.close();
    await (await service?.catch(() => undefined))?.stop();
  };
}

export async function startService() {
  if (S3_PROGRAM === undefined) throw new Error("there is no S3 server: skip the test without S3_PROGRAM");
  const folder = await tempDir("s3");
  const at = (name: string) => join(folder.path, name);
  await mkdir(at("data"));
  const identity = (name: string, actions: readonly string[]) => ({
    name,
    actions,
    credentials: [{ accessKey: name, secretKey: `${name}+/secret` }],
  });
  const identities = [identity("archive", ["Admin"]), identity("reader", ["Read", "List"])];
  await writeFile(at("identities.json"), JSON.stringify({ identities }));
  const issuer = await tokenIssuer();
  await writeFile(at("roles.json"), JSON.stringify(rolesFor(issuer, await documentedPolicy())));
  const s3 = await freePort();
  const filer = await freePort();
  const ports = {
    "s3.port": s3,
    "filer.port": filer,
    "s3.port.iceberg": 0,
    "master.port": await freePort(),
    "volume.port": await freePort(),
    "s3.port.grpc": await freePort(),
    "filer.port.grpc": await freePort(),
    "master.port.grpc": await freePort(),
    "volume.port.grpc": await freePort(),
  };
  const settings = {
    dir: at("data"),
    ip: "127.0.0.1",
    "ip.bind": "127.0.0.1",
    s3: true,
    "s3.config": at("identities.json"),
    "filer.localSocket": at("filer.sock"),
    "s3.localSocket": at("s3.sock"),
    "volume.preStopSeconds": 0,
    "s3.domainName": S3_DOMAIN,
    "s3.iam.config": at("roles.json"),
    // Some file systems preallocate volumes at their full size.
    "master.volumeSizeLimitMB": 64,
    "volume.max": 100,
    ...ports,
  };
  // Each bucket has volumes of its own: one to begin with, not seven.
  const command = ["WEED_MASTER_VOLUME_GROWTH_COPY_1=1", S3_PROGRAM, "-logtostderr=true", "server"];
  const args = [...command, ...Object.entries(settings).map(([name, value]) => `-${name}=${value}`)];
  const server = await startServer({ name: "seaweedfs", program: "env", args, logPath: at("log") });
  const isStoring = async () => {
    // The second upload is the one that has to wait.
    for (const name of ["first", "second"]) await callFiler(filer, "PUT", `ready/${name}`, Buffer.from(name));
    return (await fetch(`http://127.0.0.1:${s3}`)).status < 500;
  };
  await untilReady([server], () => isStoring().catch(() => false), { deadlineMs: READY_MS });
  return {
    ports: { s3, filer, tokenUrl: issuer.tokenUrl } satisfies S3Ports,
    pid: server.pid,
    stop: async () => {
      await server.stop(0);
      await issuer[Symbol.asyncDispose]();
      await folder.remove();
    },
  };
}

/** Writes, reads and removes objects directly, bypassing S3. */
export async function callFiler(port: number, method: string, path: string, body?: Uint8Array): Promise<Buffer> {
  const url = `http://127.0.0.1:${port}/buckets/${path}`;
  const answer = await fetch(url, { method, ...(body === undefined ? {} : { body: Buffer.from(body) }) });
  if (!answer.ok) throw new Error(`${method} ${url} answered ${answer.status}: ${await answer.text()}`);
  return Buffer.from(await answer.arrayBuffer());
}
