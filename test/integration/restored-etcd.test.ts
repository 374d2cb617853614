/**
 * After a restore of etcd, resource versions go back. A watch that resumed from its last version would see nothing.
 *
 * @module-tag system
 */
import { cp, rm } from "node:fs/promises";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { createReflector } from "@archivestream/kube-runtime/runtime/reflector.ts";
import { expect, test } from "vitest";
import { administratorOf } from "../testkit/api-server/administrator.ts";
import { startApiServer } from "../testkit/api-server/api-server.ts";
import { CONFIG_MAPS } from "../testkit/api-server/kube-connection.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const NAMESPACE = "default";
/** Number of versions that are lost. */
const LOST = 50;

test("a cache follows the API server when etcd is restored from a backup", async () => {
  const signal = AbortSignal.timeout(240_000);
  const server = await startApiServer({ signal });
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => server.stop());
  const { client } = cleanUp.use(await administratorOf(server));
  const backup = cleanUp.use(await tempDir("etcd-backup"));
  const folder = server.etcdFolder ?? "";
  const create = (name: string) =>
    client.create(
      CONFIG_MAPS,
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: NAMESPACE } },
      signal,
    );

  await create("kept");
  await server.kill("etcd");
  await cp(folder, backup.path, { recursive: true });
  await server.startAgain("etcd", signal);

  const reflector = createReflector({
    client,
    resource: CONFIG_MAPS,
    clock: systemClock,
    log: SILENT,
    namespace: NAMESPACE,
  });
  const watching = new AbortController();
  const watched = reflector.run(watching.signal);
  const names = () => reflector.cache.list().map(({ metadata }) => metadata.name);
  for (let count = 0; count < LOST; count++) await create(`lost-${count}`);
  await waitUntil("the cache to have all", () => names().includes(`lost-${LOST - 1}`), DEADLINE);

  await server.kill("etcd");
  await rm(folder, { recursive: true });
  await cp(backup.path, folder, { recursive: true });
  await server.startAgain("etcd", signal);
  await server.kill("kube-apiserver");
  await server.startAgain("kube-apiserver", signal);
  await create("new");
  await waitUntil("the cache to have what is new", () => names().includes("new"), DEADLINE);
  expect(names().filter((name) => name.startsWith("lost-"))).toEqual([]);
  expect(names()).toContain("kept");
  watching.abort();
  await watched;
});
