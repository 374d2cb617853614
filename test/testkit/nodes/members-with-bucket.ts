/** The members of an archive whose files are in a real S3 bucket. Each reaches it through its own proxy. */

import { readFile, writeFile } from "node:fs/promises";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucket } from "../../../node/src/archive/bucket/open-bucket.ts";
import type { NodeConfig, ObjectStoreConfig } from "../../../node/src/contract/config/config-schema.ts";
import { NodeArchive } from "../clients/uploads.ts";
import { s3Bucket } from "../servers/s3-bucket.ts";
import { s3Proxy } from "../servers/s3-proxy.ts";
import { archiveMembers, withoutReplicas } from "./archive-members.ts";
import { startArchiveNode } from "./archive-node-process.ts";

interface StartOptions {
  /** `null`: the member has no object store. */
  readonly objectStore?: Partial<ObjectStoreConfig> | null;
  readonly openSearch?: NodeConfig["openSearch"];
  readonly killed?: AbortSignal;
  readonly metrics?: boolean;
}

export async function membersWithBucket(count: number, settings: Partial<NodeConfig> = {}) {
  const cleanUp = new AsyncDisposableStack();
  const s3 = cleanUp.use(await s3Bucket());
  const place = { endpoint: s3.endpoint, bucket: s3.name, prefix: "library/", credentials: s3.secrets.all };
  const bucket = cleanUp.use(await openBucket(place, FULL_ACCESS));
  const { places, configFile } = cleanUp.use(await archiveMembers(count, settings));
  const config = JSON.parse(await readFile(configFile, "utf8")) as NodeConfig;
  const urls = [config.primary?.url, ...(config.primary?.replicas ?? [])];

  const member = async (number: number) => {
    const proxy = cleanUp.use(await s3Proxy(s3.endpoint));
    const dataDir = places[number]?.dataDir ?? "";
    let isNewPrimary = number === 0;
    const start = async ({ objectStore = {}, openSearch, ...options }: StartOptions = {}) => {
      const own = objectStore && {
        objectStore: { ...place, endpoint: proxy.endpoint, freePercent: 100, ...objectStore },
      };
      const file = `${configFile}.${number}.json`;
      const base = isNewPrimary ? withoutReplicas(config) : config;
      isNewPrimary = false;
      await writeFile(file, JSON.stringify({ ...base, ...own, openSearch }));
      const port = Number(new URL(urls[number] ?? "").port);
      const env = { ARCHIVE_MEMBER: `library-${number}` };
      const node = await startArchiveNode({ dataDir, port, args: ["--config", file], env, ...options });
      cleanUp.defer(() => node.kill());
      return Object.assign(cleanUp.use(new NodeArchive(node)), { node });
    };
    return { proxy, dataDir, start };
  };
  return {
    bucket,
    member,
    keys: async () => {
      const keys: string[] = [];
      for await (const { key } of bucket.list("", AbortSignal.timeout(30_000))) keys.push(key);
      return keys;
    },
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}
