/** Waits for the archives of a scenario to agree with its model, and reports a difference with all that led to it. */
import { cp, mkdtemp, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { MACHINE_TMPDIR } from "../../testkit/simulation/core/simulation.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { type Member, WITHOUT_SOCKETS } from "./member.ts";

const SETTLE = { deadlineMs: 180_000, everyMs: 3_000 };

/** Repeats the check, which gets its previous result, until it finds nothing or the time is up. */
export async function lastingDifferences(
  check: (previous: readonly string[]) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  let differences: readonly string[] = ["no check was completed"];
  const hasSettled = async () => {
    differences = await check(differences).catch((error: unknown) => [String(error)]);
    return differences.length === 0;
  };
  await waitUntil("the archives to settle", hasSettled, SETTLE).catch(() => undefined);
  return differences;
}

export class RunReport {
  readonly #members: readonly Member[];
  readonly #history: string[] = [];

  constructor(members: readonly Member[]) {
    this.#members = members;
  }

  note(event: string): void {
    this.#history.push(`${new Date().toISOString()} ${event}`);
  }

  async expectNone(differences: readonly string[]): Promise<void> {
    const kept = differences.length === 0 ? "" : `folders and logs: ${await this.#keepEvidence()}`;
    expect(differences, `${differences[0]}, after\n${this.#history.join("\n")}\n${kept}\n`).toEqual([]);
  }

  /** @returns where the folders and logs of the archives are */
  async #keepEvidence(): Promise<string> {
    const folder = await mkdtemp(join(MACHINE_TMPDIR, "consortium-failure-"));
    for (const [at, member] of this.#members.entries()) {
      await member.kill();
      await writeFile(join(folder, `${at}.log`), member.log);
      await cp(dirname(member.dataDir), join(folder, String(at)), WITHOUT_SOCKETS);
    }
    return folder;
  }
}
