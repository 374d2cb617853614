/**
 * Runs these simulated tests again with real threads, processes and TLS.
 *
 * @module-tag system
 */
import { describe } from "vitest";

describe("crawl-together", async () => void (await import("./crawl-together.sim.test.ts")));
