/**
 * Checks that no node test sends a packet to another machine. `npm test` starts these tests in an isolated network
 * namespace and sets `ARCHIVE_TEST_NETWORK=closed`. Without that, nothing is monitored.
 */
import { appendFile } from "node:fs/promises";
import { tempDir } from "../temp-dir.ts";
import { watchedNetwork } from "./watched-network.ts";

export const isClosed = () => process.env["ARCHIVE_TEST_NETWORK"] === "closed";

/**
 * Call before downloading something for tests.
 *
 * @param command - the command that downloads it outside the isolated network
 * @throws in the isolated network
 */
export function needNetwork(what: string, command: string): void {
  if (!isClosed()) return;
  throw new Error(`${what} is not in the cache, and these tests run without a network. Run this first: ${command}`);
}

/** Called by vitest before the first test. What it returns is called after the last one, and fails the run when it throws. */
export async function setup(): Promise<(() => Promise<void>) | undefined> {
  if (!isClosed()) return undefined;
  const folder = await tempDir("closed-network");
  const network = await watchedNetwork(folder.path, () => [], "way-out");
  return async () => {
    await network[Symbol.asyncDispose]();
    await folder.remove();
    const { sent } = network;
    if (sent.size === 0) return;
    const report = process.env["ARCHIVE_TEST_PACKETS"];
    if (report !== undefined) await appendFile(report, `${[...sent].join("\n")}\n`);
    throw new Error(
      `Tests of nodes sent packets to ${[...sent].sort().join(", ")}. Nodes must not call addresses that they only heard of. ` +
        "Find out which test it was by running half of them: `ARCHIVE_TEST_NETWORK=closed unshare --net --mount vitest run FILES`.",
    );
  };
}
