/**
 * Runs simulated tests again with real threads, processes and TLS, for features that have no other real test.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("index-only", async () => void (await import("./index-only.sim.test.ts")));
