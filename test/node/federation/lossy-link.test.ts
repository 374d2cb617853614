/**
 * Files arrive intact over a link with packet loss and high latency, and no peer is blamed.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { canLosePackets } from "../../testkit/networks/lossy-link.ts";

const WORKER = resolve(import.meta.dirname, "../../testkit/networks/lossy-link.worker.ts");

/** With almost a third of the packets lost, TCP's backoff is long and the test takes minutes. */
const LOSS = process.env["ARCHIVE_TEST_FULL"] === "1" ? 0.3 : 0.1;

test.skipIf(!canLosePackets())(
  `${LOSS * 100} % packet loss, 200 ms round trip: every file arrives intact`,
  async () => {
    const { stdout } = await promisify(execFile)("unshare", ["--net", process.execPath, WORKER, String(LOSS)]);
    const { sent, lost, ...outcome } = JSON.parse(stdout) as Readonly<Record<"sent" | "lost" | "files", number>>;
    expect(outcome).toEqual({ files: 4, whole: 4, blamed: 0 });
    // Proves that the files used this link.
    expect(sent).toBeGreaterThan(50);
    expect(lost).toBeGreaterThanOrEqual(Math.floor(sent / 10) * Math.round(10 * LOSS));
  },
);
