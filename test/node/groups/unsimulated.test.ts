/**
 * Runs these simulated tests again with real threads, processes and TLS.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("operated", async () => void (await import("./operated.sim.test.ts")));
describe("reaching-members", async () => void (await import("./reaching-members.sim.test.ts")));
