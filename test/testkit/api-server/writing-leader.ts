/**
 * A process that writes one ConfigMap as fast as it can while it is the leader, and exits with 1 when it loses the
 * lease. Used by the test that a paused leader starts no write after it resumes.
 *
 * Arguments: URL of the API server, namespace, identity.
 */
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { LeaseFence } from "@archivestream/kube-runtime/client/write-fence.ts";
import { NO_CONTROLLER_METRICS } from "@archivestream/kube-runtime/runtime/controller-metrics.ts";
import { LEASE_TIMINGS, LeaderElector } from "@archivestream/kube-runtime/runtime/leader-election.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { createManager } from "@archivestream/kube-runtime/runtime/manager.ts";
import { CONFIG_MAPS, connectTo } from "./kube-connection.ts";

/** Concurrent writes, so that some are past the fence check but not yet sent whenever the process is paused. */
const WRITERS = 8;

async function main([url = "", namespace = "", identity = ""]: readonly string[]): Promise<void> {
  const clock = systemClock;
  const fence = new LeaseFence(clock, LEASE_TIMINGS);
  const { client } = connectTo(url, fence);
  const elector = new LeaderElector({ client, clock, log: SILENT, fence, namespace, name: "leader", identity });
  const manager = createManager({
    clock,
    log: SILENT,
    metrics: NO_CONTROLLER_METRICS,
    random: Math.random,
    elector,
  });
  for (let index = 0; index < WRITERS; index++) {
    manager.addBackground({
      name: `writer-${index}`,
      run: (signal) => write(client, { key: { namespace, name: "written" }, identity, index }, signal),
    });
  }
  await manager.run(new AbortController().signal);
}

async function write(
  client: KubeClient,
  what: { readonly key: ObjectKey; readonly identity: string; readonly index: number },
  signal: AbortSignal,
): Promise<void> {
  for (let count = 0; !signal.aborted; count++) {
    const data = { writer: what.identity, [`count-${what.index}`]: String(count) };
    await client
      .patch(
        { resource: CONFIG_MAPS, key: what.key },
        { data },
        { contentType: "application/merge-patch+json", fieldManager: "writer" },
        signal,
      )
      .catch(() => undefined); // rejected or aborted: a write loop that keeps going is the harder case
    // Rejections need no I/O: without yielding, the loop would starve the elector's timer.
    await new Promise((resolve) => setImmediate(resolve));
  }
}

main(process.argv.slice(2)).then(
  () => process.exit(0),
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.name : String(error)}\n`);
    process.exit(1);
  },
);
