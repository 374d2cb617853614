/** `npm run conformance -- --url https://host:port [--node-id ID] [--invitation TEXT]`: prints for each rule whether a node passes it. */
import { once } from "node:events";
import { parseArgs } from "node:util";
import { readInvitation } from "../../node/src/federation/invitations/errors.ts";
import { scriptedPeer } from "../testkit/federation/scripted-peer.ts";
import type { Subject } from "./rule.ts";
import { findings } from "./run.ts";

const USAGE = "usage: npm run conformance -- --url https://host:port [--node-id ID] [--invitation TEXT] [--trusted]";

function options(): Subject & { readonly trusted: boolean } {
  try {
    const { values } = parseArgs({
      options: {
        url: { type: "string" },
        "node-id": { type: "string" },
        invitation: { type: "string" },
        trusted: { type: "boolean" },
      },
    });
    const { url, "node-id": nodeId, invitation, trusted = false } = values;
    const invitationSecret = invitation === undefined ? undefined : readInvitation(invitation).secret;
    if (url !== undefined && URL.canParse(url) && new URL(url).protocol === "https:")
      return { url, nodeId, invitationSecret, trusted };
    console.error(`--url must be the https:// address of a node, without a path\n${USAGE}`);
  } catch (error) {
    console.error(`${(error as Error).message}\n${USAGE}`);
  }
  process.exit(2);
}

const { trusted, ...subject } = options();
await using visitor = await scriptedPeer();
if (trusted) {
  console.log(`Let the node trust ${visitor.nodeId}, then press Enter.`);
  await once(process.stdin, "data");
  process.stdin.destroy();
}
const counts = { pass: 0, fail: 0, skip: 0 };
for await (const { id, says, result, reason } of findings(subject, visitor)) {
  counts[result] += 1;
  console.log(`${result}  ${id}: ${says}${reason === undefined ? "" : `\n      ${reason}`}`);
}
console.log(`\n${counts.pass} kept, ${counts.fail} broken, ${counts.skip} not applicable`);
process.exitCode = counts.fail > 0 ? 1 : 0;
