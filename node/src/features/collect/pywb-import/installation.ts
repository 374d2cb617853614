/** Reads the folder of a pywb installation: its settings, and the rules and metadata of its collections. */
import { lstat, readdir, readFile, stat } from "node:fs/promises";
import { isAbsolute, join, relative, resolve } from "node:path";
import { messageOf } from "../../../contract/coded-error.ts";
import { decodeSavedText } from "../../../contract/input/saved-text.ts";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import type { Members } from "../../../contract/settings/entry-kind.ts";
import { StartError } from "../../../platform/config/errors.ts";
import { readYaml } from "../../../platform/config/read-yaml.ts";
import { isInside } from "../sources/folder-source.ts";
import { type PywbRule, parseAccessFile } from "./access-file.ts";
import type { Note, Unreadable } from "./notes.ts";
import { type PathIndex, readPathIndex } from "./path-index.ts";
import {
  type AclPath,
  automaticCollection,
  collectionsRoot,
  declaredCollections,
  type PywbCollection,
  withDefaults,
} from "./settings.ts";

export interface InstallationPlace {
  /** Absolute. */
  readonly folder: string;
  /** The path of that folder for pywb, if it differs, as it does in a container. */
  readonly pywbPath?: string | undefined;
  /** Default: `config.yaml` in the folder, if it exists. */
  readonly configFile?: string | undefined;
  /** For `${NAME}` in settings. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const NO_FOLDER = "acl_paths outside a collection must name a folder";
const NO_CONFIG: Note = {
  where: "config.yaml",
  text: "does not exist, so pages without a rule are public; if pywb has its settings elsewhere, add --pywb-config FILE",
};

export class Installation {
  readonly config: Members;
  readonly notes: readonly Note[];
  readonly #place: InstallationPlace;
  readonly #pathIndexes = new Map<string, Promise<PathIndex | undefined>>();

  private constructor(place: InstallationPlace, config: Members, notes: readonly Note[]) {
    this.#place = place;
    this.notes = notes;
    this.config = config;
  }

  /** @throws {StartError} `BAD_CONFIG` */
  static async open(place: InstallationPlace): Promise<Installation> {
    const file = resolve(place.folder, place.configFile ?? "config.yaml");
    const bad = (reason: string, cause?: unknown) => new StartError("BAD_CONFIG", { file, reason }, { cause });
    const isAbsent = place.configFile === undefined && (await isMissing(file));
    const written = isAbsent
      ? null
      : await readPywbYaml(file, place.environment).catch((error: unknown) =>
          Promise.reject(bad(messageOf(error), error)),
        );
    if (written !== null && written !== membersOf(written)) throw bad("expected the settings of pywb");
    return new Installation(place, withDefaults(membersOf(written)), isAbsent ? [NO_CONFIG] : []);
  }

  /** Where a path of pywb's settings is on this machine. */
  pathOf(written: string): string {
    const { folder, pywbPath = folder } = this.#place;
    const path = resolve(pywbPath, written.replace(/^file:\/\//, ""));
    return isInside(pywbPath, path) ? join(folder, relative(pywbPath, path)) : path;
  }

  /** Collections often share one. @returns `undefined` if the path is no file @throws the system's error */
  pathIndexAt(path: string): Promise<PathIndex | undefined> {
    const index = this.#pathIndexes.get(path) ?? readPathIndex(path);
    this.#pathIndexes.set(path, index);
    return index;
  }

  /** For messages. */
  nameOf(path: string): string {
    const { folder } = this.#place;
    return isAbsolute(path) && isInside(folder, path) ? relative(folder, path) || "." : path;
  }

  /** Those that pywb serves. @throws {StartError} `BAD_CONFIG` */
  async collections(): Promise<readonly PywbCollection[]> {
    const declared = declaredCollections(this.config);
    const root = collectionsRoot(this.config);
    const names = root === undefined ? [] : await this.#foldersIn(this.pathOf(root));
    const taken = Object.keys(membersOf(this.config["collections"]));
    const automatic = names
      .filter((name) => !taken.includes(name))
      .map((name) => automaticCollection(this.config, root ?? "", name));
    return [...declared, ...automatic];
  }

  async #foldersIn(root: string): Promise<readonly string[]> {
    if (await isMissing(root)) return [];
    const names = await readdir(root).catch((cause: unknown) => {
      throw new StartError("BAD_CONFIG", { file: root, reason: `cannot be read: ${codeOf(cause)}` }, { cause });
    });
    const found = await Promise.all(names.map((name) => stat(join(root, name)).catch(() => undefined)));
    return names.filter((name, at) => found[at]?.isDirectory() === true && name !== "lost+found").sort();
  }

  /** The rules of each file. */
  async rulesOf({ aclPaths, isAutomatic }: PywbCollection): Promise<readonly (readonly PywbRule[])[] | Unreadable> {
    const files: (readonly PywbRule[])[] = [];
    for (const aclPath of aclPaths) {
      const path = this.pathOf(aclPath.path);
      try {
        if (await this.#hasNoRules(aclPath)) continue;
        for (const file of await filesAt(path, /\.aclj$/)) {
          const rules = parseAccessFile(this.nameOf(file), await readFile(file));
          files.push(isAutomatic && file === path ? rules.map((rule) => ({ ...rule, doubt: NO_FOLDER })) : rules);
        }
      } catch (error) {
        return { unreadable: { where: this.nameOf(path), text: `the access rules cannot be read: ${codeOf(error)}` } };
      }
    }
    return files;
  }

  async #hasNoRules({ path, optionalIn }: AclPath): Promise<boolean> {
    if (optionalIn === undefined || /[*?[]|\$\{|:\/\//.test(path)) return false;
    return (await isMissing(this.pathOf(path))) && (await readdir(this.pathOf(optionalIn))).length > 0;
  }

  /** Of `metadata.yaml`, which declared collections can have too, and of `config.yaml`. */
  async metadataOf({
    name,
    metadata,
  }: PywbCollection): Promise<{ readonly fields: Members; readonly notes: readonly Note[] }> {
    const file = this.pathOf(join(collectionsRoot(this.config) ?? ".", name, "metadata.yaml"));
    if (await isMissing(file)) return { fields: membersOf(metadata), notes: [] };
    const where = this.nameOf(file);
    try {
      const fields = membersOf(await readPywbYaml(file, {}));
      const others = Object.keys(fields).filter((key) => !["title", "desc", "description"].includes(key));
      const notes =
        others.length === 0
          ? []
          : [{ where, text: `only title and description are taken over, not ${others.join(", ")}` }];
      return { fields, notes };
    } catch (error) {
      return { fields: {}, notes: [{ where, text: `cannot be read: ${messageOf(error).split("\n")[0]}` }] };
    }
  }

  /** About `templates` and `static` in a folder. */
  async appearanceNotes(folder: string): Promise<readonly Note[]> {
    const paths = ["templates", "static"].map((name) => this.pathOf(join(folder, name)));
    const contents = await Promise.all(paths.map((path) => readdir(path).catch(() => [])));
    const used = paths.filter((_path, at) => contents[at]?.length !== 0);
    return used.map((path) => ({ where: this.nameOf(path), text: "templates and static files are not taken over" }));
  }
}

/** The file itself, or the matching files of a folder. */
export async function filesAt(path: string, pattern: RegExp): Promise<readonly string[]> {
  if (!(await stat(path)).isDirectory()) return [path];
  return (await readdir(path))
    .filter((name) => pattern.test(name))
    .sort()
    .map((name) => join(path, name));
}

/** A link that leads nowhere, or a path that may not be examined, is not missing: it may have restrictions. */
export function isMissing(path: string): Promise<boolean> {
  return lstat(path).then(
    () => false,
    (error: unknown) => codeOf(error) === "ENOENT",
  );
}

export const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? messageOf(error);

/** As PyYAML reads it: version 1.1, and the last of two equal keys applies. */
async function readPywbYaml(file: string, environment: InstallationPlace["environment"]): Promise<unknown> {
  const expand = (_key: unknown, value: unknown) =>
    typeof value === "string"
      ? value.replace(/\$\{([^}]+)\}/g, (all, name: string) => environment[name] ?? all)
      : value;
  const document = readYaml(decodeSavedText(await readFile(file)), { version: "1.1", mayRepeatKeys: true });
  return document.toJS({ reviver: expand });
}
