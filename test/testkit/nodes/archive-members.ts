/**
 * One archive run by several real nodes, like the pods of a StatefulSet: the same keys, token and configuration,
 * and one folder each.
 */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DEFAULT_LIMITS, type NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { SyncNode } from "../federation/sync-nodes.ts";
import { freePort } from "../free-port.ts";
import { tempDir } from "../temp-dir.ts";
import type { TestNode } from "./test-node.ts";

export interface ArchiveMembers extends AsyncDisposable {
  /** Folder of the keys that all members have. */
  readonly keys: string;
  readonly tokenFile: string;
  /** All members read it when they start. */
  readonly configFile: string;
  /** Folder of the federation document. */
  readonly federation: string;
  /** The first is the primary. None runs yet. */
  readonly places: readonly SyncNode[];
  /** Starts the primary while it has no files: see `withoutReplicas`. */
  readonly startNewPrimary: () => Promise<TestNode>;
}

/**
 * The configuration of a primary whose replicas are added later. An empty primary that knows of replicas waits ten seconds for them,
 * since it may have lost its volume.
 */
export function withoutReplicas(config: NodeConfig): NodeConfig {
  return config.primary === undefined ? config : { ...config, primary: { ...config.primary, replicas: [] } };
}

/** @param options - members that run in the test's process cost less, but cannot be killed */
export async function archiveMembers(
  count: number,
  settings: Partial<NodeConfig> = {},
  { isInProcess = false } = {},
): Promise<ArchiveMembers> {
  const folder = await tempDir("members");
  const at = (name: string): string => join(folder.path, name);
  for (const name of ["access", "federation", "trust"]) await mkdir(at(name));
  const tokenFile = join(at("access"), "token");
  await ensureLocalIdentity({ keys: at("keys"), accessTokenFile: tokenFile }, new Date());
  const names = Array.from({ length: count }, (_none, number) => `library-${number}`);
  const ports = await Promise.all(names.map(() => freePort()));
  const config: NodeConfig = {
    schemaVersion: 1,
    name: "library",
    dataDir: at("unused"),
    capabilities: ["store", "search", "index"],
    collections: [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }],
    primary: {
      name: "library-0",
      url: `https://127.0.0.1:${ports[0]}`,
      replicas: ports.slice(1).map((port) => `https://127.0.0.1:${port}`),
    },
    listen: { federation: "127.0.0.1:8443" },
    files: { keys: at("keys"), access: at("access"), trust: at("trust"), federation: at("federation") },
    limits: DEFAULT_LIMITS,
    logLevel: "info",
    ...settings,
  };
  await writeFile(at("config.json"), JSON.stringify(config));
  const places = names.map((name, number) => {
    const env = isInProcess ? undefined : { ARCHIVE_MEMBER: name };
    const place = new SyncNode(at(name), ports[number] ?? 0, ["--config", at("config.json")], env);
    place.memberName = name;
    return place;
  });
  return {
    keys: at("keys"),
    tokenFile,
    configFile: at("config.json"),
    federation: at("federation"),
    places,
    startNewPrimary: async () => {
      const [primary] = places;
      if (primary === undefined) throw new Error("the archive has no members");
      const text = await readFile(at("config.json"), "utf8");
      await writeFile(at("config.json"), JSON.stringify(withoutReplicas(JSON.parse(text) as NodeConfig)));
      const node = await primary.start();
      await writeFile(at("config.json"), text);
      return node;
    },
    [Symbol.asyncDispose]: async () => {
      for (const place of places) await place.end();
      await folder.remove();
    },
  };
}
