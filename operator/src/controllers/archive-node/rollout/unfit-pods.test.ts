import { ANNOTATIONS } from "@archivestream/crds";
import { expect, test, vi } from "vitest";
import { mustStop, stopPods } from "./unfit-pods.ts";

type Archive = Parameters<typeof mustStop>[0];

const node = { namespace: "archives", name: "town", image: "node:old", replicas: 2 };
const set = { uid: "set", image: node.image, upToDate: true, updateRevision: "r1", specReplicas: 1 };
const pod = (name: string) => ({ name, uid: name, revision: "r1" });

async function stop(observed: object, tooOld: string) {
  const facts = { pods: new Map([[tooOld, { podUid: tooOld, state: "unreachable", isTooOld: true }]]) };
  const archive = { node, observed: { pods: [], leavingPods: [], ...observed, facts } } as unknown as Archive;
  const client = { get: vi.fn(), patch: vi.fn(), delete: vi.fn() };
  expect(mustStop(archive)).toBe(true);
  await stopPods(client, archive, AbortSignal.timeout(60_000));
  return client;
}

test("a pod that has lost its StatefulSet is deleted", async () => {
  const client = await stop({ pods: [pod("town-0")] }, "town-0");
  expect(client.delete.mock.calls).toMatchObject([[{ key: { name: "town-0" } }, { uid: "town-0" }, {}]]);
});

test.each([0, 1])("an image is refused on the word of a cache replica, with %d other pods", async (specReplicas) => {
  const readers = { statefulSet: set, pods: [pod("reader-0")], leavingPods: [] };
  const client = await stop({ statefulSet: { ...set, specReplicas }, readers }, "reader-0");
  expect(client.patch.mock.calls[0]?.slice(0, 2)).toMatchObject([
    { key: { name: "town" } },
    { metadata: { annotations: { [ANNOTATIONS.refusedImage]: node.image } }, spec: { replicas: 0 } },
  ]);
  expect(client.patch).toHaveBeenCalledTimes(2);
});
