/** Declares the commands for peers and sync policies. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const PEER_OPTIONS = {
  "--name TEXT": "Its name on this archive's pages and in commands.",
  "--region NAME": "Its region. Copies are spread over regions.",
  "--weight N": "Its share of work relative to other peers, 0 to 1000. Default: `100`.",
  "--index true|false":
    "With the role `index`, it answers searches for the archives whose pages it has. Its other roles stay, and it gets `search` if it lacks that. Default: `false`.",
} as const;

const OTHER_ARCHIVE_OPTIONS = {
  "--replay-url URL": "For Memento and CDX: the base to which `TIMESTAMPid_/URL` is appended. OutbackCDX needs it.",
  "--requests-per-minute N": "For Memento and CDX: the limit for requests to its index.",
} as const;

const POLICY_OPTIONS = {
  "--peer PEER|all...": "Name or node id of a peer to copy from. Default: `all`.",
  "--collection NAME...": "Collection to copy. Default: every collection that both archives have.",
  "--exclude NAME...": "Collection that is never copied.",
  "--direction WORD":
    "`Pull` fetches missing files, `Announce` notifies the peers of new ones, `Both` does both. Default: `Pull`.",
  "--interval TIME": "Time between two runs, such as `30s`, `5m` or `1h`. Default: `5m`.",
  "--schedule CRON": "When runs start, such as `30 2 * * *`. Replaces the interval.",
  "--time-zone NAME": "For the schedule and the windows, such as `Europe/Berlin`. Default: `UTC`.",
  "--jitter TIME": "Maximum random delay of each run. Default: a tenth of the interval, at most `5m`.",
  "--window TIMES...":
    "When transfers may begin: `22:00-06:00`, or with days and a bandwidth: `Mon-Fri 22:00-06:00 10Mi`.",
  "--min-copies N": "With fewer reachable copies, new ones are made immediately. Default: `2`.",
  "--target-copies N":
    "Desired number of copies. Default: `3`. Without any number of copies, this archive copies every file.",
  "--max-copies N": "Surplus copies that policies made are deleted. Default: `5`.",
  "--bandwidth SIZE": "Bytes per second, such as `10Mi`.",
  "--daily-quota SIZE": "Bytes per UTC day.",
  "--concurrency N": "Concurrent transfers. Default: `4`.",
  "--max-item-size SIZE": "Larger files are skipped.",
  "--verification WORD": "`Digest` checks the file's hash; `Full` also refuses damaged records. Default: `Digest`.",
  "--conflict WORD":
    "Which of two different files keeps a name: `KeepBoth`, `KeepLocal` or `KeepRemote`. Default: `KeepBoth`.",
  "--backoff-min TIME": "First delay after a failure.",
  "--backoff-max TIME": "Longest delay after failures.",
  "--deadline TIME": "A run that takes longer is stopped; the next one resumes it.",
  "--priority N":
    "If several policies cover a collection of a peer, the highest priority applies, then the oldest policy. Default: `0`.",
  "--mode WORD": "`DryRun` only counts what would be copied. Default: `Enforce`.",
  "--suspend true|false": "A suspended policy starts no runs, and stops its transfers.",
} as const;

export const PEER_COMMANDS = {
  "peer add": {
    description:
      "Trusts an archive and connects to it. `URL` is `none` if it has no incoming port. With `--protocol memento` or `cdx`, or with an id from `peer public` as `URL`, it adds an archive that runs other software. That one is never trusted, and receives the addresses that readers look up.",
    operands: ["URL"],
    options: {
      ...DATA,
      "--node-id ID": "Its node id. If omitted, the command prints the id claimed at that address and exits with 1.",
      ...PEER_OPTIONS,
      "--protocol NAME":
        "`asfp` (default); `memento`: `timemap/link/` is appended to `URL`; `cdx`: `URL` is a CDX server.",
      ...OTHER_ARCHIVE_OPTIONS,
    },
  },
  "peer public": {
    description: "Lists well-known public archives. None is used until `peer add ID` switches it on.",
    options: JSON_OUTPUT,
  },
  "peer list": {
    description:
      "Lists peers and archives that are waiting for approval. Other commands accept a name, a node id or its first 8 or more characters as `PEER`.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "peer check": {
    description:
      "Tests each step of the connection to a peer, and says which one fails, on whose side, and what to do. `PEER` may also be an https address. Without it, all configured peers are tested. The exit code is 1 if a peer cannot be called. The node must be running.",
    operands: ["[PEER]"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "peer approve": {
    description: "Trusts an archive that was discovered or blocked. `PEER` must be its whole node id.",
    operands: ["PEER"],
    options: DATA,
  },
  "peer block": {
    description: "Blocks an archive, regardless of other settings for it.",
    operands: ["PEER"],
    options: DATA,
  },
  "peer unblock": {
    description: "Lifts a block. The archive is trusted again only if it was trusted before.",
    operands: ["PEER"],
    options: DATA,
  },
  "peer set": {
    description:
      "Changes a peer. An empty value restores the default. With `self`, it sets the name and region of this archive.",
    operands: ["PEER"],
    options: {
      ...DATA,
      ...PEER_OPTIONS,
      "--address URL...": "Replaces its addresses.",
      "--suspend true|false": "A suspended peer stays trusted, but is not contacted.",
      ...OTHER_ARCHIVE_OPTIONS,
    },
  },
  "peer remove": {
    description: "Removes a peer.",
    operands: ["PEER"],
    options: DATA,
  },
  "policy add": {
    description: "Periodically copies the files that peers have and this archive lacks.",
    operands: ["NAME"],
    options: { ...DATA, ...POLICY_OPTIONS },
  },
  "policy set": {
    description: "Changes the given options of a policy. An empty value restores the default.",
    operands: ["NAME"],
    options: { ...DATA, ...POLICY_OPTIONS },
  },
  "policy show": {
    description: "Prints the options of a policy, and who manages it.",
    operands: ["NAME"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "policy list": {
    description: "Lists policies, how many of their files are stored, and why others are missing.",
    options: { ...DATA, ...JSON_OUTPUT, "--watch": "Show the progress with rate and remaining time, until Ctrl-C." },
  },
  "policy remove": {
    description: "Removes a policy. Copied files are kept.",
    operands: ["NAME"],
    options: DATA,
  },
} as const satisfies Declarations;
