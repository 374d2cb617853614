/** Creates the editors of peers and policies, for a running or a stopped node. */
import type { FederationSettings } from "./federation-settings.ts";
import { OtherArchiveEditor } from "./other-archive-editor.ts";
import { PeerEditor, type PeerEditorParts } from "./peer-editor.ts";
import { PolicyEditor } from "./policy-editor.ts";
import { RelayEditor } from "./relay-editor.ts";

export interface FederationEditors {
  readonly settings: FederationSettings;
  readonly names: PeerEditorParts["names"];
  readonly peers: PeerEditor;
  readonly otherArchives: OtherArchiveEditor;
  readonly policies: PolicyEditor;
  readonly relay: RelayEditor;
}

export function createEditors(parts: PeerEditorParts): FederationEditors {
  const policies = new PolicyEditor({ ...parts, settings: parts.services.settings });
  const relay = new RelayEditor(parts.services.settings);
  const otherArchives = new OtherArchiveEditor(parts.services.settings, parts.federation);
  return {
    otherArchives,
    settings: parts.federation,
    names: parts.names,
    peers: new PeerEditor(parts),
    policies,
    relay,
  };
}
