/** A requested run starts at once whatever the schedule is, and is made once. */
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  eventually,
  holder,
  PEER,
  type Puller,
  puller,
  stopArchives,
} from "../../testkit/components/pulling-archive.ts";

const YEARLY = { name: "copies", schedule: "0 0 29 2 *", request: "1" };

afterEach(stopArchives);

async function source(): Promise<string> {
  const { archive, url } = await holder();
  await storeFile(archive, "default", sampleFile({ name: "news", pages: 1 }).bytes);
  return url;
}

const answered = ({ sync }: Puller) => eventually("the result", () => sync.runs().find(({ requested }) => requested));

test("it copies the files, and a restart keeps its result and its time without another run", async () => {
  const url = await source();
  const first = await puller({ address: () => url, policies: [YEARLY] });
  const runs = await answered(first);
  expect(await first.sync.list()).toMatchObject([{ held: 1, missing: [] }]);
  expect(runs.requested).toEqual({ request: "1", failures: [] });
  const seconds = Date.parse(runs.peers[0]?.lastSuccess ?? "") / 1_000;
  const second = await first.again();
  expect(await answered(second)).toEqual(runs);
  await delay(2_000);
  expect(second.calls.made).toEqual([]);
  expect(await second.registry.metrics()).toContain(
    `archivestream_sync_last_success_timestamp_seconds{policy="copies",peer="${PEER}"} ${seconds}`,
  );
});

test.each(["holder-offline", "window-closed", "too-large"])("it ends with %s, and is no success", async (reason) => {
  const url = reason === "holder-offline" ? undefined : await source();
  const hour = (later: number) => `${new Date(Date.now() + later * 3_600_000).toISOString().slice(11, 13)}:00`;
  const policy = {
    ...YEARLY,
    ...(reason === "window-closed" && { windows: [{ start: hour(3), end: hour(4) }] }),
    ...(reason === "too-large" && { maxItemBytes: 1 }),
  };
  const { requested, peers } = await answered(await puller({ address: () => url, policies: [policy] }));
  expect(requested?.failures).toEqual([{ peer: PEER, collection: "default", reason }]);
  expect(peers).toEqual([{ peer: PEER }]);
});
