/**
 * Groups addresses of which one owner can easily have many: a network of IP addresses, or a registered domain. Limits
 * apply per group.
 */
import { isIPv4 } from "node:net";
import ipaddr from "ipaddr.js";
import { publicSuffixes } from "./public-suffixes.ts";

/** /16 of IPv4 and /32 of IPv6; anything else is its own group. */
export function addressGroup(address: string): string {
  // Every anonymous request needs this, and the general parser is slow.
  if (isIPv4(address)) return `ipv4:${address.split(".", 2).join(".")}`;
  if (!ipaddr.isValid(address)) return address;
  const parsed = ipaddr.process(address);
  const bytes = parsed.toByteArray();
  return `${parsed.kind()}:${bytes.slice(0, parsed.kind() === "ipv4" ? 2 : 4).join(".")}`;
}

/** A cache: peer tables look up the same endpoints repeatedly, and finding a registered domain is slow. */
const cache = new Map<string, string>();
const MAX_CACHED = 10_000;

/** The group of a base URL: that of its IP address, or its registered domain. */
export function endpointGroup(endpoint: string): string {
  const group = cache.get(endpoint) ?? findGroup(endpoint);
  if (cache.size >= MAX_CACHED) cache.clear();
  cache.set(endpoint, group);
  return group;
}

function findGroup(endpoint: string): string {
  const host = URL.canParse(endpoint) ? new URL(endpoint).hostname.replace(/^\[|\]$/g, "") : endpoint;
  return ipaddr.isValid(host) ? addressGroup(host) : (publicSuffixes().getDomain(host) ?? host);
}
