/** The folders of one old archive, and its members as processes. */
import { existsSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DEFAULT_LIMITS, type NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { FolderBucket } from "./folder-bucket.ts";
import { buildHistory } from "./history.ts";

export type Member = "first" | "second";

export interface OldArchive extends AsyncDisposable {
  readonly bucket: FolderBucket;
  readonly folderOf: (member: Member) => string;
  readonly start: (member: Member, primary?: Member) => Promise<ArchiveNodeProcess>;
}

export const KEPT_BACKUPS = 2;
/** A new replica is ready when it has everything. */
const READY_MS = 3_600_000;

/** Builds it unless the folder has it. */
export async function oldArchive(root: string, weeks: number): Promise<OldArchive> {
  const at = (...names: readonly string[]): string => join(root, `${weeks}-weeks`, ...names);
  const files = { keys: at("keys"), access: at("access"), trust: at("trust"), federation: at("federation") };
  if (!existsSync(at("built"))) {
    await rm(at(), { recursive: true, force: true });
    for (const name of ["access", "trust", "federation", "bucket", "first"]) await mkdir(at(name), { recursive: true });
    await ensureLocalIdentity({ keys: files.keys, accessTokenFile: at("access", "token") }, new Date());
    await buildHistory(at("first"), files.keys, weeks);
    await writeFile(at("built"), "");
  }
  const bucket = new FolderBucket(at("objects"));
  await bucket.listen(at("bucket"));
  const ports = { first: await freePort(), second: await freePort() };
  const start: OldArchive["start"] = async (member, primary = "first") => {
    const config: NodeConfig = {
      ...{ schemaVersion: 1, name: "library", dataDir: at(member), files, limits: DEFAULT_LIMITS, logLevel: "info" },
      capabilities: ["store", "search", "index"],
      collections: [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }],
      primary: { name: primary, url: `https://127.0.0.1:${ports[primary]}`, replicas: [] },
      listen: { federation: `127.0.0.1:${ports[member]}` },
      // The bench starts each backup.
      backup: { destination: at("bucket"), copies: KEPT_BACKUPS, schedule: "0 0 29 2 *" },
    };
    await writeFile(at(`${member}.json`), JSON.stringify(config));
    const program = process.env["BENCH_OLD_PROGRAM"];
    return startArchiveNode({
      ...{ dataDir: at(member), port: ports[member], web: true, readyMs: READY_MS, ...(program && { program }) },
      args: ["--config", at(`${member}.json`)],
      env: { ARCHIVE_MEMBER: member },
    });
  };
  return { bucket, folderOf: at, start, [Symbol.asyncDispose]: () => bucket[Symbol.asyncDispose]() };
}
