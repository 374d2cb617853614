/** Faults of the services that an archive uses: S3, Redis and OpenSearch. */
import { readFile } from "node:fs/promises";
import { expect } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { hasOpenSearch, startOpenSearch } from "../../testkit/servers/opensearch-server.ts";
import { startRedis } from "../../testkit/servers/redis-server.ts";
import { s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import { MINUTE_MS, type Scenarios } from "./scenario.ts";

export const SERVICE_FAULTS: Scenarios = {
  ArchiveBackupFailed: async ({ alert, place, newBucket }) => {
    await using bucket = await newBucket();
    await place.secretFrom("backups", bucket.secrets.all);
    await using proxy = await s3Proxy(bucket.endpoint);
    await place.edit("Secret", "backups", { stringData: { endpoint: proxy.endpoint } });
    await place.archive("alpha", { backup: { destinationRef: { name: "backups" } } });
    await place.becomes("alpha", "BackupHealthy", "True");
    await alert.isSilent();
    proxy.fault = () => "reject";
    await place.change("alpha", { backup: { request: "during-outage" } });
    await place.becomes("alpha", "BackupHealthy", "False");
    await alert.fires({ node: `${place.namespace}/alpha` });
    proxy.release();
    await place.change("alpha", { backup: { request: "after-outage" } });
    await place.becomes("alpha", "BackupHealthy", "True");
    await alert.resolves();
  },

  ArchiveObjectStoreFailed: async ({ alert, place, newBucket }) => {
    await using bucket = await newBucket();
    await using proxy = await s3Proxy(bucket.endpoint);
    await place.secretFrom("bucket", bucket.secrets.all);
    const objectStore = { endpoint: proxy.endpoint, bucket: bucket.name, credentialsRef: { name: "bucket" } };
    await place.archive("alpha", { storage: { objectStore } });
    await place.becomes("alpha", "ObjectStoreHealthy", "True");
    await alert.isSilent();
    // Nothing is uploaded, so only the node's own check can notice the outage.
    proxy.fault = () => "reject";
    await place.pod("alpha-0").skip(MINUTE_MS);
    await place.becomes("alpha", "ObjectStoreHealthy", "False");
    await alert.fires({ node: `${place.namespace}/alpha` });
    proxy.release();
    await place.pod("alpha-0").skip(MINUTE_MS);
    await place.becomes("alpha", "ObjectStoreHealthy", "True");
    await alert.resolves();
  },

  ArchiveSourceFilesUnavailable: async ({ alert, place, newBucket }) => {
    await using bucket = await newBucket();
    await bucket.put("old.warc.gz", sampleFile({ name: "old", pages: 1 }).bytes);
    await place.secretFrom("source", bucket.secrets.reading);
    const s3 = { endpoint: bucket.endpoint, bucket: bucket.name, credentialsRef: { name: "source" } };
    await place.archive("alpha", { ingest: [{ name: "old", s3, inPlace: true }] });
    const untilAvailable = (status: "True" | "False") =>
      place.eventually("the next check of the source", async () => {
        await place.pod("alpha-0").skip(MINUTE_MS);
        return (await place.condition("alpha", "SourcesAvailable"))?.status === status;
      });
    await untilAvailable("True");
    await place.becomes("alpha", "SourcesLoaded", "True");
    await alert.isSilent();
    await place.secretFrom("source", bucket.secrets.wrong);
    await untilAvailable("False");
    await alert.fires({ node: `${place.namespace}/alpha` });
    await place.secretFrom("source", bucket.secrets.reading);
    await untilAvailable("True");
    await alert.resolves();
  },

  ArchiveSourceFails: async ({ alert, place, newBucket }) => {
    await using bucket = await newBucket();
    const file = sampleFile({ name: "crawled", pages: 1 });
    await bucket.put("crawled.warc.gz", file.bytes);
    await place.secretFrom("source", bucket.secrets.reading);
    const s3 = { endpoint: bucket.endpoint, bucket: bucket.name, credentialsRef: { name: "source" } };
    await place.archive("alpha", { ingest: [{ name: "crawler", s3 }] });
    await using archive = await place.api("alpha");
    await place.eventually("the file of the source", () => archive.state(file.sha256));
    await alert.isSilent();
    const untilReported = (isFailing: boolean) =>
      place.eventually("the next check of the source", async () => {
        await place.pod("alpha-0").skip(MINUTE_MS);
        return (await place.condition("alpha", "ProblemFree"))?.message.includes("source crawler") === isFailing;
      });
    await place.secretFrom("source", bucket.secrets.wrong);
    await untilReported(true);
    await alert.fires({ namespace: place.namespace, pod: "alpha-0", source: "crawler" });
    await place.secretFrom("source", bucket.secrets.reading);
    await untilReported(false);
    await alert.resolves();
  },

  ArchiveRedisUnhealthy: async ({ alert, place }) => {
    await using redis = await startRedis();
    const [url = "", ca = ""] = await Promise.all([redis.urlFile, redis.caFile].map((path) => readFile(path, "utf8")));
    await place.secret("redis", { url, "ca.crt": ca });
    await place.archive("alpha", { coordination: { redis: { urlRef: { name: "redis" }, caRef: { name: "redis" } } } });
    await place.becomes("alpha", "RedisHealthy", "True");
    await alert.isSilent();
    await redis.server.stop(0);
    await place.becomes("alpha", "RedisHealthy", "False");
    await alert.fires({ node: `${place.namespace}/alpha` });
    // Without persistence it comes back empty, which is reported for longer than the alert waits.
    await redis.server.startAgain();
    const isLost = async () => (await place.condition("alpha", "RedisHealthy"))?.reason === "DataLost";
    await place.eventually("the loss to be reported", isLost);
    await place.pod("alpha-0").skip(6 * MINUTE_MS);
    await place.nudge("alpha");
    expect(await isLost()).toBe(true);
    await place.pod("alpha-0").skip(5 * MINUTE_MS);
    await place.becomes("alpha", "RedisHealthy", "True");
    await alert.resolves();
  },

  ArchiveOpenSearchFailed: async ({ alert, place, skip }) => {
    if (!(await hasOpenSearch(2))) skip("OpenSearch needs Maven and Java");
    await using server = await startOpenSearch(2);
    const indexName = place.namespace;
    await place.archive("alpha", { index: { openSearch: { enabled: true, endpoints: [server.url], indexName } } });
    await place.becomes("alpha", "IndexMigrated", "True");
    await alert.isSilent();
    const setReadOnly = (isReadOnly: boolean) =>
      server.call("PUT", `/${indexName}.search/_settings`, { "index.blocks.write": isReadOnly || null });
    await setReadOnly(true);
    await place.upload("alpha", sampleFile({ name: "blocked", pages: 1 }));
    await place.becomes("alpha", "OpenSearchHealthy", "False");
    await alert.fires({ node: `${place.namespace}/alpha` });
    await setReadOnly(false);
    await place.becomes("alpha", "OpenSearchHealthy", "True");
    await alert.resolves();
  },
};
