/**
 * Three institutions on a private network. The library has only a web address, behind nginx with an unrelated
 * certificate. The museum and the school can only connect outwards, through tinyproxy, and resolve no outside names.
 */
import { execFileSync } from "node:child_process";
import type { Browser } from "playwright-core";
import { hasBrowser, openBrowserIn } from "../clients/browser.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../nodes/archive-node-process.ts";
import { hasNginx, nginx } from "../servers/nginx.ts";
import { hasTinyproxy, type Tinyproxy, tinyproxy } from "../servers/tinyproxy.ts";
import { runsWithoutError } from "../volumes/no-hard-links.ts";
import { type Machine, networkNamespace, privateNetwork } from "./network-namespace.ts";

export const LIBRARY_HOST = "library.example.org";
export const LIBRARY_URL = `https://${LIBRARY_HOST}`;
/** Only the proxy resolves it, to the proxy's own machine. */
export const SITE_HOST = "site.example.org";
export const PROXY_CREDENTIALS = { username: "archive", password: "through-the-proxy" } as const;

const ADDRESSES = {
  proxy: "198.18.200.2",
  office: "198.18.200.3",
  library: "198.18.200.10",
  museum: "198.18.200.11",
  school: "198.18.200.12",
} as const;
const PROXY_PORT = 3128;
export const PROXY_URL = `http://${ADDRESSES.proxy}:${PROXY_PORT}`;
/** Of the museum and the school. They advertise it, but the firewall admits only the office. */
const OFFICE_PORT = 8443;

export interface RestrictedNetworks extends AsyncDisposable {
  /** The browser of the administrators. It reaches the pages of all three archives. */
  readonly browser: Browser;
  readonly proxy: Tinyproxy;
  readonly proxyMachine: Machine;
  readonly museum: ArchiveNodeProcess;
  readonly school: ArchiveNodeProcess;
}

export const canRestrictNetworks = (): boolean =>
  runsWithoutError(() =>
    execFileSync("unshare", ["--net", "--mount", "nft", "list", "ruleset"], { stdio: "ignore" }),
  ) &&
  hasNginx() &&
  hasTinyproxy() &&
  hasBrowser();

/**
 * @param library - the machine on which nginx runs
 * @param upstream - the library's web port, as that machine reaches it
 */
export async function restrictedNetworks(library: Machine, upstream: string): Promise<RestrictedNetworks> {
  await using stack = new AsyncDisposableStack();
  const network = stack.use(await privateNetwork());
  const machineAt = async (address: string, hosts: Readonly<Record<string, string>> = {}) => {
    const machine = stack.use(await networkNamespace(hosts));
    await network.attach(machine, address);
    return machine;
  };
  const publicNames = { [LIBRARY_HOST]: ADDRESSES.library };

  const wire = await network.attach(library, ADDRESSES.library);
  await library.run(["nft", "-f", "-"], onlyHttps(wire));
  stack.defer(async () => void (await library.run(["nft", "delete", "table", "netdev", wire])));
  stack.use(await nginx({ upstream, host: ADDRESSES.library, port: 443, launcher: library.launcher }));

  const proxyMachine = await machineAt(ADDRESSES.proxy, { ...publicNames, [SITE_HOST]: ADDRESSES.proxy });
  // Pods of a cluster on the library's machine have other addresses.
  await proxyMachine.run(["ip", "route", "add", "198.18.0.0/15", "via", ADDRESSES.library]);
  const proxy = stack.use(
    await tinyproxy({
      host: ADDRESSES.proxy,
      port: PROXY_PORT,
      credentials: PROXY_CREDENTIALS,
      directives: ["ConnectPort 443"],
      launcher: proxyMachine.launcher,
    }),
  );

  const behindProxy = async (address: string): Promise<ArchiveNodeProcess> => {
    const machine = await machineAt(address);
    await machine.run(["nft", "-f", "-"], ONLY_THROUGH_PROXY);
    const options = { launcher: machine.launcher, host: address, port: OFFICE_PORT, env: proxy.env };
    return { ...stack.use(await startArchiveNode(options)), webUrl: `https://${address}:${OFFICE_PORT}` };
  };
  const museum = await behindProxy(ADDRESSES.museum);
  const school = await behindProxy(ADDRESSES.school);
  const { launcher } = await machineAt(ADDRESSES.office, publicNames);
  const browser = stack.use(await openBrowserIn(launcher));

  const running = stack.move();
  return { browser, proxy, proxyMachine, museum, school, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

/** Filters one interface, so that a cluster on the machine is not affected. Packets that open no connection pass. */
const onlyHttps = (wire: string): string => `table netdev ${wire} {
  chain ingress {
    type filter hook ingress device "${wire}" priority 0;
    tcp flags & (syn | ack) == syn tcp dport != 443 drop
  }
}
`;

const ONLY_THROUGH_PROXY = `table inet firewall {
  chain input {
    type filter hook input priority 0; policy drop;
    iifname "lo" accept
    ct state established accept
    ip saddr ${ADDRESSES.office} tcp dport ${OFFICE_PORT} accept
  }
  chain output {
    type filter hook output priority 0; policy drop;
    oifname "lo" accept
    ct state established accept
    ip daddr ${ADDRESSES.proxy} tcp dport ${PROXY_PORT} accept
  }
}
`;
