/** `archive-node peer check`: tests the connection to peers step by step. */

import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { federationUrl } from "../../contract/identity/federation-url.ts";
import type { OperationInput } from "../../features/operations.ts";
import { findPeer } from "../../federation/names/find-peer.ts";
import type { PeerRow } from "../../federation/settings/peer-rows.ts";
import { CHECK_SIDES, CHECK_STEPS } from "../../model/peers/peer-check.ts";
import type { PeerCheck, StepResult } from "../../model/peers/peer-check-result.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { checkOtherArchives, otherCheckLine } from "./other-archives.ts";

const AT_ONCE = 8;
const MARKS = { ok: "ok", warning: "warning", failed: "FAILED" } as const;
const ROUTES = {
  direct: "directly",
  tunnel: "through a tunnel",
  reverse: "in the reverse direction",
  relay: "through a relay",
};

export const PEER_CHECK_COMMANDS: Commands = {
  "peer check": archiveCommand({
    description:
      "Tests each step of the connection to a peer, and says which one fails, on whose side, and what to do. `PEER` may also be an https address. Without it, the approved peers are tested. The exit code is 1 if a peer cannot be called. The node must be running.",
    operands: ["[PEER]"],
    run: async ({ peer }, { call, show, say, json }) => {
      const known = await call("peer-list-all", {});
      const others = await checkOtherArchives(call, peer, known);
      const isOther = peer !== undefined && others.length > 0;
      const subjects = isOther ? [] : subjectsOf(peer, known.peers);
      const checks: PeerCheck[] = [];
      for (let from = 0; from < subjects.length; from += AT_ONCE) {
        const some = subjects.slice(from, from + AT_ONCE).map((subject) => call("peer-check", subject));
        const done = await Promise.all(some);
        if (!json) await say(done.map((check) => `${linesOf(check).join("\n")}\n`).join(""));
        checks.push(...done);
      }
      const all = [...checks, ...others];
      const rest = all.length === 0 ? "this archive has no peers to check\n" : others.map(otherCheckLine).join("");
      await show(all, rest);
      return all.every(({ ok }) => ok) ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
};

function subjectsOf(typed: string | undefined, rows: readonly PeerRow[]): readonly OperationInput<"peer-check">[] {
  if (typed === undefined) {
    const peers = rows.filter(({ origin, admission }) => origin === "authored" && admission === "approved");
    return peers.map(({ node_id }) => ({ subject: node_id }));
  }
  const subject = findPeer(typed, rows) ?? federationUrl(typed);
  if (subject !== undefined) return [{ subject }];
  throw badUsage(`"${typed}" is not a peer or an https address; see archive-node peer list`);
}

function linesOf({ name, route, routes, steps, problems }: PeerCheck): readonly string[] {
  return [
    `${name}: ${route === undefined ? "not connected" : `connected ${ROUTES[route]}`}`,
    ...routes.flatMap(({ route: kind, endpoint, steps: ofRoute }) => [
      `  ${kind}${endpoint === undefined ? "" : ` ${endpoint}`}`,
      ...ofRoute.map(stepLine),
    ]),
    ...(steps.length === 0 ? [] : ["  all routes", ...steps.map(stepLine)]),
    ...problems.flatMap(({ result, step, side, detail, remedy }) => [
      `  ${result === "failed" ? "Failed" : "Warning"}: ${CHECK_STEPS[step]}, ${CHECK_SIDES[side]}: ${detail}`,
      `  → ${remedy}`,
    ]),
  ];
}

function stepLine({ result, step, detail }: StepResult): string {
  return `    ${MARKS[result].padEnd(8)}${CHECK_STEPS[step].padEnd(21)}${detail}`;
}
