/**
 * Runs these simulated tests again with real threads, processes and TLS.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("sources", async () => void (await import("./sources.sim.test.ts")));
describe("wasapi", async () => void (await import("./wasapi.sim.test.ts")));
