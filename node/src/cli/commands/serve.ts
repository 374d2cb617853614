/** The commands that open a whole archive with its configuration. Their code is loaded when they run. */

import { dataFolderOf } from "../data-folder.ts";
import { type Commands, command, JSON_OUTPUT } from "../declaration.ts";

export const COMMANDS: Commands = {
  serve: command({
    description:
      "Runs the archive. The first start creates an identity, a certificate and an access token in the data " +
      "folder. Options override the configuration file, but `--crawl` and `--in-place` add to it.",
    options: {
      "--data DIR": "The data folder. Default: that of the configuration file, or `ARCHIVE_DATA` without `--config`.",
      "--config FILE": "Configuration file (JSON or YAML).",
      "--listen HOST:PORT": "HTTPS with the node's own certificate, for readers and peers. Default: 127.0.0.1:8443.",
      "--web HOST:PORT":
        "The same pages and API over plain HTTP, and the tunnels of peers. Default: 127.0.0.1:8480 or a free port, " +
        "for this machine only; closed if the configuration has `files`.",
      "--replay HOST:PORT": "Archived content only, over plain HTTP.",
      "--metrics HOST:PORT": "Prometheus metrics and probes, over plain HTTP.",
      "--mtls HOST:PORT": "HTTPS for peers that present a client certificate.",
      "--public-url URL":
        "The address at which readers and peers open the archive behind a proxy. It can have a path prefix.",
      "--replay-host URL":
        "One more host name in the domain of `--public-url`, on which pages of public collections run without " +
        "rewritten URLs.",
      "--trust Public|Private":
        "Who may peer. With `Public`, archives need no approval. Default: the " +
        "previous setting; in a new folder `Public` with `--seed`, otherwise `Private`.",
      "--seed URL...": "An archive through which to discover others. May be repeated.",
      "--advertise URL":
        "The address that this node advertises to peers, or `none` if it has no incoming port. Default: the listen address.",
      "--advertise-mtls URL": "The same for `--mtls`. Default: the host of `--advertise` with the port of `--mtls`.",
      "--allow-net CIDR...":
        "Allow connections to addresses in this private network that were learned from peers. May be repeated.",
      "--redis FILE":
        "File with the `rediss://` URL of a Redis server that stores used signatures and cached search results.",
      "--redis-ca FILE": "CA certificates of that Redis server (PEM), if its CA is not public.",
      "--in-place DIR...":
        "Serve the archive files in this folder from where they are, in the first collection. May be repeated.",
      "--crawl URL...": "Fetch this page and everything below its folder, once. May be repeated.",
    },
    run: async (options) => (await import("../serve.ts")).serve(withFolder(options)),
  }),
  rebuild: command({
    description: "Rebuilds all indexes from the stored files, on a stopped node.",
    options: {
      "--data DIR": "The data folder. Default: that of the configuration file, or `ARCHIVE_DATA` without `--config`.",
      "--config FILE": "Configuration file. Needed if files are in a bucket.",
      "--adopt COLLECTION":
        "Collection for files that neither the journal nor the previous catalog assigns to one. If omitted, they " +
        "remain stored but are not shown.",
      ...JSON_OUTPUT,
    },
    run: async (options, io) => (await import("../rebuild.ts")).rebuild(withFolder(options), io),
  }),
};

/** The folder in a configuration file has priority over `ARCHIVE_DATA`. */
function withFolder<T extends Readonly<Record<"data" | "config", string | undefined>>>(options: T): T {
  return options.config === undefined ? { ...options, data: dataFolderOf(options.data) } : options;
}
