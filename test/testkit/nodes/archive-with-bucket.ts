/** A node that evicts each file from its volume once a real S3 bucket has it. The bucket can be made unavailable. */
import { expect } from "vitest";
import { NodeArchive, type SampleFile } from "../clients/uploads.ts";
import { throttlingProxy } from "../networks/throttling-proxy.ts";
import { type S3Bucket, s3Bucket } from "../servers/s3-bucket.ts";
import { tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";
import { startArchiveNode } from "./archive-node-process.ts";
import { type ConfiguredNode, type ConfiguredNodeOptions, configuredNode } from "./node-config.ts";
import { isOnVolume } from "./stored-files.ts";

export const BUCKET_WAIT = { deadlineMs: 120_000 };
const UNPACED = 1024 ** 3;
/** The service is unreachable. */
const NOWHERE = 1;
const PREFIX = "files-of/";

export interface BucketSetup extends AsyncDisposable {
  readonly s3: S3Bucket;
  readonly objectStore: Extract<ConfiguredNodeOptions["objectStore"], { bucket: string }>;
  readonly away: (isUnreachable: boolean) => void;
}

export async function bucketSetup(): Promise<BucketSetup> {
  const cleanUp = new AsyncDisposableStack();
  const s3 = cleanUp.use(await s3Bucket());
  const there = Number(new URL(s3.endpoint).port);
  let port = there;
  const proxy = cleanUp.use(await throttlingProxy(() => port, UNPACED));
  const place = { endpoint: `http://127.0.0.1:${proxy.port}`, bucket: s3.name, prefix: PREFIX };
  return {
    s3,
    objectStore: { ...place, credentials: s3.secrets.all, freePercent: 100 },
    away: (isUnreachable) => {
      port = isUnreachable ? NOWHERE : there;
      proxy.cut();
    },
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

/** The object key of a file. */
export const objectOf = (nodeId: string, { sha256 }: SampleFile) => `${PREFIX}warcs/${nodeId}/${sha256}`;

export const offloaded = (dataDir: string, file: Pick<SampleFile, "sha256" | "word">): Promise<true> =>
  waitUntil(`${file.word} to leave the volume`, () => !isOnVolume(dataDir, file), BUCKET_WAIT);

/** A data folder with its configuration, for one process at a time. */
export async function archiveWithBucket(
  { objectStore }: Pick<BucketSetup, "objectStore">,
  options: Partial<ConfiguredNodeOptions> = {},
) {
  const cleanUp = new AsyncDisposableStack();
  const dataDir = options.dataDir ?? cleanUp.use(await tempDir("object-store")).path;
  const configured = cleanUp.use(await configuredNode({ objectStore, ...options, dataDir }));
  return {
    dataDir,
    configured,
    start: () => running(dataDir, configured),
    offloaded: (file: SampleFile) => offloaded(dataDir, file),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

export type RunningArchive = Awaited<ReturnType<typeof running>>;

async function running(dataDir: string, { configFile }: ConfiguredNode) {
  const cleanUp = new AsyncDisposableStack();
  const node = cleanUp.use(
    await startArchiveNode({
      dataDir,
      web: true,
      args: ["--config", configFile],
      env: { ARCHIVE_MEMBER: "archive-0" },
    }),
  );
  const archive = cleanUp.use(new NodeArchive(node));
  return {
    archive,
    webUrl: node.webUrl,
    object: (file: SampleFile) => objectOf(node.nodeId, file),
    content: async ({ sha256 }: SampleFile, headers = {}) => {
      const path = `/api/v1/collections/default/warcs/${sha256}/content`;
      const answer = await fetch(`${node.webUrl}${path}`, { headers });
      return { status: answer.status, bytes: Buffer.from(await answer.arrayBuffer()) };
    },
    kill: node.kill,
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

/** Checks that the node serves a file and its captures exactly as uploaded. */
export async function expectServedIntact({ archive, content }: RunningArchive, file: SampleFile): Promise<void> {
  const { bytes, urls } = file;
  expect(Buffer.compare((await content(file)).bytes, bytes)).toBe(0);
  const end = await content(file, { range: `bytes=${bytes.length - 5}-` });
  expect(end).toEqual({ status: 206, bytes: bytes.subarray(-5) });
  for (const url of urls) {
    expect(await archive.cdx(url)).toHaveLength(1);
    expect((await archive.get(`/default/2026id_/${url}`)).text).toContain(`on ${url}</p>`);
  }
}
