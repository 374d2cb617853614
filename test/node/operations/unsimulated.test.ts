/**
 * Runs these simulated tests again with real threads, processes and TLS.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("quotas", async () => void (await import("./quotas.sim.test.ts")));
describe("remote", async () => void (await import("./remote.sim.test.ts")));
