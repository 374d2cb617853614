/** Preloaded into a node's process, in place of the cluster's DNS. `POD_HOSTS` is a JSON object with the address of each name. */
import dns from "node:dns";
import { syncBuiltinESMExports } from "node:module";

/** @type {Record<string, string>} */
const hosts = JSON.parse(process.env["POD_HOSTS"] ?? "{}");
for (const api of [dns, dns.promises]) {
  const { lookup } = api;
  Object.assign(api, {
    lookup: (/** @type {string} */ name, /** @type {unknown[]} */ ...rest) =>
      Reflect.apply(lookup, api, [hosts[name] ?? name, ...rest]),
  });
}
syncBuiltinESMExports();
