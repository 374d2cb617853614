/**
 * Feeds and watches during a backlog of the embedded index.
 *
 * @module-tag system
 */
import { test } from "vitest";
import { indexBacklogLate } from "./backlog-feeds.ts";

test("files that are indexed late displace no newer page, and each page is reported once", { timeout: 600_000 }, () =>
  indexBacklogLate(),
);
