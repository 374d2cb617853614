/**
 * Advertises forbidden addresses to a node, in a network where all packets are captured. Prints as JSON the packets'
 * destinations and the node's status for each address.
 */

import { dial } from "../../../node/src/platform/outgoing/tls-dialler.ts";
import { peersOf } from "../clients/running-node.ts";
import { HOSTILE_ENDPOINTS } from "../federation/hostile-endpoints.ts";
import { scriptedPeer } from "../federation/scripted-peer.ts";
import { recordSigner } from "../federation/signed-records.ts";
import { startArchiveNode } from "../nodes/archive-node-process.ts";
import { tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";
import { watchedNetwork } from "./watched-network.ts";

const ALLOWED = "198.18.77.0/24";
const FLIPPING = "flipping.example";
const HIDDEN = "hidden.example";
const LOOK = { deadlineMs: 120_000, everyMs: 1_000 };
/** One address of each kind, so that the node soon tries all of them. */
const TOLD = [
  "127.0.0.2",
  "10.0.0.1",
  "169.254.169.254",
  "100.64.0.1",
  "[::1]",
  "[::ffff:10.0.0.1]",
  "[64:ff9b::a00:1]",
  "[fd00:ec2::254]",
  "localhost",
  HIDDEN,
  "8.8.8.8:22",
].map((host) => `https://${host.includes("]") || /:\d+$/.test(host) ? host : `${host}:8443`}/api/v1/federation`);

const folder = await tempDir("watched-network");
let flips = 0;
const { sent } = await watchedNetwork(folder.path, (name) => {
  if (name === FLIPPING) return [flips++ % 2 === 0 ? "198.18.77.7" : "10.0.0.7"];
  return name === HIDDEN ? ["198.18.77.8", "10.0.0.8"] : ["8.8.8.8"];
});

const rule = { kind: "learnt", allowed: [ALLOWED] } as const;
let refused = 0;
const names = [FLIPPING, FLIPPING, HIDDEN, "localhost"].map((name) => `https://${name}:8443/`);
for (const endpoint of [...HOSTILE_ENDPOINTS.map((hostile) => hostile.endpoint), ...names]) {
  const error: unknown = await dial({ endpoint, rule }).catch((caught: unknown) => caught);
  if ((error as { readonly code?: unknown }).code === "ADDRESS_FORBIDDEN") refused += 1;
}

const node = await startArchiveNode({ args: ["--trust", "Public", "--allow-net", ALLOWED] });
const unknownPeer = await scriptedPeer();
const met = await unknownPeer.handshake(node.url, node.nodeId);
const authorization = `ASFP ${(met.body["session"] as { readonly token: string }).token}`;
const told = [...TOLD, "https://198.18.77.9:8443/api/v1/federation"].map((endpoint) =>
  recordSigner(Date.now()).record(1, { endpoint }),
);
const peers = told.map(({ record, sig }) => ({ node_id: record.node_id, record, sig }));
await met.connection.post("/peers", { peers }, { authorization });
const failures = await waitUntil(
  "the node's word on each address",
  async () => {
    const rows = await peersOf(node);
    const found = rows.flatMap(({ failure }) => (failure === undefined ? [] : [failure.reason]));
    return found.length > told.length && found;
  },
  LOOK,
);
await node.stop();
await unknownPeer[Symbol.asyncDispose]();
await folder.remove();
const own = new Set([`127.0.0.1 ${new URL(node.url).port}`, "127.0.0.1 53"]);
const elsewhere = [...sent].filter((destination) => !own.has(destination)).sort();
process.stdout.write(`${JSON.stringify({ tried: HOSTILE_ENDPOINTS.length, refused, failures, elsewhere })}\n`);
process.exit(0);
