import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import type { SignedPeerRecord } from "../../protocol/peer-record.ts";
import { type PageQuery, SharedView } from "./shared-view.ts";
import { GOSSIP_LIMITS } from "./timing.ts";

/** The peers of a federation that is too large to send the full list to every node. */
const SIGNERS = Array.from({ length: GOSSIP_LIMITS.smallList + 5 }, () => recordSigner(0));
const FIRST = SIGNERS.map((signer) => signer.record(1));

function view(epoch: string) {
  const records = new Map<string, SignedPeerRecord>();
  const time = { ms: 0 };
  const shared = new SharedView({
    epoch,
    nowMs: () => time.ms,
    silentMs: () => 0,
    advertised: (nodeId) => records.get(nodeId),
  });
  const advertise = (signed: SignedPeerRecord | undefined) => {
    if (signed === undefined) throw new Error("no record");
    records.set(signed.record.node_id, signed);
    shared.changed(signed.record.node_id);
  };
  const read = (unread: PageQuery) => {
    const { peers, more, cursor } = shared.page(unread, 500);
    return { peers: peers.map(({ node_id, record }) => `${node_id} ${record.seq}`), more, cursor };
  };
  return { shared, time, advertise, read };
}
const named = ({ record }: SignedPeerRecord) => `${record.node_id} ${record.seq}`;

test("a cursor returns the changes after it, and a duration the changes within it", () => {
  const { shared, time, advertise, read } = view("e");
  for (const signed of FIRST) advertise(signed);
  const whole = read({});
  expect(whole).toMatchObject({ peers: FIRST.map(named), more: false });
  expect(read({ since: whole.cursor })).toEqual({ peers: [], more: false, cursor: whole.cursor });
  time.ms = 10_000;
  const changed = [SIGNERS[7], SIGNERS[2]].flatMap((signer) => signer?.record(2) ?? []);
  for (const signed of changed) {
    advertise(signed);
    read({});
  }
  expect(read({ since: whole.cursor }).peers).toEqual(changed.map(named));
  expect(read({ withinMs: 5_000 }).peers).toEqual(changed.map(named));
  expect(read({ since: "another:3" }).peers).toHaveLength(FIRST.length);
  expect(shared.newest(FIRST.length, 50)).toEqual({ changed, number: FIRST.length + 2 });
  expect(shared.newest(0, 1).changed).toEqual(changed.slice(1));
});

test("a caller with the same list gets no entries, and later only the changes", () => {
  const here = view("here");
  const there = view("there");
  for (const signed of FIRST) here.advertise(signed);
  for (const signed of FIRST.toReversed()) there.advertise(signed);
  const same = here.read({ digest: there.shared.digest });
  expect(same).toMatchObject({ peers: [], more: false });
  const changed = SIGNERS[3]?.record(2);
  here.advertise(changed);
  expect(here.read({ digest: there.shared.digest }).peers).toHaveLength(FIRST.length);
  expect(here.read({ since: same.cursor }).peers).toEqual([`${SIGNERS[3]?.nodeId} 2`]);
});
