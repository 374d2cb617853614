/** Kubernetes refuses a network whose address has host bits, such as `10.1.2.3/8`. */
import ipaddr from "ipaddr.js";

/** @returns the text itself if it is no network in CIDR notation */
export function maskedNetwork(cidr: string): string {
  if (!ipaddr.isValidCIDR(cidr)) return cidr;
  const [address, bits] = ipaddr.parseCIDR(cidr);
  return `${(address.kind() === "ipv4" ? ipaddr.IPv4 : ipaddr.IPv6).networkAddressFromCIDR(cidr).toString()}/${bits}`;
}
