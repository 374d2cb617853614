/**
 * Three archives without an open port for peers are connected in the browser, and then work together.
 *
 * @module-tag system
 */
import { test } from "vitest";
import { connectArchives, fillArchives, searchAndCopy } from "../../testkit/federation/three-institutions.ts";
import { networkNamespace } from "../../testkit/networks/network-namespace.ts";
import { canRestrictNetworks, LIBRARY_URL, restrictedNetworks } from "../../testkit/networks/restricted-networks.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";

const WEB = "127.0.0.1:8080";

test("an archive behind nginx and two behind a proxy are connected by invitations, and search and copy from each other", {
  tags: "full",
  timeout: 600_000,
}, async ({ skip }) => {
  skip(!canRestrictNetworks(), "needs root, nftables, nginx, tinyproxy and Chromium");
  await using machine = await networkNamespace();
  const args = ["--web", WEB, "--public-url", LIBRARY_URL];
  await using library = await startArchiveNode({ launcher: machine.launcher, port: 8443, args });
  await using networks = await restrictedNetworks(machine, `http://${WEB}`);
  const at = await fillArchives(networks, library.token);

  await at.library.switchOnRelay();
  await connectArchives(at, (name) => at.library.invite(name));
  await searchAndCopy(at, networks);
});
