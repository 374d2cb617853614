/**
 * The quick start for Kubernetes, run in one shell from an empty folder. Only what a reader enters is replaced: clone,
 * bucket, namespace, local port, and the website. The cluster has the images already: image-builds.test.ts builds them.
 */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { sha256Of } from "../testkit/clients/uploads.ts";
import { startBucketInCluster } from "../testkit/cluster/bucket-in-cluster.ts";
import { kindName, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, reinstallOperator, removeOperator } from "../testkit/cluster/e2e-cluster.ts";
import { commandsBySection, enteredValues, runSections } from "../testkit/cluster/guide-in-cluster.ts";
import { freePort } from "../testkit/free-port.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { startWebsite } from "../testkit/servers/website.ts";
import { tempDir } from "../testkit/temp-dir.ts";

const TEST_MS = 20 * 60_000;
const cluster = e2eCluster();
const name = kindName(cluster) ?? "";

describe.runIf(name !== "" && S3_PROGRAM !== undefined)("docs/start", () => {
  afterAll(() => reinstallOperator(cluster));

  test(
    "install, create an archive, keep a copy in a group, restore",
    async () => {
      await removeOperator(cluster);
      await using folder = await tempDir("first-hour");
      await using website = await startWebsite({ "/": "<title>Example</title><p>This domain is an example.</p>" });
      await using bucket = await startBucketInCluster(cluster, name);
      const entered = await enteredValues(cluster, folder.path, bucket);
      const port = await freePort();
      const sections = new Map(await commandsBySection("start/kubernetes.md", entered));
      expect(sections.delete("Build the images")).toBe(true);
      const scripts = [...sections.values()].map((commands) =>
        commands
          .replaceAll("namespace archives", `namespace ${NAMESPACE}`)
          .replaceAll("8080:8080", `${port}:8080`)
          .replaceAll("127.0.0.1:8080", `127.0.0.1:${port}`)
          .replaceAll("https://example.org/", `${website.url}/`),
      );
      const cwd = join(folder.path, "empty");
      await mkdir(cwd);
      const images = { image: cluster.images?.operator, nodeImage: cluster.images?.node };
      await writeFile(join(cwd, "images.yaml"), JSON.stringify(images));

      const withClone = { ...cluster, env: { ...cluster.env, SOURCE: ROOT } };
      const [install, archive, group, restore = ""] = await runSections(withClone, scripts, {
        folder: cwd,
        deadlineMs: TEST_MS,
      });
      const hash = sha256Of(await readFile(join(cwd, "page.warc.gz")));
      expect(install).toMatch(/Phase: +Succeeded/);
      expect(archive).toContain(hash);
      expect(archive).toMatch(/\)\/ \d{14} /);
      expect(group).toMatch(new RegExp(`${hash}.*verified`));
      expect(restore).toContain(hash);
      const [idBefore, idAfter] = restore.match(/^[0-9a-f]{64}$/gm) ?? [];
      expect(idBefore).toBeDefined();
      expect(idAfter).toBe(idBefore);
    },
    TEST_MS,
  );
});
