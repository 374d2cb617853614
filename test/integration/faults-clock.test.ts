/**
 * The operator's wall clock jumps forward and back while all other clocks run normally: leadership, keys, certificates.
 *
 * Only displayed times and certificates use the wall clock; all decisions of the operator use the
 * monotonic one.
 *
 * @module-tag system
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { LEASES, type Lease } from "@archivestream/kube-runtime/runtime/lease.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createSkippingClock } from "../testkit/clocks/skipping-clock.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000 };
const DAY_MS = 24 * 3_600_000;
/** Keys live 90 days and are renewed at two thirds of that. */
const AHEAD_MS = 70 * DAY_MS;
/** Instead of 30 minutes, so that a resync happens during the test. */
const RESYNC_MS = 4_000;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let aheadMs = 0;
const clock = createSkippingClock(() => Date.now() + aheadMs);

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("clocks"), deadlineMs: WAIT.deadlineMs }));
  const config = { leaderElection: true, resyncMs: RESYNC_MS };
  await world.startOperator({ config, clock });
  await world.ready("alpha");
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const certificate = async () => (await world.node("alpha"))?.status?.certificate;
const version = async (secret: string) => (await world.get<KubeObject>("Secret", secret))?.metadata.resourceVersion;
const lease = async () =>
  (
    await world.admin.get<Lease>(
      LEASES,
      { namespace: world.installation.namespace, name: "archive-operator" },
      world.signal,
    )
  )?.spec;

test("a clock jump of ten weeks renews each key once and keeps leadership; after the correction all keys are valid again", async () => {
  const before = await certificate();
  const held = await lease();
  aheadMs = AHEAD_MS;
  await waitUntil("the keys to be renewed", async () => (await certificate())?.serial !== before?.serial, WAIT);
  const ahead = await certificate();
  await world.quiet();
  expect(await certificate()).toEqual(ahead);
  expect(await lease()).toMatchObject({
    holderIdentity: held?.holderIdentity,
    leaseTransitions: held?.leaseTransitions,
  });

  aheadMs = 0;
  // Certificates issued in the future are not valid yet: pods and operator would refuse each other for ten weeks.
  const isNow = async () => Date.parse((await certificate())?.notAfter ?? "") < Date.now() + 91 * DAY_MS;
  await waitUntil("keys that are valid today", isNow, WAIT);
  await world.ready("alpha");
  await world.quiet(); // the other Secret may follow a moment later
  const versions = await Promise.all([version("alpha-keys"), version("alpha-admin-tls")]);
  await world.quiet();
  expect(await Promise.all([version("alpha-keys"), version("alpha-admin-tls")])).toEqual(versions);
  expect((await lease())?.leaseTransitions).toBe(held?.leaseTransitions);
});
