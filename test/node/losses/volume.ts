/** The data folder and the backups of one archive. A test saves them while the archive is stopped, and goes back to them many times. */
import { cp, link, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";

const WITHOUT_SOCKETS = { recursive: true, filter: (path: string) => !path.endsWith(".sock") };

export class Volume {
  /** The destination of its backups. */
  readonly backups: string;
  readonly #dataDir: string;
  readonly #folder: string;
  /** Another name of the first journal file. An archive recognises a copy of its folder by that file's inode. */
  readonly #inode: string;

  private constructor(dataDir: string, folder: string) {
    this.#dataDir = dataDir;
    this.#folder = folder;
    this.backups = join(folder, "backups");
    this.#inode = join(folder, "journal");
  }

  /** @param folder - for the backups and the saved states; it is created */
  static async of(dataDir: string, folder: string): Promise<Volume> {
    const volume = new Volume(dataDir, folder);
    await mkdir(volume.backups, { recursive: true });
    await writeFile(join(volume.backups, "archive-folder.txt"), "");
    await link(dataFiles(dataDir).journal, volume.#inode);
    return volume;
  }

  async save(state: string): Promise<void> {
    await cp(this.#dataDir, join(this.#folder, state, "data"), WITHOUT_SOCKETS);
    await cp(this.backups, join(this.#folder, state, "backups"), WITHOUT_SOCKETS);
  }

  async loadBackups(state: string): Promise<void> {
    await replace(this.backups, join(this.#folder, state, "backups"));
  }

  /** As the volume of another machine has it. */
  async loadCopy(state: string): Promise<void> {
    await replace(this.#dataDir, join(this.#folder, state, "data"));
  }

  /** As a snapshot of the file system has it, so the archive cannot tell that it has gone back. */
  async loadInPlace(state: string): Promise<void> {
    await this.loadCopy(state);
    const { journal } = dataFiles(this.#dataDir);
    await writeFile(this.#inode, await readFile(journal));
    await rm(journal);
    await link(this.#inode, journal);
  }

  async keepOnlyKeys(state: string): Promise<void> {
    await rm(this.#dataDir, { recursive: true });
    await cp(dataFiles(join(this.#folder, state, "data")).keys, dataFiles(this.#dataDir).keys, WITHOUT_SOCKETS);
  }
}

async function replace(target: string, source: string): Promise<void> {
  await rm(target, { recursive: true });
  await cp(source, target, WITHOUT_SOCKETS);
}
