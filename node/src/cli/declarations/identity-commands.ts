/** Declares the commands for the node's identity. */
import { DATA, type Declarations } from "./declaration.ts";

const PASSPHRASE = {
  "--passphrase-file FILE":
    "A file whose first line is the passphrase, or `-` for standard input. Default: ask on the terminal.",
} as const;

export const IDENTITY_COMMANDS = {
  identity: {
    description: "Prints the node id. Creates the identity if there is none yet.",
    options: DATA,
  },
  "identity export": {
    description:
      "Writes the identity key to a new file, encrypted with a passphrase. Backups do not contain the key. The " +
      "node may be running.",
    operands: ["FILE"],
    options: { ...DATA, ...PASSPHRASE },
  },
  "identity import": {
    description: "Gives an empty data folder the identity in an exported file.",
    operands: ["FILE"],
    options: { ...DATA, ...PASSPHRASE },
  },
  "identity rotate": {
    description:
      "Gives a stopped node a new identity key, signed by the old one. Peers that trust the old node id trust " +
      "the new one.",
    options: DATA,
  },
  "identity protect": {
    description:
      "Creates a recovery key, or uses the one in KEYFILE. It can move a stopped node to a new identity. Store " +
      "it on another machine.",
    operands: ["KEYFILE"],
    options: DATA,
  },
  "identity recover": {
    description:
      "Gives a stopped node a new identity using its recovery key. Use this if the identity key was stolen or " +
      "lost.",
    operands: ["KEYFILE"],
    options: { ...DATA, "--node-id ID": "The old node id, if the data folder is lost too." },
  },
  "identity revoke": {
    description:
      "Permanently revokes the identity of a stopped node. Use this if the identity key may be compromised. " +
      "Peers are notified when the node next runs.",
    options: DATA,
  },
} as const satisfies Declarations;
