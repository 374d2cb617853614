/**
 * The installed Firefox, headless, controlled with WebDriver BiDi. Playwright can control only its own build. It
 * reaches this machine only: all other requests go to a proxy that refuses them.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { tempDir } from "../temp-dir.ts";
import { runsWithoutError } from "../volumes/no-hard-links.ts";
import { waitUntil } from "../wait-until.ts";

const START_MS = 90_000;

export const hasFirefox = () => runsWithoutError(() => execFileSync("which", ["firefox-esr"], { stdio: "ignore" }));

export interface Tab {
  /** Evaluates an expression in the archived page: the frame of the archive's page that shows it, or else the tab. */
  readonly evaluate: (expression: string) => Promise<unknown>;
  /** Evaluates an expression in the top-level document. */
  readonly evaluateTop: (expression: string) => Promise<unknown>;
  /** Clicks with the pointer on an element of the archived page. */
  readonly click: (selector: string) => Promise<void>;
}

export interface Firefox extends AsyncDisposable {
  /** Does not wait for the page. */
  readonly open: (url: string) => Promise<Tab>;
}

type Send = <T>(method: string, params: object) => Promise<T>;

export async function openFirefox(): Promise<Firefox> {
  await using stack = new AsyncDisposableStack();
  const proxy = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  stack.defer(() => void proxy.close());
  await once(proxy, "listening");
  const profile = stack.use(await tempDir("firefox"));
  await writeFile(join(profile.path, "user.js"), preferences((proxy.address() as AddressInfo).port));
  const args = ["--headless", "--no-remote", "--profile", profile.path, "--remote-debugging-port", "0"];
  const env = { ...process.env, HOME: profile.path, MOZ_CRASHREPORTER_DISABLE: "1" };
  const child = spawn("firefox-esr", args, { env, stdio: ["ignore", "ignore", "pipe"], detached: true });
  const exited = once(child, "close");
  stack.defer(async () => {
    // With its content processes, which would go on writing to the profile.
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, "SIGKILL");
    await exited;
  });
  let log = "";
  child.stderr.on("data", (chunk: Buffer) => {
    log += chunk.toString();
  });
  const address = () => /WebDriver BiDi listening on (\S+)\n/.exec(log)?.[1];
  await waitUntil("Firefox to start", () => address() !== undefined, { deadlineMs: START_MS });
  const socket = stack.adopt(new WebSocket(`${address()}/session`), (open) => open.close());
  await once(socket, "open");
  const send = commandsOf(socket);
  await send("session.new", { capabilities: {} });
  const held = stack.move();
  return { open: (url) => openTab(send, url), [Symbol.asyncDispose]: () => held.disposeAsync() };
}

/** Firefox uses no proxy for loopback addresses and names below `localhost`. */
function preferences(proxyPort: number): string {
  const values = {
    "network.proxy.type": 1,
    "network.proxy.http": "127.0.0.1",
    "network.proxy.http_port": proxyPort,
    "network.proxy.ssl": "127.0.0.1",
    "network.proxy.ssl_port": proxyPort,
    "network.proxy.failover_direct": false,
    "network.proxy.allow_bypass": false,
    "network.trr.mode": 5,
    "network.dns.forceResolve": "127.0.0.1",
    "network.captive-portal-service.enabled": false,
    "network.connectivity-service.enabled": false,
    "dom.ipc.processPrelaunch.enabled": false,
  };
  return Object.entries(values)
    .map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`)
    .join("");
}

function commandsOf(socket: WebSocket): Send {
  const pending = new Map<number, PromiseWithResolvers<unknown>>();
  socket.addEventListener("message", ({ data }) => {
    const { id, type, result, message } = JSON.parse(String(data)) as {
      id: number;
      type: string;
      result?: unknown;
      message?: string;
    };
    if (type === "success") pending.get(id)?.resolve(result);
    else pending.get(id)?.reject(new Error(message));
  });
  socket.addEventListener("close", () => {
    for (const { reject } of pending.values()) reject(new Error("Firefox has closed the connection"));
  });
  return <T>(method: string, params: object) => {
    const id = pending.size;
    const answer = Promise.withResolvers<unknown>();
    pending.set(id, answer);
    socket.send(JSON.stringify({ id, method, params }));
    return answer.promise as Promise<T>;
  };
}

interface Evaluated {
  readonly result?: { readonly value?: unknown; readonly sharedId?: string };
  readonly exceptionDetails?: { readonly text: string };
}

async function openTab(send: Send, url: string): Promise<Tab> {
  const { context: top } = await send<{ context: string }>("browsingContext.create", { type: "tab" });
  await send("browsingContext.navigate", { context: top, url, wait: "none" });
  const run = async (context: string, expression: string) => {
    const request = { expression, target: { context }, awaitPromise: true };
    const { result, exceptionDetails } = await send<Evaluated>("script.evaluate", request);
    if (result === undefined) throw new Error(exceptionDetails?.text);
    return result;
  };
  const shown = async () => {
    const { value } = await run(top, 'document.querySelector("iframe#archived")?.contentWindow');
    return (value as { readonly context: string } | undefined)?.context ?? top;
  };
  return {
    evaluate: async (expression) => (await run(await shown(), expression)).value,
    evaluateTop: async (expression) => (await run(top, expression)).value,
    click: async (selector) => {
      const context = await shown();
      const { sharedId } = await run(context, `document.querySelector(${JSON.stringify(selector)})`);
      const move = { type: "pointerMove", x: 0, y: 0, origin: { type: "element", element: { sharedId } } };
      const actions = [move, { type: "pointerDown", button: 0 }, { type: "pointerUp", button: 0 }];
      await send("input.performActions", { context, actions: [{ type: "pointer", id: "mouse", actions }] });
    },
  };
}
