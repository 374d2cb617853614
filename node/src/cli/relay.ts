/** `archive-node relay on|off|status`: connections that this node relays between its peers. */
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { sizeText } from "../contract/size-input.ts";
import type { RelayedPeer } from "../federation/reverse/relay.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { tableOf } from "./table.ts";

const COLUMNS: Readonly<Record<string, (peer: RelayedPeer) => string>> = {
  NAME: ({ name }) => name,
  "NODE ID": ({ nodeId }) => nodeId,
  CONNECTIONS: ({ connections }) => String(connections),
  "BYTES SENT": ({ sentBytes }) => String(sentBytes),
};

export async function relayOn({ data, bandwidth }: Input<"relay on">): Promise<number> {
  await commandOn(dataFolderOf(data), "relay-on", bandwidth === undefined ? {} : { bandwidth });
  process.stdout.write("relay switched on\n");
  return EXIT_CODES.ok;
}

export async function relayOff({ data }: Input<"relay off">): Promise<number> {
  await commandOn(dataFolderOf(data), "relay-off", {});
  process.stdout.write("relay switched off\n");
  return EXIT_CODES.ok;
}

export async function relayStatus({ data, json }: Input<"relay status">): Promise<number> {
  const status = await commandOn(dataFolderOf(data), "relay-status", {});
  const { enabled, maxBytesPerSecond, owner, peers } = status;
  const setting = `relay: ${enabled ? "on" : "off"}\nbandwidth: ${sizeText(maxBytesPerSecond)} per second\nowner: ${owner}\n`;
  const use = peers === null ? "no node is running; a configuration file may override this\n" : tableOf(peers, COLUMNS);
  process.stdout.write(json ? `${JSON.stringify(status)}\n` : `${setting}${peers?.length === 0 ? "" : `\n${use}`}`);
  return EXIT_CODES.ok;
}
