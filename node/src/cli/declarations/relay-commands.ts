/** Declares the commands for relaying between peers. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const RELAY_COMMANDS = {
  "relay on": {
    description: "Relays encrypted connections between trusted peers that cannot reach each other.",
    options: {
      ...DATA,
      "--bandwidth SIZE": "Bytes per second for all of them together. Default: the previous limit, at first `10Mi`.",
    },
  },
  "relay off": {
    description: "Stops relaying, and closes the relayed connections.",
    options: DATA,
  },
  "relay status": {
    description: "Prints whether this archive relays, and for which peers.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
} as const satisfies Declarations;
