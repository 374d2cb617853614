/** A real Prometheus on loopback, which scrapes its targets and evaluates its rules every two seconds. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import { prometheusPrograms } from "../../tools/cluster/prometheus-programs.mjs";
import { startServer, untilReady } from "../testkit/api-server/server-process.ts";
import { freePort } from "../testkit/free-port.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { DEADLINE_MS } from "./deadline.ts";
import type { Rule } from "./promtool.ts";
import type { Target } from "./scrape.ts";

export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [seconds: number, value: string];
}

export interface Prometheus extends AsyncDisposable {
  /** @throws {Error} with the message of Prometheus */
  query(expression: string): Promise<readonly Series[]>;
  rules(): Promise<readonly { readonly name: string; readonly health: string; readonly lastError?: string }[]>;
}

export async function startPrometheus(targets: readonly Target[], rules: readonly Rule[]): Promise<Prometheus> {
  await using stack = new AsyncDisposableStack();
  const folder = stack.use(await tempDir("prometheus"));
  const at = (name: string) => join(folder.path, name);
  const staticConfigs = targets.map(({ url, labels }) => {
    const { host, pathname } = new URL(url);
    return { targets: [host], labels: { ...labels, __metrics_path__: pathname } };
  });
  const config = {
    global: { scrape_interval: "2s", evaluation_interval: "2s" },
    rule_files: [at("rules.yaml")],
    scrape_configs: [{ job_name: "service-monitors", static_configs: staticConfigs }],
  };
  await writeFile(at("rules.yaml"), stringify({ groups: [{ name: "archive-operator", rules }] }));
  await writeFile(at("config.yaml"), stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const args = [
    `--config.file=${at("config.yaml")}`,
    `--storage.tsdb.path=${at("data")}`,
    `--web.listen-address=${address}`,
  ];
  const { prometheus: program } = await prometheusPrograms();
  const server = await startServer({ name: "prometheus", program, args, logPath: at("log") });
  stack.defer(() => server.stop(0));
  const isReady = () =>
    fetch(`http://${address}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    );
  await untilReady([server], isReady, { deadlineMs: DEADLINE_MS });
  const ask = async <T>(path: string): Promise<T> => {
    const { data, error } = (await (await fetch(`http://${address}/api/v1/${path}`)).json()) as {
      data: T;
      error?: string;
    };
    if (error !== undefined) throw new Error(`${decodeURIComponent(path)}: ${error}`);
    return data;
  };
  const started = stack.move();
  return {
    query: async (expression) =>
      (await ask<{ result: Series[] }>(`query?query=${encodeURIComponent(expression)}`)).result,
    rules: async () =>
      (await ask<{ groups: { rules: Awaited<ReturnType<Prometheus["rules"]>> }[] }>("rules")).groups.flatMap(
        (group) => group.rules,
      ),
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
