/** Facts wake the controllers that report them when they change, and only then. */

import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import { expect, test } from "vitest";
import { FactBoard, federationReports, type IdentityFact, nodeFacts, type PodReport } from "./facts.ts";

const LOST: IdentityFact = { state: "lost", message: "gone" };
const silent = (podUid: string): PodReport => ({ state: "unreachable", podUid, message: "ECONNREFUSED" });

function setUp() {
  const woken: string[] = [];
  const board = new FactBoard();
  board.changes.listen(({ node }) => woken.push(keyText(node)));
  const putIdentity = (node: string, fact: IdentityFact) => board.put("identity", node, "node-identity", fact);
  const putPod = (node: string, pod: string, report?: PodReport) => board.put("pod", node, pod, report);
  return { woken, board, putIdentity, putPod, of: (node: string) => nodeFacts(board, node) };
}

test("an unknown node has no facts", () => {
  const { of } = setUp();
  expect(of("a/x")).toEqual({ pods: new Map() });
});

test("a changed fact wakes its own node; an equal one wakes none", () => {
  const { putIdentity, woken } = setUp();
  putIdentity("a/x", LOST);
  putIdentity("a/x", { ...LOST });
  expect(woken).toEqual(["a/x"]);
  putIdentity("a/x", { ...LOST, message: "still gone" });
  putIdentity("a/y", LOST);
  expect(woken).toEqual(["a/x", "a/x", "a/y"]);
});

test("the order in which pods reported does not matter", () => {
  const { of, putPod, woken } = setUp();
  putPod("a/x", "x-0", silent("1"));
  putPod("a/x", "x-1", silent("2"));
  putPod("a/x", "x-0", silent("1"));
  expect(woken).toHaveLength(2);
  expect(of("a/x").pods).toEqual(
    new Map([
      ["x-0", silent("1")],
      ["x-1", silent("2")],
    ]),
  );
});

test("a pod that goes takes its report along, once", () => {
  const { of, putIdentity, putPod, woken } = setUp();
  putIdentity("a/x", LOST);
  putPod("a/x", "x-0", silent("1"));
  putPod("a/x", "x-0");
  putPod("a/x", "x-0");
  expect(woken).toHaveLength(3);
  expect(of("a/x")).toEqual({ identity: LOST, pods: new Map() });
});

test("what was read before stays as it was", () => {
  const { of, putPod } = setUp();
  putPod("a/x", "x-0", silent("1"));
  const before = of("a/x");
  putPod("a/x", "x-1", silent("2"));
  expect(before.pods.size).toBe(1);
});

test("a forgotten node has no facts, and none is too many to forget", () => {
  const { board, of, putIdentity, woken } = setUp();
  putIdentity("a/x", LOST);
  board.forget("a/x");
  board.forget("a/x");
  expect(of("a/x")).toEqual({ pods: new Map() });
  expect(woken).toEqual(["a/x"]);
});

test("controllers that slow down are counted one by one", () => {
  const { board, of, woken } = setUp();
  board.put("heldBack", "a/x", "one", true);
  board.put("heldBack", "a/x", "two", true);
  board.put("heldBack", "a/x", "one", undefined);
  expect(of("a/x").heldBack).toEqual(["two"]);
  expect(woken).toHaveLength(3);
});

test("pages that a pod reports are kept until they change, and each change names its pod", () => {
  const { board } = setUp();
  const changed: boolean[] = [];
  board.changes.listen((change) => {
    if (change.kind === "federation") changed.push(change.now?.peers !== change.before?.peers);
  });
  const put = (page: object) =>
    board.put("federation", "a/x", "x-0", { ...board.of("federation", "a/x").get("x-0"), ...page });
  put({ peers: { peers: [], addresses: [] } });
  put({ policies: { policies: [] } });
  const [before] = federationReports(board, "a/x");
  put({ peers: { peers: [], addresses: [] } });
  expect(changed).toEqual([true, false]);
  expect(federationReports(board, "a/x")[0]).toBe(before);
});
