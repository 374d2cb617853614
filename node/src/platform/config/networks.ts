/** Tests IP addresses against the networks that a setting lists. Pure. */
import { BlockList, isIP, isIPv6 } from "node:net";

export type AddressTest = (address: string) => boolean;

/** @param networks - such as `192.0.2.0/24`, or single addresses */
export function inNetworks(networks: readonly string[]): AddressTest {
  const list = new BlockList();
  for (const network of networks) {
    const [address = "", bits] = network.split("/");
    // Schemas check only the form. A mistyped network contains nothing, and must not fail every request.
    if (isIP(address) === 0) continue;
    if (bits === undefined) list.addAddress(address, familyOf(address));
    else list.addSubnet(address, Number(bits), familyOf(address));
  }
  // Proxies can put values other than IP addresses into `X-Forwarded-For`, for which some versions of Node throw.
  return (address) => isIP(address) !== 0 && list.check(address, familyOf(address));
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return isIPv6(address) ? "ipv6" : "ipv4";
}
