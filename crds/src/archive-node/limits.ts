/** Spec of an ArchiveNode: how fast it exchanges files with its peers, by kind of work. */
import { timeZone } from "../schema/formats.ts";
import { object } from "../schema/structure.ts";
import { bandwidth, windowList } from "../schema/windows.ts";

function speed(work: string, description: string) {
  const path = `limits.${work}`;
  return object(
    { description, absent: "No limit." },
    {
      optional: {
        bandwidth: bandwidth(`${work}-bandwidth-whole`, `${path}.bandwidth`, {
          description: "Bytes per second and pod outside of the windows, e.g. `10Mi`.",
          absent: "No limit.",
        }),
        windows: windowList(
          { description: "Time windows with a different limit, in `limits.timeZone`.", absent: "Never." },
          bandwidth(`${work}-window-bandwidth-whole`, `${path}.windows[].bandwidth`, {
            description: "Bytes per second and pod while the window is open; if windows overlap, the lowest applies.",
            absent: "The limit outside of the windows.",
          }),
        ),
      },
    },
  );
}

export const limits = object(
  {
    description:
      "Bandwidth limits for transfers to and from peers. A change applies immediately, also to running transfers.",
  },
  {
    optional: {
      timeZone: timeZone("limits-time-zone", "limits.timeZone", "IANA name, for the windows."),
      replication: speed(
        "replication",
        "Files that are copied here from peers, by all policies, mirrors, campaigns and recoveries together. Each policy can have a lower limit.",
      ),
      repair: speed("repair", "Downloads from peers that repair damaged files on the volume."),
      serve: speed(
        "serve",
        "Files that peers copy from here, all peers together. Does not apply to users of the archive.",
      ),
    },
  },
);
