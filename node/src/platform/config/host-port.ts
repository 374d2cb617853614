/** `host:port` as written on the command line and in the configuration; IPv6 hosts in square brackets. */
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { podAddress } from "./env.ts";
import { StartError } from "./errors.ts";

export interface HostPort {
  readonly host: string;
  /** 0 asks the system for a free port. */
  readonly port: number;
}

const SHAPE = /^(?:\[(?<v6>[0-9a-fA-F:.]+)\]|(?<name>[^:[\]]+)):(?<port>\d{1,5})$/;

/**
 * @param field - the name of the option, for the message
 * @throws {StartError} `BAD_USAGE`
 */
export function parseHostPort(value: string, field: string): HostPort {
  const groups = SHAPE.exec(value)?.groups;
  const host = groups?.["v6"] ?? groups?.["name"];
  const port = Number(groups?.["port"]);
  if (host === undefined || port > 65_535) {
    throw new StartError("BAD_USAGE", { reason: `${field}: expected HOST:PORT, for example 127.0.0.1:8443` });
  }
  return { host, port };
}

/**
 * The address to listen on. `0.0.0.0` means all addresses, and becomes the dual-stack `::` on machines without IPv4 and
 * in pods with an IPv6 address that is not link-local.
 *
 * @param interfaces - of the machine
 * @param pod - the pod's IP address
 */
export function listeningHost(host: string, interfaces = networkInterfaces(), pod = podAddress()): string {
  const addresses = Object.values(interfaces).flatMap((all = []) => all.filter(({ internal }) => !internal));
  const isOnlyIPv6 = addresses.length > 0 && addresses.every(({ family }) => family === "IPv6");
  const hasIPv6 = addresses.some(({ family, scopeid }) => family === "IPv6" && scopeid === 0);
  const isIPv6Pod = pod !== undefined && (isIPv6(pod) || hasIPv6);
  return host === "0.0.0.0" && (isOnlyIPv6 || isIPv6Pod) ? "::" : host;
}

export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
