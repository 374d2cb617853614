import type { NetworkInterfaceInfo } from "node:os";
import { expect, test } from "vitest";
import { listeningHost } from "./host-port.ts";

const at = (family: "IPv4" | "IPv6", internal = false) => ({ family, internal }) as NetworkInterfaceInfo;
const loopback = [at("IPv4", true), at("IPv6", true)];

test("a node that is to listen everywhere is reached on a machine without IPv4", () => {
  expect(listeningHost("0.0.0.0", { lo: loopback, eth0: [at("IPv6")] })).toBe("::");
  expect(listeningHost("0.0.0.0", { lo: loopback, eth0: [at("IPv6"), at("IPv4")] })).toBe("0.0.0.0");
  expect(listeningHost("0.0.0.0", { lo: loopback })).toBe("0.0.0.0");
  expect(listeningHost("127.0.0.1", { lo: loopback, eth0: [at("IPv6")] })).toBe("127.0.0.1");
  expect(listeningHost("0.0.0.0", { lo: loopback, eth0: [at("IPv6"), at("IPv4")] }, "fd00::7")).toBe("::");
  expect(listeningHost("0.0.0.0", { lo: loopback, eth0: [at("IPv6"), at("IPv4")] }, "10.0.0.7")).toBe("0.0.0.0");
});

test("a dual-stack pod listens on both families, unless its IPv6 address is link-local", () => {
  const eth0 = (scopeid: number) => [at("IPv4"), { ...at("IPv6"), scopeid } as NetworkInterfaceInfo];
  expect(listeningHost("0.0.0.0", { lo: loopback, eth0: eth0(0) }, "10.0.0.7")).toBe("::");
  expect(listeningHost("0.0.0.0", { lo: loopback, eth0: eth0(2) }, "10.0.0.7")).toBe("0.0.0.0");
});
