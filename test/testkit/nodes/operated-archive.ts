/**
 * An archive of real processes with admin ports, for tests that act as the operator: they push federation documents and
 * read the status.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ADMIN_CLIENT_NAME, ADMIN_PATHS, type AdminStatus } from "../../../node/src/contract/admin/admin-api.ts";
import { DEFAULT_LIMITS, type NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { DOCUMENT_FILES, type FederationDocument } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { wholeSeconds } from "../../../node/src/model/whole-seconds.ts";
import { type NodeClient, nodeClient } from "../clients/node-client.ts";
import { NodeArchive } from "../clients/uploads.ts";
import { SyncNode } from "../federation/sync-nodes.ts";
import { freePort } from "../free-port.ts";
import { testAuthority } from "../servers/certificate-authority.ts";
import { tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";

const NAME = "library";
const SERVER_NAME = "library.default.svc";
const SOON = { deadlineMs: 120_000 };

export interface OperatedMember {
  readonly name: string;
  readonly url: string;
  readonly webUrl: string;
  readonly place: SyncNode;
  /** It reads this file when it starts. */
  readonly configFile: string;
  /** Of its admin port. */
  readonly client: NodeClient;
  readonly start: () => Promise<NodeArchive>;
  /** Waits until its status meets a condition. */
  readonly until: (what: string, holds: (status: AdminStatus) => boolean) => Promise<AdminStatus>;
}

export interface OperatedArchive extends AsyncDisposable {
  /** Folder of the keys that all members have. */
  readonly keys: string;
  /** None runs yet. */
  readonly members: readonly OperatedMember[];
  /** Stores the next federation document where members read it at start, and pushes it to those that run. */
  readonly publish: (content: Partial<FederationDocument>) => Promise<void>;
  /** Sends the next federation document to these members only, as if the others were cut off. */
  readonly push: (only: readonly OperatedMember[], content: Partial<FederationDocument>) => Promise<void>;
  /** Like `publish`, for a trust document with these node ids. */
  readonly trust: (nodeIds: readonly string[], revoked?: readonly string[]) => Promise<void>;
}

/** @param shared - a function gives the settings of the member with this name, as does `environment` */
export async function operatedArchive(
  count: number,
  shared: Partial<NodeConfig> | ((name: string) => Partial<NodeConfig>) = {},
  environment: (name: string) => Readonly<Record<string, string>> = () => ({}),
): Promise<OperatedArchive> {
  const cleanUp = new AsyncDisposableStack();
  const { path } = cleanUp.use(await tempDir("operated"));
  const at = (...names: readonly string[]): string => join(path, ...names);
  const folders = ["access", "trust", "federation", "admin"] as const;
  for (const name of folders) await mkdir(at(name));
  await ensureLocalIdentity({ keys: at("keys"), accessTokenFile: at("access", "token") }, new Date());
  const authority = await testAuthority();
  const { key, cert } = await authority.issue({ commonName: SERVER_NAME, usage: "serverAuth" });
  const tls = { "tls.key": key, "tls.crt": cert, "ca.crt": authority.ca };
  for (const [name, pem] of Object.entries(tls)) await writeFile(at("admin", name), pem);
  const operator = await authority.issue({ commonName: ADMIN_CLIENT_NAME, usage: "clientAuth" });
  const ports = await Promise.all(Array.from({ length: count }, () => freePort()));
  const [url = "", ...replicas] = ports.map((port) => `https://127.0.0.1:${port}`);
  const [access, trust, federation, adminTls] = folders.map((name) => at(name));
  const member = async (port: number, ordinal: number) => {
    const name = `${NAME}-${ordinal}`;
    const admin = `127.0.0.1:${await freePort()}`;
    const web = `127.0.0.1:${await freePort()}`;
    const config = {
      schemaVersion: 1,
      name: NAME,
      dataDir: at(name),
      capabilities: ["store", "search", "index"],
      collections: [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }],
      primary: { name: `${NAME}-0`, url, replicas },
      listen: { federation: `127.0.0.1:${port}`, web, admin },
      files: { keys: at("keys"), access, trust, federation, adminTls },
      limits: DEFAULT_LIMITS,
      logLevel: "info",
      ...(typeof shared === "function" ? shared(name) : shared),
    };
    await writeFile(at(`${name}.json`), JSON.stringify(config));
    const place = new SyncNode(at(name), port, ["--config", at(`${name}.json`)], {
      ARCHIVE_MEMBER: name,
      ...environment(name),
    });
    cleanUp.defer(() => place.end());
    const client = cleanUp.use(
      nodeClient(`https://${admin}`, { ca: authority.ca, servername: SERVER_NAME, ...operator }),
    );
    const until: OperatedMember["until"] = (what, holds) => {
      const check = async () => {
        const status = (await client.call(ADMIN_PATHS.status)).json as AdminStatus;
        if (!holds(status)) throw new Error(JSON.stringify(status));
        return status;
      };
      return waitUntil(`${name}: ${what}`, check, SOON);
    };
    const start = async () => cleanUp.use(new NodeArchive(await place.start()));
    const configFile = at(`${name}.json`);
    return { name, url: `https://127.0.0.1:${port}`, webUrl: `http://${web}`, configFile, place, client, until, start };
  };
  const members = await Promise.all(ports.map(member));
  let sequence = 0;
  const deliver = async (kind: "trust" | "federation", given: object, only?: readonly OperatedMember[]) => {
    sequence += 1;
    const content = { node: NAME, ...given };
    const issue = { sequence, issuedAt: wholeSeconds(new Date()), digest: documentDigest(content) };
    const body = JSON.stringify({ ...content, ...issue });
    if (only === undefined) await writeFile(at(kind, DOCUMENT_FILES[kind]), body);
    const push = { method: "PUT", headers: { "content-type": "application/json" }, body } as const;
    await Promise.allSettled((only ?? members).map(({ client }) => client.call(ADMIN_PATHS[kind], push)));
  };
  return {
    keys: at("keys"),
    members,
    publish: (given) => deliver("federation", { peers: [], policies: [], ...given }),
    push: (only, given) => deliver("federation", { peers: [], policies: [], ...given }, only),
    trust: (ids, revoked = []) =>
      deliver("trust", {
        mode: "Private",
        require: "Key",
        entries: ids.map((nodeID) => ({ nodeID, pins: [] })),
        revoked,
      }),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}
