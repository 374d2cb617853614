/**
 * Checks at packet level that a node sends nothing to a forbidden address that it learnt from peers.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { canWatchNetworks } from "../../testkit/networks/watched-network.ts";

const WORKER = resolve(import.meta.dirname, "../../testkit/networks/learnt-addresses.worker.ts");

interface Seen {
  readonly tried: number;
  readonly refused: number;
  readonly failures: readonly string[];
  readonly elsewhere: readonly string[];
}

test.skipIf(!canWatchNetworks())(
  "whatever unknown peers and name servers claim, packets go only to allowed networks",
  async () => {
    const { stdout } = await promisify(execFile)("unshare", ["--net", "--mount", process.execPath, WORKER]);
    const { tried, refused, failures, elsewhere } = JSON.parse(stdout) as Seen;
    // The two that are in an allowed network show that packets are seen.
    expect(elsewhere).toEqual(["198.18.77.7 8443", "198.18.77.9 8443"]);
    // Every lookup but the first of a name that resolves differently each time.
    expect(refused).toBe(tried + 3);
    // The unknown peer itself advertises an address of this machine.
    expect(failures.toSorted()).toEqual([...Array.from({ length: 12 }, () => "AddressForbidden"), "DialFailed"]);
  },
);
