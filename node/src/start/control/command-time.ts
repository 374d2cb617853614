/** Timeouts of commands on a running node, in milliseconds. */
import type { CommandName } from "./commands.ts";

/**
 * The slowest ordinary commands identify a peer at an address, or wait for text to be removed from the search index.
 */
const DEFAULT_MS = 20_000;
/** `free` contacts peers one after another, and waits half a minute for each unresponsive one. */
const FREE_MS = 10 * 60_000;
/** `peer-check` waits for a direct handshake, one in a tunnel, and a call. */
const PEER_CHECK_MS = 45_000;
/** Backups of earlier versions are counted by reading their journals. */
const BACKUP_LIST_MS = 10 * 60_000;
/** A restore from mirrors reads the list of files of every collection. */
const RESTORE_MS = 30 * 60_000;
/** A campaign has up to a million seeds, which are sorted and stored, or fetched from its owner. */
const SEEDS_MS = 10 * 60_000;
const WITH_SEEDS: ReadonlySet<CommandName | undefined> = new Set<CommandName>([
  "campaign-create",
  "campaign-add-seeds",
  "campaign-remove-seeds",
  "campaign-accept",
]);
/** `copies fetch` downloads a file. */
const FETCH_MS = 6 * 3_600_000;
/** `verify` reads the whole archive. */
const VERIFY_MS = 14 * 24 * 3_600_000;
/** Extra time for the node to report its own timeout. */
const REFUSAL_MS = 10_000;

/** How long the node works on a command before it gives up. */
export function workingMs(name: CommandName | undefined): number {
  if (name === "backup-list") return BACKUP_LIST_MS;
  if (name === "peer-check" || name === "other-archive-check") return PEER_CHECK_MS;
  if (name === "collection-restore") return RESTORE_MS;
  if (WITH_SEEDS.has(name)) return SEEDS_MS;
  if (name === "copies-fetch") return FETCH_MS;
  if (name === "verify") return VERIFY_MS;
  return name === "free" ? FREE_MS : DEFAULT_MS;
}

/** How long a read replica waits for the primary's response. */
export function forwardingTimeoutMs(name: CommandName | undefined): number {
  return workingMs(name) + REFUSAL_MS / 2;
}

/** How long the client waits for the node's response. */
export function responseTimeoutMs(name: CommandName): number {
  return workingMs(name) + REFUSAL_MS;
}
