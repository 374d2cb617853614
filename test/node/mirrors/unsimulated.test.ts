/**
 * Runs these simulated tests again with real threads, processes and TLS.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("changed-holders", async () => void (await import("./changed-holders.sim.test.ts")));
describe("index-only", async () => void (await import("./index-only.sim.test.ts")));
