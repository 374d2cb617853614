/** Machines on a private network, each a network namespace with its own name resolution. Needs root. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { output } from "../../../tools/scripts/command.mjs";
import { tempDir } from "../temp-dir.ts";

export interface Machine {
  /** Command prefix that runs a program on the machine. */
  readonly launcher: readonly string[];
  /** @returns what the command prints */
  readonly run: (command: readonly string[], input?: string) => Promise<string>;
}

export interface NetworkNamespace extends Machine, AsyncDisposable {
  readonly pid: number;
}

export function machineOf(launcher: readonly string[]): Machine {
  return { launcher, run: (command, input) => output("env", [...launcher, ...command], input ? { input } : {}) };
}

/**
 * A machine with only a loopback interface, and no name server. It is gone when this process ends, however that happens.
 *
 * @param hosts - addresses by name; no other name resolves
 */
export async function networkNamespace(hosts: Readonly<Record<string, string>> = {}): Promise<NetworkNamespace> {
  const folder = await tempDir("machine");
  const names = Object.entries({ localhost: "127.0.0.1", ...hosts }).map(([name, address]) => `${address} ${name}\n`);
  await writeFile(join(folder.path, "hosts"), names.join(""));
  await writeFile(join(folder.path, "resolv.conf"), "nameserver 127.0.0.1\n");
  const mounts = ["hosts", "resolv.conf"].map((file) => `mount --bind "$0/${file}" /etc/${file}`);
  const script = [...mounts, "ip link set lo up", "echo ready", "exec cat"].join(" && ");
  const holder = spawn("unshare", ["--net", "--mount", "sh", "-c", script, folder.path], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(holder, "exit");
  await Promise.race([once(holder.stdout, "data"), ended]);
  if (holder.pid === undefined || holder.exitCode !== null) throw new Error("cannot create a network namespace");
  return {
    ...machineOf(["nsenter", `--target=${holder.pid}`, "--net", "--mount", `--wd=${process.cwd()}`]),
    pid: holder.pid,
    [Symbol.asyncDispose]: async () => {
      holder.stdin.end();
      await ended;
      await folder.remove();
    },
  };
}

export interface Network extends AsyncDisposable {
  /** Gives the machine an address in the network's /24, and no other route. @returns the name of its interface */
  readonly attach: (machine: Machine, address: string) => Promise<string>;
}

/** A switch in a namespace of its own. The machines' interfaces disappear with it. */
export async function privateNetwork(): Promise<Network> {
  const hub = await networkNamespace();
  const ip = (machine: Machine, ...commands: readonly string[]) =>
    machine.run(["ip", "-batch", "-"], commands.join("\n"));
  await ip(hub, "link add name hub up type bridge");
  return {
    attach: async (machine, address) => {
      const port = `port${address.split(".").at(-1)}`;
      // Unique, because a cluster's machine may still have the interface of an earlier one.
      const wire = `wire${hub.pid}`;
      await ip(
        machine,
        `link add name ${wire} type veth peer name ${port} netns ${hub.pid}`,
        `address add ${address}/24 dev ${wire}`,
        `link set dev ${wire} up`,
      );
      await ip(hub, `link set dev ${port} master hub up`);
      return wire;
    },
    [Symbol.asyncDispose]: () => hub[Symbol.asyncDispose](),
  };
}
