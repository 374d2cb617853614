/**
 * The part of the Pyodide distribution that a notebook needs. npm has the interpreter only, so the wheels come from
 * PyPI, in the versions of Pyodide's lock file.
 */
import { createHash } from "node:crypto";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { cachedFolder, npmPackages, run } from "./packages.ts";

interface Lock {
  readonly packages: Record<string, { file_name: string; sha256: string; version: string; depends: string[] }>;
}

/**
 * @param wheels - names of packages that are pure Python, as their dependencies must be
 * @param additions - versions of such packages that the lock file lacks, which a notebook would fetch from PyPI
 */
export function pyodideDistribution(
  version: string,
  wheels: readonly string[],
  additions: Readonly<Record<string, string>>,
): Promise<string> {
  return cachedFolder("pyodide", [version, wheels, additions], async (folder) => {
    await cp(join(await npmPackages([`pyodide@${version}`]), "pyodide"), folder, { recursive: true });
    const lockFile = join(folder, "pyodide-lock.json");
    const lock = JSON.parse(await readFile(lockFile, "utf8")) as Lock;
    for (const [name, added] of Object.entries(additions)) {
      const own = {
        name,
        version: added,
        imports: [name],
        depends: [],
        file_name: `${name}-${added}-py3-none-any.whl`,
      };
      lock.packages[name] = { ...lock.packages["micropip"]!, ...own };
    }
    const names = new Set([...wheels, ...Object.keys(additions)]);
    for (const name of names) for (const other of lock.packages[name]!.depends) names.add(other.replaceAll("_", "-"));
    const pins = [...names].map((name) => `${name}==${lock.packages[name]!.version}`);
    const options = ["--quiet", "--no-deps", "--only-binary=:all:", "--python-version=3.14"];
    await run(folder, ["python3", "-m", "pip", "download", ...options, ...pins]);
    // Pyodide builds some wheels again, so their hashes differ.
    for (const name of names) {
      const entry = lock.packages[name]!;
      const wheel = await readFile(join(folder, entry.file_name));
      entry.sha256 = createHash("sha256").update(wheel).digest("hex");
    }
    await writeFile(lockFile, JSON.stringify(lock));
  });
}
