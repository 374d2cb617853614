/** Seeded steps that replace the primary, the volume or the key of an archive, and how they are run. */
import { readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import type { Bucket } from "../../testkit/simulation/bucket.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import type { Member } from "./member.ts";
import { insertedAtRandom } from "./mirror-steps.ts";

const KINDS = ["promote", "back-up", "restore", "rotate-key"] as const;
const SOON = { deadlineMs: 120_000, everyMs: 250 };

/** None of them may lose an intact file or lift a restriction. */
export interface LifeStep {
  readonly kind: (typeof KINDS)[number];
  readonly at: number;
}

export const isLifeStep = (step: { readonly kind: string }): step is LifeStep =>
  KINDS.some((kind) => kind === step.kind);

/** The archives change their keys in turn, because peers follow at most three changes that they have missed. Pure. */
export function withLifeSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
  archives: number,
): readonly (readonly (S | LifeStep)[])[] {
  const anyArchive = (): number => Math.floor(random() * archives);
  const [first = [], ...later] = rounds;
  const firstToRotate = anyArchive();
  const mix = (round: readonly S[], number: number): readonly (S | LifeStep)[] => {
    const at = anyArchive();
    const added: readonly LifeStep[] = [
      { kind: "promote", at: anyArchive() },
      { kind: "restore", at },
      { kind: "rotate-key", at: (firstToRotate + number) % archives },
    ];
    const mixed = added.reduce<readonly (S | LifeStep)[]>(
      (steps, step) => insertedAtRandom(steps, [step], random),
      round,
    );
    return [{ kind: "back-up", at }, ...mixed];
  };
  return [first, ...later.map(mix)];
}

export class LaterLife {
  readonly #newBucket: () => Promise<Bucket>;
  /** The backup that the next restore of an archive starts from. */
  readonly #older = new Map<Member, string>();

  constructor(newBucket: () => Promise<Bucket>) {
    this.#newBucket = newBucket;
  }

  /** @returns whether the archive has reported that the new volume lacks files */
  async run({ kind }: LifeStep, member: Member): Promise<boolean> {
    if (kind === "promote") return promote(member);
    if (kind === "restore") return this.#restore(member);
    await (kind === "back-up" ? this.#beginBackups(member) : rotateKey(member));
    return false;
  }

  /** The model does not describe backups of a state that a rollback has discarded. */
  discardBackups(member: Member): void {
    this.#older.delete(member);
    member.settings = {};
  }

  async #beginBackups(member: Member): Promise<void> {
    const bucket = await this.#newBucket();
    await member.kill();
    member.settings = { backup: { destination: bucket.secrets.all } };
    this.#older.set(member, (await backUp(member)).name);
  }

  /** The volume is lost after a backup. The new one gets an older backup, and then the latest while the archive runs. */
  async #restore(member: Member): Promise<boolean> {
    if (!this.#older.has(member)) await this.#beginBackups(member);
    const latest = await backUp(member);
    await member.kill();
    await rm(member.dataDir, { recursive: true });
    const { backup } = member.settings;
    member.settings = { backup, restoreFrom: backup?.destination, restoreBackup: this.#older.get(member) };
    await member.start();
    await sendNodeCommand(member.dataDir, "restore-start", { backup: latest.name });
    const hasEnded = async () => {
      const report = await sendNodeCommand(member.dataDir, "restore-status", {});
      return report !== null && report.state !== "Running" && report;
    };
    const report = await waitUntil("the restore", hasEnded, SOON);
    if (report.state === "Failed") throw new Error(`the restore failed: ${report.message}`);
    this.discardBackups(member);
    return latest.message.includes("not in the backup");
  }
}

async function backUp(member: Member): Promise<{ readonly name: string; readonly message: string }> {
  const { dataDir } = await member.start();
  const begun = await sendNodeCommand(dataDir, "backup-start", {});
  const hasEnded = async () => {
    const { ended, last } = await sendNodeCommand(dataDir, "backup-status", {});
    return ended >= begun && last;
  };
  const { message = "" } = await waitUntil("the backup", hasEnded, SOON);
  const name = (await sendNodeCommand(dataDir, "backup-list", {}))
    .map(({ backup }) => backup)
    .toSorted()
    .at(-1);
  if (name === undefined) throw new Error(`the backup failed: ${message}`);
  return { name, message };
}

/** A new replica catches up, and takes over when the primary is lost with its volume. */
export async function promote(member: Member): Promise<boolean> {
  await member.start();
  const journalOf = ({ dataDir }: { readonly dataDir: string }) => readFile(join(dataDir, "journal.ndjson"));
  await using replica = await member.startReplica();
  const { length } = await journalOf(member);
  await waitUntil("the replica to catch up", async () => (await journalOf(replica)).length >= length, SOON);
  await member.kill();
  await replica.stop();
  await rm(member.dataDir, { recursive: true });
  await rename(replica.dataDir, member.dataDir);
  member.term += 1;
  return (await (await member.person()).get("/state")).text.includes("no read replica could serve");
}

export async function rotateKey(member: Member): Promise<void> {
  await member.kill();
  const { exitCode, stderr } = await runCommandInProcess("identity", "rotate", "--data", member.identityDir);
  if (exitCode !== 0) throw new Error(`the key was not changed: ${stderr}`);
  member.rotatedMs = Date.now() + member.clockOffsetMs;
  await member.start();
}
