/** `archive-node relay on|off|status`: connections that this node relays between its peers. */

import { sizeText } from "../../contract/input/size-input.ts";
import { archiveCommand, changing, showing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { tableOf } from "../table.ts";

export const COMMANDS: Commands = {
  "relay on": archiveCommand({
    description: "Relays encrypted connections between trusted peers or group members that cannot reach each other.",
    options: {
      "--bandwidth SIZE": "Bytes per second for all of them together. Default: the previous limit, at first `10Mi`.",
    },
    run: changing("relay-on", () => "relay switched on"),
  }),
  "relay off": archiveCommand({
    description: "Stops relaying, and closes the relayed connections.",
    run: changing("relay-off", () => "relay switched off"),
  }),
  "relay status": archiveCommand({
    description: "Prints whether this archive relays, and for which peers.",
    run: showing("relay-status", ({ enabled, maxBytesPerSecond, owner, peers }) => {
      const setting = `relay: ${enabled ? "on" : "off"}\nbandwidth: ${sizeText(maxBytesPerSecond)} per second\nowner: ${owner}\n`;
      const use =
        peers === null
          ? "no node is running; a configuration file may override this\n"
          : tableOf(peers, {
              NAME: "name",
              "NODE ID": "nodeId",
              CONNECTIONS: "connections",
              "BYTES SENT": "sentBytes",
            });
      return `${setting}${peers?.length === 0 ? "" : `\n${use}`}`;
    }),
  }),
};
