import { type ArchiveNode, FINALIZERS } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import {
  announceDeparture,
  type DepartureAnnouncementDeps,
  releaseDepartureFinalizers,
  updateDepartureFinalizer,
} from "./departure-announcement.ts";

const SIGNAL = new AbortController().signal;
const HOLD = FINALIZERS.announceDeparture;
const DELETED_AT = "2026-12-01T00:00:00Z";

function setUp(departure: Awaited<ReturnType<DepartureAnnouncementDeps["depart"]>>, afterSeconds = 1, isThere = true) {
  const written: (readonly string[])[] = [];
  const told: string[] = [];
  const notes: string[] = [];
  const deps: DepartureAnnouncementDeps = {
    depart: async () => departure,
    client: {
      patch: async (_target: unknown, body: { readonly metadata: { readonly finalizers: readonly string[] } }) => {
        written.push(body.metadata.finalizers);
        if (!isThere) throw new KubeError("NOT_FOUND", { method: "PATCH", path: "/alpha" });
      },
    } as unknown as KubeClient,
    recordEvent: async (_node, { reason, note }) => {
      told.push(reason);
      notes.push(note);
    },
    now: () => new Date(Date.parse(DELETED_AT) + afterSeconds * 1_000),
  };
  return { deps, written, told, notes };
}

function node(announce: string | undefined, metadata: Partial<ArchiveNode["metadata"]> = {}): ArchiveNode {
  const made = archiveNode(announce === undefined ? {} : { spec: { deletion: { announce } } });
  return { ...made, metadata: { ...made.metadata, ...metadata } };
}

const leaving = (announce?: string) => node(announce, { deletionTimestamp: DELETED_AT, finalizers: ["theirs", HOLD] });

test("a node has the finalizer only while its spec asks for an announcement", async () => {
  const { deps, written } = setUp(undefined);
  await updateDepartureFinalizer(deps, node(undefined), SIGNAL);
  await updateDepartureFinalizer(deps, node("1m", { finalizers: [HOLD] }), SIGNAL);
  expect(written).toEqual([]);
  await updateDepartureFinalizer(deps, node("1m", { finalizers: ["theirs"] }), SIGNAL);
  await updateDepartureFinalizer(deps, node(undefined, { finalizers: ["theirs", HOLD] }), SIGNAL);
  expect(written).toEqual([["theirs", HOLD], ["theirs"]]);
});

test.each([
  ["all peers are notified", { peers: 2, told: 2 }, 1, "DepartureAnnounced"],
  ["there is no peer", { peers: 0, told: 0 }, 1, "DepartureAnnounced"],
  ["no pod runs", "no-pod", 1, "DepartureNotAnnounced"],
  ["the timeout has expired", { peers: 2, told: 1 }, 60, "DepartureNotAnnounced"],
] as const)("the finalizer is removed when %s", async (_when, departure, afterSeconds, reason) => {
  const { deps, written, told } = setUp(departure, afterSeconds);
  expect(await announceDeparture(deps, leaving("1m"), SIGNAL)).toEqual({ kind: "done" });
  expect([written, told]).toEqual([[["theirs"]], [reason]]);
});

test.each([["a peer is not notified yet", { peers: 2, told: 1 }] as const, ["no pod responds", undefined] as const])(
  "while %s, the finalizer stays, until the field is removed",
  async (_what, departure) => {
    const { deps, written } = setUp(departure);
    expect(await announceDeparture(deps, leaving("1m"), SIGNAL)).toMatchObject({ kind: "requeueAfter" });
    expect(written).toEqual([]);
    await announceDeparture(deps, leaving(), SIGNAL);
    expect(written).toEqual([["theirs"]]);
  },
);

test("a node that is already gone gets no second Event", async () => {
  const { deps, told } = setUp("no-pod", 1, false);
  expect(await announceDeparture(deps, leaving("1m"), SIGNAL)).toEqual({ kind: "done" });
  expect(told).toEqual([]);
});

test("after a foreground deletion the Event explains why no peer was notified", async () => {
  const { deps, notes } = setUp("no-pod");
  const finalizers = ["foregroundDeletion", HOLD];
  await announceDeparture(deps, node("1m", { deletionTimestamp: DELETED_AT, finalizers }), SIGNAL);
  expect(notes[0]).toContain("--cascade=background");
});

test("an operator that stops tries every node despite refusals, and retries after a conflict", async () => {
  const nodes = Array.from({ length: 100 }, (_, index) => node("1m", { name: String(index), finalizers: [HOLD] }));
  const patched: string[] = [];
  const patch = async ({ key: { name } }: { readonly key: { readonly name: string } }) => {
    const isFirst = !patched.includes(name);
    patched.push(name);
    if (name !== "99") throw new KubeError("FORBIDDEN", { method: "PATCH", path: name });
    if (isFirst) throw new KubeError("CONFLICT", { method: "PATCH", path: name });
  };
  const deps = {
    ...setUp(undefined).deps,
    client: { patch } as unknown as KubeClient,
    clock: systemClock,
    archiveNodes: { get: ({ name }: { readonly name: string }) => nodes[Number(name)] },
  };
  await expect(releaseDepartureFinalizers(deps, nodes, SIGNAL)).rejects.toMatchObject({ code: "FORBIDDEN" });
  expect(patched).toEqual([...nodes.map(({ metadata }) => metadata.name), "99"]);
});
