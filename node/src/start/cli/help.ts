/** Help texts of all commands. `docs/reference/command-line.md` is generated from them, too. Pure. */

export interface CommandHelp {
  /** What follows the name of the command. */
  readonly synopsis: string;
  /** The first sentence is the summary in the list of commands. */
  readonly description: string;
  readonly options?: Readonly<Record<string, string>>;
}

const DATA = { "--data DIR": "The data folder." };
const COLLECTION = { "--collection NAME": "Its collection. Default: `default`." };
const JSON_OUTPUT = { "--json": "Print JSON." };

export const COMMAND_HELP: Readonly<Record<string, CommandHelp>> = {
  serve: {
    synopsis: "--data DIR [OPTIONS]",
    description:
      "Runs the archive. The first start creates an identity, a certificate and an access token in the data " +
      "folder. Options override the configuration file.",
    options: {
      "--data DIR": "The data folder. Optional if the configuration file names one.",
      "--config FILE": "Configuration file (JSON or YAML).",
      "--listen HOST:PORT": "HTTPS with the node's own certificate, for readers and peers. Default: 127.0.0.1:8443.",
      "--web HOST:PORT":
        "The same pages and API over plain HTTP, without federation. Default: 127.0.0.1:8480 or a free port, for " +
        "this machine only.",
      "--replay HOST:PORT": "Archived content only, over plain HTTP.",
      "--metrics HOST:PORT": "Prometheus metrics and probes, over plain HTTP.",
      "--mtls HOST:PORT": "HTTPS for peers that present a client certificate.",
      "--public-url URL":
        "The address at which readers open the archive behind a proxy, for logins and links. It cannot have a path.",
      "--trust Public|Private":
        "Who may peer: every archive that proves its key, or only those that were added here. Default: the " +
        "previous setting; in a new folder `Public` with `--seed`, otherwise `Private`.",
      "--seed URL": "An archive through which to discover others. May be repeated.",
      "--advertise URL": "The address that this node advertises to peers. Default: the listen address.",
      "--advertise-mtls URL": "The same for `--mtls`. Default: the host of `--advertise` with the port of `--mtls`.",
      "--allow-net CIDR":
        "Allow connections to addresses in this private network that were learned from peers, for tests. May be " +
        "repeated.",
      "--redis FILE":
        "File with the `rediss://` URL of a Redis server that stores used signatures and cached search results.",
      "--redis-ca FILE": "CA certificates of that Redis server (PEM), if its CA is not public.",
      "--crawl URL": "Fetch this page and everything below its folder, once. May be repeated.",
    },
  },
  crawl: {
    synopsis:
      "URL | --list FILE [--dry-run] [--browser] [--scope SCOPE] [--collection NAME] [--session NAME] --data DIR",
    description:
      "Archives a page with its resources, and prints the URL of the archived copy. Uses the running node if " +
      "there is one. Ctrl-C stops the crawl and keeps what was fetched.",
    options: {
      ...DATA,
      "--list FILE":
        "Archive the URLs in this file, up to 1,000: text, CSV or a bookmark export. `-` reads standard input.",
      "--dry-run": "Print the URLs that are understood and what is skipped, and fetch nothing.",
      "--browser": "Open pages in Chromium, for sites that are rendered by scripts.",
      "--scope SCOPE":
        "Links to follow: `page` for none, `prefix` for those below the folder of the URL, `host`, or `domain`. " +
        "Default: `page`.",
      "--collection NAME": "Collection in which to store the files. Default: the node's first collection.",
      "--session NAME": "Saved session to use; see `archive-node session`.",
    },
  },
  "session login": {
    synopsis: "NAME URL --data DIR",
    description:
      "Opens a browser window in which you log in to a site, and saves the login for crawls when you close it. " +
      "Replaces an existing session with this name.",
    options: DATA,
  },
  "session add": {
    synopsis: "NAME FILE [--site URL] --data DIR",
    description:
      "Saves a login exported from another browser: `cookies.txt`, cookies as JSON, a Playwright storage state, a " +
      "`Cookie` header, or a request copied as cURL. `-` reads it from standard input.",
    options: { ...DATA, "--site URL": "Site to which the cookies of a `Cookie` header belong." },
  },
  "session list": {
    synopsis: "[--json] --data DIR",
    description: "Lists saved sessions, and which of them have expired. Never prints cookies.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "session remove": { synopsis: "NAME --data DIR", description: "Deletes a saved session.", options: DATA },
  backup: {
    synopsis: "--data DIR [--supersede NAME]...",
    description:
      "Starts a backup and waits for it to finish. The running node writes it to the configured destination. Ctrl-C does not cancel it.",
    options: {
      ...DATA,
      "--supersede NAME": "Supersedes this backup although the archive lacks some of its files. Repeatable.",
    },
  },
  backups: {
    synopsis: "--data DIR [--json]",
    description: "Lists the backups in the bucket of the running node with their numbers of files, newest first.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  restore: {
    synopsis: "--data DIR [OPTIONS]",
    description:
      "Restores missing files from a backup into the running archive, except withdrawn files. Ctrl-C does not cancel it.",
    options: {
      ...DATA,
      "--backup NAME": "Backup to restore. Default: the one that `backups` marks, usually the newest.",
      "--if-present": "Succeeds if the bucket can be read and has no backup of this archive.",
      "--archive NODE-ID": "Archive that made the backup. Default: this one, or the only one in the bucket.",
      "--from DIR": "Folder with the settings of a bucket. Default: `backup.destination`.",
    },
  },
  identity: {
    synopsis: "--data DIR",
    description: "Prints the node id. Creates the identity if there is none yet.",
    options: DATA,
  },
  "identity rotate": {
    synopsis: "--data DIR",
    description:
      "Gives a stopped node a new identity key, signed by the old one. Peers that trust the old node id trust the new one.",
    options: DATA,
  },
  "identity protect": {
    synopsis: "KEYFILE --data DIR",
    description:
      "Creates a recovery key, or uses the one in KEYFILE. It can move a stopped node to a new identity. Store " +
      "it on another machine.",
    options: DATA,
  },
  "identity recover": {
    synopsis: "KEYFILE --data DIR [--node-id ID]",
    description:
      "Gives a stopped node a new identity using its recovery key. Use this if the identity key was stolen or " +
      "lost.",
    options: { ...DATA, "--node-id ID": "The old node id, if the data folder is lost too." },
  },
  "identity revoke": {
    synopsis: "--data DIR",
    description:
      "Permanently revokes the identity of a stopped node. Use this if the identity key may be compromised. " +
      "Peers are notified when the node next runs.",
    options: DATA,
  },
  "peer add": {
    synopsis: "URL [--node-id ID] --data DIR",
    description: "Trusts an archive and connects to it.",
    options: {
      ...DATA,
      "--node-id ID": "Its node id. If omitted, the command prints the id claimed at that address and exits with 1.",
    },
  },
  "peer list": {
    synopsis: "[--json] --data DIR",
    description: "Lists peers and archives that are waiting for approval.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "peer approve": {
    synopsis: "ID --data DIR",
    description: "Trusts an archive that was discovered or blocked.",
    options: DATA,
  },
  "peer block": {
    synopsis: "ID --data DIR",
    description: "Blocks an archive, regardless of other settings for it.",
    options: DATA,
  },
  "peer remove": { synopsis: "ID --data DIR", description: "Removes a peer.", options: DATA },
  "policy add": {
    synopsis: "NAME [--peer ID|all] [--collection NAME] [--interval 5m] --data DIR",
    description: "Periodically copies the files that peers have and this archive lacks.",
    options: {
      ...DATA,
      "--peer ID|all": "Peer to copy from. Default: `all`.",
      "--collection NAME": "Collection to copy. Default: every collection that both archives have.",
      "--interval TIME": "Time between two runs, such as `30s`, `5m` or `1h`. Default: `5m`.",
    },
  },
  "policy list": {
    synopsis: "[--json | --watch] --data DIR",
    description: "Lists policies, how many of their files are stored, and why others are missing.",
    options: { ...DATA, ...JSON_OUTPUT, "--watch": "Show the progress with rate and remaining time, until Ctrl-C." },
  },
  "policy remove": {
    synopsis: "NAME --data DIR",
    description: "Removes a policy. Copied files are kept.",
    options: DATA,
  },
  "token create": {
    synopsis: "NAME --role ROLE [--collection NAME] [--days N] --data DIR",
    description: "Creates an access token for a program or a person, and prints it once. Needs a running node.",
    options: {
      ...DATA,
      "--role ROLE": "`reader`, `contributor` or `administrator`.",
      "--collection NAME": "Limit the token to this collection. Default: the whole archive.",
      "--days N": "Days until it expires. Default: 90.",
    },
  },
  "token list": {
    synopsis: "[--json] --data DIR",
    description: "Lists access tokens, without the secrets. Needs a running node.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "token revoke": {
    synopsis: "ID --data DIR",
    description: "Revokes an access token and ends the logins that used it. Needs a running node.",
    options: DATA,
  },
  withdraw: {
    synopsis: "HASH [--collection NAME] --data DIR",
    description:
      "Permanently removes a file from a collection, with its captures and its text. The bytes are deleted when " +
      "no other collection has the file. Sync from peers does not restore it; an upload does only with " +
      "`?again=true`.",
    options: { ...DATA, ...COLLECTION },
  },
  "withdraw-page": {
    synopsis: "ADDRESS --reason TEXT [--from TIME] [--to TIME] [--silent] [--collection NAME] --data DIR",
    description:
      "Hides the captures of a URL, including future ones. A trailing `*` makes the URL a prefix. The stored " +
      "files keep the captures, and only token holders can download them.",
    options: {
      ...DATA,
      ...COLLECTION,
      "--reason TEXT": "Internal note for the archive's staff.",
      "--from TIME": "Only captures since this year, month or day, such as `2014-05-31` or `31 May 2014`.",
      "--to TIME": "Only captures up to this time.",
      "--silent": "Do not tell readers who open the page that it was withdrawn.",
    },
  },
  free: {
    synopsis: "HASH [--collection NAME] --data DIR",
    description:
      "Deletes this node's copy of a file after enough trusted peers have proven that they have it and promised " +
      "to keep it. Needs a running node. A policy copies the file back only if it requires a number of copies " +
      "and too few are left.",
    options: { ...DATA, ...COLLECTION },
  },
  freed: {
    synopsis: "[--json] --data DIR",
    description: "Lists the copies that `free` deleted, and the peers that keep the files. Needs a running node.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  verify: {
    synopsis: "[--json] --data DIR",
    description:
      "Reads all stored files, and lists those that are missing or damaged. The node repairs them from its peers. " +
      "Needs a running node. Exits with 1 if some are not repaired yet.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  rebuild: {
    synopsis: "--data DIR [--config FILE] [--adopt COLLECTION]",
    description: "Rebuilds all indexes from the stored files, on a stopped node.",
    options: {
      ...DATA,
      "--config FILE": "Configuration file. Needed if files are in a bucket.",
      "--adopt COLLECTION":
        "Collection for files that neither the journal nor the previous catalog assigns to one. If omitted, they " +
        "remain stored but are not shown.",
    },
  },
  "warc check": {
    synopsis: "[--json] FILE...",
    description:
      "Reads archive files and reports damage. Exits with 0: no damage, 1: damage, 2: a file cannot be read.",
    options: JSON_OUTPUT,
  },
  "warc index": {
    synopsis: "FILE...",
    description: "Prints the captures of archive files as sorted CDXJ. Exits like `warc check`.",
  },
};

const WIDTH = 100;
const INDENT = "  ";

/** The `--help` text for these arguments: one command, the commands of a group such as `peer`, or all commands. */
export function helpText(args: readonly string[]): string {
  const words = args.filter((arg) => !arg.startsWith("-") && arg !== "help");
  const name = [words.slice(0, 2).join(" "), words[0] ?? ""].find((candidate) => candidate in COMMAND_HELP);
  if (name !== undefined) return commandText(name);
  const group = Object.keys(COMMAND_HELP).filter((command) => command.startsWith(`${words[0]} `));
  return overviewText(group.length > 0 ? group : Object.keys(COMMAND_HELP));
}

function overviewText(names: readonly string[]): string {
  const rows = names.map((name) => [name, summaryOf(name)] as const);
  return [
    "archive-node: a web archive in one program\n\n",
    "usage: archive-node COMMAND [OPTIONS]\n\n",
    definitions(rows),
    "\narchive-node COMMAND --help shows the options of a command.\n",
    "The commands crawl, session, peer, policy, withdraw and withdraw-page work whether a node is running on the data folder or not.\n",
  ].join("");
}

/** The first sentence of a command's description. */
export function summaryOf(name: string): string {
  const { description } = COMMAND_HELP[name] ?? { description: "" };
  return /^.*?[.](?= |$)/.exec(description)?.[0] ?? description;
}

function commandText(name: string): string {
  const { synopsis, description, options = {} } = COMMAND_HELP[name] ?? { synopsis: "", description: "" };
  const usage = `usage: archive-node ${name} ${synopsis}\n\n${wrapped(description, "")}\n`;
  return Object.keys(options).length === 0 ? usage : `${usage}\n${definitions(Object.entries(options))}`;
}

function definitions(rows: readonly (readonly [string, string])[]): string {
  const column = Math.max(...rows.map(([term]) => term.length)) + 2 * INDENT.length;
  return rows
    .map(([term, text]) => `${`${INDENT}${term}`.padEnd(column)}${wrapped(text, " ".repeat(column)).trimStart()}\n`)
    .join("");
}

/** Wraps text at word boundaries. Every line starts with `indent`. */
function wrapped(text: string, indent: string): string {
  const lines = [""];
  for (const word of text.replaceAll("`", "").split(" ")) {
    const line = lines.at(-1) ?? "";
    const isFull = line !== "" && indent.length + line.length + 1 + word.length > WIDTH;
    if (isFull) lines.push(word);
    else lines[lines.length - 1] = line === "" ? word : `${line} ${word}`;
  }
  return lines.map((line) => `${indent}${line}`).join("\n");
}
