/** Reads and changes the setting for relaying, for commands and its page. */
import type { Settings } from "../../archive/settings/settings.ts";
import { parseBytes, sizeText } from "../../contract/input/size-input.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { RELAY_BYTES_PER_SECOND, RELAY_KEY } from "../../contract/settings/relay.ts";
import { PeerSettingsError } from "./errors.ts";

export interface RelayState {
  readonly enabled: boolean;
  readonly maxBytesPerSecond: number;
  readonly owner: SettingOwner;
}

export interface RelayFields {
  readonly enabled: boolean;
  /** As typed. Absent: it stays as it is. Empty: the default. */
  readonly bandwidth?: string | undefined;
}

export class RelayEditor {
  readonly #settings: Pick<Settings, "get" | "save">;

  constructor(settings: Pick<Settings, "get" | "save">) {
    this.#settings = settings;
  }

  state(): RelayState {
    const { value, owner = "user" } = this.#settings.get("relay", RELAY_KEY) ?? {};
    const { enabled = false, maxBytesPerSecond = RELAY_BYTES_PER_SECOND.default } = value ?? {};
    return { enabled, maxBytesPerSecond, owner };
  }

  /**
   * @throws {PeerSettingsError} `BAD_FIELD`
   * @throws {SettingsError} `OTHER_OWNER`
   * @throws {StorageError}
   */
  async change({ enabled, bandwidth }: RelayFields, author: string): Promise<void> {
    const current = this.#settings.get("relay", RELAY_KEY)?.value.maxBytesPerSecond;
    const maxBytesPerSecond = bandwidth === undefined ? current : bandwidthOf(bandwidth.trim());
    const limit = maxBytesPerSecond === undefined ? {} : { maxBytesPerSecond };
    await this.#settings.save("relay", { enabled, ...limit }, author);
  }
}

function bandwidthOf(typed: string): number | undefined {
  if (typed === "") return undefined;
  const bytes = parseBytes(typed) ?? 0;
  if (Number.isSafeInteger(bytes) && bytes >= RELAY_BYTES_PER_SECOND.minimum) return bytes;
  const problem = `expected bytes per second, such as 10Mi, and at least ${sizeText(RELAY_BYTES_PER_SECOND.minimum)}`;
  throw new PeerSettingsError("BAD_FIELD", { field: "bandwidth", problem });
}
