/** `archive-node relay on|off|status`: connections that this node relays between its peers. */

import { sizeText } from "../../contract/size-input.ts";
import { archiveCommand, changing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { tableOf } from "../table.ts";

export const COMMANDS: Commands = {
  "relay on": archiveCommand({
    description: "Relays encrypted connections between trusted peers that cannot reach each other.",
    options: {
      "--bandwidth SIZE": "Bytes per second for all of them together. Default: the previous limit, at first `10Mi`.",
    },
    run: async ({ bandwidth }, { call, say }) => {
      await call("relay-on", bandwidth === undefined ? {} : { bandwidth });
      return say("relay switched on");
    },
  }),
  "relay off": archiveCommand({
    description: "Stops relaying, and closes the relayed connections.",
    run: changing("relay-off", () => "relay switched off"),
  }),
  "relay status": archiveCommand({
    description: "Prints whether this archive relays, and for which peers.",
    run: async (_input, { call, show }) => {
      const status = await call("relay-status", {});
      const { enabled, maxBytesPerSecond, owner, peers } = status;
      const setting = `relay: ${enabled ? "on" : "off"}\nbandwidth: ${sizeText(maxBytesPerSecond)} per second\nowner: ${owner}\n`;
      const use =
        peers === null
          ? "no node is running; a configuration file may override this\n"
          : tableOf(peers, {
              NAME: ({ name }) => name,
              "NODE ID": ({ nodeId }) => nodeId,
              CONNECTIONS: ({ connections }) => String(connections),
              "BYTES SENT": ({ sentBytes }) => String(sentBytes),
            });
      return show(status, `${setting}${peers?.length === 0 ? "" : `\n${use}`}`);
    },
  }),
};
