/** Runs a scenario under a client, and judges the client's log. */
import { expect } from "vitest";
import { repair } from "../../../tools/cluster/faults.mjs";
import {
  brokenPromises,
  hasSucceeded,
  isWrite,
  type LoggedRequest,
  lostWrites,
  requestsIn,
  simultaneousWrites,
} from "./client-log.ts";
import { type ClientPod, startClient } from "./client-pod.ts";
import { type MachineArchives, PATIENCE } from "./machine-archives.ts";
import { reportOutages } from "./outage-report.ts";

const isAcknowledgedByPod = (one: LoggedRequest) => one.pod !== undefined && isWrite(one) && hasSucceeded(one);

export const failedAtServices = (requests: readonly LoggedRequest[]) =>
  requests.filter((one) => one.pod === undefined && !hasSucceeded(one));

/** All machines are brought back after the events. */
export async function judge(archives: MachineArchives, scenario: string, events: (client: ClientPod) => Promise<void>) {
  await using client = await startClient(archives);
  try {
    await client.untilServed(archives.names);
    try {
      await events(client);
    } finally {
      await repair(archives.cluster);
    }
    await archives.untilReady();
    await client.untilServed(archives.names);
    await client.untilNext("a write at a pod", archives.names, isAcknowledgedByPod);
    await client.beginInventories();
    const poll = { timeout: PATIENCE.deadlineMs / 2, interval: PATIENCE.everyMs };
    await expect.poll(async () => lostWrites(await client.log()), poll).toEqual([]);
    const log = await client.log();
    expect(simultaneousWrites(log)).toEqual([]);
    expect(brokenPromises(log)).toEqual([]);
    return requestsIn(log);
  } finally {
    await reportOutages(scenario, archives, await client.log());
  }
}

export async function untilSecondPodsWrite(client: ClientPod, names: readonly string[]): Promise<void> {
  const isBySuccessor = (one: LoggedRequest) => isAcknowledgedByPod(one) && one.pod === `${one.archive}-1`;
  await client.untilNext("a write at the successor", names, isBySuccessor);
  await client.untilServed(names);
}
