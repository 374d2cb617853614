/** Bench `tunnel`: large files through a tunnel behind nginx, next to a direct connection to the same node. */
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { targetOf } from "../../../node/src/federation/peers/routes.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { nginx } from "../../testkit/servers/nginx.ts";
import { table } from "../table.ts";
import { compare, copied, fetched, type Method, uploadFiles } from "./transfers.ts";

const TARGET_MIB_PER_SECOND = 100;

function by(kind: "direct" | "tunnel", address: string): Method {
  const route = { kind, endpoint: federationUrl(address) ?? address, isAuthored: true };
  return (_node, blob) => fetched(targetOf(route, { allowedNetworks: () => [] }), blob);
}

export async function run(): Promise<void> {
  await using node = await startArchiveNode({ web: true, args: ["--trust", "Public"] });
  await using balancer = await nginx({ upstream: node.webUrl ?? "" });
  const blobs = await uploadFiles(node);
  console.log(
    await compare(node, blobs, { direct: by("direct", node.url), "tunnel through nginx": by("tunnel", balancer.url) }),
  );
  const rows: (string | number)[][] = [];
  for (const address of [node.url, balancer.url]) {
    const { route, received, held } = await copied(node, blobs, address);
    rows.push([route, received, held]);
  }
  console.log(`\n${table(["a second node, by a policy", "MiB/s until the last byte", "MiB/s until ingested"], rows)}`);
  console.log(`\nThe target is ${TARGET_MIB_PER_SECOND} MiB/s through the tunnel.`);
}
