# Made by `npm run generate` from crds/src. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: federationgroups.archivestream.io
spec:
  group: archivestream.io
  scope: Namespaced
  names:
    kind: FederationGroup
    listKind: FederationGroupList
    plural: federationgroups
    singular: federationgroup
    shortNames:
      - fgroup
    categories:
      - archivestream
  conversion:
    strategy: None
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Archive
          type: string
          jsonPath: .spec.nodeRef.name
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: State
          type: string
          jsonPath: .status.state
        - name: Members
          type: string
          jsonPath: .status.members.summary
          description: Connected, of all.
        - name: Space
          type: string
          jsonPath: .status.space.summary
          description: Used, of what all offer.
        - name: Collections
          type: integer
          jsonPath: .status.collections.total
        - name: AtRisk
          type: integer
          jsonPath: .status.collections.atRisk
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Coordinator
          type: string
          jsonPath: .status.coordinator.name
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: "A group of archives that keep each other's collections: an ArchiveNode founds it, or joins it."
          required:
            - spec
          properties:
            apiVersion:
              type: string
              maxLength: 64
              description: "`archivestream.io/v1alpha1`."
            kind:
              type: string
              maxLength: 64
              description: "`FederationGroup`."
            metadata:
              type: object
            spec:
              type: object
              required:
                - nodeRef
                - space
              description: The archive, what it offers, and how it gets into the group.
              properties:
                nodeRef:
                  type: object
                  required:
                    - name
                  x-kubernetes-map-type: atomic
                  description: The ArchiveNode that founds or joins the group. Immutable.
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: Name of the object, in this namespace.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                space:
                  x-kubernetes-int-or-string: true
                  anyOf:
                    - type: integer
                    - type: string
                  maxLength: 32
                  pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                  description: What it offers for the collections of other members. Its volume or bucket needs that room.
                  x-kubernetes-validations:
                    - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                      message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                      reason: FieldValueInvalid
                    - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                      message: "space is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                      reason: FieldValueInvalid
                groupName:
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                  description: "Name of the group at the archive, as in `spec.collections[].group` of the ArchiveNode. Immutable. Absent: `metadata.name`."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                      message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                      reason: FieldValueInvalid
                site:
                  type: string
                  minLength: 1
                  maxLength: 63
                  pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                  description: "Its institution or site. Copies go to different ones where possible. Absent: It counts as a separate site."
                invitationRef:
                  type: object
                  required:
                    - name
                  x-kubernetes-map-type: atomic
                  description: "Joins with the invitation in the key `invitation` of this Secret. Absent: Without `join`, the archive founds the group."
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      description: Name of the object, in this namespace.
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                          reason: FieldValueInvalid
                join:
                  type: object
                  description: "Joins a group whose founder lists this archive. Absent: Without `invitationRef`, the archive founds the group."
                  properties:
                    groupRef:
                      type: object
                      required:
                        - name
                      x-kubernetes-map-type: atomic
                      description: The founder's FederationGroup in this cluster. An archive in another namespace approves all members, including invited ones, when it joins, and later only ArchiveNodes of the founder's namespace.
                      properties:
                        name:
                          type: string
                          minLength: 1
                          maxLength: 253
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                          description: Name of the FederationGroup.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                              reason: FieldValueInvalid
                        namespace:
                          type: string
                          minLength: 1
                          maxLength: 63
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          description: "Its namespace. Absent: This namespace."
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                              message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                              reason: FieldValueInvalid
                    nodeID:
                      type: string
                      minLength: 64
                      maxLength: 128
                      pattern: ^[0-9a-fA-F]{64}$
                      description: "Instead of `groupRef`: the founder's node id."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                          message: "must be a node id: 64 hexadecimal digits"
                          reason: FieldValueInvalid
                    groupName:
                      type: string
                      minLength: 1
                      maxLength: 63
                      pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                      description: "With `nodeID`: the founder's name for the group."
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$')
                          message: must be a name of lower-case letters, digits, - and _, with a letter or digit at both ends
                          reason: FieldValueInvalid
                    addresses:
                      type: array
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                      description: "With `nodeID`: where it is reached, in order. Absent: It connects by itself."
                      items:
                        type: string
                        maxLength: 2048
                        pattern: ^https://[^/?#@\s]+(/[^?#\s]*)?$
                        description: https URL of its federation port, or its web address.
                        x-kubernetes-validations:
                          - rule: self.matches(r'^https://[^/?#@\s]+(/[^?#\s]*)?$')
                            message: must be a URL that begins with https://, without a user, query or fragment
                            reason: FieldValueInvalid
                  x-kubernetes-validations:
                    - rule: "has(self.groupRef) ? !(has(self.nodeID) || has(self.groupName) || has(self.addresses)) : has(self.nodeID) && has(self.groupName)"
                      message: join must have either groupRef alone, or nodeID and groupName
                      reason: FieldValueInvalid
                members:
                  type: array
                  maxItems: 199
                  x-kubernetes-list-type: atomic
                  description: "For the founder: archives that are members without an invitation. The ArchiveNodes of this namespace approve all of them. Absent: Only invited archives."
                  items:
                    type: object
                    description: One archive.
                    properties:
                      nodeRef:
                        type: object
                        required:
                          - name
                        x-kubernetes-map-type: atomic
                        description: An ArchiveNode of this cluster. One in another namespace needs its own FederationGroup with `join.groupRef`.
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 253
                            pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                            description: Name of the ArchiveNode.
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                reason: FieldValueInvalid
                          namespace:
                            type: string
                            minLength: 1
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            description: "Its namespace. Absent: This namespace."
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                reason: FieldValueInvalid
                      nodeID:
                        type: string
                        minLength: 64
                        maxLength: 128
                        pattern: ^[0-9a-fA-F]{64}$
                        description: "Instead of `nodeRef`: the node id of any archive."
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                            message: "must be a node id: 64 hexadecimal digits"
                            reason: FieldValueInvalid
                      addresses:
                        type: array
                        maxItems: 8
                        x-kubernetes-list-type: atomic
                        description: "With `nodeID`: where it is reached, in order. Absent: It connects by itself."
                        items:
                          type: string
                          maxLength: 2048
                          pattern: ^https://[^/?#@\s]+(/[^?#\s]*)?$
                          description: https URL of its federation port, or its web address.
                      space:
                        x-kubernetes-int-or-string: true
                        anyOf:
                          - type: integer
                          - type: string
                        maxLength: 32
                        pattern: ^([0-9]+(\.[0-9]*)?|\.[0-9]+)(([KMGTPE]i)|[numkMGTPE]|([eE][+-]?[0-9]+))?$
                        description: "What an ArchiveNode of this namespace offers. It then needs no object of its own, and shares `approve`, `approveAll`, `confirmRemovals`, `show`, `fullText` and `consent` with the founder. Ignored if it has such an object, or is in another namespace. Absent: It needs a FederationGroup of its own."
                        x-kubernetes-validations:
                          - rule: type(self) in [int] || !(self.endsWith('B') || self.endsWith('b') || self.endsWith('K') || self.endsWith('g') || self.endsWith('gi') || self.endsWith('mi'))
                            message: "must be a number with an optional unit, such as 20Gi or 500M: k, M, G, T or Ki, Mi, Gi, Ti, without B"
                            reason: FieldValueInvalid
                          - rule: type(self) in [int] || !(self.endsWith('n') || self.endsWith('u') || self.endsWith('m'))
                            message: "members[].space is a number of bytes, and the suffixes n, u and m mean fractions of a byte: use M or Mi for megabytes"
                            reason: FieldValueInvalid
                      site:
                        type: string
                        minLength: 1
                        maxLength: 63
                        pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                        description: "Its institution or site. Copies go to different ones where possible. Absent: It counts as a separate site."
                      leave:
                        type: object
                        required:
                          - collections
                        description: "Leaves the group, after the copies that the archive keeps are verified elsewhere. The state is then `Left`. Absent: It stays."
                        properties:
                          collections:
                            type: string
                            enum:
                              - Keep
                              - Withdraw
                              - HandOver
                            maxLength: 8
                            description: Whether its own collections stay with their holders, are taken back, or get a new owner.
                          to:
                            type: object
                            description: "With `HandOver`: the new owner."
                            properties:
                              nodeRef:
                                type: object
                                required:
                                  - name
                                x-kubernetes-map-type: atomic
                                description: An ArchiveNode that the founder's manifest names.
                                properties:
                                  name:
                                    type: string
                                    minLength: 1
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    description: Name of the ArchiveNode.
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                        message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                        reason: FieldValueInvalid
                                  namespace:
                                    type: string
                                    minLength: 1
                                    maxLength: 63
                                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                    description: "Its namespace. Absent: This namespace."
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                        message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                        reason: FieldValueInvalid
                              nodeID:
                                type: string
                                minLength: 64
                                maxLength: 128
                                pattern: ^[0-9a-fA-F]{64}$
                                description: Node id of any member.
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                                    message: "must be a node id: 64 hexadecimal digits"
                                    reason: FieldValueInvalid
                            x-kubernetes-validations:
                              - rule: has(self.nodeRef) != has(self.nodeID)
                                message: members[].leave.to must have exactly one of nodeRef and nodeID
                                reason: FieldValueInvalid
                          deleteCopies:
                            type: boolean
                            description: "Deletes the copies that it kept for others, once they are verified elsewhere. Absent: false."
                        x-kubernetes-validations:
                          - rule: (self.collections == 'HandOver') == has(self.to)
                            message: members[].leave.to is required with HandOver, and not allowed otherwise
                            reason: FieldValueInvalid
                    x-kubernetes-validations:
                      - rule: has(self.nodeRef) != has(self.nodeID)
                        message: each item of members must have exactly one of nodeRef and nodeID
                        reason: FieldValueInvalid
                      - rule: "has(self.nodeID) ? !has(self.space) : !has(self.addresses)"
                        message: "in members, addresses needs nodeID, and space needs nodeRef: an outside archive sets its own space"
                        reason: FieldValueInvalid
                      - rule: has(self.space) || !(has(self.site) || has(self.leave))
                        message: "in members, site and leave need space: set it, or set them in the member's own FederationGroup"
                        reason: FieldValueInvalid
                gracePeriod:
                  type: string
                  minLength: 2
                  maxLength: 32
                  pattern: ^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$
                  description: "For the founder: how long a member may be away until its copies are replaced; at most `1y`. Members that joined with a longer period keep that, except those that `members[].space` configures. Absent: `7d`."
                  x-kubernetes-validations:
                    - rule: self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$')
                      message: "must be a duration such as 90s, 1h30m, 30d or 1y: whole numbers of y (at most 299), w (9999), d, h, m, s and ms (99999), in this order"
                      reason: FieldValueInvalid
                    - rule: "self.matches(r'^([0-9]{1,5}(h|m|s|ms)){1,4}$') ? duration(self) >= duration('1s') && duration(self) <= duration('8784h') : !self.matches(r'^([12]?[0-9]{1,2}y)?([0-9]{1,4}w)?([0-9]{1,5}d)?([0-9]{1,5}(h|m|s|ms)){0,4}$') || (int('0' + self.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.find('([0-9]+[hms]+)+$')).getSeconds() >= duration('1s').getSeconds() && (int('0' + self.find('[0-9]+y').replace('y', '')) * 366 + int('0' + self.find('[0-9]+w').replace('w', '')) * 7 + int('0' + self.find('[0-9]+d').replace('d', '')) * 1) * 86400 + duration('0' + self.find('([0-9]+[hms]+)+$')).getSeconds() <= duration('8784h').getSeconds()"
                      message: gracePeriod must be at least 1s and at most 8784h
                      reason: FieldValueInvalid
                approve:
                  type: array
                  maxItems: 200
                  x-kubernetes-list-type: set
                  description: "Members to approve, besides those that were listed when the archive joined. An approved member is a trusted peer, and may keep restricted collections. Absent: None."
                  items:
                    type: string
                    minLength: 64
                    maxLength: 128
                    pattern: ^[0-9a-fA-F]{64}$
                    description: Node id.
                    x-kubernetes-validations:
                      - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                        message: "must be a node id: 64 hexadecimal digits"
                        reason: FieldValueInvalid
                approveAll:
                  type: boolean
                  description: "Approves every present or future member on which nobody has decided. Absent: false."
                confirmRemovals:
                  type: array
                  maxItems: 200
                  x-kubernetes-list-type: set
                  description: "Members that lose their access to the archive as soon as the coordinator has removed them. Absent: A member that another archive removes keeps its access until an administrator of this archive confirms the removal."
                  items:
                    type: string
                    minLength: 64
                    maxLength: 128
                    pattern: ^[0-9a-fA-F]{64}$
                    description: Node id.
                    x-kubernetes-validations:
                      - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                        message: "must be a node id: 64 hexadecimal digits"
                        reason: FieldValueInvalid
                show:
                  type: string
                  enum:
                    - Unlisted
                    - Listed
                    - Hidden
                  maxLength: 8
                  description: "How the public collections that it keeps for others appear on its own site. Absent: `Unlisted`: they can be searched and read."
                fullText:
                  type: boolean
                  description: "`false`: the text of the copies that it keeps for others is not indexed, except that of divided collections. Absent: true."
                consent:
                  type: object
                  description: "Which changes made by the owners of collections are accepted in advance. Absent: Each of these changes needs consent."
                  properties:
                    deletions:
                      type: boolean
                      description: "Deletes the files that an owner withdraws, after 30 days. Absent: false."
                    fewerCopies:
                      type: boolean
                      description: "Deletes copies that are no longer needed, after 30 days. Absent: false."
                    opening:
                      type: boolean
                      description: "Accepts rules that show more, and the end of withdrawals, except for adoptions and moved files. Absent: false."
                    handovers:
                      type: boolean
                      description: "Follows a handover to a member that this archive has approved. Adoptions still need confirmation. Absent: false."
                leave:
                  type: object
                  required:
                    - collections
                  description: "Leaves the group, after the copies that the archive keeps are verified elsewhere. The state is then `Left`. Absent: It stays."
                  properties:
                    collections:
                      type: string
                      enum:
                        - Keep
                        - Withdraw
                        - HandOver
                      maxLength: 8
                      description: Whether its own collections stay with their holders, are taken back, or get a new owner.
                    to:
                      type: object
                      description: "With `HandOver`: the new owner."
                      properties:
                        nodeRef:
                          type: object
                          required:
                            - name
                          x-kubernetes-map-type: atomic
                          description: An ArchiveNode that the founder's manifest names.
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                              description: Name of the ArchiveNode.
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                                  message: must be a name of lower-case letters, digits, - and ., with a letter or digit at both ends
                                  reason: FieldValueInvalid
                            namespace:
                              type: string
                              minLength: 1
                              maxLength: 63
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              description: "Its namespace. Absent: This namespace."
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                                  message: must be a name of lower-case letters, digits and -, with a letter or digit at both ends
                                  reason: FieldValueInvalid
                        nodeID:
                          type: string
                          minLength: 64
                          maxLength: 128
                          pattern: ^[0-9a-fA-F]{64}$
                          description: Node id of any member.
                          x-kubernetes-validations:
                            - rule: self.matches(r'^[0-9a-fA-F]{64}$')
                              message: "must be a node id: 64 hexadecimal digits"
                              reason: FieldValueInvalid
                      x-kubernetes-validations:
                        - rule: has(self.nodeRef) != has(self.nodeID)
                          message: leave.to must have exactly one of nodeRef and nodeID
                          reason: FieldValueInvalid
                    deleteCopies:
                      type: boolean
                      description: "Deletes the copies that it kept for others, once they are verified elsewhere. Absent: false."
                  x-kubernetes-validations:
                    - rule: (self.collections == 'HandOver') == has(self.to)
                      message: leave.to is required with HandOver, and not allowed otherwise
                      reason: FieldValueInvalid
              x-kubernetes-validations:
                - rule: "!(has(self.invitationRef) && has(self.join))"
                  message: "an archive joins in one way: remove invitationRef or join"
                  fieldPath: .join
                  reason: FieldValueForbidden
                - rule: "!(has(self.invitationRef) || has(self.join)) || !(has(self.members) || has(self.gracePeriod))"
                  message: "only the founder sets members and gracePeriod: remove them, or remove invitationRef and join"
                  reason: FieldValueForbidden
                - rule: (has(self.invitationRef) || has(self.join)) == (has(oldSelf.invitationRef) || has(oldSelf.join))
                  message: "a FederationGroup either founds or joins for good: restore invitationRef and join, or create a new one"
                  reason: FieldValueForbidden
                - rule: "self.nodeRef == oldSelf.nodeRef && (has(self.groupName) ? self.groupName : '') == (has(oldSelf.groupName) ? oldSelf.groupName : '')"
                  message: "nodeRef and groupName are immutable: restore them, or create a new FederationGroup"
                  reason: FieldValueForbidden
            status:
              type: object
              description: What the operator observed. The figures are those of the whole group, as the archive knows them.
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: -1
                  maximum: 9007199254740991
                  description: The generation this status is about.
                state:
                  type: string
                  enum:
                    - Joining
                    - Refused
                    - Member
                    - Leaving
                    - Left
                    - Removed
                  maxLength: 7
                  description: The archive's membership; see the reasons of the Ready condition.
                groupID:
                  type: string
                  maxLength: 128
                  description: Identifies the group. It is the same at all members.
                coordinator:
                  type: object
                  required:
                    - nodeID
                  description: The member that signs the list of members.
                  properties:
                    nodeID:
                      type: string
                      minLength: 64
                      maxLength: 128
                      pattern: ^[0-9a-fA-F]{64}$
                      description: Its node id.
                    name:
                      type: string
                      minLength: 1
                      maxLength: 100
                      pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                      description: Its name.
                members:
                  type: object
                  required:
                    - total
                    - connected
                    - lost
                    - unapproved
                    - summary
                  description: The members, including this archive. Each of the others has a FederationPeer.
                  properties:
                    total:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: All of them.
                    connected:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Those that respond.
                    lost:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Those that have been away for longer than the grace period.
                    unapproved:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Those that this archive has not approved.
                    summary:
                      type: string
                      maxLength: 32
                      description: Such as `11/12`.
                space:
                  type: object
                  required:
                    - offeredBytes
                    - usedBytes
                    - missingBytes
                    - summary
                  description: Space for copies.
                  properties:
                    offeredBytes:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: What all members offer.
                    usedBytes:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: What is taken of that.
                    missingBytes:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: What is needed for the copies that have no place.
                    summary:
                      type: string
                      maxLength: 32
                      description: Such as `1.2 TB/6 TB`.
                keptBytes:
                  type: integer
                  format: int64
                  minimum: 0
                  maximum: 9007199254740991
                  description: What this archive keeps for others.
                collections:
                  type: object
                  required:
                    - total
                    - atRisk
                  description: The collections of all members.
                  properties:
                    total:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: All of them.
                    atRisk:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Those that are not known to have their number of verified copies.
                leaving:
                  type: object
                  required:
                    - collections
                    - remaining
                    - remainingBytes
                  description: "Present with `spec.leave`: the collections that this archive kept for others."
                  properties:
                    collections:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: All of them.
                    remaining:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 2147483647
                      description: Those that are not verified elsewhere yet.
                    remainingBytes:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 9007199254740991
                      description: Their size here.
                listed:
                  type: object
                  required:
                    - source
                    - groupName
                    - archives
                  description: "For a founder, and with `join.groupRef`: what the founder's manifest names. It keeps the group working while an ArchiveNode or the founder's object is gone."
                  properties:
                    source:
                      type: string
                      maxLength: 317
                      description: "`NAMESPACE/NAME` of the founder's FederationGroup."
                    groupName:
                      type: string
                      minLength: 1
                      maxLength: 63
                      pattern: ^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$
                      description: The founder's name for the group.
                    archives:
                      type: array
                      maxItems: 200
                      x-kubernetes-list-type: atomic
                      description: The founder, then the members.
                      items:
                        type: object
                        required:
                          - name
                          - approved
                        description: One archive.
                        properties:
                          name:
                            type: string
                            maxLength: 317
                            description: "`NAMESPACE/NAME` of its ArchiveNode, or its node id."
                          approved:
                            type: boolean
                            description: Whether being listed approves it here.
                          nodeID:
                            type: string
                            minLength: 64
                            maxLength: 128
                            pattern: ^[0-9a-fA-F]{64}$
                            description: Its last known node id. Absent until it has agreed.
                conditions:
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: State of the object; see the table of conditions for what to do about each.
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    description: One condition.
                    properties:
                      type:
                        type: string
                        minLength: 1
                        maxLength: 316
                        description: One of Accepted, Ready, MembersReady, CopiesSufficient, DecisionPending, Reconciling, Stalled.
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        maxLength: 7
                        description: Whether it holds.
                      reason:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        description: Machine-readable reason, as one word.
                      message:
                        type: string
                        maxLength: 32768
                        description: Human-readable explanation; for a problem, also the remedy.
                      lastTransitionTime:
                        type: string
                        maxLength: 20
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$
                        format: date-time
                        description: When `status` changed last.
                      observedGeneration:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 9007199254740991
                        description: The generation this condition is about.
              default:
                observedGeneration: -1
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 63 && !self.metadata.name.contains('.')
              message: metadata.name must have at most 63 characters and no dot, because it names the group in the archive
              reason: FieldValueInvalid
