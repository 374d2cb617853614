/** Hides the real machine: its name, user, size and load. */
import module from "node:module";
import os from "node:os";
import v8 from "node:v8";
import { simulation } from "../core/simulation.ts";
import { replace } from "./replace.ts";

const MEMORY_BYTES = 64 * 1024 ** 3;
const USER_ID = 1_000;
const LOOPBACK = [
  { address: "127.0.0.1", family: "IPv4", internal: true },
  { address: "::1", family: "IPv6", internal: true },
];
const nothing = (): void => {};

export function simulateMachine(): void {
  replace(os, {
    hostname: () => "simulated",
    networkInterfaces: () => ({ lo: LOOPBACK }),
    tmpdir: () => simulation().folder,
    availableParallelism: () => 2,
    totalmem: () => MEMORY_BYTES,
    freemem: () => MEMORY_BYTES / 2,
    setPriority: nothing,
  });
  replace(process, {
    getuid: () => USER_ID,
    constrainedMemory: () => 0,
    threadCpuUsage: () => ({ user: 0, system: 0 }),
  });
  // An idle thread would collect the garbage of all.
  replace(performance, { eventLoopUtilization: () => ({ idle: 0, active: 1, utilization: 1 }) });
  replace(v8, { setFlagsFromString: nothing });
  replace(module, { flushCompileCache: nothing });
}
